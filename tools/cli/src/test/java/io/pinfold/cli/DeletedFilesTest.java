package io.pinfold.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Another program deletes the files of running servers, and the operator follows {@code deleted-files.md}. */
@Tag("long")
@Tag("safety")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class DeletedFilesTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource({"data, log-*", "data, *", "log, log-*"})
    void printedCommandsSaveAllDataOfASingleServer(String logDirectory, String deleted) throws Exception {
        try (ServerProcess server = startServer("dataLogDir=" + dir.resolve(logDirectory))) {
            create(server.connectString(), "/before");
            delete(dir.resolve(logDirectory), deleted);
            create(server.connectString(), "/after");

            String status = awaitAlarm(server.connectString(), 1);
            assertTrue(status.contains("Do not stop this server"), status);
            assertTrue(status.contains("\"Files were deleted\" in docs/operations/deleted-files.md"), status);
            Invocation direct = Invocation.of("backup " + dir.resolve("direct") + " --data " + dir.resolve("data"));
            assertEquals(1, direct.exitCode(), direct::toString);

            assertEquals(Set.of("before", "after", "zookeeper"), restore(rescue(server, 0)));
        }
    }

    @Test
    void printedCommandsNeedTheNextSnapshotIfAClosedLogFileIsGone() throws Exception {
        try (ServerProcess server = startServer("snapCount=50");
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/large", new byte[700_000]);
            client.set("/large", new byte[700_000]); // The first log file has 1 MiB.
            client.create("/before", new byte[0]);
            delete(dir.resolve("data"), "log-*");
            assertFalse(Files.exists(rescue(server, 1)));

            while (!server.output().contains("snapshot-done")) {
                client.set("/before", new byte[0]);
            }
            client.create("/after", new byte[0]);

            assertEquals(Set.of("large", "before", "after", "zookeeper"), restore(rescue(server, 0)));
        }
    }

    private ServerProcess startServer(String setting) throws IOException {
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"), "dataDir=%s\nclientPort=0\n%s\n".formatted(dir.resolve("data"), setting));
        return ServerProcess.start(Main.class.getName(), "server", config.toString());
    }

    /** {@return the backup that the printed commands write} */
    private Path rescue(ServerProcess server, int exitCode) throws IOException, InterruptedException {
        Path backups = Files.createTempDirectory(dir, "backups");
        String commands = PrintedCommands.block("deleted-files.md", "On a single server")
                .replace("/backup/", backups + "/")
                .replace("/var/lib/pinfold", dir.resolve("data").toString());
        Invocation rescue = new PrintedCommands(dir).run(commands, server.pid());
        assertEquals(exitCode, rescue.exitCode(), rescue::toString);
        return backups.resolve("rescued.backup");
    }

    private static Set<String> restore(Path backup) throws IOException {
        try (PinfoldServer empty = PinfoldServer.start(ServerConfig.standalone().withClientPort(0))) {
            Invocation restore = Invocation.of("restore " + backup + " --connect " + empty.connectString());
            assertEquals(0, restore.exitCode(), restore::toString);
            return znodes(empty.connectString());
        }
    }

    @ParameterizedTest
    @CsvSource({"log-*", "*"})
    void ensembleThatLostItsFilesEverywhereIsReplacedMemberByMember(String deleted) throws Exception {
        try (Ensemble ensemble = startEnsemble()) {
            int leader = ensemble.awaitLeader(SOON);
            create(ensemble.connectString(), "/before");
            for (int member = 1; member <= 3; member++) {
                delete(dir.resolve("member-" + member), deleted);
            }
            create(ensemble.connectString(), "/after");
            String status = awaitAlarm(ensemble.connectString(), leader);
            assertTrue(status.contains("Replace one member at a time, the leader last"), status);

            for (int member : Stream.of(1, 2, 3)
                    .sorted(Comparator.comparing(id -> id == leader))
                    .toList()) {
                ensemble.stop(member);
                delete(dir.resolve("member-" + member), "*");
                ensemble.restart(member);
                assertTrue(ensemble.server(member).awaitReady(SOON));
            }

            assertEquals(Set.of("before", "after", "zookeeper"), znodes(ensemble.connectString()));
            await().until(() -> !status(ensemble.connectString()).contains("files-missing"));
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
            assertFalse(status(ensemble.connectString()).contains("files-missing"));
        }
    }

    @Test
    void alarmNamesTheFileWithTheServerIdUntilItIsWrittenAgain() throws Exception {
        Path id = Files.writeString(Files.createDirectory(dir.resolve("data")).resolve("myid"), "2\n");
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
