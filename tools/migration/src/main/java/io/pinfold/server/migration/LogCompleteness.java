package io.pinfold.server.migration;

import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;

/**
 * Finds out whether the log files of a server lack changes. ZooKeeper numbers all changes of an epoch without a gap, and begins with 1 in the
 * next one. Names of files also tell which changes there were. Confined to one owner.
 */
final class LogCompleteness {
    private static final String CHECK = "whether the log has all changes";
    /** Pinfold counts seconds, and ZooKeeper elections. So only data that were Pinfold's once have such an epoch. */
    private static final long FIRST_EPOCH_OF_PINFOLD = 1L << 26;

    private final Checklist checks = new Checklist(CHECK);
    private String gap = "";
    private long last;

    /** Takes the next change of the log, and the last one before it. */
    void add(long before, long zxid) {
        last = Math.max(last, zxid);
        if (before < zxid && !follows(before, zxid) && gap.isEmpty()) {
            gap = String.format("between 0x%x and 0x%x", before, zxid);
        }
    }

    private static boolean follows(long before, long zxid) {
        long epoch = zxid >>> 32;
        boolean isFirst = epoch > before >>> 32 && ((int) zxid == 1 || epoch >= FIRST_EPOCH_OF_PINFOLD);
        return zxid == before + 1 || isFirst;
    }

    /** Notes that there is no log, and that none is needed: a server of Pinfold wrote the snapshot, and nobody used it since. */
    void isExport() {
        checks.good(CHECK);
    }

    /** Notes why a log file may have lost its end. */
    void endIsMissing(String reason) {
        checks.bad(CHECK, reason);
    }

    /**
     * Notes what follows from all changes.
     *
     * @param logs where they were
     * @param expected the last change that the names and the snapshots tell of
     * @param isProven whether the digest of the last change is that of the data
     */
    void end(Object logs, long expected, boolean isProven) {
        if (last == 0) {
            checks.bad(
                    CHECK,
                    "there is no transaction log in " + logs + "; specify the dataLogDir of ZooKeeper with --log-dir");
        } else if (last < expected) {
            checks.bad(CHECK, String.format("the log in %s ends with 0x%x, before 0x%x", logs, last, expected));
        } else if (!gap.isEmpty() && !isProven) {
            checks.bad(CHECK, "the log in " + logs + " lacks changes " + gap);
        } else {
            checks.good(CHECK);
        }
    }

    Verdict verdict() {
        return checks.verdict();
    }

    /** {@return whether a server of Pinfold made this change} */
    static boolean isOfPinfold(long zxid) {
        return zxid >>> 32 >= FIRST_EPOCH_OF_PINFOLD;
    }
}
