package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.spring.PinfoldAutoConfiguration;
import io.pinfold.testing.scene.ClosedPort;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.AbstractAotProcessor.Settings;

/** The build machine of an application has no servers. */
@Timeout(180)
@Tag("slow")
class AheadOfTimeBuildTest {
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    public static class Shop {
        public static void main(String[] args) {
            SpringApplication application = new SpringApplication(Shop.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            application.run(args);
        }
    }

    @Test
    void applicationWithLiveConfigurationIsBuiltWithoutServers(@TempDir Path generated) {
        Settings settings = Settings.builder()
                .sourceOutput(generated.resolve("sources"))
                .resourceOutput(generated.resolve("resources"))
                .classOutput(generated.resolve("classes"))
                .groupId("com.example")
                .artifactId("shop")
                .build();

        try (ClosedPort nowhere = new ClosedPort()) {
            String[] properties = {
                "--pinfold.servers=" + nowhere.connectString(),
                "--pinfold.config.root=/config/shop",
                "--pinfold.config.timeout=1s"
            };
            new SpringApplicationAotProcessor(Shop.class, settings, properties).process();
        }

        assertThat(generated.resolve("sources/io/pinfold/spring/PinfoldAutoConfiguration__BeanDefinitions.java"))
                .exists();
    }
}
