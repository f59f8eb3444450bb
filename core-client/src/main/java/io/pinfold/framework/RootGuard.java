package io.pinfold.framework;

/**
 * Tells the deletion of a watched tree's root from the loss of the servers' data. A root that disappears within a session was
 * deleted, because sessions are lost together with the data. If a new session finds no root, the tree keeps its snapshot.
 *
 * <p>Any thread may call {@link #isLost}; the other methods of a guard are confined to the tree's executor.
 */
final class RootGuard {
    private final Runnable onLoss;
    /** Whether the tree's owner uses content from an earlier process, which no snapshot has replaced yet. */
    private boolean hasSaved;
    /** The ID of the session in which the tree last began to read everything. */
    private long readingSession;
    /** The ID of the session from which the tree has its snapshot. */
    private long snapshotSession;
    /** Whether a server has reported the deletion of the root since that snapshot. */
    private boolean wasDeleted;

    private volatile boolean isLost;

    /**
     * Creates a guard for one tree.
     *
     * @param hasSaved whether the tree's owner begins with content that an earlier process has read
     * @param onLoss called once for each loss
     */
    RootGuard(boolean hasSaved, Runnable onLoss) {
        this.hasSaved = hasSaved;
        this.onLoss = onLoss;
    }

    /** {@return whether the tree keeps an earlier snapshot, because the root was missing when it last read the servers} */
    boolean isLost() {
        return isLost;
    }

    /** Records that the tree begins to read everything in the session with this ID. */
    void readingIn(long session) {
        readingSession = session;
    }

    /** Records that a server has reported the deletion of the root. */
    void deleted() {
        wasDeleted = true;
    }

    /**
     * {@return whether the tree may publish what it has read}
     *
     * @param lacksRoot whether the new snapshot has no root
     * @param hasContent whether the root of the present snapshot has data or descendants
     */
    boolean admits(boolean lacksRoot, boolean hasContent) {
        boolean wasLost = isLost;
        isLost = lacksRoot && (hasContent || hasSaved) && !wasDeleted && readingSession != snapshotSession;
        if (!isLost) {
            snapshotSession = readingSession;
            wasDeleted = false;
            hasSaved = false;
        } else if (!wasLost) {
            onLoss.run();
        }
        return !isLost;
    }
}
