package io.pinfold.queue;

/**
 * How many items the next batch may have. The size of an item is only known after it was read, so the limit follows the last
 * read. It also follows what the servers accept, for example under a quota. Confined to the queue's executor.
 */
final class BatchLimit {
    /** Keeps the requests and replies of a batch within the servers' limits, and short enough for a slow link. */
    static final int MAX_BYTES = 1_000_000;
    /** The limit while the size of the items is unknown, so that each may have a megabyte. */
    private static final int UNMEASURED = 4;

    private final int maxSize;
    /** How many items like those of the last read fit; 0 if their size is unknown. */
    private int byBytes;

    private int accepted;

    BatchLimit(int maxSize) {
        this.maxSize = maxSize;
        this.accepted = maxSize;
    }

    int next() {
        return Math.min(byBytes == 0 ? UNMEASURED : byBytes, accepted);
    }

    /** {@return whether these items were only a sample, and a larger batch of such items fits} */
    boolean measured(int items, long bytes) {
        boolean wasSample = byBytes == 0 && items == UNMEASURED;
        byBytes = Math.clamp(MAX_BYTES * (long) items / bytes, 2, Integer.MAX_VALUE); // a single item is not measured
        return wasSample && next() > items;
    }

    /** A read has failed, perhaps because its items were much larger than the previous ones. */
    void readFailed() {
        byBytes = 0;
    }

    /** A request for this many items was refused, or has remained unanswered. */
    void refused(int items) {
        accepted = Math.clamp(items / 2, 1, accepted);
    }

    void won() {
        accepted += Math.min(maxSize - accepted, 1 + accepted / 8);
    }
}
