package io.pinfold.client;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ClockStepMonitorTest {
    private static final long SECOND = 1_000_000_000;

    private final VirtualEnvironment clock = new VirtualEnvironment();
    private final AtomicInteger checks = new AtomicInteger();
    private final ClockStepMonitor monitor = new ClockStepMonitor(clock, checks::incrementAndGet);

    @Test
    void thousandLeasesShareOneCheckPerSecond() {
        for (int i = 0; i < 1000; i++) {
            monitor.add(new AtomicInteger()::incrementAndGet);
        }

        clock.pass(10 * SECOND);

        assertEquals(10, checks.get());
    }

    @Test
    void checksEndWithTheLastLeaseAndResumeWithTheNext() {
        Runnable lease = () -> {};
        monitor.add(lease);
        monitor.remove(lease);
        clock.pass(10 * SECOND);
        assertEquals(0, checks.get());

        monitor.add(lease);
        clock.pass(SECOND);
        assertEquals(1, checks.get());
    }

    @Test
    void checksEndWithTheSession() {
        monitor.add(() -> {});
        monitor.stop();
        monitor.add(() -> {});
        assertEquals(0, clock.timers());

        clock.pass(10 * SECOND);

        assertEquals(0, checks.get());
    }

    @Test
    void noCallKeepsOtherThreadsOut() throws Exception {
        Runnable lease = () -> {};
        monitor.add(lease);
        clock.pass(SECOND);
        monitor.notifyListeners();
        monitor.remove(lease);
        clock.pass(SECOND);
        monitor.stop();
        AtomicInteger notifications = new AtomicInteger();

        CompletableFuture.runAsync(() -> monitor.add(notifications::incrementAndGet), NEW_THREAD)
                .get(30, TimeUnit.SECONDS);

        monitor.notifyListeners();
        assertEquals(1, notifications.get());
    }
}
