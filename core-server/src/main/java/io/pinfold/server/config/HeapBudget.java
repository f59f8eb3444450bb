package io.pinfold.server.config;

import static io.pinfold.server.engine.SharedMemory.CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.MAX_COUNT;
import static io.pinfold.server.engine.SharedMemory.SESSION_BYTES;
import static io.pinfold.server.engine.SharedMemory.WATCH_BYTES;

/**
 * Divides the heap among everything that clients can make grow, so that all limits can be reached at the same time. The data may use half
 * of the heap. Connections, sessions and watches are sure of a fifth, and can borrow a quarter of the data's share. Immutable.
 *
 * @param dataBytes the logical size of the data
 * @param heldBytes unread replies and unfinished requests of all connections
 * @param outstandingBytes requests and transactions that wait for the disk
 * @param lendableBytes by how much clients may lower the data limit; 0 if an operator has set it
 * @param connections connections of clients that always fit
 * @param maxConnections connections of clients, if {@code maxCnxns} asks for them
 * @param watches watches of all connections that always fit
 * @param sessions sessions of the whole cluster that always fit
 * @param recentBytes committed transactions kept in memory for peers that are behind; others are read from the disk
 * @param usableBytes the heap without what the server needs for itself, which limits TLS connections beyond the base limit
 */
public record HeapBudget(
        long dataBytes,
        long heldBytes,
        long outstandingBytes,
        long lendableBytes,
        int connections,
        int maxConnections,
        int watches,
        int sessions,
        long recentBytes,
        long usableBytes) {
    private static final long MIB = 1 << 20;
    private static final long MAX_OUTSTANDING_BYTES = 64 * MIB;
    private static final long MAX_RECENT_BYTES = 32 * MIB;
    /** What the data leaves free even in a small heap. */
    private static final long WORKING_BYTES = 64 * MIB;
    /** The least that the server's own objects, its recent transactions and the garbage collector need. */
    private static final long MIN_OWN_BYTES = 20 * MIB;

    /**
     * {@return the shares of a heap} The other arguments override a share unless they are 0. What a lower data limit leaves free goes to
     * connections, sessions and watches.
     */
    public static HeapBudget of(long heapBytes, long connectionMemory, long logMemory, long dataLimit) {
        long dataShare = Math.max(heapBytes / 4, Math.min(heapBytes / 2, heapBytes - WORKING_BYTES));
        long dataBytes = dataLimit > 0 ? dataLimit : dataShare;
        long leftByData = Math.max(0, dataShare - dataBytes);
        long clientBytes = heapBytes / 5 + leftByData;
        return new HeapBudget(
                dataBytes,
                connectionMemory > 0 ? connectionMemory : Math.max(16 * MIB, heapBytes / 4),
                Math.max(8 * MIB, Math.min(MAX_OUTSTANDING_BYTES, heapBytes / 8)),
                dataLimit > 0 ? 0 : dataShare / 4,
                count(clientBytes / 4, CONNECTION_BYTES),
                count(heapBytes / 2, CONNECTION_BYTES),
                count(clientBytes / 2, WATCH_BYTES),
                count(clientBytes / 4, SESSION_BYTES),
                logMemory > 0 ? logMemory : Math.max(MIB, Math.min(MAX_RECENT_BYTES, heapBytes / 16)),
                heapBytes - Math.max(MIN_OWN_BYTES, heapBytes / 6));
    }

    /** {@return the smallest heap whose default data limit has this size} */
    public static long heapFor(long dataBytes) {
        return Math.max(WORKING_BYTES, Math.min(4 * dataBytes, Math.max(2 * dataBytes, dataBytes + WORKING_BYTES)));
    }

    private static int count(long bytes, int bytesOfEach) {
        return (int) Math.min(MAX_COUNT, bytes / bytesOfEach);
    }
}
