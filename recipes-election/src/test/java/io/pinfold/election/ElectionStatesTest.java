package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.NoNodeException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.StalledWork;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Checks how a candidate leaves each of its states. */
class ElectionStatesTest {
    private static final String PATH = "/election";
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration SETTLING_TIME = Duration.ofSeconds(20);

    private boolean healthy = true;

    @SimulatedTest(members = 1)
    void electionClosesInEachState(SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient rival)
            throws Exception {
        for (ElectionState state : ElectionState.values()) {
            String path = "/" + state;
            healthy = state != ElectionState.UNHEALTHY;
            LeaderElection election = withHealthCheck(client, path);
            CompletableFuture<Void> work = new CompletableFuture<>();
            if (state == ElectionState.CAMPAIGNING) {
                LeaderElection.at(rival, path).campaign();
            }
            List<String> rivals = candidates(rival, path);
            if (state != ElectionState.IDLE) {
                var _ = election.runAsync(leadership -> work);
                ensemble.advance(SECOND);
            }
            switch (state) {
                case REVOKED -> election.resign();
                case PAUSED -> work.completeExceptionally(new IllegalStateException("The leader's work has failed"));
                case CLOSED -> {
                    election.close();
                    work.complete(null);
                }
                case IDLE, CAMPAIGNING, UNHEALTHY, LEADING -> {}
            }
            ensemble.until(() -> election.state() == state);

            CompletableFuture<Void> closing = election.closeAsync();
            if (state == ElectionState.LEADING || state == ElectionState.REVOKED) {
                ensemble.advance(SECOND);
                assertFalse(closing.isDone(), () -> "closing waits for the leader's work in the state " + state);
            }
            work.complete(null);
            healthy = true;
            ensemble.advance(SETTLING_TIME);

            assertTrue(closing.isDone(), () -> "closing completes in the state " + state);
            assertEquals(ElectionState.CLOSED, election.state());
            assertEquals(rivals, candidates(rival, path), () -> "the candidates after closing in the state " + state);
        }
    }

    @SimulatedTest(members = 1)
    void closingWaitsUntilAnUnhealthyCandidateHasLeftTheQueue(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient rival) throws Exception {
        LeaderElection.at(rival, PATH).campaign();
        LeaderElection election = withHealthCheck(client, PATH);
        var _ = election.start();
        ensemble.until(() -> election.state() == ElectionState.CAMPAIGNING);
        ensemble.advance(SECOND);
        ensemble.faults().isolate(client);
        healthy = false;
        ensemble.until(() -> election.state() == ElectionState.UNHEALTHY);

        CompletableFuture<Void> closing = election.closeAsync();
        ensemble.advance(SECOND);

        assertEquals(2, candidates(rival, PATH).size());
        assertFalse(closing.isDone(), "closing waits for the deletion of the candidate's znode");

        ensemble.faults().restore(client);
        ensemble.advance(SETTLING_TIME);

        assertEquals(1, candidates(rival, PATH).size());
        assertTrue(closing.isDone(), "closing completes");
    }

    @SimulatedTest(members = 1)
    void refusedCandidateIsNoLongerStalledOnceItWaitsBehindALeader(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient rival) throws Exception {
        LeaderElection.at(rival, PATH).campaign();
        client.sync("/"); // a full server must not refuse the session itself
        ensemble.faults().setDiskFull(1, true);
        LeaderElection election = LeaderElection.at(client, PATH);
        var _ = election.start();
        ensemble.until(() -> !StalledWork.of(client).isEmpty());

        ensemble.faults().setDiskFull(1, false);
        ensemble.advance(Duration.ofMinutes(1));

        assertEquals(2, candidates(rival, PATH).size());
        assertEquals(ElectionState.CAMPAIGNING, election.state());
        assertEquals(List.of(), StalledWork.of(client), "stalled work");
    }

    private LeaderElection withHealthCheck(PinfoldClient client, String path) {
        return LeaderElection.builder(client, path)
                .whileHealthy(() -> healthy, Duration.ofMillis(100))
                .build();
    }

    private static List<String> candidates(PinfoldClient client, String path) {
        try {
            return client.children(path);
        } catch (NoNodeException e) {
            return List.of(); // the server deletes an empty container
        }
    }
}
