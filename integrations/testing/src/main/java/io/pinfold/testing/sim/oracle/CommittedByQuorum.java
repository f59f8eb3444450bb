package io.pinfold.testing.sim.oracle;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * No member counts an entry as committed before a quorum has stored it durably. Whether a member still has it after a
 * restart is another invariant. An emptied or damaged disk cannot keep that one; its member remembers that it had more.
 */
final class CommittedByQuorum implements Invariant {
    private final Map<Integer, Long> kept = new HashMap<>();
    private final Map<Integer, Long> restartedNanos = new HashMap<>();
    /** The last committed membership. A takeover from ZooKeeper adds a second one until its first entry is committed. */
    private final List<ClusterMembership> memberships = new ArrayList<>();
    /** The memberships in any log, by zxid. */
    private final TreeMap<Long, ClusterMembership> appendedMemberships = new TreeMap<>();

    @Override
    public void onEvent(SimEvent event, History history) {
        if (event instanceof SimEvent.ClusterCreated founded) {
            memberships.add(founded.membership());
        } else if (event instanceof SimEvent.EntriesDurable one) {
            kept.merge(one.member(), one.zxid(), Math::max);
        } else if (event instanceof SimEvent.LogTruncated cut) {
            kept.computeIfPresent(cut.member(), (member, zxid) -> Math.min(zxid, cut.zxid()));
        } else if (event instanceof SimEvent.Restarted restarted) {
            restartedNanos.put(restarted.member(), restarted.atNanos());
        } else if (event instanceof SimEvent.SnapshotInstalled installed) {
            boolean atStart = restartedNanos.getOrDefault(installed.member(), -1L) == installed.atNanos();
            kept.merge(installed.member(), installed.zxid(), atStart ? Math::max : (before, now) -> now);
        } else if (event instanceof SimEvent.Appended appended) {
            note(appended.entry());
        } else if (event instanceof SimEvent.Committed committed && history.newStep() != null) {
            requireQuorum(committed);
        }
    }

    private void note(LogEntry entry) {
        if (!ClusterMembership.isMembership(entry.payload())) {
            return;
        }
        try {
            appendedMemberships.put(entry.zxid(), ClusterMembership.fromPayload(entry.payload()));
        } catch (MalformedFrameException e) {
            throw violation("a membership cannot be read: " + e.getMessage());
        }
    }

    /**
     * A leader counts by the last membership in its log, which is the committed one or follows the entry. Another invariant checks that
     * successive memberships fit together.
     */
    private void requireQuorum(SimEvent.Committed committed) {
        long zxid = committed.entry().zxid();
        note(committed.entry());
        ClusterMembership next = appendedMemberships.get(zxid);
        if (next != null && !memberships.isEmpty()) {
            memberships.clear();
            memberships.add(next);
        }
        boolean isDurable = Stream.concat(memberships.stream(), appendedMemberships.tailMap(zxid).values().stream())
                .anyMatch(membership -> Quorums.isQuorum(membership, member -> kept.getOrDefault(member, 0L) >= zxid));
        if (!isDurable && !memberships.isEmpty()) {
            throw violation("member " + committed.member() + " counts 0x" + Long.toHexString(zxid)
                    + " as committed while it is durable only on " + kept);
        }
    }
}
