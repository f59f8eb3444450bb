package io.pinfold.server.tree;

import io.pinfold.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in the log. Immutable; arrays must not be changed.
 *
 * @param zxid its place in the log
 * @param timeMillis the leader's clock when the change was prepared, in milliseconds since 1970
 * @param sessionId the session that asked for it, or that it is about; 0 for the server itself
 * @param cxid the client's number for the request; 0 for the server itself, {@link #BEFORE_END} for what goes ahead of its session
 * @param body what changes
 */
public record Txn(long zxid, long timeMillis, long sessionId, int cxid, Body body) {
    /**
     * Marks deletions of ephemeral znodes whose session is over; the next entries delete the others and close it. The {@link TxnPreparer}
     * refuses what a client numbers like that; the logs of early releases can contain such a request.
     */
    static final int BEFORE_END = Integer.MIN_VALUE;

    /** {@return whether the session is closed, and owns no znodes any more} */
    public boolean closesSession() {
        return body instanceof CloseSession;
    }

    /** {@return whether the session is over from here on, although it still owns znodes} */
    public boolean beginsEnd() {
        return cxid == BEFORE_END
                && body instanceof Multi multi
                && multi.ops().stream().allMatch(Delete.class::isInstance);
    }

    /** {@return whether a session goes on at another member, unless a client asked for a transaction without changes} */
    public boolean movesSession() {
        return cxid == 0 && body instanceof Multi multi && multi.ops().isEmpty();
    }

    /** {@return the ephemeral znodes that go because their session ends} */
    public List<String> endedEphemerals() {
        if (body instanceof CloseSession close) {
            return close.ephemerals();
        }
        return beginsEnd() && body instanceof Multi multi
                ? multi.ops().stream().map(op -> ((Delete) op).path()).toList()
                : List.of();
    }

    /** A change: validated, and with absolute values instead of increments. */
    public sealed interface Body {}

    /**
     * A znode comes into being.
     *
     * @param path its full path, with the counter if it is sequential
     * @param parentCreated the parent's number of ever created children, this one included
     * @param ttlMillis the time to live; 0 for every kind but {@link NodeKind#TTL}
     */
    public record Create(
            String path, byte @Nullable [] data, List<Acl> acl, NodeKind kind, long parentCreated, long ttlMillis)
            implements Body {
        public Create {
            acl = List.copyOf(acl);
        }

        /** A znode without a time to live comes into being. */
        public Create(String path, byte @Nullable [] data, List<Acl> acl, NodeKind kind, long parentCreated) {
            this(path, data, acl, kind, parentCreated, 0);
        }
    }

    /** A znode goes. */
    public record Delete(String path) implements Body {}

    /**
     * A znode's data is replaced.
     *
     * @param version the version after the change
     */
    public record SetData(String path, byte @Nullable [] data, int version) implements Body {}

    /**
     * A znode's access control list is replaced.
     *
     * @param aversion the version of the list after the change
     */
    public record SetAcl(String path, List<Acl> acl, int aversion) implements Body {
        public SetAcl {
            acl = List.copyOf(acl);
        }
    }

    /** Changes nothing; holds the place of a passed check within a {@link Multi}. */
    public record Check(String path) implements Body {}

    /** Several changes under one zxid. Holds neither another {@code Multi} nor a change of sessions. */
    public record Multi(List<Body> ops) implements Body {
        public Multi {
            ops = List.copyOf(ops);
        }
    }

    /** The session that the transaction names begins. */
    public record CreateSession(int timeoutMillis) implements Body {}

    /**
     * The session that the transaction names ends.
     *
     * @param ephemerals the paths of all of its ephemeral znodes, which go with it
     */
    public record CloseSession(List<String> ephemerals) implements Body {
        public CloseSession {
            ephemerals = List.copyOf(ephemerals);
        }
    }
}
