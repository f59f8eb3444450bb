package io.pinfold.console.monitor;

/**
 * How full a work queue is. Immutable.
 *
 * @param items how many items there are, those that are worked on among them
 * @param claimed how many of them somebody works on
 * @param delayed how many of them are not due yet
 * @param behindRetry how many of them are due, but wait for an item of their key that has had a stored retry delay
 * @param dead how many were given up
 * @param oldestMillis when the oldest item was put, by the clock of the leader; 0 without items
 * @param dueSinceMillis the earliest time at which an unclaimed item became due, unless it is behind a retry; 0 if none is
 * @param isPaused whether consumers take no items
 */
public record QueueCounts(
        int items,
        int claimed,
        int delayed,
        int behindRetry,
        int dead,
        long oldestMillis,
        long dueSinceMillis,
        boolean isPaused) {
    enum State {
        CLAIMED,
        DELAYED,
        BEHIND_RETRY,
        DUE
    }

    static QueueCounts empty(boolean isPaused) {
        return new QueueCounts(0, 0, 0, 0, 0, 0, 0, isPaused);
    }

    /** {@return how many items are due and not claimed} */
    public int waiting() {
        return items - claimed - delayed;
    }

    /** {@return a copy that counts one more item} */
    QueueCounts withItem(State state, long putMillis, long dueMillis) {
        return new QueueCounts(
                items + 1,
                claimed + (state == State.CLAIMED ? 1 : 0),
                delayed + (state == State.DELAYED ? 1 : 0),
                behindRetry + (state == State.BEHIND_RETRY ? 1 : 0),
                dead,
                earlier(oldestMillis, putMillis),
                // A delayed item may become due after the items behind it.
                state == State.DUE ? earlier(dueSinceMillis, dueMillis) : dueSinceMillis,
                isPaused);
    }

    private static long earlier(long knownMillis, long millis) {
        return knownMillis == 0 ? millis : Math.min(knownMillis, millis);
    }

    QueueCounts withDead(int more) {
        return new QueueCounts(
                items, claimed, delayed, behindRetry, dead + more, oldestMillis, dueSinceMillis, isPaused);
    }
}
