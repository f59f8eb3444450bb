package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.OncePerRun;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A run that exceeds the {@code maxHold} of its {@code @OncePer}. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class HungJobTest {
    private final ApplicationContextRunner instance = Stack.checked(Import.class);
    private final List<Integer> transactions = new CopyOnWriteArrayList<>();

    static class Import {
        @OncePer(value = "P1000Y", key = OncePer.IGNORE_ARGUMENTS, maxHold = "${import.max-hold:}")
        @Transactional
        public void run(Runnable work) {
            work.run();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateRunRollsBackAndIsRepeated(boolean joinsCaller) {
        instance.withPropertyValues("import.max-hold=1s").run(context -> {
            Runnable call = () -> context.getBean(Import.class).run(() -> {
                observeTransaction();
                OncePerRun.current().orElseThrow().lease().lost().join(); // ignores the interrupt
            });
            TransactionTemplate caller = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));

            // On a slow machine, the limit can pass before the method begins.
            await().until(() -> {
                assertThatThrownBy(joinsCaller ? () -> caller.executeWithoutResult(status -> call.run()) : call::run)
                        .isInstanceOf(LeaseLostException.class);
                return !transactions.isEmpty();
            });

            assertThat(transactions).containsExactly(TransactionSynchronization.STATUS_ROLLED_BACK);
            instance.run(HungJobTest::awaitRun);
        });
    }

    @Test
    void anotherInstanceTakesOverWhileTheThreadHangs() {
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<Void> answer = new CompletableFuture<>();
        instance.withPropertyValues("import.max-hold=PT1S", "pinfold.session-timeout=6s")
                .run(first -> {
                    CompletableFuture<Void> hung = CompletableFuture.runAsync(
                            () -> first.getBean(Import.class).run(() -> {
                                began.complete(null);
                                answer.join();
                            }),
                            task -> new Thread(task).start());
                    try {
                        CompletableFuture.anyOf(began, hung.exceptionally(early -> null))
                                .join();
                        instance.run(HungJobTest::awaitRun);
                    } finally {
                        answer.complete(null);
                    }

                    assertThat(hung)
                            .failsWithin(Duration.ofMinutes(1))
                            .withThrowableThat()
                            .withCauseInstanceOf(LeaseLostException.class);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "-1m", "30 minutes", "${missing}"})
    void invalidLimitStopsTheStart(String limit) {
        instance.withPropertyValues("import.max-hold=" + limit)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("maxHold", "Import.run"));
    }

    private void observeTransaction() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                transactions.add(status);
            }
        });
    }

    private static void awaitRun(ApplicationContext context) {
        AtomicBoolean ran = new AtomicBoolean();
        await().until(() -> {
            context.getBean(Import.class).run(() -> ran.set(true));
            return ran.get();
        });
    }
}
