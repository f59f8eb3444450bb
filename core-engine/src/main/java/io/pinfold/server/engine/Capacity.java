package io.pinfold.server.engine;

import static io.pinfold.server.engine.SharedMemory.CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.MAX_COUNT;
import static io.pinfold.server.engine.SharedMemory.SESSION_BYTES;
import static io.pinfold.server.engine.SharedMemory.WATCH_BYTES;

/**
 * The current limits of one member. They follow one rule: growth beyond the budget is refused, and nothing is taken back. Whatever
 * sessions, watches and connections need beyond their base shares is a loan from the data's share, and lowers the data limit. Immutable.
 *
 * <p>A connection counts as 3 KiB, and a session or a watch as 256 bytes. A producer that builds up a backlog is refused earlier while memory
 * is lent, but it cannot displace the clients of another application. If an operator sets a data limit below the default, nothing is lent:
 * half of the memory that this frees goes to the base share of watches, and a quarter each to those of sessions and connections.
 *
 * <p>There are two reserves for watches, whose weight {@code WatchLedger} counts. The one for failover is half of the base limit, and in an
 * ensemble also half a watch for each borrowed one. It serves restored watches, those that a client sets within a session timeout after it
 * has moved, and fired ones whose room was freed. Its borrowed part is closed to the data, to new sessions and to new watches, but not to
 * connections, because a failover needs those too. The reserve for locks is a further sixteenth of the base limit. Connections with at most
 * 64 watches can use both reserves, for paths of up to 1,000 characters; see {@link WatchManager}.
 *
 * <p>The alarm for a failover assumes that another member with the same load fails. It is raised if this member's share of those connections
 * and watches would not fit, or if all those watches would leave no memory for the data to grow. Restored watches can still be refused if
 * the data has grown into borrowed memory while their client was away; see {@link RefusedWatches}.
 *
 * <p>The data has a reserve of a sixteenth of its limit, which {@code DataBudget} divides. A write may use it if it adds at most 8 KiB, and
 * either changes only ephemeral znodes and containers, or checks or deletes an ephemeral znode without increasing the number of persistent
 * ones. If the stored data exceeds the limit by more than the reserve, each restart grants another one. A snapshot keeps the former data of
 * znodes that change, and starts again if that and the current data together exceed the limit by an eighth.
 *
 * <p>A TLS connection takes about 11 KB of heap if the clients share a certificate, and 17 KB if each has its own. Beyond the base limit for
 * connections, {@link TlsCapacity} therefore admits one only while all of them, at 19 KiB each, fit into the heap beside the data, sessions,
 * watches and plaintext connections in use. A sixth of the heap, and at least 20 MiB, is kept for the server itself.
 *
 * <p>A loan reaches the leader without an acknowledgement, and lapses while this member is disconnected; see {@link ClientMemory}. Writes
 * that are in flight by then, or that are made during such an interruption, can take the data above the lower limit. The data then cannot
 * grow until it is below that limit again.
 *
 * @param lentBytes by how much the clients lower the data limit
 * @param sessions the limit for sessions
 * @param connections the limit for connections; 0 for none
 * @param newWatches the limit for additional watches
 * @param allWatches the limit for the watches of clients that have reconnected, which includes the reserve for failover
 */
record Capacity(long lentBytes, long sessions, long connections, long newWatches, long allWatches) {
    /** The capacity before the first calculation. */
    static final Capacity NONE = new Capacity(0, 0, 0, 0, 0);

    /**
     * How the other members affect the limits.
     *
     * @param hasPeers whether there are other members, whose clients may move to this one
     * @param mayBorrow whether every leader would respect a lower data limit of this member
     * @param largestLoanBytes the largest loan of another voter, which has to hold each new session too
     */
    record Ensemble(boolean hasPeers, boolean mayBorrow, long largestLoanBytes) {}

    /** {@return the limits for this use, given the result of the previous calculation} A pure function. */
    static Capacity of(SharedMemory budget, MemoryUse use, Ensemble ensemble, Capacity before) {
        // In an ensemble, each borrowed watch holds room for half a watch of a failed member.
        long bytesPerWatch = ensemble.hasPeers ? WATCH_BYTES * 3 / 2 : WATCH_BYTES;
        long forSessions = excess(use.sessions(), budget.baseSessions()) * SESSION_BYTES;
        long forConnections = excess(use.connections(), budget.baseConnections()) * CONNECTION_BYTES;
        long forWatches = excess(use.watches(), budget.baseWatches()) * bytesPerWatch;

        // A loan grows only into memory that the data leaves free, and it stays when the data grows into its reserve.
        long free = Math.min(budget.lendableBytes(), excess(budget.dataBytes(), use.dataBytes()));
        long lent = Math.min(Math.max(before.lentBytes, free), forSessions + forConnections + forWatches);

        long room = ensemble.mayBorrow ? Math.max(lent, free) : 0;
        long besideSessions = Math.max(forConnections + forWatches, ensemble.largestLoanBytes - forSessions);
        long sessions = count(budget.baseSessions(), excess(room, besideSessions) / SESSION_BYTES);
        long unborrowedWatches = (long) budget.baseWatches() + budget.failoverWatches();
        long usedByWatches = excess(use.watches(), unborrowedWatches) * WATCH_BYTES;
        long connections =
                count(budget.baseConnections(), excess(room, forSessions + usedByWatches) / CONNECTION_BYTES);
        long watchRoom = excess(room, forSessions + forConnections);
        long allWatches = unborrowedWatches + watchRoom / WATCH_BYTES;
        return new Capacity(
                lent,
                sessions,
                budget.isConnectionLimitFixed()
                        ? budget.maxConnections()
                        : Math.min(budget.maxConnections(), connections),
                count(budget.baseWatches(), watchRoom / bytesPerWatch),
                // The reserve for locks begins at this limit, so it must not fall below the watches that it has
                // admitted.
                Math.max(allWatches, Math.min(before.allWatches, use.watches())));
    }

    /** {@return what a calculation for another use may keep of this one} That is the loan, which the data cannot take back. */
    Capacity loanOnly() {
        return new Capacity(lentBytes, 0, 0, 0, 0);
    }

    private static long excess(long amount, long threshold) {
        return Math.max(0, amount - threshold);
    }

    private static long count(long base, long borrowed) {
        return Math.max(base, Math.min(MAX_COUNT, base + borrowed));
    }
}
