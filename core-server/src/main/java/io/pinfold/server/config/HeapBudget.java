package io.pinfold.server.config;

import static io.pinfold.server.engine.SharedMemory.CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.SESSION_BYTES;
import static io.pinfold.server.engine.SharedMemory.WATCH_BYTES;

/**
 * Divides the heap among everything that clients can make grow, so that all limits can be reached at the same time. The data may use half
 * of the heap. Connections, sessions and watches are sure of a fifth, and can borrow what the data leaves free. Immutable.
 *
 * @param dataBytes the logical size of the data
 * @param heldBytes unread replies and unfinished requests of all connections
 * @param outstandingBytes requests and transactions that wait for the disk
 * @param sharedBytes the budget of the data, connections, sessions and watches together
 * @param connections connections of clients that always fit
 * @param maxConnections connections of clients, with borrowed memory or if {@code maxCnxns} asks for them
 * @param watches watches of all connections that always fit
 * @param maxWatches watches, with borrowed memory
 * @param sessions sessions of the whole cluster that always fit
 * @param sessionsBesideData sessions that the data need not make room for; a member cannot take their memory back, so they are few
 * @param maxSessions sessions, with borrowed memory; they never lower a data limit that an operator has set
 * @param recentBytes committed transactions kept in memory for peers that are behind; others are read from the disk
 */
public record HeapBudget(
        long dataBytes,
        long heldBytes,
        long outstandingBytes,
        long sharedBytes,
        int connections,
        int maxConnections,
        int watches,
        int maxWatches,
        int sessions,
        int sessionsBesideData,
        int maxSessions,
        long recentBytes) {
    private static final long MIB = 1 << 20;
    private static final long MAX_OUTSTANDING_BYTES = 64 * MIB;
    private static final long MAX_RECENT_BYTES = 32 * MIB;
    /** What the data leaves free even in a small heap. */
    private static final long WORKING_BYTES = 64 * MIB;

    private static final int MAX_COUNT = 10_000_000;

    /**
     * {@return the shares of a heap} The other arguments override a share unless they are 0. What a lower data limit leaves free goes to
     * connections, sessions and watches.
     */
    public static HeapBudget of(long heapBytes, long connectionMemory, long logMemory, long dataLimit) {
        long dataShare = Math.max(heapBytes / 4, Math.min(heapBytes / 2, heapBytes - WORKING_BYTES));
        long dataBytes = dataLimit > 0 ? dataLimit : dataShare;
        long leftByData = Math.max(0, dataShare - dataBytes);
        long clientBytes = heapBytes / 5 + leftByData;
        long maxSessionBytes = heapBytes / 16 * 5;
        long sessionBytesBesideData = Math.min(maxSessionBytes, heapBytes / 8 + leftByData);
        return new HeapBudget(
                dataBytes,
                connectionMemory > 0 ? connectionMemory : Math.max(16 * MIB, heapBytes / 4),
                Math.max(8 * MIB, Math.min(MAX_OUTSTANDING_BYTES, heapBytes / 8)),
                dataShare + heapBytes / 5,
                count(clientBytes / 4, CONNECTION_BYTES),
                count(heapBytes / 2, CONNECTION_BYTES),
                count(clientBytes / 2, WATCH_BYTES),
                count(heapBytes / 2, WATCH_BYTES),
                count(clientBytes / 4, SESSION_BYTES),
                count(sessionBytesBesideData, SESSION_BYTES),
                count(dataLimit > 0 ? sessionBytesBesideData : maxSessionBytes, SESSION_BYTES),
                logMemory > 0 ? logMemory : Math.max(MIB, Math.min(MAX_RECENT_BYTES, heapBytes / 16)));
    }

    /** {@return the smallest heap whose default data limit has this size} */
    public static long heapFor(long dataBytes) {
        return Math.max(WORKING_BYTES, Math.min(4 * dataBytes, Math.max(2 * dataBytes, dataBytes + WORKING_BYTES)));
    }

    private static int count(long bytes, int bytesOfEach) {
        return (int) Math.min(MAX_COUNT, bytes / bytesOfEach);
    }
}
