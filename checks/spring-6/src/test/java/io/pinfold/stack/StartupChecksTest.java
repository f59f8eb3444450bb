package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.LeaderOnly;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** What the starter reports at startup about its root, about related contexts, and about indirect calls. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class StartupChecksTest {
    static class Stock {
        @WithLock("stock")
        public String take() {
            return CurrentLock.lease().orElseThrow().path();
        }
    }

    @Lazy
    static class LazyStock extends Stock {}

    static class HiddenStock {
        @Bean
        Object stock() {
            return new Stock();
        }
    }

    record EarlyCaller(Stock stock) implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            stock.take();
        }
    }

    static class Report {
        @OncePer("P1D")
        public void write() {}
    }

    static class Cleaner {
        @LeaderOnly
        public void clean() {}
    }

    @LeaderOnly
    static class Importer implements Lifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {Stock.class, LazyStock.class, HiddenStock.class, Report.class, Cleaner.class, Importer.class})
    void invalidRootStopsAnApplicationWithAnAnnotation(Class<?> bean) {
        Stack.checked(bean)
                .withPropertyValues("pinfold.root=/shop/")
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("pinfold.root", "/shop/"));
    }

    @Test
    void invalidRootIsNamedBeforeAnInitMethodCanUseIt() {
        Stack.checked(Stock.class, EarlyCaller.class)
                .withPropertyValues("pinfold.root=shop")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("pinfold.root"));
    }

    @Test
    void invalidRootIsOnlyLoggedWithoutAnnotations(CapturedOutput log) {
        Stack.checked().withPropertyValues("pinfold.root=shop").run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(log.getAll()).containsOnlyOnce("root-invalid root=shop reason=pinfold.root");
        });
    }

    @ParameterizedTest
    @CsvSource({"'', /locks/stock/", "/, /locks/stock/", "/shop/eu, /shop/eu/locks/stock/"})
    void validRootWorksWithoutAWarning(String root, String lock, CapturedOutput log) {
        Stack.checked(Stock.class).withPropertyValues("pinfold.root=" + root).run(context -> {
            assertThat(context.getBean(Stock.class).take()).startsWith(lock);
            assertThat(log.getAll()).doesNotContain("root-invalid");
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Stock.class, LazyStock.class, Report.class, Importer.class})
    void beanOfAParentWithoutTheStarterIsRefused(Class<?> bean) {
        new ApplicationContextRunner()
                .withBean("outsider", bean)
                .run(parent -> Stack.checked()
                        .withParent(parent)
                        .run(child -> assertThat(child)
                                .getFailure()
                                .hasMessageContaining("the bean outsider belongs to the context")));
    }

    static class Warehouse extends Stock {
        @WithLock("stock")
        public void refill() {}
    }

    @ParameterizedTest
    @CsvSource({"Stock.take, false", "Warehouse.refill, false", "'Stock.take,Warehouse.refill', true"})
    void eachMethodOfAParentsBeanHasToBeAllowed(String allowed, boolean starts) {
        new ApplicationContextRunner()
                .withBean(Warehouse.class)
                .run(parent -> Stack.checked()
                        .withParent(parent)
                        .withPropertyValues("pinfold.allow-methods=" + allowed)
                        .run(child ->
                                assertThat(child.getStartupFailure() == null).isEqualTo(starts)));
    }

    @Test
    void childApplicationWithoutTheStarterIsRefused() {
        SpringApplicationBuilder child = new SpringApplicationBuilder(Stock.class).web(WebApplicationType.NONE);

        Stack.checked()
                .run(parent -> assertThatThrownBy(child.parent(parent)::run)
                        .hasMessageContainingAll("Stock.take has @WithLock", "does not have the starter"));
    }

    @Test
    void childThatARunningApplicationCreatesIsOnlyLogged(CapturedOutput log) {
        Stack.checked()
                .run(parent -> new ApplicationContextRunner()
                        .withParent(parent)
                        .withBean("outsider", Stock.class)
                        .run(child -> {
                            assertThat(child).hasNotFailed();
                            assertThat(log.getAll())
                                    .containsOnlyOnce("unprotected reason=")
                                    .contains("Stock.take has @WithLock", "the bean outsider belongs to the context");
                        }));
    }

    @Test
    void relatedContextsWithTheStarterAreNotReported(CapturedOutput log) {
        Stack.checked(LazyStock.class)
                .run(parent -> Stack.checked(Report.class).withParent(parent).run(child -> {
                    assertThat(child).hasNotFailed();
                    assertThat(log.getAll()).doesNotContain("unprotected");
                }));
    }

    @ParameterizedTest
    @ValueSource(classes = {Stock.class, CyclesTest.Accounts.class})
    void protectedBeanThatAChildExposesAgainIsNotReported(Class<?> type, CapturedOutput log) {
        Stack.checked(type)
                .withAllowCircularReferences(true)
                .run(parent -> new ApplicationContextRunner()
                        .withParent(parent)
                        .withBean("shared", Object.class, () -> parent.getBean(type))
                        .run(child -> {
                            assertThat(child).hasNotFailed();
                            assertThat(log.getAll()).doesNotContain("unprotected");
                        }));
    }

    interface Job {
        default void runTwice() {
            run();
            run();
        }

        void run();
    }

    static class Export implements Job {
        @Override
        @WithLock("export")
        public void run() {}
    }

    @Test
    void indirectCallFromTheSameObjectIsRefused() {
        Stack.checked(Export.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("Export.run has @WithLock", "StartupChecksTest$Job.runTwice"));
    }
}
