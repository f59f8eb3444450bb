package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.OpCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Adler32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three ZooKeeper servers have stopped one after the other, while clients went on writing. */
@Tag("slow")
class ImportFromEnsembleTest {
    private static final String MEMBERS = "server.1=one:2888:3888:participant;2181\n"
            + "server.2=two:2888:3888:participant;2181\nserver.3=three:2888:3888:participant;2181\n";

    @TempDir
    private Path dir;

    @BeforeEach
    void writeLogs() throws IOException {
        write(1, 1, 2);
        write(2, 1, 3);
        write(3, 1, 3);
    }

    private void write(int server, long first, long last) throws IOException {
        JuteWriter log = new JuteWriter();
        log.writeInt(0x5a4b4c47);
        log.writeInt(2);
        log.writeLong(0);
        for (long zxid = first; zxid <= last; zxid++) {
            JuteWriter record = new JuteWriter();
            record.writeLong(7); // session
            record.writeInt(0);
            record.writeLong(zxid);
            record.writeLong(1_000);
            record.writeInt(OpCode.SET_DATA.number());
            record.writeString(zxid == 1 ? "/zookeeper/config" : "/");
            record.writeBuffer(MEMBERS.getBytes(UTF_8));
            record.writeInt((int) zxid);
            Adler32 sum = new Adler32();
            sum.update(record.toByteArray());
            log.writeLong(sum.getValue());
            log.writeBuffer(record.toByteArray());
            log.writeByte(0x42);
        }
        Path data = Files.createDirectories(server(server).resolve("version-2"));
        Files.write(data.resolve("log." + Long.toHexString(first)), log.toByteArray());
        Files.writeString(data.resolve("currentEpoch"), "0");
        Files.writeString(server(server).resolve("myid"), server + "\n");
    }

    private Path server(int number) {
        return dir.resolve("server-" + number);
    }

    private Invocation run(int from, String options) {
        return Invocation.of("import " + server(from) + " --data " + dir.resolve("new") + options);
    }

    @Test
    void serverThatIsBehindIsRefused() throws IOException {
        Invocation run = run(1, " --others " + server(2));

        assertEquals(1, run.exitCode(), run.out());
        assertTrue(run.err().contains(server(2) + " has later changes"), run.err());
        assertFalse(Files.exists(dir.resolve("new")));
    }

    @Test
    void importIsCompleteOnlyIfAMajorityHasNothingLater() throws IOException {
        Invocation alone = run(1, "");
        assertEquals(1, alone.exitCode(), alone.out());
        assertTrue(alone.err().contains("another ZooKeeper server may have later changes"), alone.err());
        assertTrue(Files.exists(dir.resolve("new")));

        Invocation compared =
                Invocation.of("import " + server(2) + " --others " + server(1) + " --data " + dir.resolve("compared"));
        assertEquals(0, compared.exitCode(), compared.err());
        Invocation accepted = Invocation.of("import " + server(1) + " --accept-loss --data " + dir.resolve("accepted"));
        assertEquals(0, accepted.exitCode(), accepted.err());
    }

    /** A directory for logs has no number of its own, and may be that of the same server. */
    @Test
    void ownLogDirectoryIsNoOtherServer() throws IOException {
        Path logs = Files.createDirectories(dir.resolve("logs/version-2"));
        Files.move(server(1).resolve("version-2/log.1"), logs.resolve("log.1"));

        Invocation run = run(1, " --log-dir " + dir.resolve("logs") + " --others " + dir.resolve("logs"));

        assertEquals(1, run.exitCode(), run.out());
        assertTrue(run.err().contains("myid"), run.err());
    }

    @Test
    void copyWithoutItsEpochIsStillThatOfAnEnsemble() throws IOException {
        write(1, 0x100000001L, 0x100000002L); // a leader was elected
        Files.delete(server(1).resolve("version-2/currentEpoch"));

        Invocation run = run(1, "");

        assertEquals(1, run.exitCode(), run.out());
        assertTrue(run.err().contains("another ZooKeeper server may have later changes"), run.err());
    }
}
