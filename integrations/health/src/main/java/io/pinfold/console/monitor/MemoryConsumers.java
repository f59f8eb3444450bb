package io.pinfold.console.monitor;

import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.LimitUse;
import io.pinfold.server.engine.SharedMemory;
import io.pinfold.server.tree.Limit;
import java.util.Comparator;
import java.util.Locale;
import java.util.Set;

/**
 * What uses the memory of a member, for the text of an alarm. Immutable.
 *
 * @param largestWatcher the session with the most watches; 0 if the watches are far from their limit
 * @param borrower the voter whose clients lower its data limit the most
 * @param loanBytes by how much they lower it
 */
record MemoryConsumers(
        long dataBytes,
        long watches,
        long connectionBytes,
        long sessions,
        long largestWatcher,
        int borrower,
        long loanBytes) {
    /** The limits that draw from the same memory. */
    static final Set<Limit> LIMITS = Set.of(Limit.DATA, Limit.WATCHES, Limit.CONNECTIONS, Limit.SESSIONS);

    /** Reads it on the node loop. */
    static MemoryConsumers of(EngineView view) {
        int borrower = view.membership().voters().stream()
                .max(Comparator.comparingLong(view::loanOf))
                .orElse(0);
        LimitUse watches = view.use(Limit.WATCHES);
        return new MemoryConsumers(
                view.dataSize(),
                watches.used(),
                view.connectionBytes(),
                view.sessions().size(),
                watches.used() >= watches.maximum() / 2 ? view.largestWatcher() : 0,
                borrower,
                view.loanOf(borrower));
    }

    /** {@return a clause for the end of a sentence, with the size of each consumer at this member and the largest loan} */
    String describe(int self) {
        return "; member " + self + " uses " + megabytes(dataBytes) + " for data, "
                + megabytes(watches * SharedMemory.WATCH_BYTES) + " for watches"
                + (largestWatcher == 0 ? "" : " (session 0x" + Long.toHexString(largestWatcher) + " has the most)")
                + ", " + megabytes(connectionBytes) + " for connections and "
                + megabytes(sessions * SharedMemory.SESSION_BYTES) + " for sessions"
                + (loanBytes == 0
                        ? ""
                        : "; the clients of member " + borrower + " lower its data limit by " + megabytes(loanBytes));
    }

    static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f MB", (double) bytes / (1 << 20));
    }
}
