package io.pinfold.server.engine;

import static java.util.Objects.requireNonNull;

import io.pinfold.AuthId;
import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.server.engine.PendingRequest.Kind;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Znode;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MultiReplyCodec;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyBodyCodec;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the replies to clients: writes are answered with their results, and reads by the {@link ReadResponder}. Confined to the node
 * loop.
 */
final class RequestResponder {
    private final DataTree tree;
    private final ReplyBuffer replies;
    private final ReadResponder reads;
    private final Authentication authentication;
    private final Handshakes handshakes;
    private final Audit audit;
    private final Latencies latencies;

    RequestResponder(
            DataTree tree,
            ReplyBuffer replies,
            ReadResponder reads,
            Authentication authentication,
            Handshakes handshakes,
            Audit audit,
            Latencies latencies) {
        this.tree = tree;
        this.replies = replies;
        this.reads = reads;
        this.authentication = authentication;
        this.handshakes = handshakes;
        this.audit = audit;
        this.latencies = latencies;
    }

    /** {@return about how many bytes a read returns} */
    long replyBytes(@Nullable Request request) {
        return request == null ? 0 : reads.replyBytes(request);
    }

    /** Answers a read at once. */
    void read(Connection connection, OpCode op, int xid, Request request, long now) {
        note(connection, op, xid, now, false, now);
        read(connection, connection.identities, xid, request);
    }

    private void read(Connection connection, List<AuthId> identities, int xid, Request request) {
        int before = connection.out.size();
        if (connection.readOnly && (request.opCode().isWrite() || request.opCode() == OpCode.SYNC)) {
            refuseChange(connection, xid, request.opCode());
        } else {
            reads.answer(connection, identities, xid, request);
        }
        connection.addWork(connection.out.size() - before);
        replies.flushIfLarge(connection);
    }

    /** Refuses a change on a read-only connection. */
    private void refuseChange(Connection connection, int xid, OpCode op) {
        if (op == OpCode.CLOSE_SESSION) {
            replies.reply(connection, xid, ErrorCode.OK);
            replies.closeOrderly(connection, "the client closed its session");
        } else {
            replies.reply(connection, xid, ErrorCode.NOT_READ_ONLY);
        }
    }

    /** Answers a request that had to wait. */
    void answer(PendingRequest pending, long now) {
        Request request = pending.request;
        OpCode op = request == null ? null : request.opCode();
        note(pending.connection, op, pending.xid, pending.arrivedNanos, pending.kind == Kind.WRITE, now);
        switch (pending.kind) {
            case CREATE_SESSION, ATTACH -> handshakes.welcome(pending.connection);
            case SYNC, PING, READ -> read(pending.connection, pending.identities, pending.xid, requireNonNull(request));
            case WRITE -> write(pending, requireNonNull(request));
            case CREDENTIALS ->
                authentication.answer(pending.connection, pending.xid, pending.request, pending.decision.refusal());
            case REFUSED -> refuse(pending.connection, pending.xid, pending.decision.refusal());
        }
    }

    private void note(
            Connection connection, @Nullable OpCode op, int xid, long arrivedNanos, boolean update, long now) {
        latencies.record(update ? Latencies.Timer.UPDATE : Latencies.Timer.READ, now - arrivedNanos);
        connection.traffic.onAnswered(op, xid, tree.lastZxid(), arrivedNanos, now);
    }

    private void write(PendingRequest pending, Request request) {
        Connection connection = pending.connection;
        List<OpResult> failed = pending.decision.failedMulti();
        audit.answered(pending);
        if (pending.decision.logged()) {
            writeResults(connection, pending.xid, request, pending.results);
        } else if (failed != null && request instanceof Request.Multi) {
            // a refused multi is answered with success, and an error for each operation
            writeResults(connection, pending.xid, request, onWire(connection, failed));
        } else {
            replies.reply(connection, pending.xid, pending.decision.refusal());
        }
    }

    private static List<OpResult> onWire(Connection connection, List<OpResult> results) {
        return results.stream()
                .map(result -> result instanceof OpResult.Failed failed && failed.code() == ErrorCode.NO_ROOM
                        ? new OpResult.Failed(connection.onWire(failed.code()))
                        : result)
                .toList();
    }

    private void writeResults(Connection connection, int xid, Request request, List<OpResult> results) {
        int mark = replies.beginReply(connection, xid);
        JuteWriter out = connection.out;
        if (request instanceof Request.Multi multi) {
            MultiReplyCodec.write(out, multi.ops(), results);
        } else if (request instanceof Request.Reconfig) {
            Znode config = tree.get(DataTree.SYSTEM_CONFIG);
            if (config != null) {
                ReplyBodyCodec.writeData(out, config.data(), config);
            }
        } else if (!results.isEmpty()) {
            writeResult(out, request.opCode(), results.get(0));
        }
        out.endFrame(mark);
    }

    private static void writeResult(JuteWriter out, OpCode op, OpResult result) {
        if (result instanceof OpResult.Created created) {
            if (op != OpCode.CREATE && created.stat() != null) {
                ReplyBodyCodec.writeCreated(out, created.path(), created.stat());
            } else {
                out.writeString(created.path());
            }
        } else if (result instanceof OpResult.DataSet set) {
            ReplyFieldCodec.writeStat(out, set.stat());
        }
    }

    /** Answers a request of the kind {@link Kind#REFUSED}. */
    void refuse(Connection connection, int xid, ErrorCode refusal) {
        if (refusal == ErrorCode.UNIMPLEMENTED) {
            replies.reply(connection, xid, -1, refusal);
            replies.close(connection, "the client sent an unknown or internal operation");
        } else if (refusal == ErrorCode.SESSION_CLOSED_REQUIRE_AUTH) {
            replies.reply(connection, xid, 0, refusal);
            replies.close(connection, "the client did not authenticate, which this server requires");
        } else {
            replies.reply(connection, xid, refusal);
        }
    }
}
