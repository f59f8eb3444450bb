package io.pinfold.server.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.evidence.Verdict;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.TreeBuilder;
import io.pinfold.wire.JuteWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Adler32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The rules for files, where no released server would write such ones; what they do write is tested with one. */
class ZooKeeperDirectoryTest {
    /** The root and the server's own znodes. */
    private static final int OWN = 4;

    private static final int CREATE = 1;
    private static final int CREATE_SESSION = -10;
    private static final int CLOSE_SESSION = -11;

    @TempDir
    private Path dir;

    private final JuteWriter log = new JuteWriter();

    @BeforeEach
    void beginLog() {
        log.writeInt(ZooKeeperLog.MAGIC);
        log.writeInt(2);
        log.writeLong(0);
    }

    @Test
    void theDigestOfATreeWithoutZnodesIsTheKnownOne() {
        assertEquals(0x51c6d660L, ZooKeeperTree.of(new DataTree()).digest());
    }

    @Test
    void digestThatDiffersIsReportedWithItsZxid() throws IOException {
        create(1, "/a", 0);
        digest(12345);

        ZooKeeperState state = saved();
        assertEquals(OWN + 1, state.znodes());
        assertEquals(1, state.warnings().size());
        assertTrue(
                state.warnings().get(0).contains("the first at zxid 0x1."),
                state.warnings().get(0));
    }

    @Test
    void aTornRecordIsTheEndAndZerosAreNoRecords() throws IOException {
        create(1, "/a", 0);
        end();
        int whole = log.size();
        create(2, "/b", 0);
        end();
        byte[] bytes = log.toByteArray();
        Files.write(dir.resolve("log.1"), Arrays.copyOf(Arrays.copyOf(bytes, bytes.length - 3), whole + 1));
        assertEquals(1, read().zxid());

        Files.write(dir.resolve("log.1"), Arrays.copyOf(bytes, bytes.length + 4096));
        assertEquals(2, read().zxid());
    }

    /** Its later changes would be lost. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void logOfAServerThatRunsIsNotComplete() throws IOException {
        create(1, "/a", 0);
        end();
        assertTrue(saved().completeness().isGood());

        Process server = startServer("log.1");
        try {
            String reason = read().completeness().reason();
            assertTrue(reason.contains("process " + server.pid()), reason);
        } finally {
            server.destroy();
        }
    }

    private Process startServer(String opened) throws IOException {
        Process server =
                new ProcessBuilder("sh", "-c", "exec 3>>" + dir.resolve(opened) + "; echo open; read end").start();
        assertEquals("open", server.inputReader().readLine());
        return server;
    }

    /** A supervisor may start it again. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void logOfAServerThatStartsMeanwhileIsNotComplete() throws IOException {
        create(1, "/a", 0);
        end();
        assertTrue(saved().completeness().isGood());
        List<Process> servers = new ArrayList<>();
        try {
            ZooKeeperState state = ZooKeeperDirectory.at(dir, dir).read(bytes -> {
                try {
                    servers.add(startServer("log.2"));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            assertEquals(1, servers.size());
            assertTrue(state.completeness()
                    .reason()
                    .contains("process " + servers.get(0).pid()));
        } finally {
            servers.forEach(Process::destroy);
        }
    }

    @Test
    void aSessionThatEndedTakesItsEphemeralsAlong() throws IOException {
        session(1, CREATE_SESSION);
        create(2, "/mine", 7);
        end();
        assertEquals(1, saved().sessions());
        assertEquals(OWN + 1, read().znodes());

        session(3, CLOSE_SESSION);
        ZooKeeperState state = saved();
        assertEquals(0, state.sessions());
        assertEquals(OWN, state.znodes());
    }

    @Test
    void anEphemeralWithoutItsSessionGoes() throws IOException {
        create(2, "/orphan", 7);
        end();

        assertEquals(OWN, saved().znodes());
    }

    private void assertIncomplete(String reason) throws IOException {
        Verdict completeness = read().completeness();
        assertEquals(Verdict.Result.BAD, completeness.result());
        assertTrue(completeness.reason().contains(reason), completeness.reason());
    }

    @Test
    void logThatBreaksOffWithinARecordMayLackChanges() throws IOException {
        create(1, "/a", 0);
        end();
        create(2, "/b", 0);
        end();
        assertTrue(saved().completeness().isGood());

        byte[] bytes = log.toByteArray();
        Files.write(dir.resolve("log.1"), Arrays.copyOf(bytes, bytes.length - 3));

        assertEquals(1, read().zxid());
        assertIncomplete("breaks off");
    }

    @Test
    void recordsBehindAHoleAreNotPassedOver() throws IOException {
        create(1, "/a", 0);
        end();
        int hole = log.size();
        create(2, "/b", 0);
        end();
        int next = log.size();
        create(3, "/c", 0);
        end();
        byte[] bytes = log.toByteArray();
        Arrays.fill(bytes, hole, next, (byte) 0);
        Files.write(dir.resolve("log.1"), bytes);

        IOException refused = assertThrows(IOException.class, this::read);
        assertTrue(refused.getMessage().contains("is damaged at byte " + hole), refused.getMessage());
    }

    @Test
    void missingLogFilesAreNoticed() throws IOException {
        create(1, "/a", 0);
        end();
        create(5, "/b", 0);
        end();
        save();
        assertIncomplete("lacks changes between 0x1 and 0x5");

        Files.writeString(dir.resolve("log.6"), "");
        assertIncomplete("ends with 0x5, before 0x6");
    }

    /** As versions did that do not mark their exports. */
    @Test
    void snapshotWithoutALogIsEnoughOnlyIfPinfoldWroteIt() throws Exception {
        for (long zxid : new long[] {0x51, 0xd1b2fe23ba608edL}) {
            Path exported = dir.resolve(Long.toHexString(zxid));
            TreeBuilder tree = new TreeBuilder();
            new DataTree().forEach(tree::node);
            ZooKeeperDirectory.write(tree.build(zxid), exported, bytes -> written -> {});
            Path snapshot = exported.resolve("version-2/snapshot." + Long.toHexString(zxid));
            assertTrue(completeness(exported).isGood());

            byte[] bytes = Files.readAllBytes(snapshot);
            Arrays.fill(bytes, 8, 16, (byte) -1); // the number of the database, which ZooKeeper writes
            Files.write(snapshot, resealed(bytes));
            assertEquals(zxid > 0x51, completeness(exported).isGood());

            Files.writeString(exported.resolve("version-2/currentEpoch"), "7"); // of an election since then
            assertFalse(completeness(exported).isGood());
        }
    }

