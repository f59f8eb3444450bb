package io.pinfold.client.net;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Knows the threads that clients have started, and which of them are occupied by the application's code. Thread-safe. */
final class ThreadTracker {
    /** The client's own tasks are short, so one that has run for this long counts as the application's. */
    static final long MAX_OWN_TASK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier clock;
    private final ReentrantLock lock = new ReentrantLock();
    /** Guarded by the lock. */
    private final Set<Thread> threads = Collections.newSetFromMap(new WeakHashMap<>());

    private final Map<Thread, Long> busySinceNanos = new ConcurrentHashMap<>();

    ThreadTracker(LongSupplier clock) {
        this.clock = clock;
    }

    /** {@return a factory of daemon threads whose names begin with this one} */
    ThreadFactory factory(String name) {
        ThreadFactory daemons = new DaemonThreads(name);
        return task -> {
            Thread thread = daemons.newThread(task);
            lock.lock();
            try {
                threads.add(thread);
            } finally {
                lock.unlock();
            }
            return thread;
        };
    }

    /** {@return a task that runs one which may contain the application's code} */
    Runnable timed(Runnable task) {
        return () -> {
            try {
                busySinceNanos.put(Thread.currentThread(), clock.getAsLong());
            } catch (OutOfMemoryError e) {
                // The task must run anyway, because a serial executor would wait for it forever.
            }
            try {
                task.run();
            } finally {
                busySinceNanos.remove(Thread.currentThread());
            }
        };
    }

    /**
     * {@return another live thread that is neither occupied by the application nor still needed, or null if there is none}
     * Also null if tasks still run when the caller has waited as long as one task may take: they are the application's
     * backlog, however short each of them is.
     */
    @Nullable
    Thread findEnding(long waitingSinceNanos, Predicate<Thread> isNeeded) {
        long now = clock.getAsLong();
        if (now - waitingSinceNanos >= MAX_OWN_TASK_NANOS
                && busySinceNanos.keySet().stream().anyMatch(busy -> !busy.equals(Thread.currentThread()))) {
            return null;
        }
        lock.lock(); // a thread cannot start another one and end while this looks
        try {
            return threads.stream()
                    .filter(thread -> thread.isAlive() && !thread.equals(Thread.currentThread()))
                    .filter(thread -> now - busySinceNanos.getOrDefault(thread, now) < MAX_OWN_TASK_NANOS)
                    .filter(isNeeded.negate())
                    .findAny()
                    .orElse(null);
        } finally {
            lock.unlock();
        }
    }
}
