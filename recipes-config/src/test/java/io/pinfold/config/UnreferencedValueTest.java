package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Values that the application neither keeps nor closes. */
@Tag("slow")
class UnreferencedValueTest {
    private static final Duration A_WHILE = Duration.ofSeconds(1);

    @SimulatedTest
    void valueOfOneReadIsCollectedWithItsRefusal(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ConfigTree config = ConfigTree.at(client, "/config");
        config.update("limit", Codec.TEXT, "", old -> "many");
        ensemble.advance(A_WHILE);
        limit(config);
        WeakReference<ConfigValue<Integer>> second = new WeakReference<>(limit(config));
        ensemble.advance(A_WHILE);

        System.gc();
        config.update("other", Codec.TEXT, "", old -> "changed");
        ensemble.advance(A_WHILE);

        assertNull(second.get());
        assertEquals(1, config.refusals().size(), "the first value of the key still reports the invalid data");
    }

    @SimulatedTest
    void listenerKeepsItsValueAlive(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ConfigTree config = ConfigTree.at(client, "/config");
        List<Integer> seen = new ArrayList<>();
        limit(config);
        limit(config).onChange((before, after) -> seen.add(after));
        ensemble.advance(A_WHILE);

        System.gc();
        config.update("limit", Codec.INT_TEXT, 0, old -> 7);
        ensemble.advance(A_WHILE);

        assertEquals(List.of(7), seen);
    }

    @SimulatedTest(seeds = 1)
    void onlyMissingAndDeletedKeysCountTowardsTheLimit(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        ConfigTree config = ConfigTree.at(client, "/config");
        config.publish(Map.of("before", Codec.INT_TEXT.encode(1), "after", Codec.INT_TEXT.encode(1)));
        ensemble.advance(A_WHILE);
        WeakReference<?> before = read(config, "before");
        List<WeakReference<?>> missing = new ArrayList<>();
        for (int user = 0; user < 1_100; user++) {
            missing.add(read(config, "user-" + user));
        }
        WeakReference<?> after = read(config, "after");
        ensemble.advance(A_WHILE);
        System.gc();
        assertEquals(
                1_000, missing.stream().filter(value -> value.get() != null).count());

        client.delete("/config/before");
        ensemble.advance(A_WHILE);
        config.publish(Map.of("user-0", Codec.INT_TEXT.encode(1)));
        ensemble.advance(A_WHILE);
        WeakReference<?> successor = read(config, "successor");
        ensemble.advance(A_WHILE);
        System.gc();

        assertNull(before.get());
        assertNotNull(after.get());
        assertNotNull(successor.get(), "a key that now exists has made room");
        config.close();
    }

    @SimulatedTest
    void equalRefusalsShareOneReportUntilTheLastValueIsClosed(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        ConfigTree config = ConfigTree.at(client, "/config");
        config.update("limit", Codec.TEXT, "", old -> "many");
        ensemble.advance(A_WHILE);
        ConfigValue<String> otherReason = config.value("limit", Codec.TEXT, "", String::isEmpty);

        for (ConfigValue<Integer> value : List.of(limit(config), limit(config), limit(config))) {
            ensemble.advance(A_WHILE);
            assertEquals(2, config.refusals().size());
            value.close();
        }
        ensemble.advance(A_WHILE);

        assertEquals(
                otherReason.problem().stream().toList(),
                config.refusals().stream().map(Refusal::reason).toList());
    }

    private static WeakReference<?> read(ConfigTree config, String key) {
        return new WeakReference<>(config.value(key, Codec.INT_TEXT, 50));
    }

    private static ConfigValue<Integer> limit(ConfigTree config) {
        return config.value("limit", Codec.INT_TEXT, 50);
    }
}
