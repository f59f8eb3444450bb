package io.pinfold.server.engine;

import io.pinfold.AuthId;
import io.pinfold.OpResult;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request whose reply must wait: for the leader's decision and for the log, or for an earlier request of the same
 * connection. Confined to the node loop.
 */
public final class PendingRequest {
    /** The kind of request. The numbers are part of the protocol between members. */
    public enum Kind {
        /** A change. */
        WRITE(1),
        /** A read that must see everything committed until now. */
        SYNC(2),
        /** A ping, which needs a live session. */
        PING(3),
        /** A new session. */
        CREATE_SESSION(4),
        /** Continues a session on this connection. */
        ATTACH(5),
        /** A report that the client is alive. It gets no decision, so it is only forwarded and never waits. */
        TOUCH(6),
        /** Ends a session as if its client had been silent. It gets no decision either. */
        EXPIRE(7),
        /** A read, which only waits for earlier requests. */
        READ(0),
        /** Credentials, whose answer only waits for earlier requests. */
        CREDENTIALS(0),
        /** A request that is malformed, unknown or not allowed yet, and whose error only waits for earlier requests. */
        REFUSED(0);

        final int number;

        Kind(int number) {
            this.number = number;
        }

        boolean needsLeader() {
            return number != 0;
        }

        /** Whether this is the first request of a connection, which opens its session. */
        boolean isGreeting() {
            return this == CREATE_SESSION || this == ATTACH;
        }
    }

    /** The {@link #seq} of a request that the leader does not have, or has decided at once. */
    static final long NOT_SENT = -1;

    final Kind kind;
    final Connection connection;
    final int xid;
    /** {@code null} if the kind is enough. */
    final @Nullable Request request;
    /** The identities of the client when it sent the request. */
    final List<AuthId> identities;
    /** The memory that the request takes. */
    int bytes;
    /** About how many bytes a read is going to return. */
    long replyBytes;
    /** When it arrived. */
    long arrivedNanos;
    /** Number under which the decision is awaited; 0 before the request is submitted. */
    long seq;
    /** The epoch and the last change of the members that this member had applied when it submitted a reconfig. */
    private long submittedEpoch;

    private byte @Nullable [] submittedMembership;

    /** The session that the connection asks to continue. */
    long sessionId;
    /** It can be answered when the zxid of this decision is applied. */
    Decision decision = Decision.NONE;
    /** Whether that has happened, with these results. */
    boolean done;

    List<OpResult> results = List.of();

    PendingRequest(Kind kind, Connection connection, int xid, @Nullable Request request, int bytes) {
        this.kind = kind;
        this.connection = connection;
        this.xid = xid;
        this.request = request;
        this.identities = connection.identities;
        this.bytes = bytes;
    }

    /** {@return whether this may change what the client reads, unless it ends its session anyway} */
    boolean isChange() {
        return kind == Kind.WRITE && !(request instanceof Request.CloseSession);
    }

    /** {@return whether this is a change of the members that the leader has, and that is not answered} */
    boolean isUnfinishedReconfig() {
        return request instanceof Request.Reconfig && seq != NOT_SENT && !done;
    }

    /** The request goes to the leader. */
    void submitted(DataTree tree) {
        if (request instanceof Request.Reconfig) {
            submittedEpoch = tree.lastZxid() >>> 32;
            submittedMembership = tree.membership();
        }
    }

    /**
     * {@return whether an earlier leader may have begun this change of the members, so that it must not be sent again} It takes
     * several entries, and the first ones may be committed although the leader is lost. If the log of the next leader has none, none
     * will follow. The same leader may still begin.
     */
    boolean isPerhapsBegun(DataTree tree) {
        return isUnfinishedReconfig()
                && (submittedEpoch == tree.lastZxid() >>> 32 || submittedMembership != tree.membership());
    }

    boolean isDecided() {
        return decision != Decision.NONE;
    }
}
