package io.pinfold.config;

import io.pinfold.Stat;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the functions of several changes, one after the other. If one takes too long, the others can go on without it: the
 * writer {@linkplain #abandon abandons} the computation, which ends with that function.
 *
 * <p>Thread-safe: the lock decides whether a function begins or the computation is abandoned.
 */
final class Computation {
    private final List<PendingUpdate<?>> updates;
    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by the lock.
    private @Nullable PendingUpdate<?> running;
    private boolean isAbandoned;

    Computation(List<PendingUpdate<?>> updates) {
        this.updates = updates;
    }

    /** {@return the new data; the same array if nothing changes} */
    byte[] run(byte[] before, int version) {
        byte[] now = before;
        for (PendingUpdate<?> update : updates) {
            if (!begin(update)) {
                return now;
            }
            now = update.tryOn(now, now == before ? version : Stat.nextVersion(version));
        }
        begin(null);
        return now;
    }

    private boolean begin(@Nullable PendingUpdate<?> next) {
        lock.lock();
        try {
            if (!isAbandoned) {
                running = next;
            }
            return !isAbandoned;
        } finally {
            lock.unlock();
        }
    }

    /** {@return the change whose function is running; null if all have returned} No other function begins any more. */
    @Nullable
    PendingUpdate<?> abandon() {
        lock.lock();
        try {
            isAbandoned = running != null;
            return running;
        } finally {
            lock.unlock();
        }
    }

    /** {@return the change that was running when the computation was abandoned; null if it was not} */
    @Nullable
    PendingUpdate<?> slow() {
        lock.lock();
        try {
            return isAbandoned ? running : null;
        } finally {
            lock.unlock();
        }
    }
}
