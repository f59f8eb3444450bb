package io.pinfold.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.internal.core.BlockedCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockingTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitWithoutATimeoutIsListedUntilItEnds(boolean isInterrupted) throws InterruptedException {
        CompletableFuture<Void> event = new CompletableFuture<>();
        Thread waiter = new Thread(new FutureTask<>(() -> Blocking.get(event)));
        waiter.start();
        await().until(() -> isListed(waiter));

        if (isInterrupted) {
            waiter.interrupt();
        } else {
            event.complete(null);
        }
        waiter.join();

        assertFalse(isListed(waiter));
    }

    private static boolean isListed(Thread thread) {
        return BlockedCall.all().stream().anyMatch(call -> call.thread().equals(thread));
    }
}
