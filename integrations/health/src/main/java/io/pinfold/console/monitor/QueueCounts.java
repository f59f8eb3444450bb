package io.pinfold.console.monitor;

/**
 * How full a work queue is. Immutable.
 *
 * @param items how many items there are, those that are worked on among them
 * @param claimed how many of them somebody works on
 * @param delayed how many of them are not due yet
 * @param backlog how many of them are due and not claimed, and do not wait behind a delayed item of their key
 * @param dead how many were given up
 * @param oldestMillis when the oldest item was put, by the clock of the leader; 0 without items
 * @param dueSinceMillis since when the oldest item of the backlog has been waiting for a consumer; 0 without a backlog
 * @param deadSinceMillis when the oldest dead letter became one; 0 without dead letters
 * @param isPaused whether consumers take no items
 */
public record QueueCounts(
        int items,
        int claimed,
        int delayed,
        int backlog,
        int dead,
        long oldestMillis,
        long dueSinceMillis,
        long deadSinceMillis,
        boolean isPaused) {
    /** {@return how many items are due and not claimed} */
    public int waiting() {
        return items - claimed - delayed;
    }
}
