package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.Blocking;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;

/** How long a shutdown lets the methods of a leader run. */
class LeadersAtShutdownTest {
    private final List<String> events = new CopyOnWriteArrayList<>();

    @SimulatedTest(members = 1)
    void runningMethodFinishesWithItsInnerCall(SimulatedEnsemble ensemble) throws Exception {
        Duration took = stopDuringMethod(ensemble, Duration.ofMillis(700));

        assertThat(events).containsExactly("begun", "inner call");
        assertThat(took).isLessThan(Duration.ofSeconds(1));
    }

    @SimulatedTest(members = 1)
    void methodIsInterruptedAfterTwoSeconds(SimulatedEnsemble ensemble) throws Exception {
        Duration took = stopDuringMethod(ensemble, Duration.ofHours(1));

        assertThat(events).containsExactly("begun", "interrupted");
        assertThat(took).isBetween(Duration.ofSeconds(2), Duration.ofMillis(2_100));
    }

    /** {@return how long the stop has taken} */
    private Duration stopDuringMethod(SimulatedEnsemble ensemble, Duration query) throws Exception {
        Leaders leaders = new Leaders(
                ensemble.client("shop"), new RecipePaths("/shop"), InstantSource.system(), Duration.ofSeconds(30));
        LeaderCandidate relay = leaders.candidate("relay");
        LeaderCandidate outbox = leaders.candidate("outbox");
        leaders.start();
        ensemble.until(
                () -> relay.leadership().isPresent() && outbox.leadership().isPresent());
        ensemble.start(
                "scheduler",
                () -> relay.call("relay", true, JobMetrics.NONE, () -> {
                    events.add("begun");
                    try {
                        Blocking.get(new CompletableFuture<>(), query.toNanos());
                    } catch (TimeoutException _) {
                        outbox.call("mark", true, JobMetrics.NONE, () -> events.add("inner call"));
                    } catch (InterruptedException _) {
                        events.add("interrupted");
                    }
                }));
        ensemble.until(() -> !events.isEmpty());

        Duration before = ensemble.elapsed();
        leaders.stop();
        return ensemble.elapsed().minus(before);
    }
}
