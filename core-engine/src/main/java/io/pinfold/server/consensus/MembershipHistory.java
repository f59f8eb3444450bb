package io.pinfold.server.consensus;

import io.pinfold.server.storage.LogEntry;
import io.pinfold.wire.MalformedFrameException;

/**
 * The memberships in the log. The last one holds even before it is committed, and the one before it holds again when the log is cut.
 * A leader appends a membership only when the one before is committed, so the log itself shows that of all but the last. Confined
 * to its {@link Replica}.
 */
final class MembershipHistory {
    private ClusterMembership committed;
    /** Whether the committed one comes from the log, and not from a configuration file. */
    private boolean logged;

    private ClusterMembership current;
    /** The entry with the current one while that is not committed; else 0. */
    private long pendingZxid;

    MembershipHistory(ClusterMembership start, boolean logged) {
        this.committed = start;
        this.current = start;
        this.logged = logged;
    }

    /** {@return the membership that holds now} */
    ClusterMembership current() {
        return current;
    }

    /** {@return the membership that can no longer be lost} */
    ClusterMembership committed() {
        return committed;
    }

    /** {@return whether the last change is not committed yet} */
    boolean isChanging() {
        return pendingZxid != 0;
    }

    /** {@return whether the current membership is committed, and is no step of a change} */
    boolean isSettled() {
        return !isChanging() && !current.isJoint();
    }

    /** {@return whether any membership comes from the log, and not from a configuration file} */
    boolean isLogged() {
        return logged || isChanging();
    }

    /** {@return the incarnation of a member in the last membership that is known to be committed; 0 if there is none} */
    long committedIncarnation(int id) {
        return logged ? committed.incarnationOf(id) : 0;
    }

    /**
     * {@return whether the current membership gives the vote of a member to this directory} A stored log can move a vote from one
     * directory to another with a single entry; such an entry gives it to neither until it is committed.
     */
    boolean givesVote(int id, long incarnation) {
        return current.hasVote(id)
                && current.incarnationOf(id) == incarnation
                && (!committed.hasVote(id) || committed.incarnationOf(id) == incarnation);
    }

    /** {@return whether only the uncommitted membership gives a member a vote, and to this directory} */
    boolean newlyNames(int id, long incarnation) {
        return !committed.hasVote(id) && givesVote(id, incarnation);
    }

    /** Takes note of an entry. {@return whether it changes the membership} */
    boolean appended(LogEntry entry) {
        if (!ClusterMembership.isMembership(entry.payload())) {
            return false;
        }
        try {
            commit(entry.zxid() - 1);
            current = ClusterMembership.fromPayload(entry.payload());
            pendingZxid = entry.zxid();
            return true;
        } catch (MalformedFrameException e) {
            throw new IllegalStateException("A membership in the log cannot be read: " + e.getMessage(), e);
        }
    }

    /** {@return whether the membership is another one after this} */
    boolean cutAfter(long zxid) {
        if (pendingZxid <= zxid) {
            return false;
        }
        current = committed;
        pendingZxid = 0;
        return true;
    }

    /** {@return whether a change became final} */
    boolean commit(long zxid) {
        if (!isChanging() || pendingZxid > zxid) {
            return false;
        }
        restart(current);
        return true;
    }

    /** Starts anew from a committed membership, such as that of a snapshot. */
    void restart(ClusterMembership membership) {
        committed = membership;
        current = membership;
        pendingZxid = 0;
        logged = true;
    }
}
