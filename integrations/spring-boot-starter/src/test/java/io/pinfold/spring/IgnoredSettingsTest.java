package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.Verdict;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.mock.env.MockEnvironment;

/** Settings that are missing or come too late must not remove the protection silently. */
@PinfoldTest
class IgnoredSettingsTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(PinfoldAutoConfiguration.class))
            .withPropertyValues("pinfold.servers="
                    + EnsembleExtension.current().orElseThrow().connectString());

    @Test
    void healthNamesTheMissingApplicationNameAndThePathsStay() {
        application.run(unnamed -> {
            PinfoldClient client = unnamed.getBean(PinfoldClient.class);
            client.awaitConnected(Duration.ofMinutes(1));
            SessionHealth health = SessionHealth.of(client, unnamed.getBean(Leaders.class), null, null);

            assertThat(health.result()).isEqualTo(Verdict.Result.GOOD);
            assertThat(health.details().get("root")).contains("spring.application.name");
            assertThat(unnamed.getBean(Leaders.class).path("leader")).isEqualTo("/application/elections/leader");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.application.name=shop", "pinfold.root=/application"})
    void nameOrRootEndsTheWarning(String setting) {
        application
                .withPropertyValues(setting)
                .run(named -> assertThat(SessionHealth.of(
                                        named.getBean(PinfoldClient.class), named.getBean(Leaders.class), null, null)
                                .details())
                        .doesNotContainKey("root"));
    }

    @Test
    void leaseMarginShortensTheTimeForWhichLeasesAreHeld() {
        application
                .withPropertyValues("pinfold.session-timeout=40s", "pinfold.lease-margin=18s")
                .run(context -> {
                    PinfoldClient client = context.getBean(PinfoldClient.class);
                    client.awaitConnected(Duration.ofMinutes(1));

                    assertThat(client.session().timeout()).hasSeconds(40);
                    assertThat(client.session().remaining()).isLessThanOrEqualTo(Duration.ofSeconds(22));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1s", "long"})
    void invalidLeaseMarginIsRefusedByItsName(String margin) {
        application
                .withPropertyValues("pinfold.lease-margin=" + margin)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("pinfold.lease-margin"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pinfold.servers", "pinfold.embedded.enabled"})
    void serversThatAheadOfTimeProcessingDidNotSeeAreRefused(String property) {
        MockEnvironment environment = new MockEnvironment().withProperty(ProtectionCheck.ALLOWED, "true");
        DefaultListableBeanFactory withoutPinfold = new DefaultListableBeanFactory();
        assertThatCode(() -> new ProtectionCheck(withoutPinfold, environment, true))
                .doesNotThrowAnyException();

        environment.setProperty(property, "true");

        assertThatThrownBy(() -> new ProtectionCheck(withoutPinfold, environment, true))
                .isInstanceOf(UnprotectedException.class)
                .hasMessageContaining("Set " + property + " at build time");
    }
}
