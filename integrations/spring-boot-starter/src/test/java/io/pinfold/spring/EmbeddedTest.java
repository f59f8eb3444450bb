package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.embedded.EmbeddedEnsemble;
import io.pinfold.testing.ServerProcess;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Applications that are their own ensemble. */
@Timeout(120)
@Tag("slow")
@ResourceLock("logging") // each starting application configures Logback, which is not thread-safe
class EmbeddedTest {
    private final List<String> addresses = IntStream.range(0, 3)
            .mapToObj(number -> "127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort())
            .toList();

    @TempDir
    Path directory;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    @Import(ApplicationAvailabilityBean.class)
    static class Application {}

    @Test
    void applicationsAreReadyWhenTheirMembersVote() throws Exception {
        AtomicReference<ConfigurableApplicationContext> first = new AtomicReference<>();
        List<CompletableFuture<ConfigurableApplicationContext>> starting = new ArrayList<>();
        starting.add(start(0, first));
        await().atMost(Duration.ofMinutes(1)).until(() -> first.get() != null);
        assertThat(first.get().getBean(ApplicationAvailability.class).getReadinessState())
                .isEqualTo(ReadinessState.REFUSING_TRAFFIC);
        assertThat(first.get().getBean(HealthIndicator.class).health().getDetails())
                .containsKey("member");

        starting.add(start(1, new AtomicReference<>()));
        starting.add(start(2, new AtomicReference<>()));

        for (CompletableFuture<ConfigurableApplicationContext> each : starting) {
            ConfigurableApplicationContext context = each.get();
            assertThat(context.getBean(ApplicationAvailability.class).getReadinessState())
                    .isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
            context.getBean(PinfoldClient.class).exists("/");
            assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                    .isEqualTo(Status.UP);
        }
        starting.forEach(each -> each.join().close());
        assertThat(first.get().isActive()).isFalse();
    }

    /** An application in its own process, which waits for other instances as long as it is alone. */
    static final class Alone {
        public static void main(String[] arguments) {
            System.out.println("starting " + arguments[0]);
            SpringApplication application = new SpringApplication(Application.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            application.run(
                    "--pinfold.embedded.enabled=true",
                    "--pinfold.embedded.self=" + arguments[0],
                    "--pinfold.embedded.shared-directory=" + arguments[1],
                    "--pinfold.embedded.data-dir=" + arguments[1] + "/data");
        }
    }

    @Test
    void applicationThatWaitsForOtherInstancesStopsWhenItIsAskedTo() {
        try (ServerProcess alone = ServerProcess.start(Alone.class.getName(), addresses.get(0), directory.toString())) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.exists(directory.resolve("member-1"), LinkOption.NOFOLLOW_LINKS));

            alone.stop();

            assertThat(Files.exists(directory.resolve("member-1"), LinkOption.NOFOLLOW_LINKS))
                    .isFalse();
        }
    }

    private CompletableFuture<ConfigurableApplicationContext> start(
            int number, AtomicReference<ConfigurableApplicationContext> created) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setRegisterShutdownHook(false);
        application.addListeners((org.springframework.context.ApplicationListener<
                        org.springframework.boot.context.event.ApplicationStartedEvent>)
                event -> created.set(event.getApplicationContext()));
        return CompletableFuture.supplyAsync(
                () -> application.run(
                        "--pinfold.embedded.enabled=true",
                        "--pinfold.embedded.instances=" + String.join(",", addresses),
                        "--pinfold.embedded.self=" + addresses.get(number),
                        "--pinfold.embedded.data-dir=" + directory.resolve("instance-" + number)),
                task -> new Thread(task).start());
    }

    @Test
    void missingDependencyIsNamed() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(PinfoldAutoConfiguration.class))
                .withClassLoader(new FilteredClassLoader(EmbeddedEnsemble.class))
                .withPropertyValues("pinfold.embedded.enabled=true")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("pinfold-embedded"));
    }
}
