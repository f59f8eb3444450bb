package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

    private static ConfigValue<Integer> limit(ConfigTree config) {
        return config.value("limit", Codec.INT_TEXT, 50);
    }
}
