package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.WatcherType;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The guarantees of the double barrier on an ensemble whose members lag behind each other. */
class DoubleBarrierTest {
    private static final int PARTIES = 2;

    @SimulatedTest(seeds = 12)
    void processLeavesOnlyAfterOthersThatItsServerDoesNotKnow(
            SimulatedEnsemble ensemble, PinfoldClient leaves, PinfoldClient goesAway, PinfoldClient stays)
            throws Exception {
        stays.exists("/");
        CompletableFuture<DoubleBarrierEntry> entering = barrier(leaves).enterAsync();
        barrier(goesAway).enter();
        DoubleBarrierEntry entry = ensemble.await(entering);
        goesAway.close();
        ensemble.advance(Duration.ofMillis(100));
        ensemble.faults().partition(1 + (int) (ensemble.seed() % ensemble.size()));

        DoubleBarrierEntry other = barrier(stays).enter();
        CompletableFuture<Void> left = entry.leaveAsync();
        ensemble.advance(Duration.ofSeconds(2));

        assertFalse(left.isDone());
        ensemble.faults().heal();
        other.leave();
        ensemble.await(left);
    }

    @SimulatedTest(seeds = 12)
    void processLeavesWhileOthersArriveForTheNextRound(
            SimulatedEnsemble ensemble, PinfoldClient leaves, PinfoldClient dies, PinfoldClient arrives)
            throws Exception {
        CompletableFuture<DoubleBarrierEntry> entering = barrier(leaves).enterAsync();
        barrier(dies).enter();
        CompletableFuture<Void> left = ensemble.await(entering).leaveAsync();
        ensemble.advance(Duration.ofSeconds(1));

        barrier(arrives).enter();
        dies.close();

        ensemble.await(left);
    }

    @SimulatedTest(seeds = 12)
    void slowProcessEntersAfterAllOthersHaveLeft(SimulatedEnsemble ensemble, PinfoldClient one, PinfoldClient two)
            throws Exception {
        for (int i = 0; i < 20; i++) {
            String path = "/barrier-" + i;
            CompletableFuture<Void> first = passThrough(one, path);
            CompletableFuture<Void> second = passThrough(two, path);
            ensemble.await(CompletableFuture.allOf(first, second));
        }
    }

    @SimulatedTest(seeds = 12)
    void signOfDeadProcessesLetsTheNextOnesPassOnlyTogether(
            SimulatedEnsemble ensemble, PinfoldClient one, PinfoldClient two) throws Exception {
        int parties = 5;
        for (int round = 0; round < 3; round++) {
            PinfoldClient dead = ensemble.client("dies-" + round);
            for (CompletableFuture<DoubleBarrierEntry> entry : enter(parties, parties, dead)) {
                ensemble.await(entry);
            }
            dead.close(); // no process has left the barrier

            List<CompletableFuture<DoubleBarrierEntry>> next = enter(parties, 2, one, two);
            ensemble.advance(Duration.ofSeconds(2));
            assertTrue(next.stream().noneMatch(CompletableFuture::isDone));

            next.addAll(enter(parties, parties - 2, two, one));
            List<CompletableFuture<Void>> left = new ArrayList<>();
            for (CompletableFuture<DoubleBarrierEntry> entry : next) {
                left.add(ensemble.await(entry).leaveAsync());
            }
            ensemble.await(CompletableFuture.allOf(left.toArray(CompletableFuture[]::new)));
        }
    }

    @SimulatedTest(seeds = 3)
    void closedClientEndsTheWait(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        CompletableFuture<DoubleBarrierEntry> entering = barrier(client).enterAsync();
        ensemble.advance(Duration.ofSeconds(1));

        client.close();
        ensemble.advance(Duration.ofSeconds(1));

        assertTrue(entering.isDone());
        assertThrows(ClientClosedException.class, () -> ensemble.await(entering));
    }

    @SimulatedTest(seeds = 12)
    void processThatGivesUpLeavesNoWatch(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        client.exists("/");
        CompletableFuture<Void> moment =
                ensemble.faults().onRequest(client, OpType.EXISTS, 1 + (int) (ensemble.seed() % 2));
        CompletableFuture<DoubleBarrierEntry> entering = barrier(client).enterAsync();
        ensemble.await(moment);
        ensemble.advance(Duration.ofMillis(ensemble.seed() / 2 % 7));

        entering.cancel(false);
        ensemble.advance(Duration.ofSeconds(1));

        assertFalse(client.isWatched("/barrier/ready", WatcherType.ANY));
    }

    /** The others wait for the last process's znode, so its cleanup must not come first. */
    @SimulatedTest(seeds = 3)
    void lastProcessSendsItsDeletionWithoutAnotherRoundTrip(
            SimulatedEnsemble ensemble, PinfoldClient one, PinfoldClient two) throws Exception {
        CompletableFuture<DoubleBarrierEntry> entering = barrier(one).enterAsync();
        DoubleBarrierEntry ofTwo = barrier(two).enter();
        DoubleBarrierEntry ofOne = ensemble.await(entering);
        String lowest = one.children("/barrier").stream()
                .filter(name -> !name.equals("ready"))
                .sorted()
                .findFirst()
                .orElseThrow();
        boolean isOneLast = one.exists("/barrier/" + lowest).orElseThrow().ephemeralOwner()
                == one.session().id();
        CompletableFuture<Void> left = (isOneLast ? ofTwo : ofOne).leaveAsync();
        ensemble.advance(Duration.ofSeconds(1));
        CompletableFuture<Void> deleting = ensemble.faults().onRequest(isOneLast ? one : two, OpType.DELETE, 1);
        CompletableFuture<Boolean> isInTime = ensemble.faults()
                .onRequest(isOneLast ? one : two, OpType.EXISTS, 1)
                .thenApply(read -> deleting.isDone());

        (isOneLast ? ofOne : ofTwo).leave();

        ensemble.await(left);
        assertTrue(ensemble.await(isInTime));
        assertEquals(List.of(), one.children("/barrier"));
    }

    @SimulatedTest(seeds = 12)
    void leavingWithZeroTimeoutTellsWhetherOthersStay(SimulatedEnsemble ensemble, PinfoldClient one, PinfoldClient two)
            throws Exception {
        CompletableFuture<DoubleBarrierEntry> entering = barrier(one).enterAsync();
        DoubleBarrierEntry entry = barrier(two).enter();
        Duration begun = ensemble.elapsed();

        assertFalse(ensemble.await(entering).leave(Duration.ZERO));
        assertTrue(ensemble.elapsed().minus(begun).toMillis() < 1000);
        ensemble.advance(Duration.ofSeconds(1));
        assertTrue(entry.leave(Duration.ZERO));
    }

    /** Lets a number of processes arrive at the same time. */
    private static List<CompletableFuture<DoubleBarrierEntry>> enter(
            int parties, int number, PinfoldClient... clients) {
        List<CompletableFuture<DoubleBarrierEntry>> entries = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            entries.add(DistributedDoubleBarrier.at(clients[i % clients.length], "/barrier", parties)
                    .enterAsync());
        }
        return entries;
    }

    private static CompletableFuture<Void> passThrough(PinfoldClient client, String path) {
        return DistributedDoubleBarrier.at(client, path, PARTIES)
                .enterAsync()
                .thenCompose(DoubleBarrierEntry::leaveAsync);
    }

    private static DistributedDoubleBarrier barrier(PinfoldClient client) {
        return DistributedDoubleBarrier.at(client, "/barrier", PARTIES);
    }
}
