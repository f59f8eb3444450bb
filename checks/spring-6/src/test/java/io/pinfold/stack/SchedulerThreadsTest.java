package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.spring.LeaderOnly;
import io.pinfold.stack.ReadmeJobTest.Reminders;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The scheduled methods of the README and the tutorial, with and without virtual threads. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class SchedulerThreadsTest {
    /** Is scheduled like the tutorial's relay and its cleanup, but more often. */
    @EnableScheduling
    static class Relay {
        private final Locking.Body work;

        Relay(Locking.Body work) {
            this.work = work;
        }

        @Scheduled(fixedDelay = 5)
        @LeaderOnly
        public void relay() throws Exception {
            work.run();
        }
    }

    /** Shows that the scheduler has had the time to start further calls. */
    record Clock(AtomicInteger ticks) {
        @Scheduled(fixedRate = 5)
        void tick() {
            ticks.incrementAndGet();
        }
    }

    private final AtomicInteger runs = new AtomicInteger();
    private final CompletableFuture<String> finish = new CompletableFuture<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longJobNeitherStopsTheRelayNorOverlapsItself(boolean virtual) {
        AtomicInteger jobs = new AtomicInteger();
        Reminders reminders = () -> {
            jobs.incrementAndGet();
            finish.join();
        };
        shop(virtual, runs::incrementAndGet)
                .withUserConfiguration(ReadmeJobTest.Shop.class)
                .withBean(Reminders.class, () -> reminders)
                .run(context -> {
                    try {
                        await().until(() -> jobs.get() > 0);
                        int before = runs.get();
                        await().until(() -> runs.get() > before + 3);

                        context.getBean(ReadmeJobTest.Shop.class).sendReminders();

                        assertThat(jobs).hasValue(1);
                    } finally {
                        finish.complete("finished");
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowRelayDoesNotOverlapItself(boolean virtual) {
        AtomicInteger ticks = new AtomicInteger();
        shop(virtual, () -> {
                    runs.incrementAndGet();
                    finish.get();
                })
                .withBean(Clock.class, () -> new Clock(ticks))
                .run(_ -> {
                    await().until(() -> runs.get() > 0);
                    int before = ticks.get();
                    await().until(() -> ticks.get() > before + 20);

                    assertThat(runs).hasValue(1);
                    finish.complete("finished");
                });
    }

    private static ApplicationContextRunner shop(boolean virtual, Locking.Body relay) {
        return Stack.checked(Relay.class)
                .withBean(Locking.Body.class, () -> relay)
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withPropertyValues("spring.threads.virtual.enabled=" + virtual, "spring.task.scheduling.pool.size=4");
    }
}
