package io.pinfold.simulator.recipes;

import io.pinfold.locks.format.RatePaths;
import io.pinfold.testing.sim.SimContext;
import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that no period has more permits of a rate limiter's empty name than the limit of the caller that
 * got the last of them. It reads only the times of the writes, and none of their data. Confined to the simulation thread.
 *
 * <p>A permit was decided by one of the writes that were committed during its call. Time is that of the leaders' clocks,
 * without their steps back, so a step forward counts as time that has passed.
 */
final class RateChecker {
    private static final String PROMISE = "rate";

    /**
     * Permits that were decided between two times.
     *
     * @param ended the number of writes when the call returned
     */
    private record Grant(long earliest, long latest, int ended, int permits, int limit) {}

    private record Version(long czxid, int version) {}

    private final SimContext context;
    private final String directory;
    private final String name;
    private final long period;
    private final Map<String, Version> versions = new HashMap<>();
    /** The time of each write of the log. */
    private final List<Long> writes = new ArrayList<>();

    private final List<Grant> grants = new ArrayList<>();
    private long lastMtime;
    private long time;

    RateChecker(SimContext context, String directory, long period) {
        this.context = context;
        this.directory = directory;
        this.name = RatePaths.name(directory, "");
        this.period = period;
        context.onCommit(this::noteWrites);
    }

    private void noteWrites() {
        var _ = isWritten(directory); // a sweep deletes logs by this time
        CommittedZnode logs = context.committed(name);
        if (logs != null && logs.children().stream().anyMatch(log -> isWritten(name + '/' + log))) {
            writes.add(time);
        }
    }

    /** {@return whether the last commit has written a znode} If so, the time advances to that write. */
    private boolean isWritten(String path) {
        CommittedZnode znode = context.committed(path);
        if (znode == null) {
            return false;
        }
        Version version = new Version(znode.czxid(), znode.version());
        if (version.equals(versions.put(path, version))) {
            return false;
        }
        time += Math.max(0, znode.mtime() - lastMtime);
        lastMtime = znode.mtime();
        return true;
    }

    /** {@return the number of writes so far, with which a call begins} */
    int writes() {
        return writes.size();
    }

    int grants() {
        return grants.size();
    }

    /**
     * Checks a call that has just got its permits, and began after so many writes. The permits of a higher limit count only if
     * they were certainly decided before this call.
     */
    void granted(String caller, int begun, int permits, int limit) {
        if (begun == writes.size()) {
            context.violated(PROMISE, caller + " got permits without a write during its call");
            return;
        }
        Grant latest = new Grant(writes.get(begun), writes.getLast(), writes.size(), permits, limit);
        grants.add(latest);
        List<Grant> recent = grants.stream()
                .filter(grant -> grant.earliest() >= latest.latest() - period)
                .filter(grant -> grant.limit() <= limit || grant.ended() <= begun)
                .toList();
        int sum = recent.stream().mapToInt(Grant::permits).sum();
        if (sum > limit) {
            context.violated(
                    PROMISE,
                    caller + " got the last of " + sum + " permits in one period, with a limit of " + limit + ": "
                            + recent);
        }
    }
}
