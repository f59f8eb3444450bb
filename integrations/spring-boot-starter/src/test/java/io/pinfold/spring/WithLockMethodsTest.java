package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.pinfold.ConnectionLostException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.spring.Applications.Balance;
import io.pinfold.spring.Applications.Database;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.scene.ClosedPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EventObject;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@PinfoldTest
@Timeout(180)
@Tag("slow")
class WithLockMethodsTest {
    private final ApplicationContextRunner bank = Applications.with(Database.class, Accounts.class);

    static class Accounts {
        @WithLock(value = "accounts", key = "#id", timeout = "2m")
        @Transactional
        public Lease update(Object id, Runnable work) {
            work.run();
            return CurrentLock.lease().orElseThrow();
        }

        @WithLock(value = "accounts", key = "#id", timeout = "0s")
        public <T> T now(Object id, Callable<T> work) throws Exception {
            return work.call();
        }

        @WithLock("accounts")
        @Async
        public CompletableFuture<Boolean> later() {
            return CompletableFuture.completedFuture(
                    CurrentLock.lease().orElseThrow().isHeld());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noUpdateOfTwoInstancesIsLost(boolean inCallersTransaction) {
        bank.run(first -> bank.run(second -> {
            Stream.of(first, first, second, second)
                    .map(instance -> CompletableFuture.runAsync(
                            () -> deposit(instance, 100, inCallersTransaction), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(first.getBean(Balance.class).get()).isEqualTo(400);
        }));
    }

    @Test
    void taskThatAPoolRunsInsideTheHoldersJoinIsRefused() {
        bank.run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            try (ForkJoinPool pool = new ForkJoinPool(1)) {
                FutureTask<String> sibling = new FutureTask<>(() -> accounts.now(7, () -> "overlapped"));
                Future<String> holder = pool.submit(() -> accounts.now(7, () -> {
                    CompletableFuture.runAsync(sibling, pool).join();
                    return accounts.now(7, () -> "reentered");
                }));

                assertThat(holder.get()).isEqualTo("reentered");
                assertThatThrownBy(sibling::get)
                        .hasCauseInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("virtual threads");
            }
        });
    }

    @Test
    void observationCoversTheWaitAndTheMethodAndHasTheKeyOnlyInTraces() {
        List<String> steps = new ArrayList<>();
        ObservationRegistry observations = ObservationRegistry.create();
        observations.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onEvent(Observation.Event event, Observation.Context context) {
                steps.add(event.getName());
            }

            @Override
            public void onStop(Observation.Context context) {
                assertThat(context.getLowCardinalityKeyValues()).containsExactly(KeyValue.of("name", "accounts"));
                assertThat(context.getHighCardinalityKeyValues()).containsExactly(KeyValue.of("key", "7"));
                steps.add(context.getName() + (context.getError() == null ? " ended" : " failed"));
            }
        });
        ApplicationContextRunner observed = bank.withBean(ObservationRegistry.class, () -> observations);

        observed.run(first ->
                observed.run(second -> first.getBean(Accounts.class).now(7, () -> {
                    first.getBean(Accounts.class).now(7, () -> steps.add("reentered"));
                    assertThatThrownBy(() -> second.getBean(Accounts.class).now(7, () -> steps.add("overlapped")))
                            .isInstanceOf(LockNotAcquiredException.class);
                    return observations.getCurrentObservation() != null && steps.add("in scope");
                })));

        assertThat(steps)
                .containsExactly("acquired", "reentered", "pinfold.lock failed", "in scope", "pinfold.lock ended");
    }

    @Test
    void lockRegistryRefusesKeysWithoutTextAndKeepsTheZnodesOfOthers(PinfoldClient operator) {
        bank.withPropertyValues("pinfold.root=/registry").run(context -> {
            var registry = context.getBean(LockRegistry.class); // the type is generic only in newer versions
            for (Object key : List.of(
                    new Object(),
                    new byte[] {7},
                    new String[] {"a"},
                    new Accounts(),
                    new EventObject(new Accounts()))) {
                assertThatThrownBy(() -> registry.obtain(key))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(key.getClass().getTypeName());
            }

            for (Object key : List.of(7, new UUID(1, 7), TimeUnit.DAYS)) {
                assertThat(registry.obtain(key).tryLock()).isTrue();
                assertThat(operator.exists("/registry/locks/" + key)).isPresent();
                registry.obtain(key).unlock();
            }
            assertThat(registry.obtain(new Id("java.lang.Object@1b6d3586"))).isNotNull();
        });
    }

    private static void deposit(ApplicationContext instance, int times, boolean inCallersTransaction) {
        Runnable deposit = () -> instance.getBean(Accounts.class).update(1, instance.getBean(Balance.class)::increment);
        for (int i = 0; i < times; i++) {
            if (inCallersTransaction) {
                instance.getBean(TransactionTemplate.class).executeWithoutResult(transaction -> deposit.run());
            } else {
                deposit.run();
            }
        }
    }

    @Test
    void lockIsHeldUntilTheCommitIsDone() {
        bank.run(context -> {
            List<Boolean> held = new ArrayList<>();
            Lease released = context.getBean(Accounts.class).update(1, () -> {
                Lease lease = CurrentLock.lease().orElseThrow();
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        held.add(lease.isHeld());
                    }
                });
            });

