package io.pinfold.config;

import io.pinfold.OperationTimeoutException;
import io.pinfold.client.RecipeClient;
import java.time.Duration;

/** The conflicts of one write with other writers, which end it if they last for the operation timeout. Not thread-safe. */
final class Conflicts {
    /** The unit of the pauses that separate conflicting writers. */
    static final Duration PAUSE = Duration.ofMillis(2);

    private final RecipeClient client;
    private int count;
    private long firstNanos;

    Conflicts(RecipeClient client) {
        this.client = client;
    }

    /**
     * Counts a conflict. The time before the first one and before the last reconnection does not count, because the
     * write did not lose it to other writers.
     *
     * @return whether the write may be tried again
     */
    boolean add() {
        long now = client.runtime().nanoTime();
        if (count++ == 0) {
            firstNanos = now;
        }
        Duration timeout = client.runtime().operationTimeout();
        return Duration.ofNanos(now - firstNanos).compareTo(timeout) < 0
                || client.session().stateAge().compareTo(timeout) < 0;
    }

    int count() {
        return count;
    }

    /** {@return the exception for a write that may not be tried again} */
    OperationTimeoutException timeout(String path) {
        return new OperationTimeoutException(
                path,
                "Cannot change " + path + " within the operation timeout: other clients changed it " + count
                        + " times in the meantime. Nothing was changed");
    }
}
