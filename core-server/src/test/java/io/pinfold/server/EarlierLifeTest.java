package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.wire.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that lost its data, or got an older copy of them, repeats nothing that clients know from before. */
@Tag("slow")
class EarlierLifeTest {
    private static final ServerConfig MEMORY = ServerConfig.standalone();

    @TempDir
    Path data;

    @TempDir
    Path backup;

    @Test
    void emptyServerRefusesOldSessionsAndRepeatsNoIdAndNoToken() throws Exception {
        RawClient before;
        try (PinfoldServer server = PinfoldServer.start(MEMORY)) {
            before = new RawClient(server.clientPort());
            assertEquals(0, before.create("/lock", CreateMode.EPHEMERAL));
        }
        try (PinfoldServer server = started(MEMORY);
                RawClient other = new RawClient(server.clientPort());
                RawClient late = new RawClient(server.clientPort(), before)) {
            assertNotEquals(before.session.sessionId(), other.session.sessionId());
            assertEquals(0, late.session.sessionId());
            assertEquals(0, other.create("/lock", CreateMode.EPHEMERAL));
            assertTrue(other.lastZxid > before.lastZxid, other.lastZxid + " after " + before.lastZxid);
        }
    }

    /** See also {@code SessionsTest}. */
    @Test
    void restoredServerRefusesLaterSessionsAndRepeatsNoIdAndNoToken() throws Exception {
        PinfoldServer.start(MEMORY.withDataDir(data)).close();
        Directories.copy(data, backup);
        RawClient before;
        try (PinfoldServer server = PinfoldServer.start(MEMORY.withDataDir(data))) {
            before = new RawClient(server.clientPort());
            assertEquals(0, before.create("/lock", CreateMode.EPHEMERAL));
        }
        try (PinfoldServer server = started(MEMORY.withDataDir(backup));
                RawClient other = new RawClient(server.clientPort());
                RawClient late = new RawClient(server.clientPort(), before)) {
            assertNotEquals(before.session.sessionId(), other.session.sessionId());
            assertEquals(0, late.session.sessionId());
            assertEquals(0, other.create("/lock", CreateMode.EPHEMERAL));
            assertTrue(other.lastZxid > before.lastZxid, other.lastZxid + " after " + before.lastZxid);
        }
    }

    @Test
    void restoredServerResumesOnlySessionsThatMissNothing() throws Exception {
        RawClient quiet;
        RawClient busy;
        try (PinfoldServer server = PinfoldServer.start(MEMORY.withDataDir(data))) {
            quiet = new RawClient(server.clientPort());
            busy = new RawClient(server.clientPort());
            assertEquals(0, quiet.create("/quiet", CreateMode.EPHEMERAL));
            assertEquals(0, busy.create("/busy", CreateMode.EPHEMERAL));
        }
        Directories.copy(data, backup);
        try (PinfoldServer server = started(MEMORY.withDataDir(data));
                RawClient again = new RawClient(server.clientPort(), busy)) {
            assertEquals(busy.session.sessionId(), again.session.sessionId());
            assertEquals(0, again.call(new Request.Delete("/busy", -1)));
            busy.lastZxid = again.lastZxid;
        }
        try (PinfoldServer server = started(MEMORY.withDataDir(backup));
                RawClient resumed = new RawClient(server.clientPort(), quiet);
                RawClient refused = new RawClient(server.clientPort(), busy)) {
            assertEquals(quiet.session.sessionId(), resumed.session.sessionId());
            assertTrue(resumed.exists("/quiet"));
            assertEquals(
                    0, refused.session.sessionId()); // or the lock that it released would be its own again for ever
        }
    }

    /** A server that does not know yet what it has turns clients away that know more. */
    private static PinfoldServer started(ServerConfig config) throws IOException, InterruptedException {
        PinfoldServer server = PinfoldServer.start(config);
        assertTrue(server.awaitServing(Duration.ofSeconds(30)));
        return server;
    }
}
