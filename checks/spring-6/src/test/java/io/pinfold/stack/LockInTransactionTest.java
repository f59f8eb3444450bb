package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.NamedLocks;
import io.pinfold.spring.PinfoldAutoConfiguration;
import io.pinfold.stack.Locking.Body;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.integration.aggregator.AggregatingMessageHandler;
import org.springframework.integration.aggregator.DefaultAggregatingMessageGroupProcessor;
import org.springframework.integration.store.SimpleMessageStore;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.messaging.MessageChannel;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A lock that would end before the commit is refused. These tests also pin the frames that {@code LockCallers} looks for. */
@PinfoldTest
@SpringBootTest(
        classes = LockInTransactionTest.Shop.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {"spring.application.name=inner", "pinfold.allow-locks=/tokens/*, /cache"})
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class LockInTransactionTest {
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    @Import({Stack.Database.class, Calls.class})
    static class Shop {}

    static class Calls {
        @Transactional
        public void writing(Body body) {
            body.runUnchecked();
        }

        @Transactional(readOnly = true)
        public void reading(Body body) {
            body.runUnchecked();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void separately(Body body) {
            body.runUnchecked();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void outside(Body body) {
            body.runUnchecked();
        }

        @TransactionalEventListener
        public void committed(Body event) {
            event.runUnchecked();
        }
    }

    /** The places in which Spring reports a transaction that the application's code is not a part of. */
    enum Place {
        AFTER_COMMIT,
        LISTENER
    }

    private final AtomicInteger runs = new AtomicInteger();

    @Autowired
    ApplicationContext context;

    @Autowired
    Calls calls;

    @Autowired
    PinfoldClient client;

    @Autowired
    PlatformTransactionManager manager;

    @ParameterizedTest
    @EnumSource
    void blockingCallIsRefusedBeforeItWaits(Locking locking, PinfoldClient otherInstance) throws Exception {
        try (Lease _ = DistributedLock.at(otherInstance, Locking.path(context)).acquire()) {
            assertThatThrownBy(() -> calls.writing(() -> locking.run(context, runs::incrementAndGet)))
                    .isInstanceOf(IllegalStateException.class)
                    .message()
                    .containsSubsequence(
                            "/inner/locks/stock ",
                            "LockInTransactionTest.Calls.writing",
                            "outside the transaction",
                            "@WithLock in every place",
                            "pinfold.allow-locks=/inner/locks/stock ");
        }

        assertThat(runs).hasValue(0);
    }

    @Test
    void javaLockIsRefusedBeforeItWaitsForAnotherThreadOfTheProcess() {
        Lock shared = DistributedLock.at(client, "/shared").asJavaLock();
        shared.lock();
        try {
            for (Body call : List.<Body>of(shared::lock, shared::lockInterruptibly, shared::tryLock)) {
                assertRefused(CompletableFuture.supplyAsync(
                                () -> catchThrowable(() -> calls.writing(call)), Thread::startVirtualThread)
                        .join());
            }
        } finally {
            shared.unlock();
        }
    }

    @Test
    void lockGoesOnWithoutAWritingTransaction() throws Exception {
        calls.reading(this::lock);
        calls.writing(() -> calls.outside(() -> Locking.NAME.run(context, () -> calls.separately(this::lock))));
        calls.writing(() -> DistributedSemaphore.builder(client, "/printer")
                .permits(1)
                .build()
                .withLock(_ -> runs.incrementAndGet()));

        assertThat(runs).hasValue(3);
        assertRefused(catchThrowable(() -> calls.writing(() -> calls.reading(this::lock))));
    }

    @ParameterizedTest
    @CsvSource({"NAME, NAME", "NAMES, NAME", "NAMES, NAMES", "SET, NAME", "REGISTRY, REGISTRY", "READ, READ"})
    void lockThatTheThreadHoldsGoesOn(Locking outer, Locking inner, CapturedOutput log) throws Exception {
        outer.run(context, () -> calls.writing(() -> inner.run(context, runs::incrementAndGet)));

        assertThat(runs).hasValue(1);
        assertThat(log.getAll()).doesNotContain("lock-released-in-transaction");
    }

    @Test
    void readLockThatTheThreadHasAcquiredGoesOnUntilItIsClosed() throws Exception {
        Acquirable<Lease> read = DistributedReadWriteLock.at(client, "/catalog").read();
        CompletableFuture<Lease> inner = new CompletableFuture<>();

        try (Lease _ = read.acquire()) {
            calls.writing(() -> inner.complete(read.acquire()));
            inner.join().close();
        }
        read.withLock(outer -> {
            outer.close();
            assertRefused(catchThrowable(() -> calls.writing(read::acquire)));
        });
    }

    @Test
    void heldLockAllowsNoOtherOne() throws Exception {
        Locking.NAME.run(context, () -> {
            assertThatThrownBy(() -> calls.writing(() -> Locking.NAMES.run(context, () -> {})))
                    .hasMessageContaining("/stock-of-tea would be released");
            assertRefused(catchThrowable(
                    () -> calls.writing(() -> NamedLocks.at(client.namespace("/other"), Locking.root(context))
                            .withLock("stock", _ -> {}))));
        });
    }

    @Test
    void allowedLockAllowsNoOtherOne(CapturedOutput log) {
        NamedLocks tokens = NamedLocks.at(client, "/tokens");
        calls.writing(() -> {
            tokens.withLock("partner", _ -> assertRefused(catchThrowable(this::lock)));
            DistributedLock.at(client, "/cache").withLock(_ -> runs.incrementAndGet());
            assertRefused(catchThrowable(DistributedLock.at(client, "/cache/tea")::acquire));
        });

        assertThat(runs).hasValue(1);
        assertThat(log.getAll()).doesNotContain("lock-released-in-transaction");
    }

    @Test
    void allowedLockThatIsNotAPathStopsTheStart() {
        Stack.with()
                .withPropertyValues("pinfold.allow-locks=/cache,token")
                .run(other -> assertThat(other)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("pinfold.allow-locks", "'token'"));
    }

    @ParameterizedTest
    @EnumSource
    void lockGoesOnAfterTheCommitButNotInAnotherTransactionThere(Place place) {
        AtomicBoolean checked = new AtomicBoolean(); // Spring only logs the failure of a listener
        Body body = () -> {
            lockOnlyOutsideTransactionsOfTheApplication();
            assertRefusedInTransactionOfTheManager();
            checked.set(true);
        };

        calls.writing(() -> {
            switch (place) {
                case LISTENER -> context.publishEvent(body);
                case AFTER_COMMIT ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            body.runUnchecked();
                        }
                    });
            }
        });

        assertThat(checked).isTrue();
    }

    @Test
    @Transactional
    void transactionalTestShowsWhatProductionDoes() throws Exception {
        assertThat(TransactionSynchronizationManager.isActualTransactionActive())
                .isTrue();

        lockOnlyOutsideTransactionsOfTheApplication();
        Locking.WITH_LOCK.run(context, () -> calls.writing(() -> {}));
    }

    @Test
    @SuppressWarnings("unchecked") // the registry is generic only in newer versions
    void aggregatorAndMessageStoreGoOnButNotTheLocksOfTheirHandlers(CapturedOutput log) {
        var registry = context.getBean(LockRegistry.class);
        SimpleMessageStore store = new SimpleMessageStore(0, 0, registry);
        var aggregator = new AggregatingMessageHandler(new DefaultAggregatingMessageGroupProcessor());
        MessageChannel handler = (_, _) -> {
            assertRefused(catchThrowable(() -> Locking.REGISTRY.run(context, () -> {})));
            return runs.incrementAndGet() > 0;
        };
        aggregator.setOutputChannel(handler);
        aggregator.setLockRegistry(registry);

        calls.writing(() -> {
            store.addMessagesToGroup("order", MessageBuilder.withPayload("part").build());
            aggregator.handleMessage(MessageBuilder.withPayload("part")
                    .setCorrelationId("order")
                    .setSequenceNumber(1)
                    .setSequenceSize(1)
                    .build());
        });

        assertThat(store.messageGroupSize("order")).isOne();
        assertThat(runs).hasValue(1);
        assertThat(log.getAll()).doesNotContain("lock-released-in-transaction");
    }

    private void lockOnlyOutsideTransactionsOfTheApplication() {
        Body lock = this::lock;
        lock.runUnchecked();
        calls.reading(lock);
        assertRefused(catchThrowable(() -> calls.separately(lock)));
        calls.writing(() -> assertRefused(catchThrowable(this::lock)));
        calls.writing(() -> calls.reading(() -> assertRefused(catchThrowable(this::lock))));
        new TransactionTemplate(manager).executeWithoutResult(_ -> assertRefused(catchThrowable(this::lock)));
        lock.runUnchecked();
        assertThat(runs).hasValue(3);
    }

    private void assertRefusedInTransactionOfTheManager() {
        TransactionStatus transaction = manager.getTransaction(
                new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW));
        assertRefused(catchThrowable(this::lock));
        manager.rollback(transaction);
        assertThat(catchThrowable(this::lock)).isNull();
    }

    private void lock() throws Exception {
        Locking.NAME.run(context, runs::incrementAndGet);
    }

    private static void assertRefused(Throwable failure) {
        assertThat(failure).isInstanceOf(IllegalStateException.class).hasMessageContaining("would be released before");
    }
}
