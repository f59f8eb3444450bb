package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.observation.ObservationRegistry;
import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** How long a job keeps the scheduler's thread while the client has no connection. */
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
    void callFailsAtOnceAfterTheOperationTimeoutAlsoAcrossTheExpiry(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = disconnectedClient(ensemble);
        Job job = jobOf(client);
        ensemble.advance(OPERATION_TIMEOUT);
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

    private void assertFailsAtOnce(Job job, SimulatedEnsemble ensemble) {
        Duration before = ensemble.elapsed();
        assertThatThrownBy(() -> job.run(runs)).isInstanceOf(ConnectionLostException.class);
        assertThat(ensemble.elapsed()).isEqualTo(before);
    }

    private static PinfoldClient disconnectedClient(SimulatedEnsemble ensemble) throws InterruptedException {
        PinfoldClient client = ensemble.client(
                "shop",
                builder -> builder.sessionTimeout(Duration.ofSeconds(40)).operationTimeout(OPERATION_TIMEOUT));
        ensemble.until(() -> client.sessionState() == SessionState.CONNECTED);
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
