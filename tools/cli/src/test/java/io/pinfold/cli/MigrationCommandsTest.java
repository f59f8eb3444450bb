package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.migration.DirectoryConverter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MigrationCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path dir;

    @Test
    void whatIsExportedIsImportedAgain() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(
                        ServerConfig.standalone().withClientPort(0).withDataDir(dir.resolve("ours")));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/a", new byte[] {7});
        }

        Invocation exported = Invocation.of("export " + dir.resolve("ours") + " --to " + dir.resolve("theirs"));
        Invocation imported = Invocation.of("import " + dir.resolve("theirs") + " --data " + dir.resolve("again"));

        assertEquals(0, exported.exitCode(), exported.err());
        assertTrue(exported.out().startsWith("5 znodes and "), exported.out());
        assertEquals(0, imported.exitCode(), imported.err());
        assertTrue(imported.out().contains(", 1 digests checked, "), imported.out());
        assertTrue(
                imported.out().endsWith("next: ./pinfold server --data " + dir.resolve("again") + "\n"),
                imported.out());
        try (PinfoldServer server = PinfoldServer.start(
                        ServerConfig.standalone().withClientPort(0).withDataDir(dir.resolve("again")));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            assertEquals(7, client.get("/a").data()[0]);
        }
    }

    @Test
    void anEnsembleGetsADirectoryForEachMember() throws Exception {
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataDir(dir.resolve("ours")))) {
            assertTrue(server.awaitServing(PATIENCE)); // a server that was never ready has nothing to export
        }
        Invocation.of("export " + dir.resolve("ours") + " --to " + dir.resolve("theirs"));
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"), "server.1=one:2888:3888\nserver.2=two:2888:3888\nserver.3=three:2888:3888\n");

        Invocation imported =
                Invocation.of("import " + dir.resolve("theirs") + " --members " + config + " --data " + dir);

        assertEquals(0, imported.exitCode(), imported.err());
        assertTrue(
                imported.out().contains("next: take " + dir.resolve("member-2") + " to two as its dataDir"),
                imported.out());
        for (int id = 1; id <= 3; id++) { // a server starts with the directory as it is
            Path own = Files.writeString(
                    dir.resolve("own.cfg"),
                    "clientPort=0\ndataDir=" + dir.resolve("member-" + id) + "\n" + Files.readString(config));
            assertEquals(id, ServerConfig.load(own).memberId());
        }
    }

    @Test
    void exportOfAMemberIsCompleteOnlyIfAMajorityHasNothingLater() throws Exception {
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataDir(dir.resolve("ours")))) {
            assertTrue(server.awaitServing(PATIENCE)); // a server that was never ready has nothing to export
        }
        Invocation.of("export " + dir.resolve("ours") + " --to " + dir.resolve("theirs"));
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"), "server.1=one:2888:3888\nserver.2=two:2888:3888\nserver.3=three:2888:3888\n");
        Invocation.of("import " + dir.resolve("theirs") + " --members " + config + " --data " + dir);
        String export = "export " + dir.resolve("member-2") + " --to ";

        Invocation alone = Invocation.of(export + dir.resolve("alone"));
        Invocation compared = Invocation.of(export + dir.resolve("compared") + " --others " + dir.resolve("member-3"));

        assertEquals(1, alone.exitCode());
        assertTrue(alone.err().contains("another member may have later changes"), alone.err());
        assertTrue(Files.exists(dir.resolve("alone/version-2")));
        assertEquals(0, compared.exitCode(), compared.err());
    }

    @Test
    void zooKeeperDoesNotBeginWithoutDataAfterAnExportThatBrokeOff() throws Exception {
        Path ours = dir.resolve("ours");
        Path theirs = dir.resolve("theirs");
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataDir(ours))) {
            assertTrue(server.awaitServing(PATIENCE)); // a server that was never ready has nothing to export
        }
        assertThrows(
                IllegalStateException.class,
                () -> DirectoryConverter.exportFrom(ours, theirs, bytes -> {
                    throw new IllegalStateException("the process ends here");
                }));

        for (int start = 1; start <= 3; start++) { // it repairs some files
            FileTxnSnapLog files = new FileTxnSnapLog(theirs.toFile(), theirs.toFile());
            assertThrows(
                    IOException.class,
                    () -> files.restore(new DataTree(), new ConcurrentHashMap<>(), (header, change, digest) -> {}));
        }
    }

    @Test
    void importWithoutTheLogNeedsThatTheLossIsAccepted() throws Exception {
        Path theirs = dir.resolve("theirs");
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataDir(dir.resolve("ours")))) {
            assertTrue(server.awaitServing(PATIENCE)); // a server that was never ready has nothing to export
        }
        Invocation.of("export " + dir.resolve("ours") + " --to " + theirs);
        Files.writeString(theirs.resolve("version-2/currentEpoch"), "1"); // a server of ZooKeeper has worked with it
        String command = "import " + theirs + " --data " + dir.resolve("new");

        Invocation refused = Invocation.of(command);

        assertEquals(1, refused.exitCode(), refused.out());
        assertTrue(refused.err().contains("--log-dir"), refused.err());
        assertFalse(Files.exists(dir.resolve("new")));
        Invocation accepted = Invocation.of(command + " --accept-loss");
        assertEquals(0, accepted.exitCode(), accepted.err());
        assertTrue(accepted.err().contains("changes may be missing"), accepted.err());
    }

    @Test
    void whatIsWrongIsOneSentence() throws IOException {
        Invocation missing = Invocation.of("import " + dir.resolve("no") + " --data " + dir.resolve("x"));
        Invocation empty = Invocation.of("import " + dir + " --data " + dir.resolve("x"));
        Invocation members = Invocation.of(
                "import " + dir + " --data " + dir + " --members " + Files.writeString(dir.resolve("z"), "a=b"));

        assertEquals(1, missing.exitCode());
        assertEquals("pinfold: there is no directory " + dir.resolve("no") + "\n", missing.err());
        assertEquals(1, empty.exitCode());
        assertTrue(empty.err().startsWith("pinfold: There is neither a snapshot nor a log"), empty.err());
        assertEquals(2, members.exitCode());
    }

    @Test
    void eachKeyOfAConfigurationIsExplained() throws IOException {
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + dir.resolve("d") + "\nclientPort=2181\nclientPortAddress=127.0.0.1\ninitLimit=10\n");

        Invocation check = Invocation.of("config check " + config);

        assertEquals(0, check.exitCode(), check.err());
        assertTrue(
                check.out().contains("clientPort=2181\n    port for clients without TLS; 0 chooses a free one\n"),
                check.out());
        assertTrue(check.out().contains("initLimit=10\n    no effect: "), check.out());
        assertTrue(check.out().endsWith(config + " can be used\n"), check.out());
    }

    @Test
    void aConfigurationIsCheckedAsTheServerReadsIt() throws IOException {
        Path config = Files.write(
                dir.resolve("zoo.cfg"),
                ("\uFEFFdataDir=\"" + dir.resolve("größe")
                                + "\" # ours\r\nclientPort=2181\r\nssl.keyStore.password=geheim\r\n")
                        .getBytes(StandardCharsets.UTF_8));

        Invocation check = Invocation.of("config check " + config);

        assertEquals(0, check.exitCode(), check.err());
        assertTrue(check.out().contains("dataDir=" + dir.resolve("größe") + "\n"), check.out());
        assertFalse(check.out().contains("geheim"), check.out());
    }

    @Test
    void aConfigurationThatCannotBeUsedSaysWhy() throws IOException {
        Path config = Files.writeString(dir.resolve("zoo.cfg"), "dataDirr=x\nclientPort=2181\n");

        Invocation check = Invocation.of("config check " + config);

        assertEquals(2, check.exitCode());
        assertTrue(check.err().contains("did you mean dataDir?"), check.err());
    }

    @Test
    void aConfigurationThatNoServerWouldStartWithIsRefusedInTheSameWay() throws IOException {
        String start = "dataDir=" + dir.resolve("d") + "\n";
        Path open = Files.writeString(dir.resolve("open"), start + "clientPort=2181\nclientPortAddress=0.0.0.0\n");
        Path keyless = Files.writeString(
                dir.resolve("keyless"), start + "secureClientPort=0\nssl.keyStore.location=" + dir.resolve("no.pem\n"));

        for (Path config : new Path[] {open, keyless}) {
            Invocation check = Invocation.of("config check " + config);
            Invocation server = Invocation.of("server " + config);

            assertEquals(2, check.exitCode());
            assertEquals(2, server.exitCode());
            assertTrue(check.err().matches("pinfold: (clients would be served without TLS|TLS needs the file) .*\n"));
            assertEquals(server.err(), check.err());
        }
        assertFalse(Files.exists(dir.resolve("d")));
    }

    @Test
    void onlyADirectoryOfOursIsExportedAndNoOtherIsTouched() throws IOException {
        Path theirs = Files.createDirectories(dir.resolve("theirs/version-2")).getParent();
        Files.writeString(theirs.resolve("version-2/snapshot.0"), "x");

        Invocation exported = Invocation.of("export " + theirs + " --to " + dir.resolve("x"));

        assertEquals(1, exported.exitCode());
        assertEquals("pinfold: " + theirs + " is not a Pinfold data directory\n", exported.err());
        try (Stream<Path> files = Files.list(theirs)) {
            assertEquals(1, files.count());
        }
    }

    @Test
    void everyKeyThatTheManualHasIsExplained() throws IOException {
        Set<String> manual = new TreeSet<>();
        for (String line : Files.readAllLines(Path.of("../../docs/operations/configuration.md"))) {
            if (line.equals("### TLS keys")) {
                break; // the command explains them as families
            }
            if (line.matches("\\| `[\\w.*]+`.*")) {
                Matcher keys = Pattern.compile("`([\\w.*]+)`").matcher(line.substring(0, line.indexOf('|', 2)));
                while (keys.find()) {
                    manual.add(keys.group(1).replace("*", "").replaceAll("\\.N$", "."));
                }
            }
        }

        assertEquals(manual, new TreeSet<>(ConfigCommand.texts().keySet()));
    }

    @Test
    void theMeterSaysHowFarItIsAndHowLongItWillTake() {
        assertEquals(
                "[############............]  50 %  1.0 MiB, 0.5 MiB/s, 2 s left", ByteMeter.line(1 << 20, 2 << 20, 2));
        assertEquals(
                "[########################] 100 %  3.0 MiB, 1.5 MiB/s, 0 s left", ByteMeter.line(3 << 20, 2 << 20, 2));
    }
}
