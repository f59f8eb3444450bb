package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Contention;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.internal.Timers;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Heartbeats are timers of the event loop, so no event may occupy it until all its waiters are handled. */
@Tag("slow")
class BusyEventLoopTest {
    private static final int WAITERS = 20_000;

    @SimulatedTest(members = 1)
    void timerRunsWhileAClosingClientFailsItsWaiters(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        ensemble.faults().isolate(client);
        PlaceTerms lock = PlaceTerms.exclusive("/crowded", new PlaceNames("lock-"));
        List<CompletableFuture<?>> waiters = Stream.<CompletableFuture<?>>generate(
                        () -> Contention.enterInline(client, lock).result())
                .limit(WAITERS)
                .toList();
        CompletableFuture<Long> failedBeforeTimer = waiters.get(0)
                .handle((lease, failure) -> Duration.ZERO)
                .thenCompose(delay -> Timers.delay(client.runtime(), delay))
                .thenApply(elapsed -> failed(waiters));

        client.close();

        ensemble.until(() -> failed(waiters) == WAITERS);
        assertTrue(failedBeforeTimer.getNow((long) WAITERS) < WAITERS, "The timer had to wait for all waiters");
    }

    private static long failed(List<CompletableFuture<?>> waiters) {
        return waiters.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
    }
}
