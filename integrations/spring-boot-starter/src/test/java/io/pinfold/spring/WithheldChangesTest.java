package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.springframework.core.env.ConfigurableEnvironment;

@Tag("slow")
class WithheldChangesTest {
    static class NoBeans {}

    @SimulatedTest
    void onlyTheTransactionWithCiphertextWaitsAfterAnOutage(SimulatedEnsemble ensemble) throws Exception {
        var shop = new SimulatedApplication(ensemble, NoBeans.class, "user=a", "password=b", "min=1", "max=1").start();
        ConfigurableEnvironment environment = shop.context.getEnvironment();
        var source = (ConfigProperties) environment.getPropertySources().get(ConfigProperties.NAME);
        Objects.requireNonNull(source).withholdEncryptedChanges();

        ensemble.faults().isolate(shop.client);
        shop.publish("min=2");
        shop.publish("user=c", "password={cipher}00");
        shop.publish("max=2");
        ensemble.faults().disconnect(shop.client);
        ensemble.faults().restore(shop.client);
        ensemble.advance(Duration.ofMinutes(1));

        assertThat(Stream.of("user", "password", "min", "max").map(environment::getProperty))
                .containsExactly("a", "b", "2", "2");
    }
}
