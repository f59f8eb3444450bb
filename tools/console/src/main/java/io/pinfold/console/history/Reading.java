package io.pinfold.console.history;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.Histogram;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.server.engine.stats.LeaderPeriod;
import java.util.List;

/**
 * What the history needs to know of a member at one moment. Nobody changes it.
 *
 * @param nanos the time on the engine's clock
 * @param millis the same by the clock of the machine
 * @param isCopy whether it follows a ZooKeeper ensemble, and has not taken over
 * @param linked the members that this one is connected to
 * @param dataPercent the share of the data limit that is in use
 * @param transactions how many were applied since the start
 * @param reads how many requests were answered since the start, without writes
 * @param writeMicros the latencies of all writes since the start
 */
record Reading(
        long nanos,
        long millis,
        boolean isUpToDate,
        boolean isCopy,
        int leader,
        List<LeaderPeriod> leaderships,
        List<ClusterMember> members,
        List<Integer> linked,
        int sessions,
        double dataPercent,
        long transactions,
        long reads,
        Histogram writeMicros) {
    /** On the node loop. */
    static Reading of(EngineView view, long nowNanos) {
        List<ClusterMember> members = view.membership().members();
        return new Reading(
                nowNanos,
                System.currentTimeMillis(),
                view.upToDate(),
                view.followsZooKeeper(),
                view.status().leader(),
                view.leaderships(),
                members,
                members.stream().map(ClusterMember::id).filter(view::isLinked).toList(),
                view.sessions().size(),
                100.0 * (double) view.dataSize() / (double) Math.max(1, view.dataLimit()),
                view.latencies().committed(),
                view.latencies().times(Latencies.Timer.READ).getTotalCount(),
                view.latencies().times(Latencies.Timer.UPDATE).copy());
    }

    /** {@return the rates and the latency since an earlier reading} */
    Point since(Reading earlier) {
        Point point = new Point();
        double seconds = (nanos - earlier.nanos) / 1e9;
        if (seconds <= 0) {
            return point;
        }
        point.add(Measure.READS, (reads - earlier.reads) / seconds);
        if (isUpToDate && earlier.isUpToDate) { // to catch up is not to write
            point.add(Measure.WRITES, (transactions - earlier.transactions) / seconds);
        }
        if (writeMicros.getTotalCount() > earlier.writeMicros.getTotalCount()) {
            Histogram recent = writeMicros.since(earlier.writeMicros);
            point.add(Measure.LATENCY, recent.getValueAtPercentile(99) / 1e3);
        }
        return point;
    }
}
