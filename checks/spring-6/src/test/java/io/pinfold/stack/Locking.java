package io.pinfold.stack;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.LeaseSet;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.NamedLocks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** The blocking ways to take the lock at {@link #path} without an annotation. */
enum Locking {
    WITH_LOCK,
    TRY_WITH_LOCK,
    LOCAL_HAND_OFF,
    WITH_LISTENER,
    NAME,
    NAMES,
    SET,
    READ,
    WRITE,
    JAVA_LOCK,
    JAVA_LOCK_INTERRUPTIBLY,
    JAVA_TRY_LOCK,
    JAVA_TRY_LOCK_WITH_TIMEOUT,
    REGISTRY,
    ACQUIRE,
    ACQUIRE_IF_FREE,
    ACQUIRE_WITH_TIMEOUT,
    ACQUIRE_SET;

    /** Code under a lock or in a transaction. */
    interface Body {
        void run() throws Exception;

        /** Runs the code where checked exceptions are not allowed. */
        default void runUnchecked() {
            try {
                run();
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** {@return the path of the lock, which is also that of the registry's key {@code stock}} */
    static String path(ApplicationContext context) {
        return root(context) + "/stock";
    }

    static String root(ApplicationContext context) {
        return '/' + context.getEnvironment().getRequiredProperty("spring.application.name") + "/locks";
    }

    @SuppressWarnings("try") // a lease only has to be open while the work runs
    void run(ApplicationContext context, Body work) throws Exception {
        PinfoldClient client = context.getBean(PinfoldClient.class);
        String path = path(context);
        DistributedLock lock = DistributedLock.at(client, path);
        NamedLocks names = NamedLocks.at(client, root(context));
        LockSet set = LockSet.of(client, path, path + "-of-tea");
        Lock java = lock.asJavaLock();
        switch (this) {
            case WITH_LOCK -> lock.withLock(_ -> work.run());
            case TRY_WITH_LOCK -> lock.tryWithLock(TIMEOUT, _ -> work.run());
            case LOCAL_HAND_OFF ->
                DistributedLock.builder(client, path).localHandOff(2).build().withLock(_ -> work.run());
            case WITH_LISTENER ->
                DistributedLock.builder(client, path)
                        .onRevokeRequested(_ -> {})
                        .build()
                        .withLock(_ -> work.run());
            case NAME -> names.withLock("stock", _ -> work.run());
            case NAMES -> names.withLock(List.of("stock", "stock-of-tea"), _ -> work.run());
            case SET -> set.withLock(_ -> work.run());
            case READ -> DistributedReadWriteLock.at(client, path).read().withLock(_ -> work.run());
            case WRITE -> DistributedReadWriteLock.at(client, path).write().withLock(_ -> work.run());
            case JAVA_LOCK -> under(java, java::lock, work);
            case JAVA_LOCK_INTERRUPTIBLY -> under(java, java::lockInterruptibly, work);
            case JAVA_TRY_LOCK -> under(java, java::tryLock, work);
            case JAVA_TRY_LOCK_WITH_TIMEOUT -> under(java, () -> java.tryLock(1, TimeUnit.MINUTES), work);
            case REGISTRY -> {
                Lock obtained = context.getBean(LockRegistry.class).obtain("stock");
                under(obtained, obtained::lock, work);
            }
            case ACQUIRE -> under(lock.acquire(), work);
            case ACQUIRE_IF_FREE -> under(lock.tryAcquire().orElseThrow(), work);
            case ACQUIRE_WITH_TIMEOUT -> under(lock.tryAcquire(TIMEOUT).orElseThrow(), work);
            case ACQUIRE_SET -> {
                try (LeaseSet _ = set.acquire()) {
                    work.run();
                }
            }
        }
    }

    private static void under(Lease lease, Body work) throws Exception {
        try (lease) {
            work.run();
        }
    }

    private static void under(Lock lock, Body acquisition, Body work) throws Exception {
        acquisition.run();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }
}
