package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command that runs out of heap names the option that raises it, in whichever thread that happens. */
@Tag("slow")
@Timeout(300)
class OutOfHeapTest {
    private static final int HEAP_MEGABYTES = 20;

    @Test
    void namesThatExceedTheHeap(@TempDir Path dir) throws IOException, InterruptedException {
        Path data = dir.resolve("data");
        try (PinfoldServer server = PinfoldServer.start(
                        ServerConfig.standalone().withClientPort(0).withDataDir(data));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            for (int i = 0; i < 10 * HEAP_MEGABYTES; i++) {
                client.create("/" + i + "x".repeat(100_000), null);
            }

            for (String[] words : List.of(
                    new String[] {"history", "--recursive", "/", "--data", data.toString()},
                    new String[] {"ls", "/", "--connect", server.connectString()},
                    new String[] {"why", "/", "--connect", server.connectString()})) {
                Invocation run = Invocation.withHeap(HEAP_MEGABYTES, dir, words);

                assertTrue(run.err().contains("PINFOLD_JAVA_OPTS=-Xmx"), words[0] + ": " + run.err());
                assertFalse(run.err().contains("OutOfMemoryError"), words[0] + ": " + run.err());
                assertEquals(1, run.exitCode(), words[0]);
            }
        }
    }
}
