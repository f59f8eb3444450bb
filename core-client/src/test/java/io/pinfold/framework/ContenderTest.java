package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.NoAuthException;
import io.pinfold.PinfoldException;
import io.pinfold.framework.ContenderActions.Grant;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContenderTest {
    private static final PlaceNames NAMES = new PlaceNames("lock-");
    private static final long SESSION = 7;
    private static final String A = "_c_a-lock-0000000001";
    private static final String B = "_c_b-lock-0000000002";
    private static final String MINE = "_c_g1-lock-0000000003";

    private final List<String> calls = new ArrayList<>();
    private Grant grant = Grant.ACCEPTED;
    private final ContenderActions recorder = (ContenderActions) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ContenderActions.class}, (proxy, method, arguments) -> {
                calls.add(call(method.getName(), arguments == null ? new Object[0] : arguments));
                return method.getName().equals("grant") ? grant : null;
            });

    private int guids;
    private final Contender contender = contender(true);

    @Test
    void contenderCreatesAndListsInOneFlush() {
        assertEquals(List.of(call("enlist", "g1", "_c_g1-lock-", 1)), after(() -> contender.enter()));
    }

    @Test
    void freePlaceIsGrantedByTheListingSentWithTheCreation() {
        contender.enter();

        contender.created("g1", MINE, 50, SESSION);
        List<String> actions = after(() -> contender.listed(1, List.of(MINE, "stranger")));

        assertEquals(List.of(call("grant", MINE, 50, SESSION), call("watchOwn", MINE)), actions);
    }

    @Test
    void listingThatArrivesBeforeTheCreationIsUsed() {
        contender.enter();

        contender.listed(1, List.of(MINE));

        assertEquals(
                List.of(call("grant", MINE, 50, SESSION), call("watchOwn", MINE)),
                after(() -> contender.created("g1", MINE, 50, SESSION)));
    }

    @Test
    void contenderListsAgainWhenTheListingOvertookTheCreation() {
        contender.enter();
        contender.listed(1, List.of(A));

        assertEquals(List.of(call("listPlacesUpTo", MINE, 2)), after(() -> contender.created("g1", MINE, 50, SESSION)));
    }

    @Test
    void windowWithoutTheOldestChildNeverGrantsThePlace() {
        waitBehind(A, B);
        contender.predecessorGone(B, false);

        assertEquals(
                List.of(call("listPlaces", 3)),
                after(() -> contender.listed(2, new PlaceListing(List.of("notes", MINE), 2, 3))));
    }

    @Test
    void predecessorInAWindowIsNotTakenForTheHolder() {
        waitBehind(A, B);
        contender.sessionResumed();
        contender.listed(2, new PlaceListing(List.of(B, MINE), 2, 3));

        assertEquals(List.of(call("listPlacesUpTo", MINE, 3)), after(() -> contender.predecessorGone(B, false)));
    }

    @Test
    void ownZnodeIsWatchedBeforeThePredecessor() {
        contender.enter();
        contender.created("g1", MINE, 50, SESSION);

        assertEquals(
                List.of(call("watchOwn", MINE), call("watchPredecessor", B)),
                after(() -> contender.listed(1, List.of(MINE, B, A))));
    }

    @Test
    void contenderHoldsWhenItsOnlyPredecessorIsDeleted() {
        waitBehind(A);

        assertEquals(List.of(call("grant", MINE, 50, SESSION)), after(() -> contender.predecessorGone(A, false)));
    }

    @Test
    void contenderListsAgainWhenAPredecessorInTheMiddleIsDeleted() {
        waitBehind(A, B);

        assertEquals(List.of(call("listPlacesUpTo", MINE, 2)), after(() -> contender.predecessorGone(B, false)));
        assertEquals(List.of(call("watchPredecessor", A)), after(() -> contender.listed(2, List.of(A, MINE))));
    }

    @Test
    void contenderQueuesAgainWhenItsZnodeIsDeletedBeforeThePredecessor() {
        waitBehind(A);

        assertEquals(
                List.of(call("unwatchPredecessor", A), call("pause", 2, 1)), after(() -> contender.ownDeleted(MINE)));
        assertEquals(List.of(), after(() -> contender.predecessorGone(A, false)));
        assertEquals(List.of(call("enlist", "g2", "_c_g2-lock-", 3)), after(() -> contender.pauseOver(2)));
    }

    @Test
    void answersToOlderReadsAreIgnored() {
        waitBehind(A, B);
        contender.predecessorGone(B, false);
        contender.sessionResumed();

        assertEquals(List.of(), after(() -> contender.listed(2, List.of(MINE))));
        assertEquals(List.of(call("grant", MINE, 50, SESSION)), after(() -> contender.listed(3, List.of(MINE))));
    }

    @Test
    void contenderListsAgainAfterAReconnection() {
        waitBehind(A);

        assertEquals(List.of(call("listPlacesUpTo", MINE, 2)), after(() -> contender.sessionResumed()));
    }

    @Test
    void watchedPredecessorIsNotReadAgainAfterAReconnection() {
        waitBehind(A);
        contender.sessionResumed();

        assertEquals(List.of(), after(() -> contender.listed(2, List.of(A, MINE))));
        assertEquals(List.of(call("grant", MINE, 50, SESSION)), after(() -> contender.predecessorGone(A, false)));
    }

    @Test
    void predecessorThatChangedDuringAListingIsWatchedAgain() {
        waitBehind(A);
        contender.sessionResumed();

        assertEquals(List.of(), after(() -> contender.predecessorUnwatched(A)));
        assertEquals(List.of(call("watchPredecessor", A)), after(() -> contender.listed(2, List.of(A, MINE))));
    }

    @Test
    void predecessorThatWasHiddenDuringAListingIsReadAgain() {
        waitBehind(A);
        contender.sessionResumed();

        assertEquals(List.of(), after(() -> contender.predecessorHidden(A, new NoAuthException("/q", "not allowed"))));
        assertEquals(List.of(call("watchPredecessor", A)), after(() -> contender.listed(2, List.of(A, MINE))));
    }

    @Test
    void contenderQueuesAgainWhenItsSessionHasExpired() {
        waitBehind(A);

        assertEquals(
                List.of(call("unwatchPredecessor", A), call("pause", 2, 1)),
                after(() -> contender.sessionExpired(SESSION)));
    }

    @Test
    void endOfAnotherSessionIsIgnored() {
        waitBehind(A);

        assertEquals(List.of(), after(() -> contender.sessionExpired(SESSION - 1)));
    }

    @Test
    void znodeOfAnExpiredSessionIsNotTakenForThePlace() {
        contender.enter();
        contender.sessionExpired(SESSION);

        // The client may have repeated the creation in its next session. A server without its old data may assign the
        // same session id.
        assertEquals(
                List.of(call("delete", MINE), call("pause", 2, 1)),
                after(() -> contender.created("g1", MINE, 50, SESSION)));
    }

    @Test
    void znodeOfANewSessionWithTheIdOfTheExpiredOneIsAccepted() {
        waitBehind(A);
        contender.sessionExpired(SESSION);
        contender.pauseOver(2);

        contender.created("g2", B, 50, SESSION);

        assertEquals(
                List.of(call("grant", B, 50, SESSION), call("watchOwn", B)),
                after(() -> contender.listed(3, List.of(B))));
    }

    @Test
    void holderLearnsOfTheDeletionOfItsZnode() {
        waitBehind(A);
        contender.predecessorGone(A, false);

        assertEquals(List.of(call("lose"), call("done")), after(() -> contender.ownDeleted(MINE)));
    }

    @Test
    void lostReplyIsResolvedWithTheMetadataOfTheServer() {
        contender.enter();

        assertEquals(List.of(call("resolve", 2)), after(() -> contender.createUnknown("g1")));
        assertEquals(List.of(call("identify", MINE, 3)), after(() -> contender.listed(2, List.of(A, MINE))));
        assertEquals(
                List.of(call("watchOwn", MINE), call("watchPredecessor", A)),
                after(() -> contender.identified(3, 50, SESSION)));
    }

    @Test
    void znodeOfAnExpiredSessionIsDeleted() {
        contender.enter();
        contender.createUnknown("g1");
        contender.sessionExpired(SESSION);
        contender.listed(2, List.of(MINE));

        assertEquals(
                List.of(call("delete", MINE), call("pause", 4, 1)), after(() -> contender.identified(3, 50, SESSION)));
    }

    /** Otherwise it would wait with a znode that the server is about to delete, and no later end of a session would tell. */
    @Test
    void znodeOfAnySessionThatExpiredMeanwhileIsDeleted() {
        contender.enter();
        contender.createUnknown("g1");
        contender.sessionExpired(SESSION);
        contender.sessionExpired(SESSION + 1);
        contender.listed(2, List.of(MINE));

        assertEquals(
                List.of(call("delete", MINE), call("pause", 4, 1)), after(() -> contender.identified(3, 50, SESSION)));
    }

    @Test
    void guidIsNeverUsedTwice() {
        contender.enter();
        contender.createUnknown("g1");

        contender.listed(2, List.of(A));

        assertEquals(List.of(call("enlist", "g2", "_c_g2-lock-", 4)), after(() -> contender.pauseOver(3)));
    }

    @Test
    void contenderWithdrawnDuringTheCreationDeletesItsZnode() {
        contender.enter();

        assertEquals(List.of(), after(() -> contender.withdraw()));
        assertEquals(
                List.of(call("delete", MINE), call("done")), after(() -> contender.created("g1", MINE, 50, SESSION)));
    }

    @Test
    void contenderWithdrawnAfterALostReplySearchesForItsZnode() {
        contender.enter();
        contender.withdraw();

        assertEquals(List.of(call("resolve", 2)), after(() -> contender.createUnknown("g1")));
        assertEquals(List.of(call("pause", 3, 1)), after(() -> contender.readFailed(2, lost())));
        assertEquals(List.of(call("resolve", 4)), after(() -> contender.pauseOver(3)));
        assertEquals(List.of(call("delete", MINE), call("done")), after(() -> contender.listed(4, List.of(MINE))));
    }

    @Test
    void withdrawnContenderRemovesItsWatch() {
        waitBehind(A);

        assertEquals(
                List.of(call("unwatchPredecessor", A), call("delete", MINE), call("done")),
                after(() -> contender.withdraw()));
    }

    @Test
    void contenderThatDoesNotWaitIsRefusedIfAProcessHasThePlaceBefore() {
        Contender impatient = contender(false);
        impatient.enter();
        impatient.created("g1", MINE, 50, SESSION);

        assertEquals(List.of(call("checkPredecessor", A)), after(() -> impatient.listed(1, List.of(A, MINE))));
        assertEquals(
                List.of(call("refuse"), call("delete", MINE), call("done")),
                after(() -> impatient.predecessorIsPlace(A)));
    }

    @Test
    void contenderThatDoesNotWaitFailsWithTheFirstFailureAndCleansUp() {
        Contender impatient = contender(false);
        PinfoldException cause = lost();
        impatient.enter();
        impatient.createUnknown("g1");

        assertEquals(List.of(call("fail", cause), call("pause", 3, 1)), after(() -> impatient.readFailed(2, cause)));
        assertEquals(List.of(call("resolve", 4)), after(() -> impatient.pauseOver(3)));
        assertEquals(List.of(call("delete", MINE), call("done")), after(() -> impatient.listed(4, List.of(MINE))));
    }

    @Test
    void contenderGivesUpAfterAFinalRefusal() {
        PinfoldException cause = new NoAuthException("/q", "no");
        contender.enter();

        assertEquals(List.of(call("fail", cause), call("done")), after(() -> contender.createRefused("g1", cause)));
    }

    @Test
    void znodeIsDeletedWhenTheListingIsRefused() {
        PinfoldException cause = new NoAuthException("/q", "no");
        contender.enter();
        contender.created("g1", MINE, 50, SESSION);

        assertEquals(
                List.of(call("fail", cause), call("delete", MINE), call("done")),
                after(() -> contender.readRefused(1, cause)));
    }

    @Test
    void creationThatSucceedsAfterTheEndIsUndone() {
        contender.enter();
        contender.closed(new ClientClosedException(null, "closed"));

        assertEquals(List.of(call("delete", MINE)), after(() -> contender.created("g1", MINE, 50, SESSION)));
    }

    @Test
    void contenderRetriesWithGrowingPauses() {
        contender.enter();

        assertEquals(List.of(call("pause", 2, 1)), after(() -> contender.createFailed("g1", lost())));
        contender.pauseOver(2);
        assertEquals(List.of(call("pause", 4, 2)), after(() -> contender.createFailed("g2", lost())));
    }

    @Test
    void reconnectionEndsThePause() {
        contender.enter();
        contender.createFailed("g1", lost());

        assertEquals(List.of(call("enlist", "g2", "_c_g2-lock-", 3)), after(() -> contender.sessionResumed()));
        assertEquals(List.of(), after(() -> contender.pauseOver(2)));
    }

    @Test
    void contenderListsAgainWhenAGrantIsDoubted() {
        waitBehind(A);
        grant = Grant.DOUBTED;

        assertEquals(
                List.of(call("grant", MINE, 50, SESSION), call("pause", 2, 1)),
                after(() -> contender.predecessorGone(A, false)));
        grant = Grant.ACCEPTED;
        assertEquals(List.of(call("listPlacesUpTo", MINE, 3)), after(() -> contender.pauseOver(2)));
        assertEquals(List.of(call("grant", MINE, 50, SESSION)), after(() -> contender.listed(3, List.of(MINE))));
    }

    @Test
    void contenderQueuesAgainWhenTheGrantCameTooLateForItsSession() {
        waitBehind(A);
        grant = Grant.STALE;

        assertEquals(
                List.of(call("grant", MINE, 50, SESSION), call("delete", MINE), call("pause", 2, 1)),
                after(() -> contender.predecessorGone(A, false)));
        assertEquals(List.of(call("enlist", "g2", "_c_g2-lock-", 3)), after(() -> contender.pauseOver(2)));
    }

    @Test
    void newcomerThatTheYoungestChildrenOmitListsUpToItsOwnZnode() {
        contender.enter();
        contender.created("g1", MINE, 50, SESSION);

        assertEquals(
                List.of(call("listPlacesUpTo", MINE, 2)),
                after(() -> contender.listed(1, new PlaceListing(List.of("younger"), 1, 3))));
    }

    @Test
    void windowThatHasAllChildrenGrantsThePlace() {
        contender.enter();
        contender.created("g1", MINE, 50, SESSION);

        contender.listed(1, new PlaceListing(List.of("notes", MINE), 2, 2));

        assertEquals(Contender.Phase.HELD, contender.phase());
    }

    @Test
    void contenderListsAgainIfTheListingFailedOrWasRefusedBeforeTheCreationSucceeded() {
        contender.enter();
        contender.readRefused(1, lost());

        assertEquals(List.of(call("listPlacesUpTo", MINE, 2)), after(() -> contender.created("g1", MINE, 50, SESSION)));
    }

    @Test
    void contenderQueuesAgainIfAListingLacksItsZnode() {
        waitBehind(A);
        contender.sessionResumed();

        assertEquals(
                List.of(call("unwatchPredecessor", A), call("pause", 3, 1)),
                after(() -> contender.listed(2, new PlaceListing(List.of(), 8, 5))));
    }

    @Test
    void contenderQueuesAgainIfItsZnodeIsDeletedWhileItIsIdentified() {
        contender.enter();
        contender.createUnknown("g1");
        contender.listed(2, List.of(MINE));

        assertEquals(List.of(call("pause", 4, 1)), after(() -> contender.identified(3, 0, 0)));
    }

    @Test
    void refusedSearchFailsTheCallerButGoesOnUntilTheZnodeIsDeleted() {
        PinfoldException refusal = lost();
        contender.enter();
        contender.createUnknown("g1");

        assertEquals(List.of(), after(() -> contender.readRefused(1, refusal)));
        assertEquals(
                List.of(call("fail", refusal), call("pause", 3, 1)), after(() -> contender.readRefused(2, refusal)));
        contender.pauseOver(3);
        assertEquals(List.of(call("delete", MINE), call("done")), after(() -> contender.listed(4, List.of(MINE))));
    }

    @Test
    void waiterFailsIfItMayNotReadItsPredecessor() {
        PinfoldException refusal = lost();
        waitBehind(A);

        assertEquals(
                List.of(call("fail", refusal), call("unwatchPredecessor", A), call("delete", MINE), call("done")),
                after(() -> contender.predecessorHidden(A, refusal)));
    }

    @Test
    void holderReadsItsZnodeAgainAfterAReconnection() {
        waitBehind(A);
        contender.predecessorGone(A, false);

        assertEquals(List.of(call("watchOwn", MINE)), after(() -> contender.sessionResumed()));
    }

    @Test
    void searchOfAWithdrawnContenderEndsWithTheSession() {
        contender.enter();
        contender.createUnknown("g1");
        contender.withdraw();

        assertEquals(List.of(call("done")), after(() -> contender.sessionExpired(SESSION)));
    }

    @Test
    void reconnectionRepeatsTheIdentificationButNotTheCreation() {
        contender.enter();
        assertEquals(List.of(), after(() -> contender.sessionResumed()));
        contender.createUnknown("g1");
        contender.listed(2, List.of(MINE));

        assertEquals(List.of(call("identify", MINE, 4)), after(() -> contender.sessionResumed()));
    }

    @Test
    void withdrawalDeletesAZnodeThatIsStillBeingIdentified() {
        contender.enter();
        contender.createUnknown("g1");
        contender.listed(2, List.of(MINE));

        assertEquals(List.of(call("delete", MINE), call("done")), after(() -> contender.withdraw()));
    }

    @Test
    void withdrawalEndsAsSoonAsNoZnodeCanExist() {
        Contender pausing = contender(true);
        pausing.enter();
        pausing.createFailed("g1", lost());
        assertEquals(List.of(call("done")), after(pausing::withdraw));

        Contender creating = contender(true);
        creating.enter();
        creating.withdraw();
        assertEquals(List.of(call("done")), after(() -> creating.createFailed("g2", lost())));

        Contender searching = contender(true);
        searching.enter();
        searching.createUnknown("g3");
        searching.withdraw();
        assertEquals(List.of(call("done")), after(() -> searching.listed(2, List.of(A))));
    }

    @Test
    void watchOnAFormerPredecessorIsRemoved() {
        waitBehind(A, B);
        contender.sessionResumed();
        assertEquals(
                List.of(call("unwatchPredecessor", B), call("watchPredecessor", A)),
                after(() -> contender.listed(2, List.of(A, MINE))));

        contender.sessionResumed();
        assertEquals(
                List.of(call("unwatchPredecessor", A), call("grant", MINE, 50, SESSION)),
                after(() -> contender.listed(3, List.of(MINE))));
    }

    private void waitBehind(String... others) {
        contender.enter();
        contender.created("g1", MINE, 50, SESSION);
        List<String> all = new ArrayList<>(List.of(others));
        all.add(MINE);
        contender.listed(1, all);
        assertEquals(Contender.Phase.WAITING, contender.phase());
    }

    private Contender contender(boolean waits) {
        return new Contender(NAMES, Ranking.first(NAMES), waits, () -> "g" + ++guids, recorder);
    }

    /** {@return what the contender does because of an input} */
    private List<String> after(Runnable input) {
        calls.clear();
        input.run();
        return List.copyOf(calls);
    }

    private static String call(String method, Object... arguments) {
        return method + Arrays.toString(arguments);
    }

    private static PinfoldException lost() {
        return new ConnectionLostException(null, "lost");
    }
}
