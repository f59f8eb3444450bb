package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.server.MemberAddress;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import io.pinfold.shell.Connector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Backups of directories that lack something. */
@Tag("slow")
class BackupSourceTest extends BackupScene {
    @Override
    ServerConfig config() {
        return super.config().withSnapCount(50);
    }

    private List<Path> files(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(data())) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    /** Stops the server when its data are in several files. */
    private void writeSeveralFiles() throws IOException {
        client.create("/app", new byte[0]);
        while (files("log-").size() < 2 || files("snapshot-").isEmpty()) {
            client.set("/app", new byte[900_000]);
        }
        client.set("/app", "last".getBytes(UTF_8));
        server.close();
    }

    @Test
    void directoryWithoutItsNewestLogFileIsRefused() throws IOException {
        writeSeveralFiles();
        List<Path> logs = files("log-");
        Files.delete(logs.get(logs.size() - 1));

        Run backup = backup();

        assertEquals(1, backup.exitCode(), backup.out());
        assertTrue(backup.err().contains("is missing from"), backup.err());
    }

    @Test
    void damagedHeaderOfASnapshotIsNoObstacle() throws IOException {
        writeSeveralFiles();
        List<Path> snapshots = files("snapshot-");
        Path newest = snapshots.get(snapshots.size() - 1);
        byte[] bytes = Files.readAllBytes(newest);
        bytes[9]++;
        Files.write(newest, bytes);

        Run backup = backup();

        assertEquals(0, backup.exitCode(), backup.err());
    }

    @Test
    void memberThatHasNoDataYetIsRefused() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        Storage.open(new FileDisk(empty), StorageOptions.defaults()).close();

        Run backup = run("backup", file().toString(), "--data", empty.toString());

        assertEquals(1, backup.exitCode(), backup.out());
        assertTrue(Files.notExists(file()));
    }

    @Test
    void memberThatHasLostDataIsRefusedUntilItHasThemAgain() throws IOException {
        writeSeveralFiles();
        List<Path> logs = files("log-");
        Path newest = logs.get(logs.size() - 1);
        byte[] bytes = Files.readAllBytes(newest);
        Arrays.fill(bytes, 4096, 4200, (byte) 1); // behind the header
        Files.write(newest, bytes);
        Storage.open(new FileDisk(data()), StorageOptions.defaults().hasPeers(true))
                .close();

        Run backup = backup();

        assertEquals(1, backup.exitCode(), backup.out());
        assertTrue(backup.err().contains("use another member"), backup.err());
    }

    /** Makes the data of a member that has peers. */
    private Path memberOfThree() throws IOException {
        server.close();
        Path theirs = directory.resolve("theirs");
        DirectoryConverter.exportFrom(data(), theirs, bytes -> written -> {});
        Path config = Files.writeString(
                directory.resolve("zoo.cfg"),
                "server.1=one:2888:3888\nserver.2=two:2888:3888\nserver.3=three:2888:3888\n");
        DirectoryConverter.importInto(
                theirs,
                theirs,
                MemberAddress.readAll(config).stream()
                        .map(at -> new ClusterMember(
                                at.id(), 0, at.observer(), at.host(), at.peerPort(), at.electionPort(), at.clients()))
                        .toList(),
                directory,
                false,
                bytes -> {});
        return directory.resolve("member-1");
    }

    @Test
    void lastMemberIsBackedUpAlthoughAnEnsembleWithoutMajorityLetsClientsWait() throws IOException {
        client.create("/app", new byte[0]);
        DataDirectoryOption data = new DataDirectoryOption(0); // connecting takes longer
        new CommandLine(data).parseArgs("--data", memberOfThree().toString());
        Checklist checks = new Checklist(WitnessSession.CHECK);

        try (WitnessSession witness = new WitnessSession(new NoMajority())) {
            data.readLatest(new NoMajority(), witness, true, checks, ReadOnlyStorage::lastZxid);
        }

        assertEquals(Verdict.Result.UNKNOWN, checks.verdict().result());
    }

    private static final class NoMajority implements Connector {
        @Override
        public String servers() {
            return "one";
        }

        @Override
        public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
            throw new ConnectionLostException(null, "there is no majority");
        }
    }

    @Test
    void backupSaysWhenItsLastChangeWas() {
        client.create("/app", new byte[0]);
        String time = Instant.ofEpochMilli(client.get("/app").stat().ctime()).toString();

        Run backup = backup();

        assertTrue(backup.out().contains("last change: " + time), backup.out());
    }
}
