package io.pinfold.server.engine;

/**
 * The part of the heap for the data, sessions, watches and connections of one member. Each of them has a base share. Sessions, watches and
 * connections can also borrow a part of the data's share. {@link Capacity} derives the current limits from this. Immutable.
 *
 * @param dataBytes the data limit while nothing is borrowed
 * @param lendableBytes how much of that limit clients may borrow
 * @param baseSessions the sessions of the whole ensemble that always fit
 * @param baseWatches the watches that always fit
 * @param failoverWatches the further watches that always fit if clients bring them along when they reconnect
 * @param baseConnections the connections that always fit
 * @param maxConnections the connections that fit at most
 * @param isConnectionLimitFixed whether an operator has set {@code maxConnections}, so that it applies however little is free
 * @param usableHeapBytes the heap without what the server needs for itself; see {@link TlsCapacity}
 */
public record SharedMemory(
        long dataBytes,
        long lendableBytes,
        int baseSessions,
        int baseWatches,
        int failoverWatches,
        int baseConnections,
        int maxConnections,
        boolean isConnectionLimitFixed,
        long usableHeapBytes) {
    public static final int CONNECTION_BYTES = 3 * 1024;
    public static final int TLS_CONNECTION_BYTES = 19 * 1024;
    public static final int SESSION_BYTES = 256;
    public static final int WATCH_BYTES = 256;

    /** The maximum number of sessions, watches or connections, however large the heap is. */
    public static final int MAX_COUNT = 10_000_000;

    /** {@return a budget that lends nothing, and does not limit the connections} */
    static SharedMemory fixed(EngineOptions options) {
        return new SharedMemory(Limits.UNLIMITED, 0, options.maxSessions(), options.maxWatches(), 0, 0, 0, true, 0);
    }
}
