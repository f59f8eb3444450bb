package io.pinfold.internal.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class InterruptOriginTest {
    @Test
    void reportsGoOnAfterAnInnerWatchAndIgnoreLeases() {
        AtomicInteger reports = new AtomicInteger();
        Runnable endReports = InterruptOrigin.report(reports::incrementAndGet);
        try {
            assertFalse(InterruptOrigin.watch().getAsBoolean());

            swallowInterrupt(Thread::interrupt);
            swallowInterrupt(InterruptOrigin::interrupt);
        } finally {
            endReports.run();
        }
        swallowInterrupt(Thread::interrupt);

        assertEquals(1, reports.get());
    }

    @Test
    void pendingInterruptIsReported() {
        AtomicInteger reports = new AtomicInteger();
        Thread.currentThread().interrupt();

        InterruptOrigin.report(reports::incrementAndGet).run();

        assertTrue(Thread.interrupted());
        assertEquals(1, reports.get());
    }

    /** Spins, because the interrupt would end a join before the sender has reported it. */
    private static void swallowInterrupt(Consumer<Thread> interrupt) {
        Thread self = Thread.currentThread();
        Thread sender = Thread.ofPlatform().start(() -> interrupt.accept(self));
        while (sender.isAlive()) {
            Thread.onSpinWait();
        }
        assertTrue(Thread.interrupted());
    }
}
