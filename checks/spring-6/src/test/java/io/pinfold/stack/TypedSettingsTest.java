package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** The log explains the mistakes that operators make when they store settings. */
@PinfoldTest
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
@Tag("slow")
class TypedSettingsTest {
    @ConfigurationProperties("shop")
    static class Shop implements Validator {
        Duration timeout;
        String notice;
        String currency = "EUR";

        public void setTimeout(Duration timeout) {
            this.timeout = timeout;
        }

        public void setNotice(String notice) {
            this.notice = notice;
        }

        public String getCurrency() {
            return currency;
        }

        public void setCurrency(String currency) {
            this.currency = currency;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Shop.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            if (((Shop) target).currency.length() != 3) {
                errors.rejectValue("currency", "length");
            }
        }
    }

    @Test
    void finalNewlineIsNamedOnlyIfItMayBeTheCause(PinfoldClient client, CapturedOutput log) {
        try (var application = new LiveApplication(client, Shop.class, "shop.timeout=${seconds:1}s")) {
            application.set("shop/notice", "closed\n");
            application.set("shop/currency", "Euro");
            application.set("shop/timeout", "soon");
            assertThat(application.bean(Shop.class).notice).isEqualTo("closed\n");
            assertThat(log.getAll()).contains("config-rejected").doesNotContain("newline");
            application.delete("shop/currency");
            application.delete("shop/timeout");

            Map.of("shop/timeout", "30s\n", "seconds", "30\r\n", "shop/currency", "USD\n")
                    .forEach((key, value) -> {
                        application.set(key, value);
                        assertThat(log.getAll()).contains("newline at the end of " + key.replace('/', '.') + ". ");
                        application.delete(key);
                    });
        }
    }

    @Test
    void rejectedValueStaysOutOfTheLog(PinfoldClient client, CapturedOutput log) {
        try (var application = new LiveApplication(client, Shop.class)) {
            application.set("shop/currency", "secret-1");
            application.set("shop/timeout", "secret-2");

            assertThat(log.getAll())
                    .contains("currency violates length", "The value of shop.timeout caused")
                    .doesNotContain("secret-");
        }
    }

    @Test
    void wholeFileIsReportedOnceWithoutItsData(PinfoldClient client, CapturedOutput log) {
        try (var application = new LiveApplication(client, Shop.class)) {
            application.set("jpa.properties/size", "1");
            application.set("formats/yaml", "true");
            assertThat(log.getAll()).doesNotContain("config-file-ignored");

            for (String key : List.of("application.yml", "prod/shop.yaml", "application.properties")) {
                application.set(key, "password: secret-1");
                application.set(key, "password: secret-2");
                assertThat(log.getAll())
                        .containsOnlyOnce("/" + key + " reason=")
                        .doesNotContain("secret-");
            }
        }
    }

    @Test
    void rootThatIsAFileIsReportedAtTheStart(PinfoldClient client, CapturedOutput log) {
        client.create("/shop.yml", Codec.TEXT.encode("shop.notice: closed"));

        new LiveApplication(client, Shop.class, "pinfold.config.root=/shop.yml").close();

        assertThat(log.getAll()).containsOnlyOnce("config-file-ignored path=/shop.yml ");
    }

    @Test
    void logLevelFollowsAPlaceholder(PinfoldClient client) {
        try (var application =
                new LiveApplication(client, Shop.class, "logging.level.com.example.typed=${level:INFO}")) {
            application.set("level", "DEBUG");

            assertThat(LoggerFactory.getLogger("com.example.typed").isDebugEnabled())
                    .isTrue();
        }
    }
}
