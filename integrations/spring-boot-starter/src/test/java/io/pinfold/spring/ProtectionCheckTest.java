package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;

/** Applications start only if their methods with {@link OncePer} and {@link LeaderOnly} are protected. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class ProtectionCheckTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(PinfoldAutoConfiguration.class, ProtectionAutoConfiguration.class));

    private ApplicationContextRunner connected() {
        return application.withPropertyValues(
                "pinfold.servers=" + EnsembleExtension.current().orElseThrow().connectString());
    }

    static class Job {
        private final AtomicInteger runs = new AtomicInteger();

        AtomicInteger runs() {
            return runs;
        }

        @OncePer("P1000Y")
        public void run() {
            runs.incrementAndGet();
        }
    }

    @Test
    void messageSaysWhichPropertyIsMissingAndWhichMayBeMeant() {
        application
                .withPropertyValues("pinfold.server=127.0.0.1:2181")
                .withBean(Job.class)
                .run(context -> {
                    assertThat(context).hasFailed();
                    FailureAnalysis shown = new UnprotectedAnalyzer().analyze(context.getStartupFailure());
                    assertThat(shown.getDescription()).contains("ProtectionCheckTest$Job.run has @OncePer");
                    assertThat(shown.getAction())
                            .contains("Set pinfold.servers", "pinfold.server?", "pinfold.allow-unprotected=true");
                });
    }

    @Test
    void applicationWithoutProtectionStartsIfThatIsAllowed() {
        application
                .withPropertyValues("pinfold.allow-unprotected=true")
                .withBean(Job.class)
                .run(context -> {
                    context.getBean(Job.class).run();
                    assertThat(context.getBean(Job.class).runs()).hasValue(1);
                });
    }

    @Test
    void applicationWithoutServersAndAnnotationsStarts() {
        application.withBean(Object.class).run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @MethodSource
    void beanIsRefused(Class<?> bean, String reason) {
        connected().withBean(bean).run(context -> {
            assertThat(context).hasFailed();
            assertThat(context.getStartupFailure())
                    .rootCause()
                    .isInstanceOf(UnprotectedException.class)
                    .hasMessageContaining(reason);
        });
    }

    static Stream<Arguments> beanIsRefused() {
        return Stream.of(
                Arguments.of(WithFinalMethod.class, "it is final"),
                Arguments.of(WithPrivateMethod.class, "it is private"),
                Arguments.of(WithStaticMethod.class, "it is static"),
                Arguments.of(FinalClass.class, "its class is final"),
                Arguments.of(RunAtItsCreation.class, "Spring calls it directly"),
                Arguments.of(RunAtItsEnd.class, "Spring calls it directly"),
                Arguments.of(RunWithItsProperties.class, "Spring calls it directly"),
                Arguments.of(CallingItself.class, "callAll of the same object calls it"),
                Arguments.of(CallingItselfInLambda.class, "callAll of the same object calls it"),
                Arguments.of(PassingItself.class, "callAll of the same object calls it"));
    }

    static class WithFinalMethod {
        @OncePer("PT1H")
        public final void run() {}
    }

    @SuppressWarnings("UnusedMethod")
    static class WithPrivateMethod {
        @LeaderOnly
        private void run() {}
    }

    static class WithStaticMethod {
        @LeaderOnly
        static void run() {}
    }

    static final class FinalClass {
        @LeaderOnly
        void run() {}
    }

    static class RunAtItsCreation {
        @PostConstruct
        @OncePer("PT1H")
        void run() {
            throw new AssertionError("called before the bean was refused");
        }
    }

    static class RunAtItsEnd {
        @PreDestroy
        @LeaderOnly
        void run() {}
    }

    static class RunWithItsProperties implements InitializingBean {
        @Override
        @OncePer("PT1H")
        public void afterPropertiesSet() {
            throw new AssertionError("called before the bean was refused");
        }
    }

    @Test
    void jobThatIsTheInitMethodOfItsBeanIsRefused() {
        connected()
                .withBean(Job.class, Job::new, definition -> definition.setInitMethodName("run"))
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("Spring calls it directly"));
    }

    @Test
    void methodsThatWouldBeTheSameJobStopTheStart() {
        connected()
                .withBean(Ambiguous.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("Only one of the methods called send"));
        connected().withBean(Distinct.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class Ambiguous {
        @OncePer("PT1H")
        void send() {}

        @OncePer("PT1H")
        void send(String region) {}
    }

    static class Distinct {
        @OncePer("PT1H")
        void send() {}

        @OncePer(value = "PT1H", name = "regions", key = "#region")
        void send(String region) {}
    }

    static class CallingItself extends Job {
        void callAll() {
            run();
        }
    }

    static class CallingItselfInLambda extends Job {
        Runnable callAll() {
            return () -> run();
        }
    }

    static class PassingItself extends Job {
        Runnable callAll() {
            return this::run;
        }
    }

    @Test
    void callOfAnotherObjectOfTheSameClassIsAllowed() {
        connected()
                .withBean(CallingAnother.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class CallingAnother extends Job {
        private Job another = new Job();

        Runnable callAll() {
            another.run();
            return another::run;
        }
    }

    @Test
    void finishedObjectThatIsRegisteredAsABeanIsRefused() {
        connected()
                .withInitializer(context -> context.getBeanFactory().registerSingleton("finished", new Job()))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("Spring created the bean finished without Pinfold's post-processor"));
    }

    @Test
    void leadersBeanThatSpringStartsForAnotherOneIsRefused() {
        connected()
                .withBean(Importer.class)
                .withBean(Dependent.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("it was started before the election"));
    }

    @Test
    void startOfTheContextDoesNotStartTheBeanOfTheLeader() {
        connected().withBean(Importer.class).run(context -> {
            CompletableFuture<Void> stopped = new CompletableFuture<>();
            context.getBean(Leaders.class).stop(() -> stopped.complete(null));
            stopped.join(); // so that only the context could start the bean
            Importer importer = context.getBean(Importer.class);

            assertThatThrownBy(context.getSourceApplicationContext()::start)
                    .hasRootCauseInstanceOf(UnprotectedException.class);

            assertThat(importer.isRunning()).isFalse();
        });
    }

    @Test
    void contextWithoutBeansOfALeaderMayBeStartedAgain() {
        connected().withBean(Job.class).run(context -> {
            context.getSourceApplicationContext().stop();
            context.getSourceApplicationContext().start();
            assertThat(context.getBean(Leaders.class).isRunning()).isTrue();
        });
    }

    @LeaderOnly
    static class Importer extends StartableBean {}

    record Dependent(Importer importer) implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }
}
