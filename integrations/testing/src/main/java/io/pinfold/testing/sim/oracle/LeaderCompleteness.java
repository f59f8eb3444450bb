package io.pinfold.testing.sim.oracle;

import io.pinfold.server.storage.LogEntry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A leader has all entries that were committed in earlier epochs. A leader that is elected after a later epoch has
 * begun can commit nothing, and need not have what that epoch committed, however old it is. The model itself checks that committed entries
 * stay.
 */
final class LeaderCompleteness implements Invariant {
    /** The log of a member after its snapshot. */
    private static final class Log {
        final TreeMap<Long, LogEntry> entries = new TreeMap<>();
        long snapshotZxid;
        /** The last epoch that the member led. */
        long ledEpoch;
    }

    /** An entry, and the epoch of the leader that committed it. */
    private record Commit(LogEntry entry, long epoch) {}

    private final boolean isZooKeeper;
    private final Map<Integer, Log> logs = new HashMap<>();
    private final TreeMap<Long, Commit> committed = new TreeMap<>();

    /** @param isZooKeeper whether members copied a ZooKeeper ensemble; they may skip the beginning of an epoch, which changes nothing */
    LeaderCompleteness(boolean isZooKeeper) {
        this.isZooKeeper = isZooKeeper;
    }

    @Override
    public void onEvent(SimEvent event, History history) {
        if (event instanceof SimEvent.Committed one && history.newStep() != null) {
            committed.put(one.entry().zxid(), new Commit(one.entry(), log(one.member()).ledEpoch));
        } else if (event instanceof SimEvent.Appended appended) {
            log(appended.member()).entries.put(appended.entry().zxid(), appended.entry());
        } else if (event instanceof SimEvent.LogTruncated cut) {
            log(cut.member()).entries.tailMap(cut.zxid(), false).clear();
        } else if (event instanceof SimEvent.Restarted restarted) {
            log(restarted.member()).entries.tailMap(restarted.lastZxid(), false).clear();
        } else if (event instanceof SimEvent.SnapshotInstalled installed) {
            Log log = log(installed.member());
            log.entries.clear();
            log.snapshotZxid = installed.zxid();
        } else if (event instanceof SimEvent.LeadershipBegun led) {
            log(led.member()).ledEpoch = led.epoch();
            requireAll(led);
        }
    }

    private Log log(int member) {
        return logs.computeIfAbsent(member, m -> new Log());
    }

    private void requireAll(SimEvent.LeadershipBegun led) {
        Log log = log(led.member());
        long end = led.epoch() << 32;
        for (Commit commit : committed.tailMap(log.snapshotZxid, false).values()) {
            LogEntry entry = commit.entry();
            if (entry.zxid() >= end || commit.epoch() > led.epoch()) {
                return;
            }
            LogEntry own = log.entries.get(entry.zxid());
            if (own == null && isZooKeeper && entry.payload().length == 0) {
                continue;
            }
            if (own == null || !Arrays.equals(own.payload(), entry.payload())) {
                throw violation("member " + led.member() + " leads epoch " + led.epoch() + " without 0x"
                        + Long.toHexString(entry.zxid()) + ", which was committed");
            }
        }
    }
}