            assertThat(held).containsExactly(true);
            assertThat(released.isOver()).isTrue();
            assertThat(CurrentLock.lease()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockIsHeldUntilTheCallersTransactionCompletes(boolean rollsBack) {
        bank.run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            Lease first = context.getBean(TransactionTemplate.class).execute(transaction -> {
                Lease lease = accounts.update(1, () -> {});
                assertThat(lease.isHeld()).isTrue();
                assertThat(accounts.update(1, () -> {})).isSameAs(lease);
                if (rollsBack) {
                    transaction.setRollbackOnly();
                }
                return lease;
            });

            assertThat(first.isOver()).isTrue();
            assertThat(accounts.update(1, () -> {}).fencingToken()).isGreaterThan(first.fencingToken());
        });
    }

    @Test
    void onlyTheSameKeyOnAnotherInstanceHasToWait() {
        bank.run(first -> bank.run(second -> {
            Accounts here = first.getBean(Accounts.class);
            Accounts there = second.getBean(Accounts.class);
            here.now("a/b", () -> {
                assertThatThrownBy(() -> there.now("a/b", () -> true)).isInstanceOf(LockNotAcquiredException.class);
                assertThat(there.now("a", () -> true)).isTrue();
                assertThat(here.now("a/b", () -> true)).isTrue();
                return null;
            });
        }));
    }

    @Test
    void exceptionReachesTheCallerAndReleasesTheLock() {
        bank.run(context -> {
            List<Lease> leases = new ArrayList<>();
            IOException failure = new IOException("expected");

            assertThatThrownBy(() -> context.getBean(Accounts.class).now(1, () -> {
                        leases.add(CurrentLock.lease().orElseThrow());
                        throw failure;
                    }))
                    .isSameAs(failure);

            assertThat(leases).singleElement().matches(Lease::isOver);
        });
    }

    @Test
    void methodDoesNotRunWithoutServers() {
        try (ClosedPort nowhere = new ClosedPort()) {
            bank.withPropertyValues("pinfold.servers=" + nowhere.connectString(), "pinfold.operation-timeout=200ms")
                    .run(context -> assertThatThrownBy(
                                    () -> context.getBean(Accounts.class).now(1, () -> true))
                            .isInstanceOf(ConnectionLostException.class));
        }
    }

    @Test
    void everyKeyHasALockOfItsOwn() {
        List<Object> keys = List.of(
                "",
                ".",
                "..",
                "/",
                "a/b",
                "a%2Fb",
                "a:b",
                List.of("a", "b"),
                List.of("a:", "b"),
                "a b",
                "a+b",
                "🔒",
                "\uD83D",
                "?",
                "\0",
                "x".repeat(2_000_000),
                "x".repeat(2_000_001));
        bank.run(context -> assertThat(keys.stream()
                        .map(key -> context.getBean(Accounts.class).update(key, () -> {}))
                        .map(lease -> ZnodePath.parent(lease.path()))
                        .distinct()
                        .count())
                .isEqualTo(keys.size()));
    }

    record Id(Object value) {}

    @Test
    void keyThatIdentifiesNothingIsRefused() {
        bank.run(context -> {
            assertThat(context.getBean(Accounts.class).now(new Id(List.of(1, "a")), () -> true))
                    .isTrue();
            for (Object key : new Object[] {
                null, new Object(), List.of(), new Id(new byte[] {1}), Optional.of(new Id(List.of(new Object())))
            }) {
                assertThatThrownBy(() -> context.getBean(Accounts.class).now(key, () -> true))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("#id");
            }
        });
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    static class Asynchronous {}

    @Test
    void asynchronousMethodHoldsTheLockInItsOwnThread() {
        bank.withUserConfiguration(Asynchronous.class)
                .run(context -> assertThat(
                                context.getBean(Accounts.class).later().join())
                        .isTrue());
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeStopsTheStart(Class<?> bean, String message) {
        Applications.with(bean).run(context -> assertThat(context).getFailure().hasMessageContaining(message));
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(Misspelled.class, "#idd, which is not one of its parameters"),
                Arguments.of(BadTimeout.class, "is not a valid duration"),
                Arguments.of(FinishingLater.class, "its work may continue"),
                Arguments.of(CallingItself.class, "all of the same object calls it"));
    }

    @Test
    void applicationWithoutServersDoesNotStart() {
        bank.withPropertyValues("pinfold.servers=false")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("without its lock"));
    }

    @Test
    void applicationRunsWithoutItsServersAndConfigurationIfThatIsAllowed() {
        bank.withPropertyValues("pinfold.servers=false", "pinfold.allow-unprotected=true", "pinfold.config.root=/shop")
                .withInitializer(new ConfigInitializer())
                .run(context -> assertThat(context.getBean(Accounts.class).now(1, CurrentLock::lease))
                        .isEmpty());
    }

    @Test
    void keyCanUseTheRootObjectAndBeans() {
        Applications.with(Rooted.class)
                .withBean("tenant", String.class, () -> "north")
                .run(context -> assertThat(ZnodePath.parent(
                                context.getBean(Rooted.class).run(7).path()))
                        .endsWith("/locks/a:run:7:7:north"));
    }

    static class Rooted {
        @WithLock(value = "a", key = "{#root.methodName, #root.args[0], #p0, @tenant}")
        public Lease run(long id) {
            return CurrentLock.lease().orElseThrow();
        }
    }

    static class Misspelled {
        @WithLock(value = "a", key = "#idd")
        public void run(long id) {}
    }

    static class BadTimeout {
        @WithLock(value = "a", timeout = "soon")
        public void run() {}
    }

    static class FinishingLater {
        @WithLock("a")
        public CompletableFuture<Void> run() {
            return new CompletableFuture<>();
        }
    }

    static class CallingItself {
        @WithLock(value = "a", key = "#id")
        public void one(long id) {}

        public void all(List<Long> ids) {
            ids.forEach(id -> one(id + 1));
        }
    }
}
