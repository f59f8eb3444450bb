package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Any setting may be a password. */
class SecretSettingsTest {
    private static final String SECRET = "k9Qz7";
    private static final byte[] DATA = Codec.TEXT.encode(SECRET);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @SimulatedTest(members = 1)
    @DisabledOnOs(OS.WINDOWS)
    void newLastGoodFileIsPrivate(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Path file = directory.resolve("last-good");
        ConfigTree tree = ConfigTree.builder(client, "/config").lastGood(file).build();
        tree.awaitReady(MINUTE);

        ensemble.await(tree.closeAsync());

        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @SimulatedTest(members = 1)
    void valuesAppearNeitherInMessagesNorInDescriptions(PinfoldClient client) throws Exception {
        ConfigTree.at(client, "/config").publish(Map.of("password", DATA));
        ConfigTree tree = ConfigTree.at(client, "/config");
        tree.awaitReady(MINUTE);

        for (Codec<?> codec : List.<Codec<?>>of(
                Codec.TEXT,
                Codec.INT_TEXT,
                Codec.LONG_TEXT,
                Codec.DOUBLE_TEXT,
                Codec.BOOLEAN_TEXT,
                Codec.DURATION_TEXT)) {
            assertHidden(rejected(tree, codec).problem().orElseThrow());
        }
        assertHidden(tree.value("password", Codec.TEXT, ""));
        assertHidden(tree.set("password", Codec.TEXT, SECRET, -1));
    }

    private static <T> ConfigValue<T> rejected(ConfigTree tree, Codec<T> codec) {
        return tree.value("password", codec, null, value -> false);
    }

    private static void assertHidden(Object description) {
        assertFalse(description.toString().contains(SECRET), description::toString);
    }
}
