package io.pinfold.server.engine.stats;

import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long an fsync of this member takes, from the commands for the disk and their results. The disk works on one command at
 * a time, so each takes from the previous result until its own. Confined to the node loop.
 */
public final class FsyncTimer {
    /** An older measurement says nothing about an idle disk. */
    private static final long VALID_NANOS = 30_000_000_000L;

    private final RecentDurations fsyncs = new RecentDurations();
    /** The last timed command, until the disk has completed it. */
    private @Nullable DiskCommand awaited;
    /** When the disk began with its present command, or completed its last one. */
    private long sinceNanos;

    public void onCommand(DiskCommand command, long now) {
        if (command instanceof DiskCommand.Append
                || command instanceof DiskCommand.SaveVote
                || command instanceof DiskCommand.JoinCluster) {
            sinceNanos = awaited == null ? now : sinceNanos;
            awaited = command;
        }
    }

    public void onResult(DiskResult result, long now) {
        if (result instanceof DiskResult.Forced forced) {
            measured(1, awaited instanceof DiskCommand.Append append && append.lastZxid() <= forced.zxid(), now);
        } else if (result instanceof DiskResult.VoteSaved saved) {
            measured(
                    DiskCommand.METADATA_FSYNCS,
                    awaited instanceof DiskCommand.SaveVote vote && vote.epoch() == saved.epoch(),
                    now);
        } else if (result instanceof DiskResult.ClusterJoined) {
            measured(DiskCommand.METADATA_FSYNCS, awaited instanceof DiskCommand.JoinCluster, now);
        } else if (awaited != null) {
            sinceNanos = now;
        }
    }

    private void measured(int count, boolean isLast, long now) {
        if (awaited != null) {
            fsyncs.add((now - sinceNanos) / count);
            sinceNanos = now;
            awaited = isLast ? null : awaited;
        }
    }

    /** {@return how long the last fsyncs took; 0 before the first} */
    public long typicalNanos() {
        return fsyncs.median();
    }

    /** {@return what operators are told: the time that each of the last fsyncs took, or for how long the present one has hung} */
    public long reportedNanos(long now) {
        long elapsed = now - sinceNanos;
        if (awaited == null) {
            return elapsed < VALID_NANOS ? fsyncs.min() : 0;
        }
        return elapsed > 4 * fsyncs.min() && elapsed > Speeds.STALL_NANOS ? elapsed : fsyncs.min();
    }
}
