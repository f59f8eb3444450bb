package io.pinfold.testing.sim.oracle;

import io.pinfold.AuthId;
import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.MultiReplyCodec;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyHeader;
import io.pinfold.wire.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request of a client and its reply. Confined to the simulation thread. */
final class RequestRecord {
    final ConnectionHistory connectionHistory;
    /** The index among the requests of its session. */
    final long number;

    final int xid;
    final Request request;
    final long askedNanos;
    /** The highest zxid that any client had seen when this request was sent. */
    final long seenBefore;
    /** The identities that its connection had shown before. */
    final List<AuthId> logins;

    @Nullable
    ReplyHeader header;

    byte[] body = {};
    long answeredNanos;

    /** The change of this request, if it is known. */
    Model.@Nullable Step step;

    RequestRecord(ConnectionHistory connection, long number, SimEvent.RequestSent asked, long seenBefore) {
        this.connectionHistory = connection;
        this.number = number;
        this.xid = asked.xid();
        this.request = asked.request();
        this.askedNanos = asked.atNanos();
        this.seenBefore = seenBefore;
        this.logins = List.copyOf(connection.logins);
    }

    boolean isWrite() {
        return request.opCode().isWrite() && request.opCode() != OpCode.RECONFIG;
    }

    /** {@return whether this write changes something if it succeeds} The log does not tell an empty transaction from a refused request. */
    boolean isChange() {
        return isWrite()
                && !(request instanceof Request.Multi multi && multi.ops().isEmpty());
    }

    /** {@return whether the reply reports a successful change} */
    boolean succeeded() {
        ReplyHeader answer = header;
        return answer != null && answer.err() == 0 && refusedParts().isEmpty();
    }

    /** {@return the results of a refused transaction; empty for all other requests} */
    List<OpResult> refusedParts() {
        ReplyHeader answer = header;
        if (answer == null || answer.err() != 0 || !(request instanceof Request.Multi)) {
            return List.of();
        }
        try {
            List<OpResult> results = MultiReplyCodec.read(new JuteReader(body));
            return !results.isEmpty() && results.get(0) instanceof OpResult.Failed ? results : List.of();
        } catch (MalformedFrameException e) {
            throw new Violation("replies can be read", this + ": " + e.getMessage());
        }
    }

    /** {@return the error in the reply; for transactions that of the failed operation} */
    ErrorCode error() {
        ReplyHeader answer = header;
        if (answer == null) {
            return ErrorCode.CONNECTION_LOSS;
        }
        for (OpResult part : refusedParts()) {
            if (part instanceof OpResult.Failed failed && failed.code() != ErrorCode.OK) {
                return failed.code();
            }
        }
        return answer.code();
    }

    @Override
    public String toString() {
        return request + " with xid " + xid + " on connection " + connectionHistory.connection + " of session 0x"
                + Long.toHexString(connectionHistory.session);
    }
}
