package io.pinfold.framework;

/**
 * Tells the deletion of a watched tree's root from the loss of the servers' data. A root that disappears within a session was
 * deleted, because sessions are lost together with the data. If a new session finds no root, the tree keeps its snapshot.
 *
 * <p>Any thread may call {@link #isLost}; the other methods of a guard are confined to the tree's executor.
 */
final class RootGuard {
    private final Runnable onLoss;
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
     * @param onLoss called once for each loss
     */
    RootGuard(Runnable onLoss) {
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
     * @param dropsRoot whether the new snapshot has no root, although the present one has data or descendants
     */
    boolean admits(boolean dropsRoot) {
        boolean wasLost = isLost;
        isLost = dropsRoot && !wasDeleted && readingSession != snapshotSession;
        if (!isLost) {
            snapshotSession = readingSession;
            wasDeleted = false;
        } else if (!wasLost) {
            onLoss.run();
        }
        return !isLost;
    }
}
