package io.pinfold.stack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.spring.Live;
import io.pinfold.testing.ServerProcess;
import io.pinfold.testing.junit.PinfoldTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.bootstrap.config.PropertySourceLocator;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.security.crypto.encrypt.TextEncryptor;

/** Live configuration beside Spring Cloud's bootstrap context and its refresh. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class SpringCloudTest {
    @ConfigurationProperties("shop")
    static class Settings {
        volatile int limit = 10;
        volatile String password = "";

        public void setPassword(String password) {
            this.password = password;
        }

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @EnableConfigurationProperties(Settings.class)
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class Shop {}

    /** Stands for the client of a configuration server, whose address is in a znode. */
    static class Locator {
        @Bean
        PropertySourceLocator locator(Environment environment, ConfigTree tree) {
            String found = environment.getProperty("address") + " in "
                    + tree.snapshot().root();
            return any -> new MapPropertySource("remote", Map.of("located", found));
        }
    }

    @Test
    void bootstrapUsesZnodesForProfilesLocatorsAndDecryption(PinfoldClient client, @TempDir Path directory)
            throws IOException {
        TextEncryptor encryptor = new EncryptorFactory().create("key");
        Path file = Files.writeString(
                directory.resolve("application.properties"), "shop.limit=1\nother={cipher}" + encryptor.encrypt("x"));
        Map.of("address", "vault", "spring/profiles/active", "prod", "shop/limit", "{cipher}" + encryptor.encrypt("7"))
                .forEach((key, value) -> client.create(
                        "/bootstrap/" + key, Codec.TEXT.encode(value), CreateOptions.PERSISTENT.withParents()));
        try (var application = new LiveApplication(
                client,
                Shop.class,
                "pinfold.config.root=/bootstrap",
                "encrypt.key=key",
                "spring.cloud.bootstrap.enabled=true",
                "spring.cloud.bootstrap.sources=" + Locator.class.getName(),
                "spring.config.import=" + file.toUri())) {
            Environment environment = application.context().getEnvironment();
            assertThat(environment.getActiveProfiles()).containsExactly("prod");
            assertThat(environment.getProperty("located")).isEqualTo("vault in /bootstrap");
            assertThat(application.bean(Settings.class).limit).isEqualTo(7);

            client.set("/bootstrap/address", Codec.TEXT.encode("moved"));
            application.bean(ContextRefresher.class).refresh();

            assertThat(environment.getProperty("located")).isEqualTo("moved in /bootstrap");
            assertThat(application.bean(Settings.class).limit).isEqualTo(7);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refreshKeepsTheSettingsAfterTheServersHaveLostThem(boolean fileHasCiphertext, @TempDir Path directory)
            throws Exception {
        TextEncryptor encryptor = new EncryptorFactory().create("key");
        Path file = Files.writeString(
                directory.resolve("application.properties"),
                fileHasCiphertext ? "other={cipher}" + encryptor.encrypt("x") : "");
        ServerConfig config = ServerConfig.standalone().withClientPort(ServerProcess.freePort());
        PinfoldServer lost = PinfoldServer.start(config);
        try (lost;
                PinfoldClient client = PinfoldClient.connect(lost.connectString())) {
            ConfigTree.at(client, "/lost")
                    .publish(Map.of(
                            "shop/limit", Codec.TEXT.encode("7"),
                            "shop/password", Codec.TEXT.encode("{cipher}" + encryptor.encrypt("secret"))));
            try (var application = new LiveApplication(
                    client,
                    Shop.class,
                    "pinfold.servers=" + lost.connectString(),
                    "pinfold.config.root=/lost",
                    "encrypt.key=key",
                    "spring.cloud.bootstrap.enabled=true",
                    "spring.config.import=" + file.toUri())) {
                Live<Settings> live = Live.follow(application.context(), Settings.class);
                lost.close();
                try (PinfoldServer empty = PinfoldServer.start(config)) {
                    assertThat(empty.connectString()).isEqualTo(lost.connectString());

                    application.bean(ContextRefresher.class).refresh();

                    assertThat(List.of(application.bean(Settings.class), live.get()))
                            .extracting("password", "limit")
                            .containsOnly(tuple("secret", 7));
                }
            }
        }
    }

    @Test
    void znodesOverrideTheApplicationsFileDespiteABootstrapContext(PinfoldClient client, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("application.properties"), "shop.limit=1");
        try (var application = new LiveApplication(
                client,
                Shop.class,
                "spring.cloud.bootstrap.enabled=true",
                "spring.config.additional-location=" + file.toUri())) {
            assertThat(application.context().getParent()).isNotNull();
            assertThat(application.bean(Settings.class).limit).isEqualTo(1);

            application.set("shop/limit", "2");

            assertThat(application.bean(Settings.class).limit).isEqualTo(2);
        }
    }

    @Test
    void changeWithCiphertextWaitsForTheRefreshThatDecryptsIt(PinfoldClient client) {
        TextEncryptor encryptor = new EncryptorFactory().create("key");
        try (var application =
                new LiveApplication(client, Shop.class, "encrypt.key=key", "spring.cloud.bootstrap.enabled=true")) {
            Settings settings = application.bean(Settings.class);
            Live<Settings> live = Live.follow(application.context(), Settings.class);
            application.set("shop/password", "plain");
            application.set("shop/limit", "10");

            application.setTogether(
                    Map.of("shop/password", "{cipher}" + encryptor.encrypt("secret"), "shop/limit", "7"));

            assertThat(List.of(settings, live.get()))
                    .extracting("password", "limit")
                    .containsOnly(tuple("plain", 10));

            application.bean(ContextRefresher.class).refresh();

            assertThat(List.of(settings, live.get()))
                    .extracting("password", "limit")
                    .containsOnly(tuple("secret", 7));
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void withheldChangeIsLoggedAndStaysOutOfTheLastGoodFile(
            PinfoldClient client, @TempDir Path directory, CapturedOutput log) throws IOException {
        String ciphertext = new EncryptorFactory().create("key").encrypt("secret");
        Path lastGood = directory.resolve("last-good");
        try (var application = new LiveApplication(
                client,
                Shop.class,
                "encrypt.key=key",
                "spring.cloud.bootstrap.enabled=true",
                "pinfold.config.last-good=" + lastGood)) {
            application.set("shop/password", "plain");
            await().untilAsserted(() -> assertThat(lastGood).content(ISO_8859_1).contains("plain"));

            application.set("shop/password", "{cipher}" + ciphertext);
            application.set("shop/limit", "3");

            assertThat(application.bean(Settings.class).limit).isEqualTo(3);
            assertThat(log.getAll())
                    .containsOnlyOnce("config-withheld properties=shop.password ")
                    .doesNotContain(ciphertext);
            assertThat(lastGood).content(ISO_8859_1).doesNotContain(ciphertext);

            application.bean(ContextRefresher.class).refresh();

            await().untilAsserted(() -> assertThat(lastGood).content(ISO_8859_1).contains(ciphertext));
        }
    }

    @Test
    void ciphertextIsOrdinaryTextWithoutABootstrapContext(PinfoldClient client) {
        try (var application = new LiveApplication(client, Shop.class)) {
            application.set("shop/password", "{cipher}00");

            assertThat(application.bean(Settings.class).password).isEqualTo("{cipher}00");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void refreshReadsAnEditedRootAndFollowsTheOriginalOneAgain(
            PinfoldClient client, @TempDir Path directory, CapturedOutput log) throws IOException {
        client.create("/edited/shop/limit", Codec.TEXT.encode("5"), CreateOptions.PERSISTENT.withParents());
        Path file = Files.writeString(directory.resolve("bootstrap.properties"), "other=1");
        try (var application = new LiveApplication(
                client,
                Shop.class,
                "spring.cloud.bootstrap.enabled=true",
                "spring.cloud.bootstrap.location=" + file.toUri())) {
            Files.writeString(file, "pinfold.config.root=/edited");
            application.bean(ContextRefresher.class).refresh();

            assertThat(application.bean(Settings.class).limit).isEqualTo(5);

            Files.writeString(file, "other=1");
            application.bean(ContextRefresher.class).refresh();
            application.set("shop/limit", "2");

            assertThat(application.bean(Settings.class).limit).isEqualTo(2);
            assertThat(log.getAll()).containsOnlyOnce("config-frozen root=/edited ");
        }
    }

    @Test
    void lastGoodFileFollowsARefreshToOtherServers(PinfoldClient client, @TempDir Path directory) throws IOException {
        client.create(
                "/other/moved/shop/password",
                Codec.TEXT.encode("from-other-servers"),
                CreateOptions.PERSISTENT.withParents());
        Path file = Files.writeString(directory.resolve("bootstrap.properties"), "other=1");
        Path lastGood = directory.resolve("last-good");
        try (var application = new LiveApplication(
                client,
                Shop.class,
                "pinfold.config.root=/moved",
                "pinfold.config.last-good=" + lastGood,
                "spring.cloud.bootstrap.enabled=true",
                "spring.cloud.bootstrap.location=" + file.toUri())) {
            await().until(() -> Files.exists(lastGood));
            String servers = application.context().getEnvironment().getProperty("pinfold.servers");
            Files.writeString(file, "pinfold.servers=" + servers + "/other");

            application.bean(ContextRefresher.class).refresh();

            await().untilAsserted(() -> assertThat(lastGood).content(ISO_8859_1).contains("from-other-servers"));
        }
    }

    static class NamedLikeTheTree {
        @Bean
        String pinfoldConfig() {
            return "as for a configuration class PinfoldConfig";
        }
    }

    @Test
    void logLevelsFollowDespiteABootstrapContextAndABeanWithTheTreesName(PinfoldClient client) {
        try (var application =
                new LiveApplication(client, NamedLikeTheTree.class, "spring.cloud.bootstrap.enabled=true")) {
            application.set("logging/level/bootstrapped", "ERROR");

            assertThat(application.bean(LoggingSystem.class).getLoggerConfiguration("bootstrapped"))
                    .extracting(LoggerConfiguration::getConfiguredLevel)
                    .isEqualTo(LogLevel.ERROR);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionAfterARefreshRestoresTheDefault(boolean bootstrap, PinfoldClient client) {
        try (var application = new LiveApplication(client, Shop.class, "spring.cloud.bootstrap.enabled=" + bootstrap)) {
            Live<Settings> live = Live.follow(application.context(), Settings.class);
            application.set("shop/limit", "2");
            Settings published = live.get();

            application.bean(ContextRefresher.class).refresh();
            application.delete("shop/limit");

            assertThat(application.bean(Settings.class).limit).isEqualTo(10);
            assertThat(live.get().limit).isEqualTo(10);
            assertThat(published.limit).isEqualTo(2);
        }
    }
}
