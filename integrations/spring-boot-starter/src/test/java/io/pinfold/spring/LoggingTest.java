package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.WorkQueue;
import io.pinfold.spring.Applications.Database;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.scene.ClosedPort;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;

@PinfoldTest
@Timeout(180)
@Tag("slow")
@Isolated("a starting application resets the logging")
class LoggingTest {
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name);
    }

    @BeforeEach
    void listen() {
        appender.start();
        logger("io.pinfold.spring").addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        logger("io.pinfold.spring").detachAppender(appender);
    }

    @ParameterizedTest
    @ValueSource(strings = {"acquire", "localHandOff", "registry"})
    void releaseInsideALaterTransactionIsLoggedOnce(String kind) {
        Applications.with(Database.class).run(context -> {
            PinfoldClient client = context.getBean(PinfoldClient.class);
            PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
            for (int i = 0; i < 2; i++) {
                AutoCloseable held = switch (kind) {
                    case "acquire" -> DistributedLock.at(client, "/early").acquire();
                    case "localHandOff" ->
                        DistributedLock.builder(client, "/early")
                                .localHandOff(2)
                                .build()
                                .acquire();
                    default -> locked(context.getBean(LockRegistry.class).obtain("early"));
                };
                TransactionStatus transaction = manager.getTransaction(TransactionDefinition.withDefaults());
                held.close();
                manager.commit(transaction);
            }
        });

        assertThat(warnings).singleElement().asString().contains("lock-released-in-transaction", "/early", "@WithLock");
    }

    private static AutoCloseable locked(Lock lock) {
        lock.lock();
        return lock::unlock;
    }

    /** The order of ShedLock's advice is the application's choice, and its lock guards a schedule. */
    @Test
    void shedLockInsideATransactionIsOnlyLogged() {
        Applications.with(Database.class).run(context -> {
            PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
            LockProvider locks = context.getBean(LockProvider.class);
            TransactionStatus transaction = manager.getTransaction(TransactionDefinition.withDefaults());
            locks.lock(forAMinute("feed")).orElseThrow().unlock();
            manager.commit(transaction);
        });

        assertThat(warnings).singleElement().asString().contains("lock-released-in-transaction", "/feed");
    }

    @Test
    void correctUseOfTransactionsLogsNothing() {
        Applications.with(Database.class, LostLeaseTest.Methods.class).run(context -> {
            PinfoldClient client = context.getBean(PinfoldClient.class);
            PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
            WorkQueue<String> queue = WorkQueue.at(client, "/returned", Codec.TEXT);
            queue.put("item");
            DistributedLock.at(client, "/outside").withLock(lease -> {
                TransactionStatus transaction = manager.getTransaction(TransactionDefinition.withDefaults());
                for (LostLeaseTest.Annotation annotation : LostLeaseTest.Annotation.values()) {
                    annotation.call(context, held -> {});
                    annotation.call(context, held -> {});
                }
                queue.take().close();
                manager.commit(transaction);

                transaction = manager.getTransaction(TransactionDefinition.withDefaults());
                LostLeaseTest.Annotation.ONCE_PER.call(context, notDue -> {});
                manager.commit(transaction);
            });
        });

        assertThat(warnings).isEmpty();
    }

    @Test
    void shedLockTaskThatOutlivesItsLimitIsLoggedOnceAndKeepsItsLock() throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            LockProvider locks = new PinfoldLockProvider(ensemble.client("shop"), new RecipePaths("/shop"));
            Callable<?> hanging = () -> {
                ensemble.advance(Duration.ofSeconds(50));
                assertThat(warnings).isEmpty();
                ensemble.advance(Duration.ofSeconds(20));
                LockExtender.extendActiveLock(Duration.ofMinutes(1), Duration.ZERO);
                ensemble.advance(Duration.ofMinutes(3));
                assertThat(locks.lock(forAMinute("feed"))).isEmpty();
                return null;
            };

            runFeed(locks, hanging);
        });

        assertThat(warnings).singleElement().asString().contains("task-outlives-lock-at-most name=feed");
    }

    @Test
    void shedLockTaskWithinItsExtendedLimitAndADirectLockAreNotLogged() throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            LockProvider locks = new PinfoldLockProvider(ensemble.client("shop"), new RecipePaths("/shop"));
            SimpleLock direct = locks.lock(forAMinute("direct")).orElseThrow();
            Callable<?> extending = () -> {
                LockExtender.extendActiveLock(Duration.ofMinutes(3), Duration.ZERO);
                ensemble.advance(Duration.ofMinutes(2));
                return null;
            };

            runFeed(locks, extending);
            ensemble.advance(Duration.ofMinutes(2));
            direct.unlock();
        });

        assertThat(warnings).isEmpty();
    }

    private static void runFeed(LockProvider locks, Callable<?> task) throws Exception {
        FutureTask<?> run = new FutureTask<>(task);
        new DefaultLockingTaskExecutor(locks).executeWithLock(run, forAMinute("feed"));
        run.get(0, TimeUnit.SECONDS);
    }

    private static LockConfiguration forAMinute(String name) {
        return new LockConfiguration(Instant.now(), name, Duration.ofMinutes(1), Duration.ZERO);
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    static class Application {}

    static class Nightly {
        @Scheduled(cron = "${nightly}", zone = "Europe/Berlin")
        @OncePer("P1D")
        public void inUtc() {}

        @Scheduled(cron = "${nightly}", zone = "Europe/Berlin")
        @OncePer(value = "P1D", zone = "Europe/Berlin")
        public void inTheSameZone() {}

        @Scheduled(cron = Scheduled.CRON_DISABLED)
        @Scheduled(fixedDelay = 60_000)
        @OncePer("P1D")
        public void withoutCron() {}
    }

    @Test
    void allowedJobThatSummerTimeWouldSkipIsLogged() {
        Applications.with(Nightly.class)
                .withPropertyValues("nightly=0 30 1 * * *", "pinfold.allow-methods=Nightly.inUtc")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings).singleElement().asString().contains("job-zones-differ", "Nightly.inUtc", "Europe/Berlin");
    }

    static class LockNames {
        @WithLock("#id")
        public void variable(long id) {}

        @WithLock("'order-' + #p0")
        public void sum(long id) {}

        @WithLock("order#{#id}")
        public void template(long id) {}

        @WithLock(value = "printer#2", key = "#id")
        public void plain(long id) {}
    }

    @Test
    void lockNameThatLooksLikeAnExpressionIsLogged() {
        Applications.with(LockNames.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings)
                .hasSize(3)
                .allMatch(line -> line.startsWith("lock-name-is-literal") && line.contains("key ="))
                .noneMatch(line -> line.contains("LockNames.plain"));
    }

    @Test
    void methodThatIsSkippedWithoutAnElectionIsLoggedOnce() {
        try (ClosedPort nowhere = new ClosedPort()) {
            Applications.with(JobsTest.Billing.class)
                    .withPropertyValues("pinfold.servers=" + nowhere.connectString(), "pinfold.operation-timeout=100ms")
                    .run(context -> {
                        context.getBean(JobsTest.Billing.class).clean(() -> {});
                        context.getBean(JobsTest.Billing.class).clean(() -> {});
                    });
        }

        assertThat(warnings).singleElement().asString().contains("leader-undecided", "Billing.clean");
    }

    @Test
    void logLevelsFollowTheLiveConfiguration(LiveEnsemble ensemble, PinfoldClient operator) {
        String znode = "/levels/logging/level/com.example";
        operator.create(znode, Codec.TEXT.encode("debug"), CreateOptions.PERSISTENT.withParents());
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Application.class,
                "--pinfold.servers=" + ensemble.connectString(),
                "--pinfold.config.root=/levels",
                "--spring.main.web-application-type=none")) {
            assertThat(context.getEnvironment().getProperty("logging.level.com.example"))
                    .isEqualTo("debug");
            assertThat(logger("com.example").getLevel()).isEqualTo(Level.DEBUG);

            operator.set(znode, Codec.TEXT.encode("ERROR"));
            await().until(() -> Level.ERROR.equals(logger("com.example").getLevel()));

            operator.delete(znode);
            await().until(() -> logger("com.example").getLevel() == null);
        }
    }
}
