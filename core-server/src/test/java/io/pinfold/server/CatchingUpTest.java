package io.pinfold.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.storage.FailingDisk;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Probes written for ZooKeeper stop the next member as soon as this one reports that it serves. */
@Tag("slow")
class CatchingUpTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";

    private final Map<Integer, FailingDisk> disks = new ConcurrentHashMap<>();

    @Test
    void memberWithAnEmptyDiskIsNotServingUntilItHasItsVote(@TempDir Path dir) throws Exception {
        try (Ensemble ensemble = Ensemble.builder(3)
                .dataDir(dir)
                .config(config -> config.withFourLetterWords(Set.of("srvr", "stat", "mntr", "isro", "ruok"))
                        .withElectionTimeout(Duration.ofSeconds(1))
                        .withAdminAddress(new InetSocketAddress(ConfigValues.LOOPBACK, 0)))
                .disks((member, disk) -> {
                    disks.put(member, new FailingDisk(disk));
                    return disks.get(member);
                })
                .start()) {
            int leader = ensemble.awaitLeader(TIMEOUT);
            int replaced = leader % 3 + 1;
            FailingDisk third = disks.get(6 - leader - replaced);
            ensemble.stop(replaced);
            ensemble.wipe(replaced);
            third.hang(); // so the new disk cannot be given its vote
            try {
                ensemble.restart(replaced);
                PinfoldServer server = ensemble.server(replaced);
                await().atMost(TIMEOUT).until(server::isServing);

                for (String word : List.of("srvr", "stat", "mntr")) {
                    assertEquals(NOT_SERVING + "\n", FourLetterWordsTest.ask(server, word), word);
                    assertTrue(command(server, word).contains(NOT_SERVING), word);
                }
                assertEquals("null", FourLetterWordsTest.ask(server, "isro"));
                assertEquals("imok", FourLetterWordsTest.ask(server, "ruok"));
                assertFalse(command(server, "zabstate").contains("broadcast"));
                assertFalse(server.awaitServing(Duration.ZERO));
            } finally {
                third.heal();
            }

            PinfoldServer server = ensemble.server(replaced);
            await().atMost(TIMEOUT)
                    .until(() -> FourLetterWordsTest.ask(server, "srvr").contains("Mode: "));
            assertTrue(server.awaitServing(TIMEOUT));
        }
    }

    private static String command(PinfoldServer server, String name) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + server.adminAddress().getPort() + "/commands/" + name);
        try (InputStream in = uri.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
