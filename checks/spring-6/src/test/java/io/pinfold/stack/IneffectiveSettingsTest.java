package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;

/** The starter warns if the application does not run with the settings that an operator has published. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class IneffectiveSettingsTest {
    private final String root = "/" + UUID.randomUUID();

    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class Shop {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneWarningNamesThePropertiesThatBootHasReadBefore(
            boolean hasBootstrap, PinfoldClient client, CapturedOutput log) {
        publish(
                client,
                "spring/main/lazyInitialization=true",
                "spring.config.import=secret",
                "logging/file/name=secret",
                "spring/main/log-startup-info=false",
                "spring/main/headless=false",
                "logging/level/com.example=DEBUG",
                "spring/mainframe/host=a",
                "shop/logging/file=a");
        try (var application = start(
                client,
                "spring.main.logStartupInfo=false",
                "spring.main.headless=true",
                "spring.cloud.bootstrap.enabled=" + hasBootstrap)) {
            application.bean(ContextRefresher.class).refresh();

            assertThat(warnings(log, "config-too-late"))
                    .containsExactly("properties=logging.file.name,spring.config.import,spring.main.headless,"
                            + "spring.main.lazyInitialization");
            assertThat(log).doesNotContain("secret", "config-root-missing");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void profileIsActiveOrNamed(boolean hasBootstrap, PinfoldClient client, CapturedOutput log) {
        publish(client, "spring/profiles/active=prod");
        try (var application = start(client, "spring.cloud.bootstrap.enabled=" + hasBootstrap)) {
            assertThat(application.context().getEnvironment().matchesProfiles("prod"))
                    .isEqualTo(hasBootstrap);
            assertThat(warnings(log, "config-too-late"))
                    .isEqualTo(hasBootstrap ? List.of() : List.of("properties=spring.profiles.active"));
        }
    }

    @Test
    void laterValueIsNamedOnceUnlessBootHasReadIt(PinfoldClient client, CapturedOutput log) {
        try (var application = new LiveApplication(client, Shop.class, "spring.main.headless=true")) {
            application.set("spring/main/headless", "true");
            application.set("logging/level/com.example", "INFO");
            assertThat(warnings(log, "config-too-late")).isEmpty();

            application.set("spring/main/headless", "false");
            application.set("spring/main/headless", "false");
            application.set("spring/profiles/active", "prod");
            application.delete("spring");

            assertThat(warnings(log, "config-too-late"))
                    .containsExactly("properties=spring.main.headless", "properties=spring.profiles.active");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "keep-alive=true, 1",
        "keepAlive=on, 1",
        "keep-alive=false, 0",
        "keep-alive=${unknown:true}, 1",
        "keep-alive=${unknown}, 0"
    })
    void publishedKeepAliveKeepsTheApplicationRunningUntilItIsClosed(
            String setting, int threads, PinfoldClient client) {
        publish(client, "spring/main/" + setting);
        await().until(() -> keepAliveThreads() == 0);

        try (var application = start(client)) {
            assertThat(application.context().isActive()).isTrue();
            assertThat(keepAliveThreads()).isEqualTo(threads);
        }

        await().until(() -> keepAliveThreads() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missingRootIsNamedOnce(boolean hasBootstrap, PinfoldClient client, CapturedOutput log) {
        try (var application = start(client, "spring.cloud.bootstrap.enabled=" + hasBootstrap)) {
            application.bean(ContextRefresher.class).refresh();

            assertThat(warnings(log, "config-root-missing")).containsExactly("root=" + root);
            assertThat(log).contains("Check pinfold.config.root");
        }
    }

    private static long keepAliveThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("pinfold-keep-alive") && !thread.isDaemon())
                .count();
    }

    private void publish(PinfoldClient client, String... settings) {
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            client.create(root + "/" + parts[0], Codec.TEXT.encode(parts[1]), CreateOptions.PERSISTENT.withParents());
        }
    }

    private LiveApplication start(PinfoldClient client, String... properties) {
        return new LiveApplication(
                client,
                Shop.class,
                Stream.concat(Stream.of("pinfold.config.root=" + root), Stream.of(properties))
                        .toArray(String[]::new));
    }

    /** {@return the first field of each warning of this kind} */
    private static List<String> warnings(CapturedOutput log, String event) {
        return log.getAll()
                .lines()
                .filter(line -> line.contains("WARN") && line.contains(event))
                .map(line -> line.replaceFirst(".*" + event + " (\\S+).*", "$1"))
                .toList();
    }
}
