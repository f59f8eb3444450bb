package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.scene.ClosedPort;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;

/** Several instances of an application with the starter, on one server. */
@PinfoldTest
@Timeout(180)
class ApplicationTest {
    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(PinfoldAutoConfiguration.class));

    private ApplicationContextRunner named(String name) {
        return application.withPropertyValues(
                "pinfold.servers=" + EnsembleExtension.current().orElseThrow().connectString(),
                "spring.application.name=" + name);
    }

    @Test
    void applicationWithoutServersHasNoClient() {
        application.run(context -> assertThat(context).doesNotHaveBean(PinfoldClient.class));
    }

    @Test
    void applicationStartsWhileNoServerAnswersAndItsHealthIsDown() {
        try (ClosedPort nowhere = new ClosedPort()) {
            application
                    .withPropertyValues("pinfold.servers=" + nowhere.connectString())
                    .run(context -> assertThat(context.getBean(HealthIndicator.class)
                                    .health()
                                    .getStatus())
                            .isEqualTo(Status.DOWN));
        }
    }

    @Test
    void healthIsUpAndCallsAreMeasured() {
        named("health").withUserConfiguration(Registry.class).run(context -> {
            PinfoldClient client = context.getBean(PinfoldClient.class);
            client.exists("/");
            assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.UP);
            assertThat(context.getBean(MeterRegistry.class).getMeters()).isNotEmpty();
        });
    }

    /** The live configuration has a connection of its own. */
    @Test
    void instanceWithAnOldConfigurationIsNotWell() {
        try (ClosedPort nowhere = new ClosedPort();
                PinfoldClient lost =
                        PinfoldClient.builder(nowhere.connectString()).build();
                ConfigTree config = ConfigTree.builder(lost, "/config").build()) {
            named("old")
                    .withInitializer(
                            context -> context.getBeanFactory().registerSingleton(ConfigInitializer.BEAN, config))
                    .run(context -> {
                        context.getBean(PinfoldClient.class).exists("/");
                        assertThat(context.getBean(HealthIndicator.class)
                                        .health()
                                        .getStatus())
                                .isEqualTo(Status.DOWN);
                    });
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Registry {
        @Bean
        MeterRegistry registry() {
            return new SimpleMeterRegistry();
        }
    }

    @Test
    void applicationWithoutServersDoesNotStartWithoutItsConfiguration() {
        ApplicationContextRunner alone =
                application.withInitializer(new ConfigInitializer()).withPropertyValues("pinfold.config.root=/shop");
        alone.run(context -> assertThat(context).getFailure().hasMessageContaining("set pinfold.servers"));
        alone.withPropertyValues("pinfold.allow-unprotected=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void configurationChangedDuringTheStartReachesBeansThatWereCreatedBefore() {
        named("starting")
                .withInitializer(new ConfigInitializer())
                .withPropertyValues("pinfold.config.root=/starting")
                .withUserConfiguration(Publisher.class)
                .run(context -> assertThat(
                                context.getBean(LiveConfigTest.Pool.class).getSize())
                        .isEqualTo(7));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(LiveConfigTest.Pool.class)
    static class Publisher {
        @Bean
        Object change(LiveConfigTest.Pool pool, ConfigTree config, Environment environment) {
            assertThat(pool.getSize()).isEqualTo(1);
            config.publish(Map.of("pool/size", Codec.INT_TEXT.encode(7)));
            await().atMost(Duration.ofMinutes(1)).until(() -> "7".equals(environment.getProperty("pool.size")));
            return new Object();
        }
    }

    @Test
    void startThatFailsLeavesNoClientOfTheConfigurationBehind() {
        named("failing")
                .withInitializer(new ConfigInitializer())
                .withPropertyValues("pinfold.config.root=/failing")
                .withUserConfiguration(Failing.class)
                .run(context -> assertThat(context).hasFailed());
        assertThat(Failing.config).isNotNull();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !Failing.config.freshness().live());
    }

    @Configuration(proxyBeanMethods = false)
    static class Failing {
        private static volatile ConfigTree config;

        @Bean
        Object failure(ConfigTree found) {
            config = found;
            throw new IllegalStateException("This bean cannot be created");
        }
    }

    @Test
    void jobRunsOnceInItsPeriodWhicheverInstanceCallsIt() {
        AtomicInteger runs = new AtomicInteger();
        ApplicationContextRunner instance = named("reminders").withBean(Reminders.class, () -> new Reminders(runs));
        instance.run(first -> instance.run(second -> {
            first.getBean(Reminders.class).send();
            second.getBean(Reminders.class).send();
            first.getBean(Reminders.class).send();
            assertThat(runs).hasValue(1);
        }));
    }

    static class Reminders {
        private final AtomicInteger runs;

        Reminders(AtomicInteger runs) {
            this.runs = runs;
        }

        @OncePer("P1000Y")
        void send() {
            runs.incrementAndGet();
        }
    }

    @Test
    void inheritedJobRunsForEachOfTheClasses() {
        named("exports")
                .withBean(OrderExport.class)
                .withBean(CustomerExport.class)
                .run(context -> {
                    context.getBean(OrderExport.class).write();
                    context.getBean(CustomerExport.class).write();
                    assertThat(context.getBean(OrderExport.class).runs()).hasValue(1);
                    assertThat(context.getBean(CustomerExport.class).runs()).hasValue(1);
                });
    }

    abstract static class Export {
        private final AtomicInteger runs = new AtomicInteger();

        AtomicInteger runs() {
            return runs;
        }

        @OncePer("P1000Y")
        void write() {
            runs.incrementAndGet();
        }
    }

    static class OrderExport extends Export {}

    static class CustomerExport extends Export {}

    @Test
    void periodThatCannotBeReadStopsTheStart() {
        named("mistake")
                .withBean(Unreadable.class)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("Text cannot be parsed"));
    }

    static class Unreadable {
        @OncePer("hourly")
        void run() {}
    }

    @Test
    void methodRunsOnTheLeaderAndOnTheNextOneAfterItsEnd() {
        ApplicationContextRunner instance = named("leading").withBean(Cleaner.class);
        instance.run(second -> {
            instance.run(first -> {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> cleans(first.getBean(Cleaner.class)) != cleans(second.getBean(Cleaner.class)));
                second.getBean(Leaders.class).stop();
                await().atMost(Duration.ofMinutes(1)).until(() -> cleans(first.getBean(Cleaner.class)));
                assertThat(cleans(second.getBean(Cleaner.class))).isFalse();
                second.getBean(Leaders.class).start();
            });
            await().atMost(Duration.ofMinutes(1)).until(() -> cleans(second.getBean(Cleaner.class)));
        });
    }

    private static boolean cleans(Cleaner cleaner) {
        int before = cleaner.runs().get();
        cleaner.clean();
        return cleaner.runs().get() > before;
    }

    static class Cleaner {
        private final AtomicInteger runs = new AtomicInteger();

        AtomicInteger runs() {
            return runs;
        }

        @LeaderOnly
        void clean() {
            runs.incrementAndGet();
        }
    }

    @Test
    void callIsInterruptedWhenTheLeadershipEnds() {
        named("interrupted").withBean(Endless.class).run(context -> {
            Endless endless = context.getBean(Endless.class);
            Leaders leaders = context.getBean(Leaders.class);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> leaders.leadership("leader").isPresent());
            AtomicBoolean isStillInterrupted = new AtomicBoolean();
            Thread caller = new Thread(() -> {
                endless.work();
                isStillInterrupted.set(Thread.currentThread().isInterrupted());
            });
            caller.start();
            endless.began().await();
            leaders.stop();
            caller.join();
            assertThat(endless.interruptions()).hasValue(1);
            assertThat(isStillInterrupted).isFalse();
        });
    }

    static class Endless {
        private final CountDownLatch began = new CountDownLatch(1);
        private final AtomicInteger interruptions = new AtomicInteger();

        CountDownLatch began() {
            return began;
        }

        AtomicInteger interruptions() {
            return interruptions;
        }

        @LeaderOnly
        void work() {
            began.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interruptions.incrementAndGet();
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void beanIsStartedOnTheLeaderAndStoppedWithTheApplication() {
        Listener[] listener = new Listener[1];
        named("listening").withBean(Listener.class).run(context -> {
            listener[0] = context.getBean(Listener.class);
            await().atMost(Duration.ofMinutes(1)).until(listener[0]::isRunning);
        });
        assertThat(listener[0].isRunning()).isFalse();
    }

    @Test
    void lazyBeanIsStartedOnTheLeader() {
        Listener listener = new Listener();
        named("lazy")
                .withBean(Listener.class, () -> listener, definition -> definition.setLazyInit(true))
                .run(context -> await().atMost(Duration.ofMinutes(1)).until(listener::isRunning));
    }

    /** Otherwise, no instance would lead if all of them were refused once. */
    @Test
    void instanceTakesPartInTheElectionWhenItIsAllowedTo(PinfoldClient operator) {
        List<Acl> readers = List.of(new Acl(Acl.READ | Acl.ADMIN, "world", "anyone"));
        operator.create("/refused", new byte[0], CreateOptions.PERSISTENT.withAcl(readers));
        named("refused").withBean(Listener.class).run(context -> {
            HealthIndicator health = context.getBean(HealthIndicator.class);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> health.health().getStatus().equals(Status.DOWN));

            operator.setAcl("/refused", Acl.OPEN);

            await().atMost(Duration.ofSeconds(30)).until(context.getBean(Listener.class)::isRunning);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> health.health().getStatus().equals(Status.UP));
        });
    }

    @Test
    void beanBehindAProxyOfItsInterfaceIsStartedOnTheLeader() {
        Listener listener = new Listener();
        named("proxied")
                .withBean(Lifecycle.class, () -> (Lifecycle) new ProxyFactory(listener).getProxy())
                .run(context -> await().atMost(Duration.ofMinutes(1)).until(listener::isRunning));
    }

    /** As are those that a BeanPostProcessor needs. */
    @Test
    void beanThatNoProcessorHasSeenIsStartedOnTheLeader() {
        Listener listener = new Listener();
        named("finished")
                .withInitializer(context -> context.getBeanFactory().registerSingleton("listener", listener))
                .run(context -> await().until(listener::isRunning));
    }

    @LeaderOnly("listener")
    static class Listener extends StartableBean {}

    @Test
    void lockOfTheRegistryIsHeldByOneInstance() {
        ApplicationContextRunner instance = named("locking");
        instance.run(first -> instance.run(second -> {
            Object key = "orders/42?";
            first.getBean(LockRegistry.class).obtain(key).lock();
            System.gc(); // whoever asks again has to get the lock that is held, although nobody kept it
            Lock same = first.getBean(LockRegistry.class).obtain(key);
            assertThat(second.getBean(LockRegistry.class).obtain(key).tryLock()).isFalse();
            same.unlock();
            Lock next = second.getBean(LockRegistry.class).obtain(key);
            assertThat(next.tryLock(30, TimeUnit.SECONDS)).isTrue();
            next.unlock(); // otherwise the lost lock rolls back the transactions of this thread's later tests
        }));
    }

    @Test
    void lockForShedLockIsKeptAtLeastForItsTime() {
        named("shedlock").run(context -> {
            LockProvider locks = context.getBean(LockProvider.class);
            Duration day = Duration.ofDays(1);
            locks.lock(lasting(day, day)).orElseThrow().unlock();
            assertThat(locks.lock(lasting(day, Duration.ZERO))).isEmpty();
        });
    }

    @Test
    @Tag("slow")
    void lockForShedLockIsNotFreeWhileItsTaskRuns() {
        named("shedlock-running").run(context -> {
            LockProvider locks = context.getBean(LockProvider.class);
            SimpleLock running =
                    locks.lock(lasting(Duration.ofMillis(1), Duration.ZERO)).orElseThrow();
            PinfoldClient other = context.getBean(PinfoldClient.class);
            for (long end = System.nanoTime() + Duration.ofMillis(100).toNanos(); System.nanoTime() < end; ) {
                other.exists("/");
                System.gc(); // does not find a lock that will be unlocked
            }
            assertThat(locks.lock(lasting(Duration.ofDays(1), Duration.ZERO))).isEmpty();
            running.unlock();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> locks.lock(lasting(Duration.ofDays(1), Duration.ZERO)), Optional::isPresent);
        });
    }

    @Test
    @Tag("slow")
    void lockForShedLockThatNothingCanUnlockIsFreeAfterItsTime() {
        named("shedlock-forgotten").run(context -> {
            LockProvider locks = context.getBean(LockProvider.class);
            assertThat(locks.lock(lasting(Duration.ofMillis(50), Duration.ZERO)))
                    .isPresent();
            await().atMost(Duration.ofMinutes(1))
                    .until(
                            () -> {
                                System.gc();
                                return locks.lock(lasting(Duration.ofDays(1), Duration.ZERO));
                            },
                            Optional::isPresent);
        });
    }

    private static LockConfiguration lasting(Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), "job", atMost, atLeast);
    }
}
