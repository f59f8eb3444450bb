package io.pinfold.spring;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.micrometer.context.ContextSnapshotFactory;
import io.pinfold.ZnodePath;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.WorkHooks;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Connects the recipes of each client bean to the application's transactions, traces and observations, also if the
 * application defines the bean itself. Thread-safe.
 */
final class ClientHooks implements WorkHooks, BeanPostProcessor, SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(ClientHooks.class);
    /** Micrometer Tracing depends on this library. */
    private static final boolean PROPAGATES_CONTEXT =
            ClassUtils.isPresent("io.micrometer.context.ContextSnapshotFactory", ClientHooks.class.getClassLoader());

    private final BeanFactory beans;
    private final LockRefusal refusal;
    private final Cache<Object, String> consumerNames =
            Caffeine.newBuilder().weakKeys().build();
    private final AtomicBoolean warned = new AtomicBoolean();
    /** Handlers do not look up its beans themselves, because their threads would have to wait for a starting context. */
    private volatile QueueObservations queues = QueueObservations.NONE;

    ClientHooks(BeanFactory beans) {
        this.beans = beans;
        this.refusal = new LockRefusal(beans.getBean(Environment.class));
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        ClientRuntime runtime = bean instanceof PinfoldClient client ? client.runtime() : null;
        if (runtime != null) {
            LeaseRunner.activeWork(runtime).setHooks(this);
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        queues = QueueObservations.of(beans);
    }

    /** Sets the tag for the items of a consumption. The path of its queue is not a tag, because it may contain a key. */
    void nameConsumer(Object consumption, String beanName) {
        consumerNames.put(consumption, beanName);
    }

    @Override
    public <T> Callable<T> inCallersContext(Callable<T> code) {
        return PROPAGATES_CONTEXT ? Snapshots.wrap(code) : code;
    }

    @Override
    public @Nullable String traceParent() {
        return queues.traceParent();
    }

    @Override
    public void handleItems(Object consumption, String queue, List<QueueItem> items, Runnable handler) {
        String consumer = Objects.requireNonNullElse(consumerNames.getIfPresent(consumption), "none");
        queues.observe(consumer, queue, items, handler);
    }

    @Override
    public void beforeLock(String lock, BooleanSupplier isHeld) {
        refusal.check(lock, isHeld);
    }

    @Override
    public Runnable underLock(Supplier<List<String>> leases, Runnable check) {
        return CommitCondition.add(leases, BatchSteps.sparingJobs(check))::remove;
    }

    /** Reports a lease that no refusal could stop, because it was acquired before the transaction or without blocking. */
    @Override
    public void released(String path) {
        if (!warned.get()
                && Transactions.isWriting()
                && !LeaseScope.covers(path)
                && !CommitCondition.hasSiblingOf(path)
                && refusal.mustCoverCommit(ZnodePath.parent(path))
                && warned.compareAndSet(false, true)) {
            LOG.warn(
                    "lock-released-in-transaction path={} reason=the lock was released before the transaction committed,"
                            + " so the next holder can read old data and updates can be lost. Use @WithLock, which holds"
                            + " its lock until the transaction completes, or release the lock after the commit."
                            + " This is logged only once",
                    ZnodePath.parent(path));
        }
    }

    /** Is loaded only if the library is present. */
    private static final class Snapshots {
        private static final ContextSnapshotFactory FACTORY =
                ContextSnapshotFactory.builder().build();

        static <T> Callable<T> wrap(Callable<T> code) {
            return FACTORY.captureAll().wrap(code);
        }
    }
}
