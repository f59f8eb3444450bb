package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.NoNodeException;
import io.pinfold.NotEmptyException;
import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Elections in simulated time. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ElectionInSimulationTest {
    /** Servers delete empty containers, which may happen between any two steps of a candidate (CURATOR-724). */
    @SimulatedTest(seeds = 5)
    @Tag("slow")
    void deletedContainerIsCreatedAgainForNewCandidates(SimulatedEnsemble ensemble, PinfoldClient client) {
        PinfoldClient reaper = ensemble.client("reaper", builder -> builder);
        AtomicInteger terms = new AtomicInteger();
        LeaderElection election = LeaderElection.at(client, "/election");
        election.runAsync(leadership -> CompletableFuture.completedFuture(terms.incrementAndGet()));

        for (int reaped = 0; reaped < 20 || terms.get() < 20; ) {
            assertEquals(Optional.empty(), election.failure());
            try {
                reaper.delete("/election");
                reaped++;
            } catch (NoNodeException | NotEmptyException e) {
                // it has children, or is already deleted
            }
        }
        assertEquals(Optional.empty(), election.failure());
    }

    @SimulatedTest
    void termEndsWhenTheLeaderResignsAfterTheWallClockWasSetForward(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Leadership leadership = LeaderElection.at(client, "/election")
                .tryCampaign(Duration.ZERO)
                .orElseThrow();
        ensemble.faults().setWallClockForward(client, Duration.ofMinutes(1));

        leadership.close();
        ensemble.advance(Duration.ofSeconds(10));

        assertEquals(
                Optional.of(TermEnd.Reason.RESIGNED),
                Optional.ofNullable(leadership.ended().getNow(null)).map(TermEnd::reason));
    }

    @SimulatedTest
    @Tag("slow")
    void candidateIsToldThatTheDiskIsFull(SimulatedEnsemble ensemble, PinfoldClient client) {
        for (int member = 1; member <= ensemble.size(); member++) {
            ensemble.faults().setDiskFull(member, true);
        }

        assertThrows(
                QuotaExceededException.class,
                () -> LeaderElection.at(client, "/election").tryCampaign(Duration.ofSeconds(1)));
    }

    @SimulatedTest
    void unhealthyCandidateStopsWaitingWhenItsClientIsClosed(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        CompletableFuture<Void> running = LeaderElection.builder(client, "/election")
                .whileHealthy(() -> false, Duration.ofSeconds(1))
                .build()
                .runAsync(leadership -> new CompletableFuture<>());

        assertEndsWithTheClient(ensemble, client, running);
    }

    @SimulatedTest
    void candidateStopsWaitingForItsStartDelayWhenItsClientIsClosed(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        CompletableFuture<Leadership> campaign = LeaderElection.builder(client, "/election")
                .startDelay(Duration.ofDays(1))
                .build()
                .campaignAsync();

        assertEndsWithTheClient(ensemble, client, campaign);
    }

    @SimulatedTest
    void electionThatPausesAfterFailuresEndsWithItsClient(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        CompletableFuture<Void> running = LeaderElection.at(client, "/election")
                .runAsync(leadership -> CompletableFuture.failedFuture(new IllegalStateException("no database")));

        assertEndsWithTheClient(ensemble, client, running);
    }

    @SimulatedTest
    @Tag("slow")
    void candidatesKeepTheirPlacesAfterATransferThatFailedInAnOutage(SimulatedEnsemble ensemble, PinfoldClient slow)
            throws Exception {
        PinfoldClient leading = ensemble.client("a", settings -> settings.operationTimeout(Duration.ofSeconds(1)));
        PinfoldClient chosen = ensemble.client("c");
        Leadership leader = candidate(leading, "a").campaign();
        candidate(slow, "b").campaignAsync();
        ensemble.until(() -> leading.children("/election").size() == 2);
        candidate(chosen, "c").campaignAsync();
        ensemble.until(() -> leading.children("/election").size() == 3);
        ensemble.faults().isolate(slow); // so it does not make way for the chosen one in time
        CompletableFuture<Boolean> transfer = leader.transferToAsync("c", Duration.ofSeconds(2));
        ensemble.advance(Duration.ofMillis(1500));
        ensemble.faults().isolate(leading);
        ensemble.advance(Duration.ofMillis(1700));
        ensemble.faults().restore(leading);
        ensemble.faults().restore(slow);
        ensemble.faults().kill(chosen);
        ensemble.advance(Duration.ofSeconds(10));
        assertFalse(transfer.join());
        assertTrue(leader.isHeld());

        int changes = leading.exists("/election").orElseThrow().cversion();
        ensemble.advance(Duration.ofSeconds(1));

        assertEquals(changes, leading.exists("/election").orElseThrow().cversion());
    }

    @SimulatedTest(seeds = 5)
    void candidateThatLeavesTogetherWithTheLeaderHasNoTerm(
            SimulatedEnsemble ensemble, PinfoldClient both, PinfoldClient other) throws Exception {
        List<String> seen = new ArrayList<>();
        LeaderObserver.builder(other, "/election")
                .everyTerm()
                .build()
                .onChange(leader -> leader.ifPresent(each -> seen.add(each.id())));
        candidate(both, "a").campaign();
        candidate(both, "waiting").campaignAsync();
        ensemble.until(() -> both.children("/election").size() == 2);
        candidate(other, "b").campaignAsync();
        ensemble.until(() -> both.children("/election").size() == 3 && seen.contains("a"));

        ensemble.faults().kill(both); // one transaction deletes both znodes of its session
        ensemble.until(() -> seen.contains("b"));

        assertEquals(List.of("a", "b"), seen);
    }

    private static LeaderElection candidate(PinfoldClient client, String id) {
        return LeaderElection.builder(client, "/election").candidate(id).build();
    }

    /** The timers of a process stop soon after its last client was closed, so nothing may wait for them then. */
    private static void assertEndsWithTheClient(
            SimulatedEnsemble ensemble, PinfoldClient client, CompletableFuture<?> waiting) throws Exception {
        ensemble.advance(Duration.ofSeconds(60));
        assertFalse(waiting.isDone());

        client.close();
        ensemble.advance(Duration.ofMillis(100));

        assertTrue(waiting.isDone());
        assertInstanceOf(
                ClientClosedException.class,
                assertThrows(CompletionException.class, waiting::join).getCause());
    }
}
