package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.spring.Live;
import io.pinfold.testing.junit.PinfoldTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;

/** Live configuration beside Spring Cloud's bootstrap context and its refresh. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class SpringCloudTest {
    @ConfigurationProperties("shop")
    static class Settings {
        volatile int limit = 10;

        public void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @EnableConfigurationProperties(Settings.class)
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class Shop {}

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
