package io.pinfold.client;

import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.net.ClientEnvironment.Cancellable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Compares the clocks of one session on the client's loop, once per second, for as long as the session has leases. All
 * leases share one timer. It is left to run out after the last lease, so that a lock which is acquired and released in a
 * loop does not set it each time. Thread-safe by a lock.
 */
final class ClockStepMonitor {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientEnvironment environment;
    private final Runnable compareClocks;
    private final ReentrantLock lock = new ReentrantLock();
    /** Ordered, so that simulations are repeatable. */
    private final Set<Runnable> listeners = new LinkedHashSet<>();

    private volatile boolean hasListeners;
    private @Nullable Cancellable timer;
    private boolean isStopped;

    ClockStepMonitor(ClientEnvironment environment, Runnable compareClocks) {
        this.environment = environment;
        this.compareClocks = compareClocks;
    }

    void add(Runnable listener) {
        lock.lock();
        try {
            listeners.add(listener);
            hasListeners = true;
            scheduleIfNeeded();
        } finally {
            lock.unlock();
        }
    }

    void remove(Runnable listener) {
        lock.lock();
        try {
            listeners.remove(listener);
            hasListeners = !listeners.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** Takes no lock, because each question to a lease calls it. */
    boolean hasListeners() {
        return hasListeners;
    }

    void notifyListeners() {
        List<Runnable> current;
        lock.lock();
        try {
            current = List.copyOf(listeners);
        } finally {
            lock.unlock();
        }
        current.forEach(Runnable::run);
    }

    /** Called when the session has ended. A pending timer would keep the loop of a closed client running. */
    void stop() {
        lock.lock();
        try {
            isStopped = true;
            if (timer != null) {
                timer.cancel();
            }
        } finally {
            lock.unlock();
        }
    }

    private void onTimer() {
        lock.lock();
        try {
            timer = null;
            if (!scheduleIfNeeded()) {
                return;
            }
        } finally {
            lock.unlock();
        }
        compareClocks.run();
    }

    /** {@return whether it has set the timer} */
    private boolean scheduleIfNeeded() {
        boolean isNeeded = timer == null && !isStopped && !listeners.isEmpty();
        if (isNeeded) {
            timer = environment.schedule(INTERVAL_NANOS, this::onTimer);
        }
        return isNeeded;
    }
}
