package io.pinfold.spring;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.LeaseLostException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.spring.Applications.Balance;
import io.pinfold.spring.Applications.Database;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** A method with {@link WithLock#keys()} has the lock of each key. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class SeveralKeysTest {
    private final ApplicationContextRunner bank = Applications.with(Database.class, Accounts.class);

    static class Accounts {
        @WithLock(value = "accounts", keys = "{#from, #to}", timeout = "2m")
        @Transactional
        public void transfer(Object from, Object to, Runnable work) {
            work.run();
        }

        @WithLock(value = "accounts", key = "#id", timeout = "2m")
        @Transactional
        public void debit(Object id, Runnable work) {
            work.run();
        }

        @WithLock(value = "accounts", keys = "#ids", timeout = "0s")
        public void now(Object ids) {}

        @WithLock(value = "accounts", keys = "{#id, 'of-' + #owner}")
        public void built(String id, Object owner) {}
    }

    @Test
    void oppositeTransfersAndDebitsLoseNoUpdate() {
        bank.run(first -> bank.run(second -> {
            Accounts here = first.getBean(Accounts.class);
            Accounts there = second.getBean(Accounts.class);
            Balance ofSecondAccount = first.getBean(Balance.class);

            Stream.<Runnable>of(
                            () -> here.transfer(1, 2, ofSecondAccount::increment),
                            () -> there.transfer(2, 1, ofSecondAccount::increment),
                            () -> there.debit(2, ofSecondAccount::increment))
                    .map(call -> CompletableFuture.runAsync(
                            () -> IntStream.range(0, 30).forEach(_ -> call.run()), NEW_THREAD))
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(ofSecondAccount.get()).isEqualTo(90);
        }));
    }

    @Test
    void eachKeyHasItsLeaseWhichAnInnerCallReenters() {
        bank.run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            accounts.transfer(1L, List.of("acme", 2), () -> {
                Lease first = CurrentLock.leaseOf(1).orElseThrow();
                Lease second = CurrentLock.leaseOf(new Object[] {"acme", 2}).orElseThrow();

                assertThat(ZnodePath.parent(first.path())).endsWith("/locks/accounts:1");
                assertThat(ZnodePath.parent(second.path())).endsWith("/locks/accounts:acme:2");
                assertThat(CurrentLock.leaseOf(2)).isEmpty();
                assertThatThrownBy(CurrentLock::lease).hasMessageContaining("leaseOf");
                accounts.debit(1, () -> {
                    assertThat(CurrentLock.lease()).containsSame(first);
                    assertThat(CurrentLock.leaseOf(1)).containsSame(first);
                });
            });
            accounts.transfer(7, 7L, () -> assertThat(CurrentLock.leaseOf(7)).isPresent());

            assertThat(CurrentLock.leaseOf(1)).isEmpty();
        });
    }

    @Test
    void callersTransactionKeepsAllLocks() {
        bank.run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            context.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
                accounts.transfer(1, 2, () -> {});
                accounts.transfer(3, 2, () -> {});

                assertThat(List.of(1, 2, 3)).noneMatch(id -> isFree(accounts, id));
            });

            accounts.transfer(1, 2, () -> accounts.debit(3, () -> {}));
        });
    }

    @Test
    void timeoutNamesTheFirstLocksAndLeavesNoneBehind() {
        bank.run(first -> bank.run(second -> first.getBean(Accounts.class).debit(9, () -> {
            Accounts there = second.getBean(Accounts.class);

            assertThatThrownBy(() -> there.now(IntStream.range(0, 12).toArray()))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContainingAll("accounts:0, ", " and 2 more ");

            first.getBean(Accounts.class).transfer(0, 11, () -> {});
        })));
    }

    /** The first key belongs to the outer call, and the second one to the inner call. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void lossOfAnyKeyInterruptsAndRollsBack(int lostKey, PinfoldClient operator) {
        bank.run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            AtomicBoolean interrupted = new AtomicBoolean();
            Runnable work = () -> {
                context.getBean(Balance.class).increment();
                Lease lease = CurrentLock.leaseOf(lostKey).orElseThrow();
                var _ = operator.async().delete(lease.path());
                lease.lost().join();
                interrupted.set(Thread.currentThread().isInterrupted());
            };

            assertThatThrownBy(() -> accounts.debit(1, () -> accounts.transfer(1, 2, work)))
                    .isInstanceOf(LeaseLostException.class);

            assertThat(interrupted).isTrue();
            assertThat(Thread.interrupted()).isFalse();
            assertThat(context.getBean(Balance.class).get()).isZero();
            CompletableFuture.runAsync(() -> accounts.transfer(1, 2, () -> {}), NEW_THREAD)
                    .join();
        });
    }

    @Test
    void resultThatIsNotACollectionOfKeysIsRefused() {
        bank.run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            for (Object ids : new Object[] {
                null, "12", List.of(), new long[0], new Object[] {1, null}, Set.of(new Object()), List.of(Set.of(1))
            }) {
                assertThatThrownBy(() -> accounts.now(ids))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("#ids");
            }
            assertThatThrownBy(() -> accounts.built("a", new Object())).hasMessageContaining("identity");
            accounts.built("java.lang.Object@1b6d3586", "ada");
        });
    }

    static class Both {
        @WithLock(value = "accounts", key = "#id", keys = "{#id}")
        public void run(long id) {}
    }

    @Test
    void methodWithBothAttributesStopsTheStart() {
        Applications.with(Both.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("both key and keys"));
    }

    private static boolean isFree(Accounts accounts, int id) {
        return CompletableFuture.runAsync(() -> accounts.now(Set.of(id)), NEW_THREAD)
                .handle((_, failure) -> failure == null)
                .join();
    }
}
