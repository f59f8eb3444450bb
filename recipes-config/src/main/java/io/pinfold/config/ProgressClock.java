package io.pinfold.config;

import io.pinfold.ConnectionLostException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.PinfoldException;
import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.SessionState;
import io.pinfold.internal.FailureKind;
import java.util.concurrent.CompletableFuture;

/**
 * Measures how long the requests of a writer have gone unanswered. A change takes several requests and may wait behind
 * other changes, so the deadlines of the requests alone would add up in an outage. Each answer restarts the clock, so
 * a slow server or a long queue of writers does not exhaust it.
 *
 * <p>Confined to its writer's executor.
 */
final class ProgressClock {
    private final RecipeClient client;
    private int outstanding;
    private boolean running;
    private long startNanos;

    ProgressClock(RecipeClient client) {
        this.client = client;
    }

    /** {@return a future that completes like a request} The clock runs until a server answers it or a later one. */
    <T> CompletableFuture<T> track(CompletableFuture<T> request) {
        outstanding++;
        if (!running) {
            restart();
        }
        return request.whenComplete((result, failure) -> {
            outstanding--;
            if (failure == null || !FailureKind.of(failure).isOutage()) {
                restart();
            }
        });
    }

    private void restart() {
        running = outstanding > 0;
        startNanos = client.runtime().nanoTime();
    }

    /** {@return whether the last request is unanswered} */
    boolean isRunning() {
        return running;
    }

    /** {@return the nanoseconds until a change has spent the operation timeout without an answer, at the earliest} */
    long nanosLeft(PendingUpdate<?> update) {
        long now = client.runtime().nanoTime();
        long unanswered = running ? Math.min(now - startNanos, now - update.since()) : 0;
        return Blocking.toNanos(client.runtime().operationTimeout()) - unanswered;
    }

    boolean hasExpired(PendingUpdate<?> update) {
        return nanosLeft(update) <= 0;
    }

    /** {@return the exception for an expired change that was not sent} */
    PinfoldException timeout(String path) {
        String message = "Cannot change " + path + ": no server answered within "
                + client.runtime().operationTimeout().toMillis() + " ms. Nothing was changed";
        SessionState state = client.session().state();
        return state == SessionState.CONNECTED || state == SessionState.READ_ONLY
                ? new OperationTimeoutException(path, message)
                : new ConnectionLostException(path, message);
    }
}
