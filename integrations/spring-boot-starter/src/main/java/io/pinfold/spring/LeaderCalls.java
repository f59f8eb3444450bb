package io.pinfold.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The running calls of the methods with {@link LeaderOnly}, in all elections. A shutdown lets them finish before it ends the
 * leaderships, because the interrupt would close the sockets of a virtual thread. Thread-safe.
 */
final class LeaderCalls {
    /**
     * A shutdown that waits for the calls.
     *
     * @param closer its thread, whose own calls cannot end meanwhile
     * @param done completes when no other thread runs a call
     */
    private record Drain(Thread closer, CompletableFuture<Void> done) {}

    private final ReentrantLock lock = new ReentrantLock();
    /** Has one element for each call. Guarded by the lock. */
    private final List<Thread> threads = new ArrayList<>();
    /** Is null while the application runs. Guarded by the lock. */
    private @Nullable Drain drain;

    /**
     * {@return whether a call may begin in this thread, which must then call {@link #leave}} During a shutdown, a running call may
     * still need other methods, also in other threads, but the scheduler starts no new run.
     *
     * @param isScheduled whether the method has {@code @Scheduled}
     */
    boolean tryEnter(boolean isScheduled) {
        lock.lock();
        try {
            Thread caller = Thread.currentThread();
            boolean mayBegin = drain == null
                    || threads.contains(caller)
                    || !(isScheduled || drain.done().isDone());
            return mayBegin && threads.add(caller);
        } finally {
            lock.unlock();
        }
    }

    void leave() {
        lock.lock();
        try {
            threads.remove(Thread.currentThread());
            endDrainIfIdle();
        } finally {
            lock.unlock();
        }
    }

    /** {@return a future that completes when no other thread runs a call} No call begins after that, until {@link #resume}. */
    CompletableFuture<Void> drain() {
        lock.lock();
        try {
            Drain begun = new Drain(Thread.currentThread(), new CompletableFuture<>());
            drain = begun;
            endDrainIfIdle();
            return begun.done();
        } finally {
            lock.unlock();
        }
    }

    void resume() {
        lock.lock();
        try {
            drain = null;
        } finally {
            lock.unlock();
        }
    }

    private void endDrainIfIdle() {
        if (drain != null && threads.stream().allMatch(drain.closer()::equals)) {
            drain.done().complete(null);
        }
    }
}
