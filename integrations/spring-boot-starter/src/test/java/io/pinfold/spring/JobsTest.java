package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedLock;
import io.pinfold.spring.Applications.Database;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.scene.ClosedPort;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

/** Which calls of {@link OncePer} and {@link LeaderOnly} methods run, and what they report. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class JobsTest {
    private final ApplicationContextRunner application =
            Applications.with(Billing.class, Observed.class).withPropertyValues("pinfold.operation-timeout=2m");
    private final List<String> ran = new ArrayList<>();

    static class Billing {
        @OncePer(value = "P100Y", name = "bill", key = "#tenant")
        public void bill(String tenant, Runnable work) {
            work.run();
        }

        @LeaderOnly
        public void clean(Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Observed {
        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }

        @Bean
        @SuppressWarnings("deprecation") // the constructor is deprecated only in the Micrometer of Spring Boot 4
        ObservationRegistry observations(MeterRegistry meters) {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(new DefaultMeterObservationHandler(meters));
            return registry;
        }
    }

    private void bill(ApplicationContext context, String... tenants) {
        for (String tenant : tenants) {
            context.getBean(Billing.class).bill(tenant, () -> ran.add(tenant));
        }
    }

    @Test
    void eachKeyRunsOnceOnAnyInstance() {
        application.run(first -> application.run(second -> {
            bill(first, "north", "south/..");
            bill(second, "north", "south/..", "running");
        }));

        assertThat(ran).containsExactly("north", "south/..", "running");
    }

    @Test
    void runInTheCallersTransactionCountsOnlyIfThatCommits() {
        application.withUserConfiguration(Database.class).run(context -> {
            TransactionTemplate transactions = context.getBean(TransactionTemplate.class);
            transactions.executeWithoutResult(transaction -> {
                bill(context, "north");
                transaction.setRollbackOnly();
            });
            transactions.executeWithoutResult(transaction -> bill(context, "north", "north"));
            bill(context, "north");
        });

        assertThat(ran).containsExactly("north", "north");
    }

    static class Invoices {
        @OncePer(value = "P100Y", name = "invoice", key = OncePer.IGNORE_ARGUMENTS)
        @Transactional(propagation = Propagation.NESTED)
        public void write(Runnable work) {
            work.run();
        }
    }

    private void writeAndRollBack() {
        ran.add("rolled back");
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    private static void rollBack(ApplicationContext context, Propagation propagation, Runnable work) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        template.executeWithoutResult(transaction -> {
            work.run();
            transaction.setRollbackOnly();
        });
    }

    @Test
    void runFailsIfItsOwnTransactionIsRolledBackButNotForAnotherOne() {
        application.withUserConfiguration(Database.class, Invoices.class).run(context -> {
            Invoices invoices = context.getBean(Invoices.class);
            invoices.write(this::writeAndRollBack);
            context.getBean(TransactionTemplate.class)
                    .executeWithoutResult(outer -> invoices.write(this::writeAndRollBack));
            invoices.write(() -> rollBack(context, Propagation.REQUIRES_NEW, () -> ran.add("done")));
            invoices.write(() -> ran.add("again"));

            assertThat(context.getBean(MeterRegistry.class)
                            .counter("pinfold.job.failures", "name", "invoice")
                            .count())
                    .isEqualTo(2);
        });

        assertThat(ran).containsExactly("rolled back", "rolled back", "done");
    }

    @Test
    void runFailsIfTheCallerRollsBackToAnEarlierSavepoint() {
        application.withUserConfiguration(Database.class).run(context -> {
            context.getBean(TransactionTemplate.class).executeWithoutResult(batch -> {
                bill(context, "kept");
                rollBack(context, Propagation.NESTED, () -> bill(context, "undone"));
            });
            bill(context, "kept", "undone");
        });

        assertThat(ran).containsExactly("kept", "undone", "undone");
    }

    @Test
    void pathsWithoutAKeyAreThoseOfReleasedVersions() {
        RecipePaths paths = new RecipePaths("/shop");
        String longName = "x".repeat(70_000);

        assertThat(paths.job("shop.Shop.report", List.of())).isEqualTo("/shop/jobs/shop.Shop.report");
        assertThat(paths.job("a b/c:ü", List.of())).isEqualTo("/shop/jobs/a+b%2Fc%3A%C3%BC");
        assertThat(paths.lock("")).isEqualTo("/shop/locks/%");
        assertThat(paths.lock("..")).isEqualTo("/shop/locks/%2E%2E");
        assertThat(paths.lock("a\uD83D")).isEqualTo("/shop/locks/a%3F");
        assertThat(paths.lock(longName)).isEqualTo("/shop/locks/" + longName);
    }

    @Test
    void metricsCountRunsSkipsAndFailuresWithoutKeys() {
        application.run(context -> {
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            assertThatThrownBy(() -> context.getBean(Billing.class).bill("north", () -> {
                        throw new IllegalStateException("expected");
                    }))
                    .hasMessage("expected");
            assertThat(meters.get("pinfold.job.last.success").timeGauge().value())
                    .isNaN();

            bill(context, "north", "north", "south");

            assertThat(meters.counter("pinfold.job.runs", "name", "bill").count())
                    .isEqualTo(3);
            assertThat(meters.counter("pinfold.job.failures", "name", "bill").count())
                    .isOne();
            assertThat(skips(context, "not-due")).isOne();
            assertThat(meters.get("pinfold.job.last.success").timeGauge().value())
                    .isPositive();
            assertThat(meters.get("pinfold.job")
                            .tags("name", "bill", "error", "none")
                            .timer()
                            .count())
                    .isEqualTo(2);
            assertThat(meters.getMeters())
                    .noneMatch(meter -> meter.getId().toString().contains("north"));
        });
    }

    private static double skips(ApplicationContext context, String reason) {
        return context.getBean(MeterRegistry.class)
                .get("pinfold.job.skips")
                .tag("reason", reason)
                .counter()
                .count();
    }

    @Test
    void firstCallRunsOnTheLeaderAndIsSkippedOnAStandby() {
        application.run(first -> {
            first.getBean(Billing.class).clean(() -> ran.add("first"));
            application.run(second -> {
                second.getBean(Billing.class).clean(() -> ran.add("second"));
                assertThat(skips(second, "not-leader")).isOne();
            });
        });

        assertThat(ran).containsExactly("first");
    }

    @Test
    void callWhileBeansAreCreatedRunsOnASoleInstance() {
        application
                .withUserConfiguration(EarlyCaller.class)
                .run(context ->
                        assertThat(context.getBean(EarlyCaller.class).ran).isTrue());
    }

    static class EarlyCaller implements InitializingBean {
        private final Billing billing;
        private boolean ran;

        EarlyCaller(Billing billing) {
            this.billing = billing;
        }

        @Override
        public void afterPropertiesSet() {
            billing.clean(() -> ran = true);
        }
    }

    @Test
    void waitForTheElectionIsBounded() {
        try (ClosedPort nowhere = new ClosedPort()) {
            application
                    .withPropertyValues("pinfold.servers=" + nowhere.connectString(), "pinfold.operation-timeout=100ms")
                    .run(context -> {
                        context.getBean(Billing.class).clean(() -> ran.add("undecided"));
                        assertThat(skips(context, "undecided")).isOne();
                    });
        }

        assertThat(ran).isEmpty();
    }

    @Test
    void asynchronousWorkUnderALockContinuesTheCallersObservation() {
        application.run(context -> {
            ObservationRegistry registry = context.getBean(ObservationRegistry.class);
            DistributedLock lock = DistributedLock.at(context.getBean(PinfoldClient.class), "/traced");
            Observation request = Observation.createNotStarted("request", registry);

            CompletableFuture<Observation> seen = request.observe(() ->
                    lock.withLockAsync(lease -> CompletableFuture.completedFuture(registry.getCurrentObservation())));

            assertThat(seen.join()).isSameAs(request);
        });
    }
}
