package io.pinfold.testing.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientOraclesTest {
    private final InvariantHarness harness = InvariantHarness.withSession();

    @Test
    void correctHistoryViolatesNothing() {
        harness.write(1, 1, InvariantHarness.create("/a"));
        harness.write(1, 2, InvariantHarness.createEphemeral("/a/e"));
        harness.write(1, 3, new Request.SetData("/a", new byte[3], 0));
        harness.write(1, 4, new Request.Multi(List.of(InvariantHarness.create("/b"), new Request.Delete("/a/e", 0))));
        harness.request(1, 5, InvariantHarness.create("/b"));
        harness.refuse(1, 5, ErrorCode.NODE_EXISTS);
        harness.write(1, 6, Request.CloseSession.INSTANCE);
        harness.checker.end(harness.now);
    }

    @Test
    void replyWithAnUncommittedZxidIsDetected() {
        harness.request(1, 1, new Request.Exists("/", false));
        InvariantHarness.assertViolates(
                NoUncommittedExposure.class, () -> harness.answer(1, 1, harness.zxid + 1, ErrorCode.OK, out -> {}));
    }

    @Test
    void replyWithAnOldZxidIsDetected() {
        harness.write(1, 1, InvariantHarness.create("/a"));
        harness.handshake(2, InvariantHarness.SESSION, harness.zxid);
        harness.acceptHandshake(2, InvariantHarness.SESSION);
        harness.request(2, 1, new Request.Exists("/a", false));
        InvariantHarness.assertViolates(
                MonotoneZxid.class, () -> harness.answer(2, 1, harness.zxid - 1, ErrorCode.NO_NODE, out -> {}));
    }

    @Test
    void readThatDoesNotMatchItsZxidIsDetected() {
        Stat before = harness.state().node("/").stat();
        harness.write(1, 1, InvariantHarness.create("/a"));
        harness.request(1, 2, new Request.Exists("/", false));
        InvariantHarness.assertViolates(
                ReadIsStateAtZxid.class,
                () -> harness.answer(1, 2, harness.zxid, ErrorCode.OK, out -> ReplyFieldCodec.writeStat(out, before)));
    }

    @Test
    void partialListingThatOmitsAnOlderChildIsDetected() {
        harness.write(1, 1, InvariantHarness.create("/c"));
        harness.write(1, 2, InvariantHarness.create("/a"));
        harness.write(1, 3, InvariantHarness.create("/b"));
        answerPartialListing(4, List.of("c", "a"));

        InvariantHarness.assertViolates(ReadIsStateAtZxid.class, () -> answerPartialListing(5, List.of("a")));
    }

    private void answerPartialListing(int xid, List<String> names) {
        Stat root = harness.state().node("/").stat();
        harness.request(1, xid, new Request.GetChildren2("/", false, 2, "a"));
        harness.answer(1, xid, harness.zxid, ErrorCode.OK, out -> {
            ReplyFieldCodec.writeStrings(out, names);
            ReplyFieldCodec.writeStat(out, root);
        });
    }

    @Test
    void existingZnodeReportedAsMissingIsDetected() {
        harness.write(1, 1, InvariantHarness.create("/a"));
        harness.request(1, 2, new Request.GetData("/a", false));
        InvariantHarness.assertViolates(ReadIsStateAtZxid.class, () -> harness.refuse(1, 2, ErrorCode.NO_NODE));
    }

    @Test
    void repliesOutOfOrderAreDetected() {
        harness.request(1, 1, new Request.Sync("/"));
        harness.request(1, 2, new Request.Sync("/"));
        InvariantHarness.assertViolates(
                FifoClientOrder.class, () -> harness.answer(1, 2, harness.zxid, ErrorCode.OK, out -> {}));
    }

    @Test
    void changesOutOfOrderAreDetected() {
        harness.request(1, 1, InvariantHarness.create("/a"));
        harness.request(1, 2, InvariantHarness.create("/b"));
        InvariantHarness.assertViolates(
                FifoClientOrder.class, () -> harness.commitRequest(1, 2, InvariantHarness.create("/b")));
    }

    @Test
    void skippedRequestIsDetected() {
        harness.request(1, 1, new Request.Delete("/nothing", -1)); // the server must refuse this
        harness.request(1, 2, InvariantHarness.create("/b"));
        harness.commitRequest(1, 2, InvariantHarness.create("/b"));
        harness.request(1, 3, InvariantHarness.create("/c"));
        harness.request(1, 4, InvariantHarness.create("/d"));
        InvariantHarness.assertViolates(
                FifoClientOrder.class, () -> harness.commitRequest(1, 4, InvariantHarness.create("/d")));
    }

    @Test
    void emptyTransactionIsNoGap() {
        Request empty = new Request.Multi(List.of());
        harness.request(1, 1, empty);
        harness.request(1, 2, InvariantHarness.create("/a"));
        harness.commitRequest(1, 1, empty);
        harness.commitRequest(1, 2, InvariantHarness.create("/a"));

        harness.request(1, 3, InvariantHarness.create("/b"));
        harness.request(1, 4, empty);
        harness.request(1, 5, InvariantHarness.create("/c"));
        InvariantHarness.assertViolates(
                FifoClientOrder.class, () -> harness.commitRequest(1, 5, InvariantHarness.create("/c")));
    }

    @Test
    void lateChangeFromAnOldConnectionIsDetected() {
        harness.request(1, 1, InvariantHarness.create("/a"));
        harness.handshake(2, InvariantHarness.SESSION, harness.zxid);
        harness.acceptHandshake(2, InvariantHarness.SESSION);
        harness.request(2, 1, new Request.Sync("/"));
        harness.answer(2, 1, harness.zxid, ErrorCode.OK, out -> {});
        InvariantHarness.assertViolates(
                FifoClientOrder.class, () -> harness.commitRequest(1, 1, InvariantHarness.create("/a")));
    }

    @Test
    void requestExecutedTwiceIsDetected() {
        harness.request(1, 1, new Request.SetData("/", new byte[1], -1));
        harness.commitRequest(1, 1, new Request.SetData("/", new byte[1], -1));
        InvariantHarness.assertViolates(
                ExactlyOnce.class, () -> harness.commitRequest(1, 1, new Request.SetData("/", new byte[1], -1)));
    }

    @Test
    void changeWithoutARequestIsDetected() {
        harness.request(1, 1, InvariantHarness.create("/a"));
        InvariantHarness.assertViolates(
                ExactlyOnce.class, () -> harness.commitRequest(1, 1, InvariantHarness.create("/b")));
    }

    @Test
    void successWithoutAChangeIsDetected() {
        harness.request(1, 1, new Request.SetData("/", new byte[1], -1));
        harness.commit(0, 0, InvariantHarness.created("/other", 1));
        InvariantHarness.assertViolates(
                ExactlyOnce.class,
                () -> harness.answer(
                        1, 1, harness.zxid, ErrorCode.OK, out -> ReplyFieldCodec.writeStat(out, rootStat())));
    }

    @Test
    void refusalOfAnExecutedRequestIsDetected() {
        harness.request(1, 1, InvariantHarness.create("/a"));
        harness.commitRequest(1, 1, InvariantHarness.create("/a"));
        InvariantHarness.assertViolates(ExactlyOnce.class, () -> harness.refuse(1, 1, ErrorCode.NODE_EXISTS));
    }

    @Test
    void unjustifiedRefusalIsDetected() {
        harness.request(1, 1, InvariantHarness.create("/a"));
        InvariantHarness.assertViolates(LinearizableWrites.class, () -> harness.refuse(1, 1, ErrorCode.NODE_EXISTS));
    }

    @Test
    void wrongResultIsDetected() {
        harness.request(1, 1, new Request.SetData("/", new byte[1], -1));
        Stat before = rootStat();
        harness.commitRequest(1, 1, new Request.SetData("/", new byte[1], -1));
        InvariantHarness.assertViolates(
                LinearizableWrites.class,
                () -> harness.answer(1, 1, harness.zxid, ErrorCode.OK, out -> ReplyFieldCodec.writeStat(out, before)));
    }

    @Test
    void staleSyncIsDetected() {
        long old = harness.zxid;
        harness.handshake(2, 0, 0);
        harness.commit(InvariantHarness.SESSION + 1, 0, new Txn.CreateSession(InvariantHarness.TIMEOUT_MILLIS));
        harness.acceptHandshake(2, InvariantHarness.SESSION + 1);
        harness.write(1, 1, InvariantHarness.create("/a"));
        harness.request(2, 1, new Request.Sync("/"));
        InvariantHarness.assertViolates(SyncFreshness.class, () -> harness.answer(2, 1, old, ErrorCode.OK, out -> {}));
    }

    @Test
    void leftoverEphemeralZnodeIsDetected() {
        harness.write(1, 1, InvariantHarness.createEphemeral("/e"));
        InvariantHarness.assertViolates(
                EphemeralExactlyOnce.class,
                () -> harness.commit(InvariantHarness.SESSION, 0, new Txn.CloseSession(List.of())));
    }

    @Test
    void tooEarlyExpiryIsDetected() {
        harness.now = 500 * InvariantHarness.MILLI;
        harness.request(1, -2, Request.Ping.INSTANCE);
        harness.answer(1, -2, harness.zxid, ErrorCode.OK, out -> {});
        harness.now = 1490 * InvariantHarness.MILLI;
        InvariantHarness.assertViolates(
                SessionTiming.class,
                () -> harness.commit(InvariantHarness.SESSION, 0, new Txn.CloseSession(List.of())));
    }

    @Test
    void expiryAfterAnAnsweredPingIsDetected() {
        harness.now = 900 * InvariantHarness.MILLI;
        harness.request(1, -2, Request.Ping.INSTANCE);
        harness.now = 1000 * InvariantHarness.MILLI;
        harness.commit(InvariantHarness.SESSION, 0, new Txn.CloseSession(List.of()));
        InvariantHarness.assertViolates(
                SessionTiming.class, () -> harness.answer(1, -2, harness.zxid, ErrorCode.OK, out -> {}));
    }

    @Test
    void lateExpiryIsDetectedUnlessAFaultExcusesIt() {
        harness.checker.onEvent(new SimEvent.FaultsEnded(0));
        harness.now = 1600 * InvariantHarness.MILLI;
        harness.commit(InvariantHarness.SESSION, 0, new Txn.CloseSession(List.of()));
        InvariantHarness.assertViolates(SessionTiming.class, () -> harness.checker.end(harness.now));

        harness.checker.onEvent(new SimEvent.FaultsEnded(harness.now));
        harness.checker.end(harness.now);
    }

    @Test
    void missingExpiryIsDetected() {
        harness.checker.end(1400 * InvariantHarness.MILLI);
        InvariantHarness.assertViolates(SessionTiming.class, () -> harness.checker.end(1600 * InvariantHarness.MILLI));
    }

    @Test
    void repeatedSequenceNumberIsDetected() {
        harness.write(1, 1, InvariantHarness.create("/a"));
        InvariantHarness.assertViolates(
                SequenceNumbers.class, () -> harness.commit(0, 0, InvariantHarness.created("/b", 1)));
    }

    @Test
    void transactionThatDoesNotFitTheStateIsDetected() {
        Violation violation = assertThrows(Violation.class, () -> harness.commit(0, 0, new Txn.Delete("/nothing")));
        assertEquals("committed transactions fit the state", violation.invariant());
    }

    @Test
    void guardedCreationExecutedTwiceIsDetected() {
        harness.commit(0, 0, guarded("/a", 1));
        InvariantHarness.assertViolates(GuardedOnce.class, () -> harness.commit(0, 0, guarded("/b", 2)));
    }

    @Test
    void guardedCreationReportedWithoutAZnodeIsDetected() {
        InvariantHarness.assertViolates(
                GuardedOnce.class, () -> harness.onEvent(new SimEvent.CreationReported(0, "guarded:x", true)));
    }

    private static Txn.Body guarded(String path, long number) {
        byte[] token = "guarded:x".getBytes(StandardCharsets.UTF_8);
        return new Txn.Create(path, token, Acl.OPEN, NodeKind.PERSISTENT, number);
    }

    private Stat rootStat() {
        return harness.state().node("/").stat();
    }
}
