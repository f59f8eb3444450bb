package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.stack.Bank.Account;
import io.pinfold.stack.Bank.Updates;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.aggregator.AggregatingMessageHandler;
import org.springframework.integration.aggregator.DefaultAggregatingMessageGroupProcessor;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.messaging.Message;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction under a lock without an annotation commits only while that lock is not lost. */
@PinfoldTest
@SpringBootTest(
        classes = Bank.class,
        properties = {
            "spring.application.name=lost",
            "spring.jpa.open-in-view=false",
            "spring.jpa.properties.hibernate.session_factory.statement_inspector=io.pinfold.stack.Bank$Updates"
        })
@Timeout(180)
@Tag("slow")
class LostLockTest {
    private static final AtomicLong IDS = new AtomicLong();

    private final long id = IDS.incrementAndGet();

    @Autowired
    ApplicationContext context;

    @Autowired
    Bank.Accounts accounts;

    @Autowired
    TransactionTemplate transactions;

    @Autowired
    PinfoldClient client;

    @BeforeEach
    void openAccount() {
        Account account = new Account();
        account.id = id;
        accounts.save(account);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "ACQUIRE.*")
    void lossRollsBackOnlyTheTransactionUnderTheLock(Locking locking, LiveEnsemble ensemble) throws Exception {
        locking.run(context, () -> deposit(() -> {}));

        assertThatThrownBy(() -> locking.run(context, () -> deposit(() -> loseSession(ensemble))))
                .isInstanceOf(LeaseLostException.class);

        assertThat(balance()).isOne();
        deposit(() -> {});
        assertThat(balance()).isEqualTo(2);
    }

    @Test
    void lossDuringTheFlushRollsBack(LiveEnsemble ensemble) {
        Updates.BEFORE_NEXT.set(() -> loseSession(ensemble));

        assertThatThrownBy(() -> Locking.WITH_LOCK.run(context, () -> deposit(() -> {})))
                .isInstanceOf(LeaseLostException.class);

        assertThat(balance()).isZero();
    }

    @Test
    void lossRollsBackTheTransactionThatStartsAsynchronousWork(LiveEnsemble ensemble) {
        CompletableFuture<String> result = lock().withLockAsync(_ -> {
            deposit(() -> loseSession(ensemble));
            return CompletableFuture.completedFuture("done");
        });

        assertThatThrownBy(result::join).hasCauseInstanceOf(LeaseLostException.class);
        assertThat(balance()).isZero();
    }

    @Test
    void leaseThatItsWorkHasClosedUndoesNothing(LiveEnsemble ensemble) throws InterruptedException {
        lock().withLock(lease -> {
            lease.close();
            deposit(() -> loseSession(ensemble));
        });

        assertThat(balance()).isOne();
    }

    /** The aggregator would remove the group after a rollback too. */
    @Test
    @SuppressWarnings("unchecked") // the registry is generic only in newer versions
    void lostLockOfAnAggregatorUndoesNothing(LiveEnsemble ensemble) {
        var aggregator = new AggregatingMessageHandler(new DefaultAggregatingMessageGroupProcessor());
        aggregator.setLockRegistry(context.getBean(LockRegistry.class));
        aggregator.setOutputChannel((_, _) -> {
            deposit(() -> loseSession(ensemble));
            return true;
        });
        Message<String> part = MessageBuilder.withPayload("part")
                .setCorrelationId("order")
                .setSequenceNumber(1)
                .setSequenceSize(1)
                .build();

        assertThatThrownBy(() -> aggregator.handleMessage(part)).hasRootCauseInstanceOf(LeaseLostException.class);

        assertThat(balance()).isOne();
    }

    @Test
    void lostPermitUndoesNothing(LiveEnsemble ensemble) {
        DistributedSemaphore exports =
                DistributedSemaphore.builder(client, "/exports").permits(1).build();

        assertThatThrownBy(() -> exports.withLock(_ -> deposit(() -> loseSession(ensemble))))
                .isInstanceOf(LeaseLostException.class);

        assertThat(balance()).isOne();
    }

    private DistributedLock lock() {
        return DistributedLock.at(client, Locking.path(context));
    }

    private void deposit(Runnable beforeCommit) {
        transactions.executeWithoutResult(_ -> {
            accounts.findById(id).orElseThrow().balance++;
            beforeCommit.run();
        });
    }

    /** Like a socket, it does not react to the interrupt for the loss. */
    private void loseSession(LiveEnsemble ensemble) {
        Session session = client.session();
        CompletableFuture.runAsync(
                        () -> {
                            ensemble.servers().expireSession(session.id());
                            await().until(() -> session.state() == SessionState.EXPIRED);
                        },
                        Thread::startVirtualThread)
                .join();
    }

    private int balance() {
        return accounts.findById(id).orElseThrow().balance;
    }
}
