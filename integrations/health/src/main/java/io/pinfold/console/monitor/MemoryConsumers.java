package io.pinfold.console.monitor;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.LimitUse;
import io.pinfold.server.engine.SharedMemory;
import io.pinfold.server.tree.Limit;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What uses the memory of a member, for the text of an alarm. Immutable.
 *
 * @param largestWatcher the session with the most watches; 0 if the watches are far from their limit
 * @param loans by server ID, the bytes by which the clients of a member lower its data limit
 */
record MemoryConsumers(
        long dataBytes,
        long watches,
        long connections,
        long sessions,
        long largestWatcher,
        SortedMap<Integer, Long> loans) {
    /** The limits that draw from the same memory. */
    static final Set<Limit> LIMITS = Set.of(Limit.DATA, Limit.WATCHES, Limit.CONNECTIONS, Limit.SESSIONS);

    /** Reads it on the node loop. */
    static MemoryConsumers of(EngineView view) {
        SortedMap<Integer, Long> loans = new TreeMap<>();
        for (ClusterMember member : view.membership().members()) {
            if (view.loanOf(member.id()) > 0 && !member.observer()) {
                loans.put(member.id(), view.loanOf(member.id()));
            }
        }
        LimitUse watches = view.use(Limit.WATCHES);
        return new MemoryConsumers(
                view.dataSize(),
                watches.used(),
                view.connections().size(),
                view.sessions().size(),
                watches.used() >= watches.maximum() / 2 ? view.largestWatcher() : 0,
                loans);
    }

    /** {@return a clause for the end of a sentence, with the size of each consumer at this member and the loans of all members} */
    String describe(int self) {
        return "; member " + self + " uses " + megabytes(dataBytes) + " for data, "
                + megabytes(watches * SharedMemory.WATCH_BYTES) + " for watches"
                + (largestWatcher == 0 ? "" : " (session 0x" + Long.toHexString(largestWatcher) + " has the most)")
                + ", " + megabytes(connections * SharedMemory.CONNECTION_BYTES) + " for connections and "
                + megabytes(sessions * SharedMemory.SESSION_BYTES) + " for sessions"
                + loans.entrySet().stream()
                        .map(loan -> "; the clients of member " + loan.getKey() + " lower its data limit by "
                                + megabytes(loan.getValue()))
                        .collect(Collectors.joining());
    }

    static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MB", (double) bytes / (1 << 20));
    }
}
