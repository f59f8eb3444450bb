package io.pinfold.framework;

import io.pinfold.client.RecipeClient;
import io.pinfold.client.UserCode;
import io.pinfold.internal.core.Namespace;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many contenders of one client create their znodes at the same time. Without a limit, the creations of many
 * thousand waiters would take much memory and reach their operation timeout before the server could answer them. The
 * other contenders wait here, in the order of their arrival.
 *
 * <p>Thread-safe: guarded by a lock, which is not held while a contender proceeds.
 */
final class EntryLimiter {
    /** Enough for a server to handle many creations with one fsync. */
    static final int MOST = 4000;

    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int entering;
    /** Whether a thread is starting contenders that waited; only one does, which keeps their order. */
    private boolean starting;

    static EntryLimiter of(RecipeClient client) {
        return client.runtime()
                .shared(Namespace.class, Namespace::new)
                .clientWide(EntryLimiter.class, EntryLimiter::new);
    }

    /**
     * Requests to create a znode. The contender calls {@link #entered} when the creation was answered or is not needed.
     *
     * @param later runs if the answer is false, as soon as the contender may create its znode; must not block
     * @return whether it may do so at once
     */
    boolean enter(Runnable later) {
        lock.lock();
        try {
            if (entering < MOST && waiting.isEmpty() && !starting) {
                entering++;
                return true;
            }
            waiting.add(later);
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** A contender no longer creates a znode. */
    void entered() {
        lock.lock();
        try {
            entering--;
            if (starting) {
                return;
            }
            starting = true;
        } finally {
            lock.unlock();
        }
        for (Runnable next = next(); next != null; next = next()) {
            UserCode.run(next);
        }
    }

    private @Nullable Runnable next() {
        lock.lock();
        try {
            starting = entering < MOST && !waiting.isEmpty();
            if (!starting) {
                return null;
            }
            entering++;
            return waiting.remove();
        } finally {
            lock.unlock();
        }
    }
}
