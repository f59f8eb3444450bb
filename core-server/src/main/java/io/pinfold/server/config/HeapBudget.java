package io.pinfold.server.config;

/**
 * Divides the heap among everything that clients can make grow, so that all limits can be reached at the same time. The data gets half of
 * the heap, and connections, sessions and watches share a fifth. Immutable.
 *
 * @param dataBytes the logical size of the data
 * @param heldBytes unread replies and unfinished requests of all connections
 * @param outstandingBytes requests and transactions that wait for the disk
 * @param connections connections of clients, by default
 * @param maxConnections connections of clients, if {@code maxCnxns} asks for more
 * @param watches watches of all connections
 * @param sessions sessions of the whole cluster
 * @param recentBytes committed transactions kept in memory for peers that are behind; others are read from the disk
 */
public record HeapBudget(
        long dataBytes,
        long heldBytes,
        long outstandingBytes,
        int connections,
        int maxConnections,
        int watches,
        int sessions,
        long recentBytes) {
    private static final long MIB = 1 << 20;
    private static final long MAX_OUTSTANDING_BYTES = 64 * MIB;
    private static final long MAX_RECENT_BYTES = 32 * MIB;
    /** What the data leaves free even in a small heap. */
    private static final long WORKING_BYTES = 64 * MIB;

    private static final int MAX_COUNT = 10_000_000;
    private static final int CONNECTION_BYTES = 3 * 1024;
    private static final int WATCH_BYTES = 256;
    private static final int SESSION_BYTES = 256;

    /**
     * {@return the shares of a heap} The other arguments override a share unless they are 0. What a lower data limit leaves free goes to
     * connections, sessions and watches.
     */
    public static HeapBudget of(long heapBytes, long connectionMemory, long logMemory, long dataLimit) {
        long dataShare = Math.max(heapBytes / 4, Math.min(heapBytes / 2, heapBytes - WORKING_BYTES));
        long dataBytes = dataLimit > 0 ? dataLimit : dataShare;
        long clientBytes = heapBytes / 5 + Math.max(0, dataShare - dataBytes);
        return new HeapBudget(
                dataBytes,
                connectionMemory > 0 ? connectionMemory : Math.max(16 * MIB, heapBytes / 4),
                Math.max(8 * MIB, Math.min(MAX_OUTSTANDING_BYTES, heapBytes / 8)),
                count(clientBytes / 4, CONNECTION_BYTES),
                count(heapBytes / 2, CONNECTION_BYTES),
                count(clientBytes / 2, WATCH_BYTES),
                count(clientBytes / 4, SESSION_BYTES),
                logMemory > 0 ? logMemory : Math.max(MIB, Math.min(MAX_RECENT_BYTES, heapBytes / 16)));
    }

    private static int count(long bytes, int bytesOfEach) {
        return (int) Math.min(MAX_COUNT, bytes / bytesOfEach);
    }
}
