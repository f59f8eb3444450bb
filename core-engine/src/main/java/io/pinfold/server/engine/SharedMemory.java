package io.pinfold.server.engine;

/**
 * The part of the heap from which the data, sessions, watches and connections all draw. Sessions and watches can always reach their limits in
 * {@link EngineOptions}, and connections their base limit. Beyond that, they borrow what the others leave free. Immutable.
 *
 * @param bytes the size of the whole budget
 * @param baseConnections the connections that always fit
 * @param maxConnections the connections that fit if enough memory is free
 * @param isConnectionLimitFixed whether an operator has set {@code maxConnections}, so that it holds however little is free
 * @param sessionsBesideData the sessions that fit even if the data reaches its limit; further ones lower that limit
 * @param maxSessions the sessions that fit if enough memory is free
 * @param maxWatches the watches that clients may set if enough memory is free
 */
public record SharedMemory(
        long bytes,
        int baseConnections,
        int maxConnections,
        boolean isConnectionLimitFixed,
        int sessionsBesideData,
        int maxSessions,
        int maxWatches) {
    public static final int CONNECTION_BYTES = 3 * 1024;
    public static final int SESSION_BYTES = 256;
    public static final int WATCH_BYTES = 256;

    /** Lends nothing, and does not limit the connections. */
    static final SharedMemory NONE = new SharedMemory(0, 0, 0, true, 0, 0, 0);
}
