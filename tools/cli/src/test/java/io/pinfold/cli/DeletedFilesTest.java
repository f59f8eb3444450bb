package io.pinfold.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another program deletes the files of running servers, as {@code deleted-files.md} describes. */
@Tag("long")
@Tag("safety")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class DeletedFilesTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data | data | log-*
            data | data | {lock,log-*,metadata-?,identity-a}
            log  | log  | *
            log  | data | {id-of-log,log-*}
            """)
    void orderlyStopKeepsAllDataOfASingleServer(String logDirectory, String cleaned, String deleted) throws Exception {
        ServerConfig config = single(logDirectory);
        try (PinfoldServer server = PinfoldServer.start(config)) {
            create(server.connectString(), "/before");
            delete(dir.resolve(cleaned), deleted);
            create(server.connectString(), "/after");

            String status = awaitAlarm(server.connectString(), 1);
            assertTrue(status.contains("Do not stop this server"), status);
            assertTrue(status.contains("\"Files were deleted\" in docs/operations/deleted-files.md"), status);
            assertEquals(
                    0,
                    Invocation.of("status --connect " + server.connectString()).exitCode());
        }

        try (PinfoldServer restarted = PinfoldServer.start(config)) {
            assertEquals(Set.of("before", "after", "zookeeper"), znodes(restarted.connectString()));
        }
    }

    @Test
    void directoryThatIsEmptiedBeforeTheStopStaysEmpty() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(single("data"))) {
            create(server.connectString(), "/before");
            delete(dir.resolve("data"), "*");
        }

        assertArrayEquals(new String[0], dir.resolve("data").toFile().list());
    }

    @Test
    void stopWritesNothingAmongTheFilesOfACopy() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(single("data"))) {
            create(server.connectString(), "/before");
            Path copy = Files.copy(dir.resolve("data/identity-b"), dir.resolve("identity-a"));
            delete(dir.resolve("data"), "*");
            Files.move(copy, dir.resolve("data/identity-a"));
        }

        assertArrayEquals(
                new String[] {"identity-a"}, dir.resolve("data").toFile().list());
    }

    @Test
    void stopDoesNotCreateADirectoryThatWasMoved() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(single("data"))) {
            create(server.connectString(), "/before");
            Files.move(dir.resolve("data"), dir.resolve("moved"));
        }

        assertFalse(Files.exists(dir.resolve("data")));
    }

    private ServerConfig single(String logDirectory) throws IOException {
        return ServerConfig.load(Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=%s\ndataLogDir=%s\nclientPort=0\n".formatted(dir.resolve("data"), dir.resolve(logDirectory))));
    }

    /** The leader must repair its files before it hands over, because it cannot store a vote without them. */
    @Test
    void leaderWithoutItsLogAndMetadataStopsAndStartsAgain() throws Exception {
        try (Ensemble ensemble = startEnsemble()) {
            int leader = ensemble.awaitLeader(SOON);
            create(ensemble.connectString(), "/before");
            delete(dir.resolve("member-" + leader), "{log-*,metadata-?}");
            String status = awaitAlarm(ensemble.connectString(), leader);
            assertTrue(status.contains("Do not stop this server"), status);

            ensemble.stop(leader);
            ensemble.restart(leader);

            assertTrue(ensemble.server(leader).awaitReady(SOON));
            assertEquals(
                    Set.of("before", "zookeeper"),
                    znodes(ensemble.server(leader).connectString()));
        }
    }

    @Test
    void ensembleSurvivesAnElectionAndARestartWithoutItsIdentityAndMetadata() throws Exception {
        try (Ensemble ensemble = startEnsemble()) {
            int leader = ensemble.awaitLeader(SOON);
            create(ensemble.connectString(), "/before");
            for (int member = 1; member <= 3; member++) {
                delete(dir.resolve("member-" + member), "{identity,metadata}-?");
            }
            for (String copy : List.of("identity-a", "identity-b", "metadata-a", "metadata-b")) {
                await().until(() -> Files.exists(dir.resolve("member-" + leader).resolve(copy)));
            }

            ensemble.stop(leader);
            assertNotEquals(leader, ensemble.awaitLeader(SOON));
            ensemble.restart(leader);

            assertTrue(ensemble.server(leader).awaitReady(SOON));
            assertEquals(
                    Set.of("before", "zookeeper"),
                    znodes(ensemble.server(leader).connectString()));
            await().until(() -> !status(ensemble.connectString()).contains("files-missing"));
        }
    }

    @Test
    void alarmNamesTheFileWithTheServerIdUntilItIsWrittenAgain() throws Exception {
        Path id = Files.writeString(Files.createDirectory(dir.resolve("data")).resolve("myid"), "2\n");
        // A single server keeps an ID other than 1 only if it already has data.
        ServerConfig earlier = ServerConfig.standalone().withMemberId(2).withClientPort(0);
        PinfoldServer.start(earlier.withDataDir(id.getParent())).close();
        Path config = Files.writeString(dir.resolve("zoo.cfg"), "dataDir=" + id.getParent() + "\nclientPort=0\n");
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.load(config))) {
            Files.delete(id);
            assertTrue(awaitAlarm(server.connectString(), 2).contains("were deleted: myid."));

            Files.writeString(id, "2\n");
            await().until(() -> !status(server.connectString()).contains("files-missing"));
        }
    }

    private Ensemble startEnsemble() throws Exception {
        return Ensemble.builder(3)
                .dataDir(dir)
                .config(config -> config.withElectionTimeout(Duration.ofSeconds(5)))
                .start();
    }

    static void delete(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static String status(String servers) {
        return Invocation.of("status --strict --connect " + servers).out();
    }

    private static String awaitAlarm(String servers, int member) {
        return await().until(() -> status(servers), text -> text.contains("! files-missing member " + member));
    }

    private static void create(String servers, String path) {
        try (PinfoldClient client = PinfoldClient.connect(servers)) {
            client.create(path, new byte[0]);
        }
    }

    private static Set<String> znodes(String servers) {
        try (PinfoldClient client = PinfoldClient.connect(servers)) {
            return Set.copyOf(client.children("/"));
        }
    }
}
