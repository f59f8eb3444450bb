package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.spring.Leaders;
import io.pinfold.stack.Bank.Account;
import io.pinfold.stack.Bank.Updates;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.RollbackException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The three annotations with each way in which an application writes to its database. */
@PinfoldTest
@SpringBootTest(
        classes = Bank.class,
        properties = {
            "spring.application.name=bank",
            "spring.datasource.url=" + JpaTest.URL,
            "spring.jpa.open-in-view=false",
            "spring.jpa.properties.hibernate.session_factory.statement_inspector=io.pinfold.stack.Bank$Updates"
        })
@Timeout(180)
@Tag("slow")
class JpaTest {
    static final String URL = "jdbc:h2:mem:bank";
    private static final AtomicLong IDS = new AtomicLong();

    enum Annotation {
        WITH_LOCK,
        ONCE_PER,
        LEADER_ONLY
    }

    enum Write {
        JDBC_TEMPLATE,
        SAVE,
        DIRTY_CHECKING,
        SAVE_AND_FLUSH
    }

    enum Course {
        KEPT,
        LOST,
        RETRIED
    }

    private final long id = IDS.incrementAndGet();
    /** Takes no part in the transactions of the application. */
    private final JdbcTemplate otherInstance = new JdbcTemplate(new DriverManagerDataSource(URL, "sa", ""));

    @Autowired
    Bank.Teller teller;

    @Autowired
    Bank.Accounts accounts;

    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    EntityManager entities;

    @Autowired
    TransactionTemplate transactions;

    @Autowired
    PinfoldClient client;

    @Autowired
    Leaders leaders;

    @BeforeEach
    void openAccount() {
        jdbc.update("insert into account (id, balance) values (?, 0)", id);
        await().until(() -> leaders.leadership("leader").isPresent());
    }

    static Stream<Arguments> table() {
        return Stream.of(Annotation.values())
                .flatMap(annotation -> Stream.of(Write.values())
                        .flatMap(write ->
                                Stream.of(Course.values()).map(course -> Arguments.of(annotation, write, course))));
    }

