package io.pinfold.locks;

import io.pinfold.LeaseLostException;
import io.pinfold.client.Blocking;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.LeasedCode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock as a {@link Lock} of Java, which belongs to a thread and is reentrant. It is meant for code that
 * expects such a lock; prefer leases in new code.
 *
 * <p>Threads that share <em>the same object</em> first wait for each other within the process, in order; only one at a
 * time asks the server. Threads with different objects exclude each other through the server, even for the same path.
 *
 * <p><b>Lost leases.</b> A thread that locks again while its lease is lost, or was closed through {@link #lease()},
 * gets a {@link LeaseLostException}; it still has to unlock its earlier hold. The outermost {@link #unlock()} frees the
 * lock for other threads, and then throws {@link LeaseLostException} if the lease was lost before: another holder may
 * have worked at the same time.
 *
 * <p>Calls that wait for the server throw the exceptions of {@link Acquirable}. Thread-safe: the lease is guarded by
 * the lock within the process.
 */
public final class ThreadOwnedLock implements Lock {
    private final HookedLock<Lease> hooked;
    private final ClientLock<Lease> distributed;
    private final LongSupplier clock;
    private final String name;
    private final ThreadTurns local = new ThreadTurns();
    private @Nullable Lease lease;
    /** Tells the client's hooks that the holder has finished. */
    private Runnable endWork = () -> {};

    ThreadOwnedLock(HookedLock<Lease> hooked, LongSupplier clock, String name) {
        this.hooked = hooked;
        this.distributed = hooked.unhooked();
        this.clock = clock;
        this.name = name;
    }

    /**
     * Acquires the lock. Waits without a limit. An interrupt does not end the wait; the thread's flag is set again.
     *
     * @throws LeaseLostException if this thread holds the lock and its lease is lost
     */
    @Override
    public void lock() {
        beforeWaiting();
        local.enter();
        hold(() -> Optional.of(acquireUninterruptibly()));
    }

    /**
     * Acquires the lock. Waits without a limit, unless the thread is interrupted.
     *
     * @throws LeaseLostException if this thread holds the lock and its lease is lost
     */
    @Override
    public void lockInterruptibly() throws InterruptedException {
        beforeWaiting();
        local.tryEnter(ChronoUnit.FOREVER.getDuration());
        hold(() -> Optional.of(distributed.acquire()));
    }

    /**
     * Acquires the lock if it is available now. Waits for the server; an interrupt ends this wait, and the thread's
     * flag is set again.
     *
     * @throws LeaseLostException if this thread holds the lock and its lease is lost
     */
    @Override
    public boolean tryLock() {
        beforeWaiting();
        try {
            return local.tryEnter() && hold(distributed::tryAcquire);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Acquires the lock if it becomes available within a time, which includes the wait within this process.
     *
     * @throws LeaseLostException if this thread holds the lock and its lease is lost
     */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        beforeWaiting();
        Duration timeout = Duration.ofNanos(unit.toNanos(time));
        long begun = clock.getAsLong();
        return local.tryEnter(timeout)
                && hold(() -> distributed.tryAcquire(timeout.minusNanos(clock.getAsLong() - begun)));
    }

    /**
     * Ends one hold. The outermost call releases the lease, without blocking.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     * @throws LeaseLostException if the lease was lost before; the lock is no longer held
     */
    @Override
    public void unlock() {
        Lease mine = lease();
        if (local.holdsOfCaller() == 1) {
            boolean lost = mine.isOver();
            endWork.run();
            mine.close();
            lease = null;
            local.leave();
            if (lost) {
                throw gone(mine);
            }
        } else {
            local.leave();
        }
    }

    /**
     * Not supported: a wait for a condition would have to release the lease, which the user of the lock would not
     * notice.
     *
     * @throws UnsupportedOperationException always
     */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("A distributed lock does not support conditions");
    }

    /**
     * {@return the current lease, for its fencing token, state and check}
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    public Lease lease() {
        Lease mine = local.holdsOfCaller() > 0 ? lease : null;
        if (mine == null) {
            throw new IllegalMonitorStateException(
                    "This thread does not hold " + name + ". Unlock it in the thread that locked it, or use a Lease");
        }
        return mine;
    }

    /** {@return whether this thread has locked it and not yet unlocked it; does not check the lease} */
    public boolean isLockedByCurrentThread() {
        return local.holdsOfCaller() > 0;
    }

    /** {@return the number of holds of this thread} */
    public int holdCount() {
        return local.holdsOfCaller();
    }

    @Override
    public String toString() {
        return "ThreadOwnedLock[" + name + ']';
    }

    /** Lets the hooks refuse the lock before the thread waits for the other threads of this process. */
    private void beforeWaiting() {
        if (!isLockedByCurrentThread()) {
            hooked.beforeBlocking();
        }
    }

    private Lease beginWork(Lease granted) {
        endWork = hooked.hooks().underLock(() -> List.of(granted.path()), () -> {
            if (granted.state() == LeaseState.LOST) {
                throw gone(granted);
            }
        });
        return granted;
    }

    private boolean isFirstHold() {
        Lease mine = lease;
        if (mine != null && mine.isOver()) {
            throw gone(mine);
        }
        return mine == null;
    }

    /** Acquires the lease for a thread's first hold. {@return whether it holds the lock} If not, its local turn ends. */
    private <X extends Exception> boolean hold(LeasedCode.Code<Optional<? extends Lease>, X> acquisition) throws X {
        boolean holds = false;
        try {
            if (isFirstHold()) {
                lease = acquisition.call().map(this::beginWork).orElse(null);
            }
            holds = lease != null;
            return holds;
        } finally {
            if (!holds) {
                local.leave();
            }
        }
    }

    /** Queues again if a lease is lost before this thread gets it. */
    private Lease acquireUninterruptibly() {
        while (true) {
            try {
                return Blocking.getUninterruptibly(distributed.acquireForThisThread());
            } catch (ExecutionException e) {
                if (!(Failures.innermost(e) instanceof LeaseLostException)) {
                    throw Failures.rethrown(e);
                }
            }
        }
    }

    private static LeaseLostException gone(Lease lease) {
        return new LeaseLostException(lease.path(), "The lease " + lease.path() + " is " + lease.state());
    }
}
