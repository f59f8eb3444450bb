package io.pinfold.spring;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pinfold.ClientClosedException;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import io.pinfold.internal.shutdown.Admission.Operation;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.ThreadOwnedLock;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

/**
 * Locks for Spring Integration that all instances of the application share. They are reentrant, and given back when their
 * process or its session ends. Thread-safe.
 *
 * <p>With Spring Integration 7, each lock is also a {@code DistributedLock}. Its time to live is ignored, because the session
 * frees the lock of a holder that has crashed.
 */
public final class PinfoldLockRegistry implements LockRegistry {
    private final RecipeClient client;
    private final RecipePaths recipePaths;
    private final Cache<String, Held> locks = Caffeine.newBuilder().weakValues().build();
    /** What is held has to stay the same object, although its holder may not keep it. */
    private final Set<Held> held = ConcurrentHashMap.newKeySet();

    private final LeaseRunner runner;
    /** The application's class loader, which a thread of the common pool may not have. */
    private final @Nullable ClassLoader classLoader = ClassUtils.getDefaultClassLoader();

    PinfoldLockRegistry(RecipeClient client, RecipePaths recipePaths) {
        this.client = client;
        this.recipePaths = recipePaths;
        this.runner = new LeaseRunner(client.runtime());
    }

    /**
     * {@return the lock of a key} Keys with the same {@code toString()} share a lock.
     *
     * @param lockKey an ID, such as a string, a number or a UUID
     * @throws IllegalArgumentException if the key's text depends on the identity of an object, as that of an array does
     */
    @Override
    public Lock obtain(Object lockKey) {
        if (KeyText.isInherited(lockKey)
                || KeyText.valuesIn(lockKey).anyMatch(value -> KeyText.showsIdentity(value, classLoader))) {
            throw new IllegalArgumentException("A " + lockKey.getClass().getTypeName()
                    + " is not a valid lock key: its text depends on the identity of an object, so two objects for the"
                    + " same entity could get different locks. Use an ID, such as a string, a number or a UUID");
        }
        return locks.get(
                        recipePaths.lock(lockKey.toString()),
                        path -> new Held(DistributedLock.at(client, path).asJavaLock()))
                .view;
    }

    private final class Held implements Lock {
        private final ThreadOwnedLock lock;
        /** What the application gets. It refers to this object, and so keeps it in the cache. */
        private final Lock view = IntegrationLocks.adapt(this);
        /** Ends the holder's work; guarded by the lock. */
        private Runnable endWork = () -> {};

        Held(ThreadOwnedLock lock) {
            this.lock = lock;
        }

        @Override
        public void lock() {
            lock.lock();
            begin();
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            lock.lockInterruptibly();
            begin();
        }

        @Override
        public boolean tryLock() {
            return noted(lock.tryLock());
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return noted(lock.tryLock(time, unit));
        }

        private boolean noted(boolean locked) {
            if (locked) {
                begin();
            }
            return locked;
        }

        /** The lock stays when the application is closed, until its holder has finished. */
        private void begin() {
            if (lock.holdCount() == 1) {
                try {
                    runner.admission(Operation.LOCKED_WORK)
                            .ensureGranted(lock.lease().path());
                } catch (ClientClosedException closing) {
                    lock.unlock();
                    throw closing;
                }
                LeasedWork work = runner.begin(lock.lease());
                LeasedWork.Call call = work.enter(false);
                work.close(); // it ends with the call
                endWork = call::close;
                held.add(this);
                if (LockCallers.isMessageGroup()) {
                    // An aggregator removes its group even if the handler's transaction rolls back.
                    CommitCondition.removeFor(lock.lease().path());
                }
            }
        }

        @Override
        public void unlock() {
            if (lock.holdCount() != 1) {
                lock.unlock();
                return;
            }
            Runnable end = endWork;
            held.remove(this);
            try {
                lock.unlock();
            } finally {
                end.run();
            }
        }

        @Override
        public Condition newCondition() {
            return lock.newCondition();
        }
    }
}
