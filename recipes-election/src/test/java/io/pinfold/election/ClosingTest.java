package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;

/** Whoever waits for the closing of an election waits for the deletion of the leader's znode. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClosingTest {
    private static final String PATH = "/election";

    @SimulatedTest
    void closingWaitsAlthoughTheRunHasEnded(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        client.create(PATH, null);
        LeaderElection election = LeaderElection.at(client, PATH);
        CompletableFuture<Void> run = election.start();
        ensemble.until(election::hasLeadership);
        ensemble.faults().isolate(client);
        election.close();
        ensemble.await(run);

        assertWaitsForTheDeletion(ensemble, client, election.closeAsync());
    }

    @SimulatedTest
    void closingWaitsInThePauseAfterAFailure(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        client.create(PATH, null);
        LeaderElection election = LeaderElection.at(client, PATH);
        CompletableFuture<Void> work = new CompletableFuture<>();
        election.runAsync(leadership -> work);
        ensemble.until(election::hasLeadership);
        ensemble.faults().isolate(client);
        work.completeExceptionally(new IllegalStateException("The work failed"));
        ensemble.until(() -> election.state() == ElectionState.PAUSED);

        assertWaitsForTheDeletion(ensemble, client, election.closeAsync());
    }

    private static void assertWaitsForTheDeletion(
            SimulatedEnsemble ensemble, PinfoldClient client, CompletableFuture<Void> closing)
            throws InterruptedException {
        ensemble.advance(Duration.ofMillis(200));
        assertFalse(closing.isDone());
        ensemble.faults().restore(client);
        ensemble.await(closing);
        assertEquals(List.of(), client.children(PATH));
    }
}