    private static Verdict completeness(Path exported) throws IOException {
        return ZooKeeperDirectory.at(exported, exported).read(moved -> {}).completeness();
    }

    /** {@return the snapshot with the right checksums: one behind the znodes, the digest and the last zxid each} */
    private static byte[] resealed(byte[] bytes) {
        int last = bytes.length - 13;
        for (int end : new int[] {last - 54, last - 21, last}) {
            Adler32 adler = new Adler32();
            adler.update(bytes, 0, end);
            ByteBuffer.wrap(bytes).putLong(end, adler.getValue());
        }
        return bytes;
    }

    @Test
    void aLogWithoutWhatWasBeforeIsRefused() throws IOException {
        create(0x51, "/a", 0);
        end();
        Files.write(dir.resolve("log.51"), log.toByteArray());

        IOException refused = assertThrows(IOException.class, this::read);
        assertTrue(refused.getMessage().contains("begins with 0x51 and there is no snapshot"), refused.getMessage());
    }

    @Test
    void whatIsNoLogIsSaid() throws IOException {
        Files.writeString(dir.resolve("log.1"), "these are no transactions");

        IOException refused = assertThrows(IOException.class, this::read);
        assertTrue(refused.getMessage().contains("is not a ZooKeeper transaction log"), refused.getMessage());
    }

    @Test
    void aCompressionThatIsNotKnownIsSaid() throws IOException {
        Files.writeString(dir.resolve("snapshot.5.snappy"), "x");

        IOException refused = assertThrows(IOException.class, this::read);
        assertTrue(refused.getMessage().contains("compressed with snappy"), refused.getMessage());
    }

    private final JuteWriter entry = new JuteWriter();

    private void header(long session, long zxid, int type) {
        entry.reset();
        entry.writeLong(session);
        entry.writeInt(0);
        entry.writeLong(zxid);
        entry.writeLong(1000);
        entry.writeInt(type);
    }

    private void create(long zxid, String path, long owner) {
        header(owner, zxid, CREATE);
        entry.writeString(path);
        entry.writeBuffer(new byte[] {1});
        entry.writeInt(1);
        entry.writeInt(Acl.ALL);
        entry.writeString("world");
        entry.writeString("anyone");
        entry.writeBool(owner != 0);
        entry.writeInt(1);
    }

    private void session(long zxid, int type) {
        header(7, zxid, type);
        entry.writeInt(type == CREATE_SESSION ? 4000 : 0);
        end();
    }

    private void digest(long digest) {
        entry.writeInt(2);
        entry.writeLong(digest);
        end();
    }

    private void end() {
        byte[] bytes = entry.toByteArray();
        Adler32 adler = new Adler32();
        adler.update(bytes);
        log.writeLong(adler.getValue());
        log.writeBuffer(bytes);
        log.writeByte((byte) 0x42);
    }

    private void save() throws IOException {
        Files.write(dir.resolve("log.1"), log.toByteArray());
    }

    private ZooKeeperState saved() throws IOException {
        save();
        return read();
    }

    private ZooKeeperState read() throws IOException {
        return ZooKeeperDirectory.at(dir, dir).read(moved -> {});
    }
}
