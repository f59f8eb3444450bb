package io.pinfold.server.consensus;

import java.util.ArrayDeque;

/**
 * Detects that a member has not applied a write long after it learned that the write is committed. It is then <em>behind</em> until it has
 * applied every commit that it knows of. A commit is final, so this outlasts changes of the leader. Confined to its {@link Replica}.
 */
final class ReplicationLag {
    /** The lag is measured to this fraction of the limit, which bounds the number of marks. */
    private static final int MARKS = 100;

    private record Mark(long zxid, long knownSinceNanos) {}

    /** Some of the commits that are not applied yet, the oldest first. */
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    private long committedZxid;
    private boolean isBehind;

    /** A leader says that everything up to here is committed. */
    void onCommitted(long zxid) {
        committedZxid = Math.max(committedZxid, zxid);
    }

    /** Time went on. {@return whether the member has just fallen behind} */
    boolean advance(long now, long appliedZxid, long limitNanos) {
        if (appliedZxid >= committedZxid) {
            marks.clear();
            isBehind = false;
            return false;
        }
        if (isBehind) {
            return false;
        }
        while (!marks.isEmpty() && marks.getFirst().zxid <= appliedZxid) {
            marks.remove();
        }
        if (marks.isEmpty() || now - marks.getLast().knownSinceNanos >= limitNanos / MARKS) {
            marks.add(new Mark(committedZxid, now));
        }
        isBehind = now - marks.getFirst().knownSinceNanos > limitNanos;
        return isBehind;
    }

    boolean isBehind() {
        return isBehind;
    }
}
