package io.pinfold.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.framework.WatchedTree;
import io.pinfold.groups.Group;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.scene.Missing;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each {@code ready()} of the recipes says after half a minute, while something is missing. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NOTHING              | ready",
                "ONE_OF_THREE_MEMBERS | ready",
                "THE_QUORUM           | waits",
                "THE_CONNECTION       | waits",
                "ANSWERS              | waits",
                "DISK_SPACE           | ready",
                "THE_RIGHT_TIME       | ready"
            })
    @Tag("slow")
    void onlyAnAnswerOfTheServersMakesReady(Missing missing, String expected) throws Exception {
        SimulatedEnsemble.run(3, 1, ensemble -> {
            PinfoldClient client = ensemble.client("application");
            client.create("/app/known", "value".getBytes(), CreateOptions.PERSISTENT.withParents());
            missing.from(ensemble, client);

            try (WatchedTree tree = WatchedTree.at(client, "/app");
                    ConfigTree config = ConfigTree.at(client, "/app");
                    ConfigCache cache = ConfigCache.bounded(client, "/app", 1_000);
                    Group<String> group = Group.at(client, "/app", Codec.TEXT);
                    ServicePool pool =
                            ServiceRegistry.at(client, "/").pool("app").build()) {
                Map<String, CompletableFuture<?>> ready = new TreeMap<>(Map.of(
                        "WatchedTree", tree.ready(),
                        "ConfigTree", config.ready(),
                        "ConfigCache", cache.ready(),
                        "Group", group.ready(),
                        "ServicePool", pool.ready()));
                ensemble.advance(Duration.ofSeconds(30));

                Map<String, String> states = new TreeMap<>();
                ready.forEach((recipe, future) -> states.put(recipe, stateOf(future)));
                Map<String, String> all = new TreeMap<>(states);
                all.replaceAll((recipe, state) -> expected);
                assertEquals(all, states);
            }
        });
    }

    private static String stateOf(CompletableFuture<?> ready) {
        if (ready.isCompletedExceptionally()) {
            return "fails";
        }
        return ready.isDone() ? "ready" : "waits";
    }
}
