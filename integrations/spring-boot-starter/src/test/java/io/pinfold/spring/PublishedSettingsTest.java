package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.evidence.Verdict;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The beans of an application have the settings that were published. */
@Tag("slow")
class PublishedSettingsTest {
    @ConfigurationProperties("gateway")
    record Gateway(
            @DefaultValue Map<String, String> routes,
            @DefaultValue("sandbox") String host) {}

    @EnableConfigurationProperties(Gateway.class)
    static class Shop {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mapHasItsKeysInTheOrderOfTheirText(boolean decryptsValues) throws Exception {
        SimulatedEnsemble.run(1, 1, ensemble -> {
            String[] routes = Stream.of("/web", ".r2", "/login", "/r10", ".admin", "/search", "/basket")
                    .map(name -> "gateway/routes" + name + "=x")
                    .toArray(String[]::new);
            var shop = new SimulatedApplication(ensemble, Shop.class, routes).start();
            if (decryptsValues) {
                shop.source().withholdEncryptedChanges();
            }
            Live<Gateway> live = shop.follow(Gateway.class);
            assertThat(live.get().routes().keySet())
                    .containsExactly("admin", "basket", "login", "r10", "r2", "search", "web");

            shop.change("gateway/routes/orders=x", "mail/host=x");

            assertThat(live.get().routes().keySet())
                    .containsExactly("admin", "basket", "login", "orders", "r10", "r2", "search", "web");
        });
    }

    @SimulatedTest(members = 1)
    void placeholderGivesAnEmptyText(SimulatedEnsemble ensemble) throws Exception {
        var shop = new SimulatedApplication(ensemble, Shop.class, "gateway/host=${none:}");

        assertThat(shop.context.getBean(Gateway.class).host()).isEmpty();
    }

    @SimulatedTest(members = 1)
    void lostRootKeepsTheSettingsAndMakesHealthUnknown(SimulatedEnsemble ensemble) throws Exception {
        var shop = new SimulatedApplication(ensemble, Shop.class, "gateway/host=production").start();
        Live<Gateway> live = shop.follow(Gateway.class);
        Leaders leaders = new Leaders(shop.client, new RecipePaths("/app"), InstantSource.system(), Duration.ZERO);

        ensemble.faults().isolate(shop.client);
        ensemble.advance(Duration.ofMinutes(2));
        ensemble.client("accident").deleteRecursively("/config");
        ensemble.faults().restore(shop.client);
        ensemble.advance(Duration.ofMinutes(1));

        SessionHealth health = SessionHealth.of(shop.client, leaders, null, shop.tree);
        assertThat(live.get().host()).isEqualTo("production");
        assertThat(health.result()).isEqualTo(Verdict.Result.UNKNOWN);
        assertThat(List.copyOf(health.details().keySet())).containsExactly("session", "config-root-missing");

        shop.change("gateway/host=restored");

        assertThat(live.get().host()).isEqualTo("restored");
        assertThat(SessionHealth.of(shop.client, leaders, null, shop.tree).result())
                .isEqualTo(Verdict.Result.GOOD);
    }
}
