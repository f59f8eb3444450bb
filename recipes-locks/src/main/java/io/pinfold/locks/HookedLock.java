package io.pinfold.locks;

import io.pinfold.ZnodePath;
import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.LeaseState;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.WorkHooks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Lets the client's {@link WorkHooks} refuse each blocking call for a lock, and follow the work under it. Each lock that the
 * application gets has this wrapper. A semaphore has none, because a permit only limits the load. Immutable.
 *
 * @param <L> the kind of lease
 */
final class HookedLock<L> implements ClientLock<L> {
    private final ClientLock<L> lock;
    private final List<String> paths;
    private final BooleanSupplier isAcquiredByThread;

    HookedLock(ClientLock<L> lock, List<String> paths) {
        this(lock, paths, () -> false);
    }

    /** @param isAcquiredByThread returns whether the calling thread has a lease from a blocking call that it can share */
    HookedLock(ClientLock<L> lock, List<String> paths, BooleanSupplier isAcquiredByThread) {
        this.lock = lock;
        this.paths = paths;
        this.isAcquiredByThread = isAcquiredByThread;
    }

    WorkHooks hooks() {
        return LeaseRunner.activeWork(runtime()).hooks();
    }

    /** {@return the lock for a caller that has already passed {@link #beforeBlocking}} */
    ClientLock<L> unhooked() {
        return lock;
    }

    /** Throws an exception if the hooks refuse this lock to the calling thread. */
    void beforeBlocking() {
        WorkHooks hooks = hooks();
        for (String path : paths) {
            hooks.beforeLock(path, () -> isHeldByThread(path));
        }
    }

    private boolean isHeldByThread(String path) {
        return isAcquiredByThread.getAsBoolean()
                || new LeaseRunner(runtime())
                        .enclosing()
                        .anyMatch(outer -> ZnodePath.parent(outer.path()).equals(path)
                                && outer.lease().state() != LeaseState.RELEASED);
    }

    @Override
    public L acquire() throws InterruptedException {
        beforeBlocking();
        return lock.acquire();
    }

    @Override
    public Optional<L> tryAcquire() throws InterruptedException {
        beforeBlocking();
        return lock.tryAcquire();
    }

    @Override
    public Optional<L> tryAcquire(Duration timeout) throws InterruptedException {
        beforeBlocking();
        return lock.tryAcquire(timeout);
    }

    @Override
    public CompletableFuture<L> acquireAsync() {
        return lock.acquireAsync();
    }

    @Override
    public CompletableFuture<Optional<L>> tryAcquireAsync(Duration timeout) {
        return lock.tryAcquireAsync(timeout);
    }

    @Override
    public ClientRuntime runtime() {
        return lock.runtime();
    }

    @Override
    public boolean isBlockedBy(String lease) {
        return lock.isBlockedBy(lease);
    }

    @Override
    public Optional<L> acquireIfNested(ClientLock<L> self) throws InterruptedException {
        return lock.acquireIfNested(self);
    }

    @Override
    public String toString() {
        return lock.toString();
    }
}
