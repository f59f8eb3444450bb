package io.pinfold.internal;

import static java.util.Objects.requireNonNull;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.Blocking;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Implements {@code awaitReady} for the recipes that keep a copy of znodes in memory. Stateless. */
public final class InitialLoad {
    private InitialLoad() {}

    /**
     * Waits until a copy is loaded. A timeout is an exception, because a caller that overlooked it would take the empty
     * copy for the server's data.
     *
     * @param ready the result of the recipe's {@code ready()}
     * @param path the root of the copy, for the message
     * @param timeout the maximum time to wait
     * @throws InterruptedException if the thread is interrupted
     */
    public static void await(CompletableFuture<?> ready, String path, Duration timeout) throws InterruptedException {
        requireNonNull(timeout, "timeout");
        Blocking.failIfInterrupted();
        try {
            Blocking.get(ready, Blocking.toNanos(timeout));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        } catch (TimeoutException e) {
            throw new ConnectionLostException(
                    path,
                    "Cannot load " + path + " within " + timeout.toMillis()
                            + " ms. Check that the servers are reachable, or allow more time");
        }
    }
}
