package io.pinfold.queue.source;

/**
 * Chooses the items of a consumer that a {@link BacklogPoller} keeps informed. A run is a sequence of consecutive items that the
 * consumer claims one after the other. Confined to the queue's executor.
 */
interface Runs extends ItemChooser {
    /** A poll sends its requests. */
    default void pollBegins() {}

    /**
     * {@return whether polling should continue}
     *
     * @param allClaims the number of claims of all consumers since the previous poll
     */
    boolean claimsCounted(int allClaims);

    /** A poll has listed the new items, of which one may be more urgent than those of the current run. */
    void pollEnded();
}
