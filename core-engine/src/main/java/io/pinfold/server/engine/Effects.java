package io.pinfold.server.engine;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.ClusterWarning;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.tree.Limit;

/**
 * The engine's requests to its environment, besides sending to clients and peers. No call blocks; the results are inputs of the
 * engine. Confined to the node loop.
 */
public interface Effects {
    /** Passes a command to the disk, which processes all in their order; {@link Engine#onDisk} gets the results. */
    void disk(DiskCommand command);

    /** Begins a snapshot file for the state at exactly this zxid. */
    void beginSnapshot(long zxid);

    /** Adds to the snapshot that is being written; answered by {@link Engine#onSnapshotBlock}. */
    void snapshotBlock(byte[] bytes);

    /** Completes the snapshot file; answered by {@link Engine#onSnapshotDone}. */
    void commitSnapshot();

    /** Gives up the snapshot that is being written. */
    void abandonSnapshot();

    /** Requests another turn soon, because work was postponed to let requests through. */
    void turnAgain();

    /** The members to connect to have changed. */
    void membershipChanged(ClusterMembership membership);

    /** The role, the leader or the epoch has changed; see {@link Engine#status}. */
    void statusChanged();

    /** Reports something to the operator: one sentence without a full stop. */
    default void notice(ClusterWarning kind, String what) {}

    /**
     * Reports that a change exceeds a quota.
     *
     * @param path the subtree with the quota
     * @param unit {@code count} of znodes or {@code bytes} of data
     * @param isRefused whether the change was refused; a soft quota lets it pass
     */
    default void quotaExceeded(String path, String unit, long used, long limit, boolean isRefused) {}

    /** Reports that requests or clients are rejected at a limit, and how many were since the start. */
    default void limitReached(Limit limit, long rejections) {}

    /**
     * Reports that the leader ends a session, because its client was silent for too long.
     *
     * @param ephemerals the number of its ephemeral znodes
     * @param firstPath one of these znodes; empty if there is none
     */
    default void sessionExpired(long sessionId, long timeoutMillis, int ephemerals, String firstPath) {}

    /** A client's request caused an unexpected exception. Only that client is affected, and developers should know. */
    default void requestFailed(String client, Throwable cause) {}

    /** {@return whether the audit log contains lines of this kind} */
    default boolean audits(AuditLine.Kind kind) {
        return false;
    }

    /** {@return the user that runs this server, for lines about changes that no client made} */
    default String serverUser() {
        return "";
    }

    /** Writes a line to the audit log. */
    default void audit(String line) {}

    /** Stops the member, because an invariant is broken. */
    void fail(String reason, Throwable cause);
}
