package io.pinfold.server.engine;

import io.pinfold.AuthId;
import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.server.engine.PendingRequest.Kind;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The frames in which members forward clients' requests to the leader, and get its decisions. Each begins with its type. Stateless.
 *
 * <pre>
 * 32 requests      long epoch, then until the end: byte kind, long seq, connection, session, int xid, timeout,
 *                  [op, request, identities]
 * 33 decisions     long epoch, then until the end: long seq, zxid, session, byte logged, int refusal, count, that many errors
 * 34 sessions      long epoch, int count, that many: long session, connection, timeoutNanos
 * 35 catch up      long epoch, long zxid
 * 36 session moved long session, connection, string reason
 * 37 probe         nothing
 * 38 probe answer  long typicalFsyncNanos, reportedFsyncNanos
 * 39 loan          long dataLimit, lentBytes
 * </pre>
 *
 * Requests of kind 6 (the client is alive) and 7 (end the session) get no decision. Probes go only to members that have announced
 * flow control; see {@code MeteredLink}. Loans go only to members that have announced that they read them; see {@code ClientMemory}.
 */
public final class ForwardingCodec {
    public static final int REQUESTS = 32;
    public static final int DECISIONS = 33;
    public static final int SESSIONS = 34;
    static final int CATCH_UP = 35;
    static final int SESSION_MOVED = 36;
    static final int PROBE = 37;
    static final int PROBE_ANSWER = 38;
    static final int LOAN = 39;

    private ForwardingCodec() {}

    static void writeRequest(JuteWriter out, ForwardedRequest request) {
        out.writeByte(request.kind().number);
        out.writeLong(request.seq());
        out.writeLong(request.connection());
        out.writeLong(request.sessionId());
        out.writeInt(request.xid());
        out.writeInt(request.timeoutMillis());
        if (request.kind() == Kind.WRITE && request.request() != null) {
            out.writeInt(request.request().opCode().number());
            request.request().write(out);
            ReplyFieldCodec.writeAuthIds(out, request.identities());
        }
    }

    static void writeSessions(JuteWriter out, long epoch, List<SessionClaim> claims) {
        out.writeByte(SESSIONS);
        out.writeLong(epoch);
        out.writeInt(claims.size());
        for (SessionClaim claim : claims) {
            out.writeLong(claim.sessionId());
            out.writeLong(claim.connection());
            out.writeLong(claim.timeoutNanos());
        }
    }

    /** Reads what follows the epoch. */
    static List<SessionClaim> readSessions(JuteReader in) throws MalformedFrameException {
        int count = in.readCount();
        List<SessionClaim> claims = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            claims.add(new SessionClaim(in.readLong(), in.readLong(), in.readLong()));
        }
        return claims;
    }

    /** Reads the next request in a frame from a member. */
    public static ForwardedRequest readRequest(JuteReader in, int member) throws MalformedFrameException {
        int number = in.readByte();
        long seq = in.readLong();
        long connection = in.readLong();
        long sessionId = in.readLong();
        int xid = in.readInt();
        int timeoutMillis = in.readInt();
        Kind kind = kind(number);
        Request change = kind == Kind.WRITE ? readChange(in) : null;
        List<AuthId> ids = kind == Kind.WRITE ? ReplyFieldCodec.readAuthIds(in) : List.of();
        return new ForwardedRequest(kind, member, seq, connection, sessionId, xid, timeoutMillis, change, ids);
    }

    private static Kind kind(int number) throws MalformedFrameException {
        for (Kind kind : Kind.values()) {
            if (kind.number == number && kind.needsLeader()) {
                return kind;
            }
        }
        throw new MalformedFrameException("a peer forwarded a request of the unknown kind " + number);
    }

    private static Request readChange(JuteReader in) throws MalformedFrameException {
        int number = in.readInt();
        OpCode op = OpCode.of(number);
        if (op == null || !op.isWrite()) {
            throw new MalformedFrameException("a peer forwarded a request with the operation " + number);
        }
        return RequestCodec.read(op, in);
    }

    public static void writeCatchUp(JuteWriter out, long epoch, long zxid) {
        out.writeByte(CATCH_UP);
        out.writeLong(epoch);
        out.writeLong(zxid);
    }

    public static void writeSessionMoved(JuteWriter out, long sessionId, long connection, String reason) {
        out.writeByte(SESSION_MOVED);
        out.writeLong(sessionId);
        out.writeLong(connection);
        out.writeString(reason);
    }

    static void writeLoan(JuteWriter out, long dataLimit, long lentBytes) {
        out.writeByte(LOAN);
        out.writeLong(dataLimit);
        out.writeLong(lentBytes);
    }

    public static void writeDecision(JuteWriter out, long seq, Decision decision) {
        out.writeLong(seq);
        out.writeLong(decision.zxid());
        out.writeLong(decision.sessionId());
        out.writeBool(decision.logged());
        out.writeInt(decision.refusal().number());
        List<OpResult> failed = decision.failedMulti();
        out.writeInt(failed == null ? -1 : failed.size());
        if (failed != null) {
            for (OpResult result : failed) {
                out.writeInt(result instanceof OpResult.Failed one ? one.code().number() : 0);
            }
        }
    }

    static Decision readDecision(JuteReader in) throws MalformedFrameException {
        long zxid = in.readLong();
        long sessionId = in.readLong();
        boolean logged = in.readBool();
        ErrorCode refusal = ErrorCode.ofNumber(in.readInt());
        return new Decision(zxid, logged, refusal, readFailed(in), sessionId, 0);
    }

    private static @Nullable List<OpResult> readFailed(JuteReader in) throws MalformedFrameException {
        int count = in.readInt();
        if (count == -1) {
            return null;
        }
        if (count < 0 || count > in.remaining() / 4) {
            throw new MalformedFrameException("a decision with " + count + " results");
        }
        List<OpResult> failed = new ArrayList<>(count);
        OpResult.Failed same = new OpResult.Failed(ErrorCode.OK);
        for (int i = 0; i < count; i++) {
            ErrorCode code = ErrorCode.ofNumber(in.readInt());
            same = same.code() == code ? same : new OpResult.Failed(code);
            failed.add(same);
        }
        return failed;
    }
}
