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
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;

/** The changes that, according to the reference, do not reach a {@link Live}. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class LiveLimitsTest {
    @Test
    void refreshOfAnotherSourceYieldsNoSnapshot(PinfoldClient client, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("application.properties"), "shop.limit=1");
        try (var application = new LiveApplication(
                client, SpringCloudTest.Shop.class, "spring.config.additional-location=" + file.toUri())) {
            var live = Live.follow(application.context(), SpringCloudTest.Settings.class);

            Files.writeString(file, "shop.limit=2");
            application.bean(ContextRefresher.class).refresh();

            assertThat(application.bean(SpringCloudTest.Settings.class).limit).isEqualTo(2);
            assertThat(live.get().limit).isEqualTo(1);

            application.set("shop/password", "new");

            assertThat(live.get().limit).isEqualTo(2);
        }
    }

    @ConfigurationProperties("backend")
    record Backend(String host) {}

    static class Endpoint {
        final String host;
        int port;

        Endpoint(String host) {
            this.host = host;
        }

        public void setPort(int port) {
            this.port = port;
        }
    }

    @EnableConfigurationProperties(Backend.class)
    static class Derived {
        @Bean
        @ConfigurationProperties("endpoint")
        Endpoint endpoint(Backend backend) {
            return new Endpoint(backend.host());
        }
    }

    @Test
    void snapshotKeepsTheFirstValuesOfTheRecordThatItIsBuiltFrom(PinfoldClient client) {
        try (var application = new LiveApplication(client, Derived.class, "backend.host=first", "endpoint.port=1")) {
            Live<Endpoint> live = Live.follow(application.context(), Endpoint.class);

            application.set("backend/host", "second");
            application.set("endpoint/port", "2");

            assertThat(live.get()).extracting("host", "port").containsExactly("first", 2);
        }
    }
}