    @ParameterizedTest
    @MethodSource("table")
    void depositIsCommittedOnceAndOnlyUnderItsLease(
            Annotation annotation, Write write, Course course, LiveEnsemble ensemble) {
        AtomicInteger attempts = new AtomicInteger();
        Throwable failure = catchThrowable(() -> call(annotation, lease -> {
            if (course == Course.LOST) {
                Updates.BEFORE_NEXT.set(() -> loseToNextHolder(lease, ensemble));
            }
            deposit(write);
            if (attempts.incrementAndGet() == 1 && course == Course.RETRIED) {
                throw new CannotAcquireLockException("deadlock detected");
            }
        }));

        if (course == Course.LOST) {
            assertThat(failure).isInstanceOf(LeaseLostException.class);
            assertThat(balance()).isEqualTo(100);
        } else {
            assertThat(failure).isNull();
            assertThat(balance()).isOne();
        }
        assertThat(attempts).hasValue(course == Course.RETRIED ? 2 : 1);
        if (annotation == Annotation.ONCE_PER) {
            call(annotation, lease -> deposit(write));
            assertThat(balance())
                    .as("only a job that did not commit is repeated")
                    .isEqualTo(course == Course.LOST ? 101 : 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lossDuringTheFlushRollsTheCallersTransactionBack(Annotation annotation, LiveEnsemble ensemble) {
        assertThatThrownBy(() -> transactions.executeWithoutResult(caller -> call(annotation, lease -> {
                    Updates.BEFORE_NEXT.set(() -> loseToNextHolder(lease, ensemble));
                    deposit(Write.DIRTY_CHECKING);
                })))
                .isInstanceOf(LeaseLostException.class);

        assertThat(balance()).isEqualTo(100);
    }

    @Test
    void changesThatACommitWouldDiscardAreNotFlushed() {
        teller.read(() -> deposit(Write.DIRTY_CHECKING));
        teller.locked(id, lease -> {
            entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
            deposit(Write.DIRTY_CHECKING);
        });

        assertThat(balance()).isZero();
    }

    @Test
    void entityThatAlwaysLooksChangedIsUpdatedOnce() {
        jdbc.update("update account set note = 'note' where id = ?", id);
        AtomicInteger updates = new AtomicInteger();
        try {
            teller.locked(id, lease -> {
                countUpdates(updates);
                deposit(Write.DIRTY_CHECKING);
            });
        } finally {
            Updates.BEFORE_NEXT.remove();
        }

        assertThat(updates).hasValue(1);
        assertThat(balance()).isOne();
    }

    @Test
    void laterTransactionOfAnOpenPersistenceContextIsFlushed() {
        EntityManagerFactory factory = entities.getEntityManagerFactory();
        try (EntityManager ofRequest = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(ofRequest));
            teller.locked(id, lease -> deposit(Write.DIRTY_CHECKING));
            transactions.executeWithoutResult(later -> deposit(Write.DIRTY_CHECKING));
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }

        assertThat(balance()).isEqualTo(2);
    }

    @Test
    void invalidKeyOnARepositoryMethodFailsOnlyItsCalls() {
        assertThatThrownBy(() -> accounts.misspelled(7)).hasMessageContaining("uses #typo");
    }

    @Test
    void failedFlushLooksTheSameWithAndWithoutALock() {
        Runnable overdraw = () -> {
            jdbc.update("update account set balance = 5 where id = ?", id);
            account().balance = -1;
        };
        Runnable duplicate = () -> {
            Account copy = new Account();
            copy.id = id;
            entities.persist(copy);
        };
        List<Consumer<Runnable>> callers = List.of(
                work -> transactions.executeWithoutResult(plain -> work.run()),
                work -> teller.locked(id, lease -> work.run()));

        for (Consumer<Runnable> caller : callers) {
            assertThatThrownBy(() -> caller.accept(overdraw))
                    .isInstanceOf(TransactionSystemException.class)
                    .hasCauseInstanceOf(RollbackException.class)
                    .hasRootCauseInstanceOf(Bank.OverdrawnException.class);
            assertThatThrownBy(() -> caller.accept(duplicate)).isInstanceOf(DataIntegrityViolationException.class);
            assertThat(balance()).isZero();
        }
    }

    @Test
    void keyOnARepositoryMethodUsesItsParameterNames() {
        assertThat(accounts.lockOf(7)).startsWith("/bank/locks/accounts:7/");
    }

    @Test
    void jobOnARepositoryMethodIsNamedAfterItsInterface() {
        List<String> runs = new ArrayList<>();
        accounts.audit(7, lease -> runs.add(lease.path()));
        accounts.audit(7, lease -> runs.add(lease.path()));

        assertThat(runs).singleElement().asString().startsWith("/bank/jobs/io.pinfold.stack.Bank.Accounts.audit:7/");
    }

    private void call(Annotation annotation, Consumer<Lease> work) {
        switch (annotation) {
            case WITH_LOCK -> teller.locked(id, work);
            case ONCE_PER -> teller.job(id, work);
            case LEADER_ONLY -> teller.led(work);
        }
    }

    private static void countUpdates(AtomicInteger updates) {
        Updates.BEFORE_NEXT.set(() -> {
            updates.incrementAndGet();
            countUpdates(updates);
        });
    }

    private void deposit(Write write) {
        Account account = account();
        int balance = account.balance + 1;
        if (write != Write.JDBC_TEMPLATE) {
            account.balance = balance;
        }
        switch (write) {
            case JDBC_TEMPLATE ->
                jdbc.update(new Updates().inspect("update account set balance = ? where id = ?"), balance, id);
            case SAVE -> accounts.save(account);
            case DIRTY_CHECKING -> {}
            case SAVE_AND_FLUSH -> accounts.saveAndFlush(account);
        }
    }

    /** Like a socket, it does not react to the interrupt for the loss. */
    private void loseToNextHolder(Lease lease, LiveEnsemble ensemble) {
        ensemble.servers().expireSession(client.session().id());
        lease.lost().copy().orTimeout(1, TimeUnit.MINUTES).join();
        otherInstance.update("update account set balance = balance + 100 where id = ?", id);
    }

    private Account account() {
        return accounts.findById(id).orElseThrow();
    }

    private int balance() {
        return otherInstance.queryForObject("select balance from account where id = ?", Integer.class, id);
    }
}
