package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.TermEnd.Reason;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever ends a term, the successor waits for the old leader's work, unless the old leader has lost its znode. */
class SuccessionTest {
    private static final Duration SESSION = Duration.ofSeconds(18);
    /** Less than the time for which a lost lease and a closing client wait for running work. */
    private static final Duration LONG_WORK = Duration.ofSeconds(3);

    private final AtomicBoolean isHealthy = new AtomicBoolean(true);
    private final CompletableFuture<Leadership> elected = new CompletableFuture<>();
    private final CompletableFuture<Void> work = new CompletableFuture<>();

    @ParameterizedTest
    @EnumSource
    void successorLeadsWhenTheWorkOfTheOldLeaderHasEnded(Reason reason) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            PinfoldClient client = ensemble.client("old", settings -> settings.sessionTimeout(SESSION));
            LeaderElection election = LeaderElection.builder(client, "/leader")
                    .whileHealthy(isHealthy::get, Duration.ofMillis(100))
                    .revokeOn(reason == Reason.UNCERTAIN ? LeaseState.UNCERTAIN : LeaseState.LOST)
                    .build();
            CompletableFuture<Void> run = election.runAsync(leadership -> {
                elected.complete(leadership);
                return work;
            });
            Leadership old = ensemble.await(elected);
            CompletableFuture<Leadership> successor = LeaderElection.builder(ensemble.client("next"), "/leader")
                    .candidate("next")
                    .build()
                    .campaignAsync();
            ensemble.advance(Duration.ofSeconds(1));

            endTerm(reason, ensemble, client, election, run);
            TermEnd end = ensemble.await(old.ended());
            ensemble.faults().heal();
            ensemble.advance(LONG_WORK);

            assertEquals(reason, end.reason());
            boolean hasLostZnode = reason == Reason.NODE_DELETED || reason == Reason.SESSION_EXPIRED;
            if (!work.isDone() && !hasLostZnode) {
                assertFalse(successor.isDone(), "The successor leads while the old leader still works");
            }
            work.complete(null);
            ensemble.advance(Duration.ofSeconds(1));
            assertTrue(successor.isDone(), "The successor still waits after the work has ended");
            successor.join().close();
        });
    }

    /** The switch is an expression, so that a new reason does not compile without a case. */
    private void endTerm(
            Reason reason,
            SimulatedEnsemble ensemble,
            PinfoldClient client,
            LeaderElection election,
            CompletableFuture<Void> run)
            throws Exception {
        SimulatedEnsemble.Story ending = switch (reason) {
            case RESIGNED -> in -> election.resign();
            case TRANSFERRED -> in -> assertTrue(in.await(election.transferTo("next", SESSION)));
            case BODY_FAILED -> in -> work.completeExceptionally(new IllegalStateException("on purpose"));
            case UNHEALTHY -> in -> isHealthy.set(false);
            case UNCERTAIN -> in -> in.faults().disconnect(client);
            case TIME_RAN_OUT -> in -> in.faults().isolate(client);
            case SESSION_EXPIRED -> in -> closeSession(in, client);
            case NODE_DELETED ->
                in -> in.client("operator").delete(elected.join().path());
            case ELECTION_CLOSED -> in -> election.close();
            case CLIENT_CLOSED -> in -> in.start("closer", client::close);
            case INTERRUPTED -> in -> run.cancel(false);
        };
        ending.in(ensemble);
    }

    /** The leader learns of the end from a server, long before its own time runs out. */
    private static void closeSession(SimulatedEnsemble ensemble, PinfoldClient client) {
        ensemble.faults().isolate(client);
        PinfoldClient twin = ensemble.client(
                "twin",
                settings ->
                        settings.resume(client.session().id(), client.session().password()));
        twin.awaitConnected(SESSION);
        twin.close();
        ensemble.faults().restore(client);
    }
}
