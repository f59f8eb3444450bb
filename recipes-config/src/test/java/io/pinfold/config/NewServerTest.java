package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A service stays connected to an address while the same script installs the servers there again. */
@Timeout(180)
class NewServerTest {
    @TempDir
    private Path directory;

    @Test
    void configurationShowsTheValuesOfAServerThatCountsTheSameZxids() throws Exception {
        Path file = directory.resolve("last-good");
        PinfoldServer old = environment(0, 50, 0);
        try (PinfoldClient service = PinfoldClient.connect(old.connectString())) {
            ConfigTree config =
                    ConfigTree.builder(service, "/config").lastGood(file).build();
            config.ready().get(60, TimeUnit.SECONDS);
            ConfigValue<Integer> limit = config.value("limit", Codec.INT_TEXT, 0);
            assertEquals(50, limit.get());
            CompletableFuture<Void> published = new CompletableFuture<>();
            limit.onChange(
                    (before, now) -> { // the fallback comes first if the service reconnects before the script has
                        // published
                        if (now == 60) {
                            published.complete(null);
                        }
                    });
            old.close();

            try (PinfoldServer anew = environment(old.clientPort(), 60, 50)) {
                published.get(40, TimeUnit.SECONDS);
                config.closeAsync().get(60, TimeUnit.SECONDS);
                assertEquals(
                        60,
                        new LastGoodFile(file, new KeyPaths("/config"), Runnable::run, UnaryOperator.identity())
                                .load()
                                .orElseThrow()
                                .get("limit", Codec.INT_TEXT)
                                .orElseThrow());
            }
        }
    }

    private static PinfoldServer environment(int port, int limit, int laterChanges) throws Exception {
        PinfoldServer server = PinfoldServer.start(ServerConfig.standalone().withClientPort(port));
        try (PinfoldClient script = PinfoldClient.connect(server.connectString())) {
            ConfigTree.at(script, "/config").publish(Map.of("limit", Codec.INT_TEXT.encode(limit)));
            script.create("/other", new byte[0]);
            for (int i = 0; i < laterChanges; i++) {
                script.set("/other", new byte[0]);
            }
        }
        return server;
    }
}
