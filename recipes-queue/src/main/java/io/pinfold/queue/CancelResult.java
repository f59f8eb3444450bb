package io.pinfold.queue;

/** What became of an attempt to {@linkplain WorkQueue#cancel cancel} an item. */
public enum CancelResult {
    /** This call has removed the item, and no consumer can claim it any more. It may have been delivered before. */
    CANCELLED,
    /**
     * Nothing was changed, because a consumer holds the item, or has returned it with a retry delay that is not
     * stored and has not ended yet. A later call can cancel it if it returns to the queue.
     * {@link WorkQueue#cancelWaiting} removes the successor of such an item nevertheless.
     */
    HELD,
    /**
     * Nothing was changed, because the item is not in the queue: it was acknowledged, moved or cancelled, has become a
     * dead letter, or was never put.
     */
    GONE
}
