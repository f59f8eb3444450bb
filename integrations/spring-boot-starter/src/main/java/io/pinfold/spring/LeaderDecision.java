package io.pinfold.spring;

import io.pinfold.client.Blocking;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets calls wait while a candidate does not know whether it leads: at the start, between two terms, and while a leader
 * reconnects. Thread-safe.
 */
final class LeaderDecision {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderDecision.class);
    /** The state of a lease follows from the clock and the connection, which send no signal. */
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    enum Role {
        LEADER,
        STANDBY,
        UNDECIDED,
        /** The servers do not let the candidate take part, so waiting is pointless. */
        REFUSED
    }

    private final String election;
    private final Duration timeout;
    private final Supplier<Role> role;
    private final Lock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    /** The methods that were skipped since the last decision. */
    private final Set<String> skipped = ConcurrentHashMap.newKeySet();
    /** In a long outage, calls must not keep the scheduler's threads from other tasks again and again. */
    private volatile boolean timedOut;

    LeaderDecision(String election, Duration timeout, Supplier<Role> role) {
        this.election = election;
        this.timeout = timeout;
        this.role = role;
    }

    /** The role has changed. */
    void signal() {
        reset();
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** {@return the role, as soon as it is decided or the timeout has passed} Logs a method that has to be skipped. */
    Role await(String method) {
        Role now = role.get();
        if (now == Role.UNDECIDED && !timedOut) {
            now = awaitChange();
        }
        if (now == Role.LEADER || now == Role.STANDBY) {
            reset();
        } else if (skipped.add(method)) {
            LOG.warn(
                    "leader-undecided election={} method={} reason=the call is skipped, because this instance could not"
                            + " find out whether it leads. Further calls are skipped until the servers answer",
                    election,
                    method);
        }
        return now;
    }

    private Role awaitChange() {
        long startNanos = System.nanoTime();
        lock.lock();
        try {
            Role now = role.get();
            while (now == Role.UNDECIDED) {
                long left = Blocking.toNanos(timeout) - (System.nanoTime() - startNanos);
                if (left <= 0) {
                    timedOut = true;
                    break;
                }
                var _ = changed.awaitNanos(Math.min(left, RECHECK_NANOS));
                now = role.get();
            }
            return now;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Role.UNDECIDED;
        } finally {
            lock.unlock();
        }
    }

    private void reset() {
        timedOut = false;
        skipped.clear();
    }
}
