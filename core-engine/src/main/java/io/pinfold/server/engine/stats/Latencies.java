package io.pinfold.server.engine.stats;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Latency statistics since the start of the member, in microseconds. The engine's clock stands still within a turn, so an
 * immediate answer counts as 0. Confined to the node loop.
 */
public final class Latencies {
    private static final long LONGEST_MICROS = 600_000_000;
    private static final int NANOS_PER_MICRO = 1000;
    private static final long WINDOW_NANOS = 300_000_000_000L;

    /** What is timed. */
    public enum Timer {
        /** From the arrival of a read to its answer. */
        READ,
        /** From the arrival of a change to its answer. */
        UPDATE,
        /** Entries wait for the disk thread. */
        QUEUE,
        /** Writing entries and calling fsync. */
        FORCE,
        /** From a leader's proposal to its commit. */
        QUORUM,
        /** Applying a transaction to the tree and queueing the watch events. */
        APPLY,
        /** A turn of the node loop. */
        TURN,
        /** From the loss of a leader until the next one is known. */
        ELECTION,
        /** Writing a snapshot. */
        SNAPSHOT
    }

    /** What is counted. */
    public enum Event {
        /** This member expired a session as the leader. */
        SESSION_EXPIRED,
        /** A client wanted to continue its session here. */
        SESSION_CONTINUED,
        /** Another member asked this leader whether a client may continue its session. */
        SESSION_CONTINUED_ELSEWHERE,
        /** A connection was refused because of a limit. */
        CONNECTION_REJECTED,
        /** This member began to look for a leader. */
        LEADER_SEARCH
    }

    private final Map<Timer, Histogram> times = new EnumMap<>(Timer.class);
    private final Map<Event, Long> counts = new EnumMap<>(Event.class);

    /** Copies of the histograms from the beginning of the previous window and of the current one; none before the start. */
    private Map<Timer, Histogram> beforePrevious = Map.of();

    private Map<Timer, Histogram> beforeCurrent = Map.of();
    private long windowStartNanos;
    private LongSupplier clock = () -> 0;
    private final EntryWaits underWay = new EntryWaits();
    private final LongConsumer quorumWaited = nanos -> record(Timer.QUORUM, nanos);
    private long lastProposed;
    private long proposed;
    private long committed;
    /** Since when this member knows no leader; -1 while it knows one. */
    private long searchingSinceNanos = -1;

    private final SizeStats proposals = new SizeStats();
    private long leadingSinceNanos = -1;

    public Latencies() {
        for (Timer timer : Timer.values()) {
            times.put(timer, new Histogram(LONGEST_MICROS));
        }
    }

    /** {@return the durations that were recorded} */
    public Histogram times(Timer timer) {
        return times.get(timer);
    }

    /** {@return the durations of the last five to ten minutes, so that quantiles show the present} */
    public Histogram recentTimes(Timer timer) {
        Histogram before = beforePrevious.get(timer);
        return before == null ? times(timer) : times(timer).since(before);
    }

    public void advance(long nowNanos) {
        if (nowNanos - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            beforePrevious = beforeCurrent;
            Map<Timer, Histogram> copies = new EnumMap<>(Timer.class);
            times.forEach((timer, histogram) -> copies.put(timer, histogram.copy()));
            beforeCurrent = copies;
        }
    }

    /** Records one duration. */
    public void record(Timer timer, long nanos) {
        times(timer).recordValue(nanos / NANOS_PER_MICRO);
    }

    /** {@return how often something happened} */
    public long count(Event event) {
        return counts.getOrDefault(event, 0L);
    }

    /** Counts one event. */
    public void increment(Event event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** The proposals of one turn count as one. */
    public void proposed(long lastZxid, long nowNanos) {
        leadingSinceNanos = leadingSinceNanos < 0 ? nowNanos : leadingSinceNanos;
        if (lastZxid > lastProposed) {
            proposed += lastProposed >>> 32 == lastZxid >>> 32 ? lastZxid - lastProposed : 1;
            lastProposed = lastZxid;
            underWay.begin(lastZxid, nowNanos);
        }
    }

    public void committed(long zxid, int bytes, long nowNanos) {
        committed++;
        if (leadingSinceNanos >= 0 && bytes > 0) { // the first entry of an epoch is empty, and does not count
            proposals.add(bytes);
        }
        underWay.end(zxid, nowNanos, quorumWaited);
    }

    /** This member may have found a leader, or lost it. */
    public void leader(boolean known, long nowNanos) {
        if (known && searchingSinceNanos >= 0) {
            record(Timer.ELECTION, nowNanos - searchingSinceNanos);
            searchingSinceNanos = -1;
        } else if (!known && searchingSinceNanos < 0) {
            increment(Event.LEADER_SEARCH);
            searchingSinceNanos = nowNanos;
        }
    }

    public void noLeader() {
        underWay.clear();
        lastProposed = 0;
        leadingSinceNanos = -1;
    }

    /** Sets a clock that advances within a turn. It is for statistics only. */
    public void measureWith(LongSupplier nanoClock) {
        clock = nanoClock;
    }

    public long tick() {
        return clock.getAsLong();
    }

    public void applied(long begunNanos) {
        record(Timer.APPLY, clock.getAsLong() - begunNanos);
    }

    /** {@return the number of entries that this member proposed as the leader} */
    public long proposed() {
        return proposed;
    }

    /** {@return the sizes of the entries that were committed while it led} */
    public SizeStats proposals() {
        return proposals;
    }

    /**
     * {@return for how long this member has led, in nanoseconds; 0 if it does not}
     *
     * @param nowNanos the time on the engine's clock
     */
    public long leadingNanos(long nowNanos) {
        return leadingSinceNanos < 0 ? 0 : nowNanos - leadingSinceNanos;
    }

    /** {@return the number of entries that this member applied} */
    public long committed() {
        return committed;
    }

    /** {@return a percentile of the time of the recent fsyncs of the log, in milliseconds; 0 if there were none} */
    public double forceMillis(double percentile) {
        Histogram forces = recentTimes(Timer.FORCE);
        return forces.getTotalCount() == 0
                ? 0
                : forces.getValueAtPercentile(percentile) * (double) NANOS_PER_MICRO / 1_000_000;
    }
}
