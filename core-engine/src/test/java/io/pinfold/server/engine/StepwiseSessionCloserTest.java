package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.tree.SnapshotCapture;
import io.pinfold.server.tree.SnapshotRestore;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The end of a session that owns thousands of ephemeral znodes. */
@Tag("slow")
class StepwiseSessionCloserTest {
    private static final int OWNED = 7_000;

    private static Request.Multi ephemerals() {
        int flag = CreateMode.EPHEMERAL.flag();
        return new Request.Multi(IntStream.range(0, OWNED)
                .<Request>mapToObj(i -> new Request.Create(OpCode.CREATE, "/" + i, new byte[0], Acl.OPEN, flag, -1))
                .toList());
    }

    private static void assertStepsAreSmall(List<LogEntry> log) throws MalformedFrameException {
        int ended = 0;
        for (LogEntry entry : log) {
            int step = entry.payload().length == 0
                    ? 0
                    : TxnCodec.decode(entry.zxid(), entry.payload())
                            .endedEphemerals()
                            .size();
            assertTrue(step <= 2_000, step + " znodes are deleted at once");
            ended += step;
        }
        assertEquals(OWNED, ended);
    }

    @Test
    void closedSessionEndsInStepsAndIsAnsweredAfterThem() throws MalformedFrameException {
        EngineHarness harness = new EngineHarness();
        EngineHarness.Client client = harness.session();
        client.send(ephemerals());
        harness.settle();
        client.received();
        harness.log.clear();

        client.send(Request.CloseSession.INSTANCE);
        for (int i = 0; i < 10; i++) {
            assertEquals(client.closedBecause.isEmpty(), harness.tree.get("/" + (OWNED - 1)) != null);
            harness.settle();
        }

        assertEquals(List.of("2 0"), client.received());
        assertFalse(harness.tree.sessions().contains(client.sessionId));
        assertStepsAreSmall(harness.log);
    }

    @Test
    void expiredSessionEndsInSteps() throws MalformedFrameException {
        EngineHarness harness = new EngineHarness();
        EngineHarness.Client client = harness.session(EngineHarness.MIN_SESSION);
        client.send(ephemerals());
        harness.settle();
        harness.log.clear();

        harness.at(2L * EngineHarness.MIN_SESSION + EngineHarness.TICK);
        for (int i = 0; i < 10; i++) {
            harness.settle();
        }

        assertEquals("its session is closed", client.closedBecause);
        assertFalse(harness.tree.sessions().contains(client.sessionId));
        assertStepsAreSmall(harness.log);
    }

    @Test
    void sessionOfAFollowersClientEndsInSteps() {
        EngineTeam team = new EngineTeam(3);
        EngineClient client = team.member(2).session();
        client.send(ephemerals());
        team.settleSubmitted(2);
        client.received();

        client.send(Request.CloseSession.INSTANCE);
        team.settleSubmitted(2);

        assertEquals(List.of("2 0"), client.received());
        assertNull(team.member(3).tree.get("/0"));
        assertFalse(team.member(3).tree.sessions().contains(client.sessionId));
    }

    /** {@return an engine that stopped when some, but not all, of the znodes of an expired session were deleted} */
    private static EngineHarness stoppedHalfway(EngineHarness.Client[] expired) {
        EngineHarness harness = new EngineHarness();
        EngineHarness.Client client = harness.session(EngineHarness.MIN_SESSION);
        client.send(ephemerals());
        harness.settle();
        harness.engine.expireSession(client.sessionId);
        harness.settle();
        assertNull(harness.tree.get("/0"));
        assertNotNull(harness.tree.get("/" + (OWNED - 1)));
        expired[0] = client;
        return harness;
    }

    private static void assertIsOver(EngineHarness harness, EngineHarness.Client expired) {
        EngineHarness.Client again = harness.connect();
        again.greet(0, expired.sessionId, expired.password, EngineHarness.MAX_SESSION);
        for (int i = 0; i < 10; i++) {
            harness.settle();
        }
        assertEquals(0, again.welcome().sessionId());
        assertNull(harness.tree.get("/" + (OWNED - 1)));
        assertEquals(0, harness.tree.sessions().ephemeralCount());
    }

    @Test
    void nextLeaderCompletesTheEndOfASession() {
        EngineHarness.Client[] expired = new EngineHarness.Client[1];
        EngineHarness first = stoppedHalfway(expired);

        assertIsOver(new EngineHarness(first.tree, 2, EngineHarness.options()), expired[0]);
    }

    @Test
    void snapshotRemembersThatASessionIsOver() throws MalformedFrameException {
        EngineHarness.Client[] expired = new EngineHarness.Client[1];
        SnapshotCapture capture = stoppedHalfway(expired).tree.beginCapture();
        JuteWriter bytes = new JuteWriter();
        while (capture.step(1000, bytes)) {}
        SnapshotRestore restore = new SnapshotRestore();
        restore.add(bytes.array(), 0, bytes.size());

        assertIsOver(new EngineHarness(restore.finish(), 2, EngineHarness.options()), expired[0]);
    }

    @Test
    void clientCannotReturnToASessionThatItIsClosing() {
        EngineHarness harness = new EngineHarness();
        EngineHarness.Client client = harness.session();
        client.send(ephemerals());
        harness.settle();
        client.send(Request.CloseSession.INSTANCE);
        harness.settle();

        assertIsOver(harness, client);
    }

    @Test
    void requestThatIsNumberedLikeTheEndOfASessionIsRefused() {
        EngineHarness harness = new EngineHarness();
        EngineHarness.Client client = harness.session();

        client.send(Integer.MIN_VALUE, ephemerals());
        harness.settle();
        client.create("/next");
        harness.settle();

        assertEquals(List.of(Integer.MIN_VALUE + " " + ErrorCode.BAD_ARGUMENTS.number(), "1 0"), client.received());
        assertTrue(harness.tree.sessions().contains(client.sessionId));
    }

    @Test
    void closedSessionLeavesNothingBehind() {
        SessionTracker expiry = new SessionTracker(1_000, 1);
        expiry.add(1, 1_000_000, 0);
        expiry.renew(expiry.find(1), 5_000_000, 0);
        expiry.remove(1);

        assertEquals(Long.MAX_VALUE, expiry.nextDeadlineNanos());
    }
}
