package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients of the real commands send requests as long as the server accepts. */
@Tag("slow")
class LargeRestoreTest {
    private static final int LIMIT = 4 << 20;

    @Test
    void restoreAndUndoUseARaisedRequestLimit(@TempDir Path dir) throws IOException {
        byte[] value = new byte[2_000_000];
        new Random(1).nextBytes(value);
        String data = dir.resolve("data").toString();
        String file = dir.resolve("backup").toString();
        ServerConfig config = ServerConfig.standalone()
                .withClientPort(0)
                .withDataDir(Path.of(data))
                .withMaxFrameBytes(LIMIT);
        try (PinfoldServer server = PinfoldServer.start(config);
                PinfoldClient client = PinfoldClient.builder(server.connectString())
                        .maxRequestBytes(LIMIT)
                        .build()) {
            client.create("/large", value);
            succeed("backup", file, "--data", data, "--connect", server.connectString());

            client.delete("/large");
            succeed("restore", file, "--connect", server.connectString());
            assertArrayEquals(value, client.get("/large").data());

            client.delete("/large");
            succeed("undo", "/large", "--data", data, "--connect", server.connectString());
            assertArrayEquals(value, client.get("/large").data());
        }
    }

    private static void succeed(String... words) {
        Invocation run = Invocation.of(words);
        assertEquals(0, run.exitCode(), run.err());
    }
}
