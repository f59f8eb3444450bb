package io.pinfold.testing.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The lasting speeds of the disks and of the links between the members. With these, each fsync takes its time, and so does each
 * byte on a link. Confined to the simulation thread.
 */
public final class Hardware {
    /** The default {@code minSessionTimeout} of a server. */
    public static final int DEFAULT_MIN_SESSION_MILLIS = 4_000;

    private static final long FAST_NANOS = 100_000;
    private static final int FAST_MEGABITS = 10_000;

    private record Way(int from, int to) {
        static Way between(int one, int other) {
            return new Way(Math.min(one, other), Math.max(one, other));
        }
    }

    private final Map<Integer, Long> fsyncs = new HashMap<>();
    private final Map<Way, Long> roundTrips = new HashMap<>();
    private final Map<Way, Integer> bandwidths = new HashMap<>();
    /** When each direction of a link has transmitted everything that it was given. */
    private final Map<Way, Long> busyUntil = new HashMap<>();

    private final Set<Integer> hungDisks = new HashSet<>();
    private long stalledUntil;
    private int minSessionMillis = DEFAULT_MIN_SESSION_MILLIS;

    /** Creates hardware on which everything is fast. */
    public Hardware() {}

    /** Sets how long each fsync of a member takes. */
    public void setFsync(int member, long nanos) {
        fsyncs.put(member, nanos);
    }

    /** Sets the round-trip time between two members. */
    public void setRoundTrip(int one, int other, long nanos) {
        roundTrips.put(Way.between(one, other), nanos);
    }

    /** Sets the bandwidth between two members in Mbit/s, for each direction. */
    public void setBandwidth(int one, int other, int megabits) {
        bandwidths.put(Way.between(one, other), megabits);
    }

    /** Sets the {@code minSessionTimeout} of the members that start from now on. */
    public void setMinSessionMillis(int millis) {
        minSessionMillis = millis;
    }

    int minSessionMillis() {
        return minSessionMillis;
    }

    /** Lets no fsync of any member return before this time. */
    public void stallDisksUntil(long nanos) {
        stalledUntil = nanos;
    }

    /** Lets no fsync of a member return until {@link #resumeDisk}. */
    public void hangDisk(int member) {
        hungDisks.add(member);
    }

    /** Lets the fsyncs of a member return again. */
    public void resumeDisk(int member) {
        hungDisks.remove(member);
    }

    boolean isDiskHung(int member) {
        return hungDisks.contains(member);
    }

    /** {@return how long each fsync of a member takes} */
    public long fsyncNanos(int member) {
        return fsyncs.getOrDefault(member, FAST_NANOS);
    }

    /** {@return the round-trip time between two members} */
    public long roundTripNanos(int one, int other) {
        return one == other ? 0 : roundTrips.getOrDefault(Way.between(one, other), FAST_NANOS);
    }

    /** {@return how long an idle link takes to transmit so many bytes} */
    public long transmitNanos(int from, int to, long bytes) {
        return from == to ? 0 : bytes * 8_000 / bandwidths.getOrDefault(Way.between(from, to), FAST_MEGABITS);
    }

    /** {@return how long so many fsyncs take that begin now} */
    long syncNanos(int member, int count, long now) {
        return Math.max(0, stalledUntil - now) + count * fsyncNanos(member);
    }

    /** Queues bytes behind those that a link still transmits. {@return the time until the last of them arrives} */
    long transmit(int from, int to, int bytes, long now) {
        Way way = new Way(from, to);
        long sent = Math.max(now, busyUntil.getOrDefault(way, 0L)) + transmitNanos(from, to, bytes);
        busyUntil.put(way, sent);
        return sent - now + roundTripNanos(from, to) / 2;
    }
}
