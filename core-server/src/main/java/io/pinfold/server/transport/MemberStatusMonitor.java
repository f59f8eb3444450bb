package io.pinfold.server.transport;

import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.MemberStatus;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member is at the moment, for those who ask or wait, and in the log whenever it changes. Thread-safe: told by the node
 * loop; the lock is for waiting.
 */
public final class MemberStatusMonitor implements Consumer<MemberStatus> {
    private static final Logger LOG = LoggerFactory.getLogger(MemberStatusMonitor.class);
    private static final MemberStatus UNKNOWN = new MemberStatus(Role.FOLLOWER, 0, -1, false, false, false, 0);

    private final String member;
    private final ReentrantLock guard = new ReentrantLock();
    private final Condition changed = guard.newCondition();
    private volatile MemberStatus status = UNKNOWN;
    private volatile boolean closed;

    public MemberStatusMonitor(String member) {
        this.member = member;
    }

    @Override
    public void accept(MemberStatus now) {
        tell(status, now);
        status = now;
        signal();
    }

    private void tell(MemberStatus before, MemberStatus now) {
        boolean same = before.epoch() == now.epoch()
                && before.leader() == now.leader()
                && before.role() == now.role()
                && before.serving() == now.serving();
        if (same || closed) {
            return;
        }
        long epoch = now.epoch();
        if (now.serving() && now.role() == Role.LEADER) {
            LOG.info("leading member={} epoch={}", member, epoch);
        } else if (now.serving()) {
            LOG.info("following member={} leader={} epoch={}", member, now.leader(), epoch);
        } else if (before.serving()) {
            LOG.warn(
                    "waiting member={} epoch={} reason=no leader that a majority of the members follows",
                    member,
                    epoch);
        } else {
            LOG.debug("looking member={} role={} leader={} epoch={}", member, now.role(), now.leader(), epoch);
        }
    }

    public boolean isLeading() {
        MemberStatus now = status;
        return !closed && now.role() == Role.LEADER && now.serving();
    }

    public boolean isServing() {
        return !closed && status.serving();
    }

    public long epoch() {
        return status.epoch();
    }

    public void awaitChange(Duration timeout) throws InterruptedException {
        MemberStatus before = status;
        await(now -> now != before, timeout);
    }

    /** Nothing more will be told. */
    public void closed() {
        closed = true;
        signal();
    }

    private void signal() {
        guard.lock();
        try {
            changed.signalAll();
        } finally {
            guard.unlock();
        }
    }

    public boolean await(Predicate<MemberStatus> wanted, Duration timeout) throws InterruptedException {
        guard.lock();
        try {
            long left = timeout.toNanos();
            while (!wanted.test(status) && !closed && left > 0) {
                left = changed.awaitNanos(left);
            }
            return wanted.test(status) && !closed;
        } finally {
            guard.unlock();
        }
    }

    /**
     * Waits until another member leads and answers the requests of this one's clients. An interrupt ends the wait.
     *
     * @return whether that is so
     */
    public boolean awaitFollowing(Duration timeout) {
        try {
            return await(now -> now.role() != Role.LEADER && now.leader() != 0 && now.serving(), timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
