package io.pinfold.testing.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.WatchEvent;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.ConnectResponse;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyHeader;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Feeds a history of events to the invariants. It has its own model of the service to create correct events. */
final class InvariantHarness {
    static final long SESSION = 0x0100000000000001L;
    static final int TIMEOUT_MILLIS = 1000;
    static final long MILLI = 1_000_000;

    final InvariantChecker checker = InvariantChecker.all(new Timing(2, 500 * MILLI), false);
    /** A model of the correct behaviour, separate from that of the invariants. */
    private final Model model = new Model(1000);

    long now;
    long zxid;

    /** Starts a history with one client session on connection 1. */
    static InvariantHarness withSession() {
        InvariantHarness harness = new InvariantHarness();
        harness.handshake(1, 0, 0);
        harness.commit(SESSION, 0, new Txn.CreateSession(TIMEOUT_MILLIS));
        harness.acceptHandshake(1, SESSION);
        return harness;
    }

    void onEvent(SimEvent event) {
        checker.onEvent(event);
    }

    void handshake(long connection, long session, long seen) {
        onEvent(new SimEvent.HandshakeSent(
                now, connection, new ConnectRequest(0, seen, TIMEOUT_MILLIS, session, new byte[16], false, true)));
    }

    void acceptHandshake(long connection, long session) {
        onEvent(new SimEvent.HandshakeAnswered(
                now, connection, new ConnectResponse(0, TIMEOUT_MILLIS, session, new byte[16], false, true)));
    }

    void request(long connection, int xid, Request request) {
        onEvent(new SimEvent.RequestSent(now, connection, xid, request));
    }

    LogEntry entry(long session, int cxid, Txn.Body body) {
        zxid++;
        return new LogEntry(zxid, TxnCodec.encode(new Txn(zxid, 0, session, cxid, body)));
    }

    void commit(long session, int cxid, Txn.Body body) {
        LogEntry entry = entry(session, cxid, body);
        model.commit(entry);
        onEvent(new SimEvent.Committed(now, 1, entry));
    }

    void answer(long connection, int xid, long atZxid, ErrorCode error, Consumer<JuteWriter> body) {
        JuteWriter out = new JuteWriter();
        body.accept(out);
        onEvent(new SimEvent.ReplyReceived(
                now, connection, new ReplyHeader(xid, atZxid, error.number()), out.toByteArray()));
    }

    void refuse(long connection, int xid, ErrorCode error) {
        answer(connection, xid, zxid, error, out -> {});
    }

    /** Answers a change with the results of the last committed entry. */
    void answerWrite(long connection, int xid, Request request) {
        List<OpResult> results = model.step(zxid).results();
        byte[] body = LinearizableWrites.body(request, results);
        onEvent(new SimEvent.ReplyReceived(now, connection, new ReplyHeader(xid, zxid, 0), body));
    }

    /** Sends, commits and answers a request. */
    void write(long connection, int xid, Request request) {
        request(connection, xid, request);
        commitRequest(connection, xid, request);
        answerWrite(connection, xid, request);
    }

    void commitRequest(long connection, int xid, Request request) {
        commit(
                SESSION,
                xid,
                ExpectedOutcome.expect(model.last(), request, SESSION).txn());
    }

    void sendEvent(long connection, long atZxid, WatchEvent.Type type, String path) {
        onEvent(new SimEvent.EventReceived(now, connection, atZxid, type, path));
    }

    State state() {
        return model.last();
    }

    static Request.Create create(String path) {
        return new Request.Create(OpCode.CREATE2, path, new byte[] {1}, Acl.OPEN, 0, -1);
    }

    static Request.Create createEphemeral(String path) {
        return new Request.Create(OpCode.CREATE2, path, new byte[] {1}, Acl.OPEN, 1, -1);
    }

    static Txn.Create created(String path, long number) {
        return new Txn.Create(path, new byte[] {1}, Acl.OPEN, NodeKind.PERSISTENT, number);
    }

    static ClusterMembership members(int... ids) {
        List<ClusterMember> members = new ArrayList<>();
        for (int id : ids) {
            members.add(new ClusterMember(id, id, false, "host", 1, 2, ""));
        }
        return ClusterMembership.of(members);
    }

    static void assertViolates(Class<? extends Invariant> invariant, Runnable step) {
        Violation violation = assertThrows(Violation.class, step::run);
        assertEquals(invariant.getSimpleName(), violation.invariant(), violation.getMessage());
    }
}
