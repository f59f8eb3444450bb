package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Timeout;

/** A loop around a timed wait for a latch, a barrier or the size of a group lasts for as long as its session. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitLoopsTest {
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(30);

    @SimulatedTest(members = 1, seeds = 30)
    void loopsOutlastOutagesThatTheSessionSurvives(SimulatedEnsemble ensemble, PinfoldClient other) throws Exception {
        Random random = new Random(ensemble.seed());
        Duration operationTimeout = Duration.ofMillis(random.nextInt(300, 3_000));
        PinfoldClient worker = ensemble.client(
                "worker", builder -> builder.sessionTimeout(SESSION_TIMEOUT).operationTimeout(operationTimeout));
        List<Callable<Boolean>> waits = waitsOf(worker, Duration.ofMillis(random.nextInt(100, 4_000)));
        List<Callable<Boolean>> passed = new ArrayList<>();
        for (Callable<Boolean> wait : waits) {
            ensemble.start(worker, "loop-" + waits.indexOf(wait), () -> {
                while (!wait.call()) {
                    ensemble.advance(Duration.ofMillis(1));
                }
                passed.add(wait);
            });
        }

        for (int outage = 0; outage < 3; outage++) {
            ensemble.advance(Duration.ofMillis(random.nextInt(500, 3_000)));
            ensemble.faults().isolate(worker);
            ensemble.advance(Duration.ofMillis(random.nextInt(100, 8_000)));
            ensemble.faults().restore(worker);
            ensemble.until(() -> worker.sessionState() == SessionState.CONNECTED);
        }
        assertEquals(List.of(), passed);

        DistributedLatch.open(other, "/latch", 1).countDown("part");
        DistributedBarrier.at(other, "/gate").raise();
        Group.at(other, "/group", Codec.TEXT).join("other", "");
        ensemble.until(() -> passed.size() == waits.size());
    }

    @SimulatedTest(members = 1)
    void waitsFailOnlyOnceTheSessionHasExpired(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient worker = ensemble.client("worker", builder -> builder.sessionTimeout(SESSION_TIMEOUT));
        List<Callable<Boolean>> waits = waitsOf(worker, Duration.ZERO);
        ensemble.faults().isolate(worker);

        ensemble.until(() -> worker.sessionState() == SessionState.SUSPENDED);
        for (Callable<Boolean> wait : waits) {
            assertFalse(wait.call());
        }

        ensemble.until(() -> worker.sessionState() == SessionState.EXPIRED);
        waits.forEach(wait -> assertThrows(ConnectionLostException.class, wait::call));
    }

    private static List<Callable<Boolean>> waitsOf(PinfoldClient client, Duration timeout) {
        DistributedLatch latch = DistributedLatch.open(client, "/latch", 1);
        DistributedBarrier gate = DistributedBarrier.at(client, "/gate");
        gate.lower();
        Group<String> group = Group.at(client, "/group", Codec.TEXT);
        return List.of(
                () -> latch.await(timeout),
                () -> gate.awaitRaised(timeout),
                () -> group.awaitSize(1, timeout).isPresent());
    }
}
