package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.PinfoldTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@PinfoldTest
@Timeout(180)
class AcceptedSnapshotTest {
    @Test
    void fileHasOnlyWhatWasAccepted(PinfoldClient client, @TempDir Path directory) throws Exception {
        Path file = directory.resolve("config");
        ConfigTree config = ConfigTree.builder(client, "/accepted")
                .lastGood(file)
                .saveOnlyAccepted()
                .build();

        ConfigSnapshot valid = publish(config, "7");
        config.saved().get();
        assertFalse(Files.exists(file));

        publish(config, "many");
        config.accept(valid);
        publish(config, "more");
        config.closeAsync().get();

        try (ConfigTree next = ConfigTree.builder(client, "/accepted")
                .lastGood(file)
                .saveOnlyAccepted()
                .build()) {
            assertEquals(Optional.of("7"), next.atFirst().get("size", Codec.TEXT));
        }
    }

    @Test
    void snapshotOfAnotherRootIsRefused(PinfoldClient client) {
        try (ConfigTree one = ConfigTree.at(client, "/one");
                ConfigTree other = ConfigTree.at(client, "/other")) {
            assertThrows(IllegalArgumentException.class, () -> one.accept(other.snapshot()));
        }
    }

    private static ConfigSnapshot publish(ConfigTree config, String size) throws Exception {
        CompletableFuture<ConfigSnapshot> seen = new CompletableFuture<>();
        config.onChange(change -> {
            if (change.after().get("size", Codec.TEXT).equals(Optional.of(size))) {
                seen.complete(change.after());
            }
        });
        config.publish(Map.of("size", Codec.TEXT.encode(size)));
        return seen.get();
    }
}
