package io.pinfold.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ensembles that are configured as images, charts and operators for ZooKeeper configure them. */
@Tag("slow")
class OrchestrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private final Map<Integer, PinfoldServer> servers = new TreeMap<>();
    private List<Integer> ports = List.of();

    @TempDir
    private Path dir;

    @BeforeEach
    void choosePorts() throws IOException {
        ports = Ensemble.freePorts(IDS.size());
    }

    @AfterEach
    void stopAll() {
        servers.values().forEach(PinfoldServer::close);
        servers.clear();
    }

    @Test
    void wildcardInTheOwnLineIsNeverPublished() throws Exception {
        for (int id : IDS) {
            start(id, lines(other -> other == id ? "0.0.0.0" : "127.0.0.1"));
        }
        awaitAll();

        assertEquals(lines(id -> "127.0.0.1"), published().replaceFirst("version=.*", ""));
        stopAll();
        try (Stream<Path> files = Files.list(dir.resolve("data1"))) {
            for (Path file : files.toList()) {
                assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains("0.0.0.0"), file::toString);
            }
        }
    }

    @Test
    void wildcardsThatWerePublishedEarlierAreReplaced() throws Exception {
        for (int id : IDS) {
            start(id, lines(other -> "0.0.0.0"));
        }
        awaitAll();
        assertTrue(published().contains("0.0.0.0"));
        stopAll();

        for (int id : IDS) {
            start(id, lines(other -> other == id ? "0.0.0.0" : "127.0.0.1"));
        }
        awaitAll();

        await().atMost(TIMEOUT).untilAsserted(() -> assertFalse(published().contains("0.0.0.0")));
    }

    @Test
    void dynamicFileFollowsTheMembership() throws Exception {
        for (int id : IDS) {
            Files.writeString(members(id), "# generated\n" + lines(other -> other == id ? "0.0.0.0" : "127.0.0.1"));
            start(id, "reconfigEnabled=true\ndynamicConfigFile=" + members(id));
        }
        awaitAll();
        String observer = line(3, "127.0.0.1").replace("participant", "observer");

        reconfigure(observer, null);
        awaitLines(1, "# generated", line(1, "0.0.0.0"), line(2, "127.0.0.1"), observer);
        awaitLines(
                3, "# generated", line(1, "127.0.0.1"), line(2, "127.0.0.1"), observer.replace("127.0.0.1", "0.0.0.0"));

        reconfigure(null, "3");
        awaitLines(1, "# generated", line(1, "0.0.0.0"), line(2, "127.0.0.1"));
        assertTrue(Files.readString(members(3)).contains("server.3="), "it must not restart as a standalone server");
    }

    @Test
    void shrinkingByDeletingLinesIsRefusedWithTheWayThatWorks() throws Exception {
        String all = "reconfigEnabled=true\n" + lines(id -> "127.0.0.1");
        for (int id : IDS) {
            start(id, all);
        }
        awaitAll();
        stopAll();

        String refusal = assertThrows(ConfigException.class, () -> start(1, "")).getMessage();
        assertTrue(refusal.contains("voters [1, 2, 3]") && refusal.contains("reconfig -remove"), refusal);

        for (int id : IDS) {
            start(id, all);
        }
        awaitAll();
        reconfigure(null, "3");
        reconfigure(null, "2");
        stopAll();
        start(1, "");
        awaitAll();
    }

    private void reconfigure(String joining, String leaving) {
        // A leader that is removed hands over first, which can close the connection or reject the next change.
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
            try (PinfoldClient client = PinfoldClient.connect(servers.get(1).connectString())) {
                return client.reconfigure(joining, leaving, null, -1) != null;
            }
        });
    }

    private void awaitLines(int id, String... lines) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertEquals(List.of(lines), Files.readAllLines(members(id))));
    }

    private Path members(int id) {
        return dir.resolve(id + ".dynamic");
    }

    private String published() {
        try (PinfoldClient client = PinfoldClient.connect(servers.get(1).connectString())) {
            return new String(client.get("/zookeeper/config").data(), StandardCharsets.UTF_8);
        }
    }

    private String line(int id, String host) {
        return "server." + id + "=" + host + ":" + ports.get(id - 1) + ":0:participant";
    }

    private String lines(IntFunction<String> hosts) {
        return String.join(
                "", IDS.stream().map(id -> line(id, hosts.apply(id)) + "\n").toList());
    }

    private void start(int id, String lines) throws IOException {
        Path data = Files.createDirectories(dir.resolve("data" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        String text =
                "dataDir=" + data + "\nclientPort=0\nskipACL=yes\npinfold.allowPlaintext=peers\npinfold.jmx=false\n";
        servers.put(
                id, PinfoldServer.start(ServerConfig.load(Files.writeString(dir.resolve("zoo.cfg"), text + lines))));
    }

    private void awaitAll() throws InterruptedException {
        for (PinfoldServer server : servers.values()) {
            assertTrue(server.awaitServing(TIMEOUT), server::notReadyReason);
        }
    }
}
