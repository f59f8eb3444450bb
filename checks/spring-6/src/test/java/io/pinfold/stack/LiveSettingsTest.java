package io.pinfold.stack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.spring.PinfoldAutoConfiguration;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import io.pinfold.testing.scene.ClosedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Live configuration with a real connection pool, and with the file of the last good configuration. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class LiveSettingsTest {
    private final String root = "/" + UUID.randomUUID();
    private final ClosedPort noServer = new ClosedPort();
    private ConfigTree operator;
    private String servers;
    private Path file;

    @ConfigurationProperties("limits")
    record Limits(int items) {}

    /** Its preset overwrites the timeout, which the binder sets afterwards. */
    @ConfigurationProperties("http")
    static class Http {
        volatile int timeout;
        volatile int version;

        public void setPreset(String preset) {
            timeout = preset.equals("fast") ? 1 : 60;
        }

        public void setTimeout(int timeout) {
            this.timeout = timeout;
        }

        public void setVersion(int version) {
            this.version = version;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    @EnableConfigurationProperties({Limits.class, Http.class})
    static class Shop {
        @Bean
        @ConfigurationProperties("pool")
        HikariDataSource pool() {
            return new HikariDataSource();
        }
    }

    @BeforeEach
    void connect(LiveEnsemble ensemble, PinfoldClient client, @TempDir Path directory) throws IOException {
        operator = ConfigTree.at(client, root);
        servers = ensemble.connectString();
        file = Files.createDirectory(directory.resolve("in-use")).resolve("last-good");
    }

    @AfterEach
    void disconnect() throws IOException {
        operator.close();
        noServer.close();
        // A closed application may still be saving its file, which would keep JUnit from deleting the directory.
        Files.move(file.getParent(), file.getParent().resolveSibling("closed"));
    }

    @Test
    void startedPoolAcceptsANewSize(CapturedOutput log) throws SQLException {
        try (ConfigurableApplicationContext shop = start(servers)) {
            HikariDataSource pool = shop.getBean(HikariDataSource.class);
            pool.getConnection().close();

            set("pool/maximum-pool-size", "17");
            await().until(() -> pool.getMaximumPoolSize() == 17);
            set("idle", "23000"); // a placeholder of the same bean refers to it
            set("pool/maximum-pool-size", "10");
            await().until(() -> pool.getMaximumPoolSize() == 10 && pool.getIdleTimeout() == 23_000);

            assertThat(log.getAll()).doesNotContain("config-rejected");
            set("pool/pool-name", "renamed");
            await().until(() -> log.getAll().contains("config-rejected"));
        }
    }

    @Test
    void unchangedSettingStillOverridesWhatAnotherSetterImplies() {
        try (ConfigurableApplicationContext shop = start(servers, "http.timeout=5")) {
            Http http = shop.getBean(Http.class);

            set("http/preset", "fast");
            set("http/version", "2");
            await().until(() -> http.version == 2);

            assertThat(http.timeout).isEqualTo(5);
        }
    }

    @Test
    void circularPlaceholderThatNoBeanReadsIsHarmless() {
        try (ConfigurableApplicationContext shop = start(servers, "http.token=${http.token:}")) {
            assertThat(shop.isActive()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"pool/maximum-pool-size", "limits/items", "idle", "items"})
    void invalidValueNeverReachesTheFile(String key, CapturedOutput log) {
        set(key, "7");
        try (ConfigurableApplicationContext running = start(servers)) {
            await().until(() -> Files.exists(file));
            set(key, "+8765");
            await().until(() -> Files.readString(file, ISO_8859_1).contains("+8765"));

            set(key, "many");
            await().until(() -> log.getAll().contains("config-rejected"));
            assertThatThrownBy(() -> start(servers).close()).hasStackTraceContaining("many");
            assertThat(running.isActive()).isTrue();
        }

        try (ConfigurableApplicationContext inOutage = start(noServer.connectString(), "pinfold.config.timeout=1ms")) {
            assertThat(inOutage.getEnvironment().getProperty(key.replace('/', '.')))
                    .isEqualTo("+8765");
        }
    }

    /** A new pool would accept the URL, and fail only when it connects. */
    @Test
    void valueThatOnlyTheRunningBeanRefusesNeverReachesTheFile(CapturedOutput log) throws SQLException {
        set("http/version", "1");
        try (ConfigurableApplicationContext running = start(servers)) {
            running.getBean(HikariDataSource.class).getConnection().close();
            await().until(() -> Files.exists(file));

            set("pool/jdbc-url", "jdbc:misspelled:");
            await().until(() -> log.getAll().contains("config-rejected"));
            set("http/version", "2");
            await().until(() -> running.getBean(Http.class).version == 2);
        }

        try (ConfigurableApplicationContext inOutage = start(noServer.connectString(), "pinfold.config.timeout=1ms")) {
            assertThat(inOutage.getBean(HikariDataSource.class).getJdbcUrl()).isEqualTo("jdbc:h2:mem:");
        }
    }

    @Test
    void missingFileIsNamed() {
        assertThatThrownBy(() -> start(noServer.connectString(), "pinfold.config.timeout=1ms"))
                .hasMessageContaining("The file " + file + " of pinfold.config.last-good has no saved configuration")
                .hasMessageNotContaining("Set pinfold.config.last-good");
    }

    private void set(String key, String value) {
        operator.publish(Map.of(key, Codec.TEXT.encode(value)));
    }

    private ConfigurableApplicationContext start(String addresses, String... properties) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=shop",
                        "pinfold.servers=" + addresses,
                        "pinfold.config.root=" + root,
                        "pinfold.config.timeout=1m",
                        "pinfold.config.last-good=" + file,
                        "limits.items=${items:1}",
                        "pool.jdbc-url=jdbc:h2:mem:",
                        "pool.pool-name=${spring.application.name}",
                        "pool.idle-timeout=${idle:60000}",
                        "pool.data-source-properties.MODE=PostgreSQL")
                .properties(properties)
                .run();
    }
}
