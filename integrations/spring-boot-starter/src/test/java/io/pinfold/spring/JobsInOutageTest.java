package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.observation.ObservationRegistry;
import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** How long a job keeps the scheduler's thread while the client has no connection, and that a pause is not an outage. */
@Tag("slow")
class JobsInOutageTest {
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(15);

    private final AtomicInteger runs = new AtomicInteger();

    static class Job {
        @OncePer(value = "P100Y", key = OncePer.IGNORE_ARGUMENTS)
        public void run(AtomicInteger runs) {
            runs.incrementAndGet();
        }
    }

    @SimulatedTest(members = 1)
    void callFailsAtOnceAfterAnotherHasTimedOutAlsoAcrossTheExpiry(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = disconnectedClient(ensemble);
        Job job = jobOf(client);
        assertThatThrownBy(() -> job.run(runs)).isInstanceOf(ConnectionLostException.class);
        assertFailsAtOnce(job, ensemble);

        ensemble.until(() -> client.sessionState() == SessionState.EXPIRED);
        assertFailsAtOnce(job, ensemble);

        ensemble.faults().restore(client);
        ensemble.until(() -> client.sessionState() == SessionState.CONNECTED);
        job.run(runs);
        assertThat(runs).hasValue(1);
    }

    @SimulatedTest(members = 1)
    void callWaitsForAShortReconnection(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = disconnectedClient(ensemble);
        ensemble.advance(OPERATION_TIMEOUT.minusSeconds(1));
        ensemble.faults().restore(client);

        jobOf(client).run(runs);

        assertThat(runs).hasValue(1);
    }

    @SimulatedTest(members = 1)
    void timeoutInAnEarlierOutageDoesNotShortenTheWait(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = disconnectedClient(ensemble);
        Job job = jobOf(client);
        assertThatThrownBy(() -> job.run(runs)).isInstanceOf(ConnectionLostException.class);
        ensemble.faults().restore(client);
        ensemble.until(() -> client.sessionState() == SessionState.CONNECTED);
        ensemble.faults().isolate(client);
        ensemble.until(() -> client.sessionState() == SessionState.SUSPENDED);
        ensemble.faults().restore(client);

        job.run(runs);

        assertThat(runs).hasValue(1);
    }

    /** The pauses outlast the operation timeout, the connection, the session on the server, and the session in the client. */
    @ParameterizedTest
    @CsvSource({"20, false", "20, true", "35, false", "45, false", "45, true", "90, true"})
    void jobRunsAfterAPauseThatBeganBeforeTheCallOrAtAnyOfItsRequests(int seconds, boolean losesReply)
            throws Exception {
        AtomicBoolean hasStarted = new AtomicBoolean();
        for (int request = 0; !hasStarted.get(); request++) {
            int nth = request;
            runs.set(0);
            SimulatedEnsemble.run(1, 1, ensemble -> {
                PinfoldClient client = connectedClient(ensemble);
                Job job = jobOf(client);
                CompletableFuture<Void> moment = CompletableFuture.completedFuture(null);
                if (nth > 0) {
                    moment = ensemble.faults().onRequest(client, OpType.ANY, nth);
                }
                CompletableFuture<Void> paused = moment.thenRun(() -> {
                    hasStarted.set(runs.get() > 0);
                    if (!hasStarted.get()) {
                        ensemble.faults().pause(client, Duration.ofSeconds(seconds));
                    }
                });
                CompletableFuture<Void> returned = new CompletableFuture<>();
                ensemble.start(client, "scheduler", () -> {
                    job.run(runs);
                    returned.complete(null);
                });

                ensemble.await(paused);
                if (losesReply) {
                    ensemble.faults().disconnect(client);
                }
                ensemble.await(returned);
                assertThat(runs).as("after a pause at request %d", nth).hasValue(1);
            });
        }
    }

    private void assertFailsAtOnce(Job job, SimulatedEnsemble ensemble) {
        Duration before = ensemble.elapsed();
        assertThatThrownBy(() -> job.run(runs)).isInstanceOf(ConnectionLostException.class);
        assertThat(ensemble.elapsed()).isEqualTo(before);
    }

    private static PinfoldClient connectedClient(SimulatedEnsemble ensemble) throws InterruptedException {
        PinfoldClient client = ensemble.client(
                "shop",
                builder -> builder.sessionTimeout(Duration.ofSeconds(40)).operationTimeout(OPERATION_TIMEOUT));
        ensemble.until(() -> client.sessionState() == SessionState.CONNECTED);
        return client;
    }

    private static PinfoldClient disconnectedClient(SimulatedEnsemble ensemble) throws InterruptedException {
        PinfoldClient client = connectedClient(ensemble);
        ensemble.faults().isolate(client);
        ensemble.until(() -> client.sessionState() == SessionState.SUSPENDED);
        return client;
    }

    /** A whole context would start threads outside of the simulation. */
    private static Job jobOf(PinfoldClient client) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("client", client);
        beans.registerSingleton("paths", new RecipePaths("/shop"));
        beans.registerSingleton(
                "monitor",
                new JobMonitor(
                        beans.getBeanProvider(JobMetrics.Source.class),
                        beans.getBeanProvider(ObservationRegistry.class)));
        return (Job) new OncePerMethods(beans).postProcessAfterInitialization(new Job(), "job");
    }
}
