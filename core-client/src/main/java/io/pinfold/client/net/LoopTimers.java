package io.pinfold.client.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.pinfold.client.net.ClientEnvironment.Cancellable;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The timers of one client. Recipes pause before they repeat a request, and only then learn that their client was closed.
 * A timer that is due soon after the closing therefore keeps the shared loop running. Later ones run only if another
 * client does that. Thread-safe by a lock.
 */
final class LoopTimers {
    private static final long LAST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final SharedThreads threads;
    private final EventLoop loop;
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<Timer> pending = new HashSet<>();
    /** The latest time for which the loop is kept; empty while the client is open. */
    private OptionalLong endNanos = OptionalLong.empty();

    LoopTimers(SharedThreads threads, EventLoop loop) {
        this.threads = threads;
        this.loop = loop;
    }

    Cancellable schedule(long delayNanos, Runnable task) {
        Timer timer = new Timer(Math.max(0, delayNanos), task);
        try {
            ScheduledFuture<?> scheduled = add(timer).schedule(timer, timer.delayNanos, TimeUnit.NANOSECONDS);
            return () -> {
                scheduled.cancel(false);
                remove(timer);
            };
        } catch (RejectedExecutionException e) {
            remove(timer);
            return () -> {}; // the loop has stopped
        }
    }

    /** To be called before the client releases the loop. */
    void close() {
        lock.lock();
        try {
            endNanos = OptionalLong.of(System.nanoTime() + LAST_PAUSE_NANOS);
            pending.forEach(this::keepLoopIfNeeded);
        } finally {
            lock.unlock();
        }
    }

    /** {@return the loop for the timer, which is a new one if the client's has stopped} */
    private EventLoop add(Timer timer) {
        lock.lock();
        try {
            pending.add(timer);
            return keepLoopIfNeeded(timer);
        } finally {
            lock.unlock();
        }
    }

    private EventLoop keepLoopIfNeeded(Timer timer) {
        timer.keepsLoop = endNanos.isPresent() && timer.delayNanos <= endNanos.getAsLong() - timer.begunNanos;
        return timer.keepsLoop ? threads.acquireLoop().next() : loop;
    }

    private void remove(Timer timer) {
        lock.lock();
        try {
            if (pending.remove(timer) && timer.keepsLoop) {
                threads.releaseLoop();
            }
        } finally {
            lock.unlock();
        }
    }

    private final class Timer implements Runnable {
        private final long begunNanos = System.nanoTime();
        private final long delayNanos;
        private final Runnable task;
        private boolean keepsLoop;

        Timer(long delayNanos, Runnable task) {
            this.delayNanos = delayNanos;
            this.task = task;
        }

        @Override
        public void run() {
            try {
                task.run();
            } finally {
                remove(this);
            }
        }
    }
}
