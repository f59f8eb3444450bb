package io.pinfold.simulator.liveness;

import static io.pinfold.testing.sim.SimCluster.MILLI;

import io.pinfold.testing.sim.Hardware;
import java.util.List;

/**
 * How long things may take on some hardware. Only the disks of the fastest majority count, because a slow minority must not slow
 * down the rest. All links count, because the leader and the clients can be anywhere.
 *
 * @param members all members
 * @param usable the members that run and can reach each other
 */
record Limits(Hardware hardware, List<Integer> members, List<Integer> usable) {
    private static final long SECOND = 1_000 * MILLI;
    private static final long ELECTION_TIMEOUT = 300 * MILLI;
    private static final int ELECTIONS_PER_MEMBER = 4;

    /** {@return how many elections the members may cause before their timeouts have backed off} */
    int electionsUntilBackoff() {
        return ELECTIONS_PER_MEMBER * usable.size();
    }

    /**
     * {@return how often recurring pauses may depose the same leader} Each member has its own timeout, which doubles until it exceeds
     * the pause. The last election can come at any time, because a pause that is about as long as the timeout only rarely exceeds it.
     */
    static int electionsToAdaptTo(long pauseNanos) {
        int elections = 1;
        while ((ELECTION_TIMEOUT << elections) < pauseNanos) {
            elections++;
        }
        return elections;
    }

    /** {@return the fsync time of the slowest member of the fastest majority} */
    long fsync() {
        return usable.stream().map(hardware::fsyncNanos).sorted().toList().get(members.size() / 2);
    }

    long slowestFsync() {
        return usable.stream().mapToLong(hardware::fsyncNanos).max().orElseThrow();
    }

    long roundTrip() {
        return members.stream()
                .flatMapToLong(one -> members.stream().mapToLong(other -> hardware.roundTripNanos(one, other)))
                .max()
                .orElseThrow();
    }

    /** {@return how long the narrowest link takes for so many bytes} */
    long transmit(long bytes) {
        return usable.stream()
                .flatMapToLong(one -> usable.stream().mapToLong(other -> hardware.transmitNanos(one, other, bytes)))
                .max()
                .orElseThrow();
    }

    /** A write is forwarded and replicated, and waits for the fsync before its own. */
    long write() {
        return SECOND / 5 + 3 * fsync() + 3 * roundTrip();
    }

    /** The additional time of the write that fills a log file: that file, the next one and the directory are forced. */
    long newLogFile() {
        return 3 * fsync() + fsync() / 2;
    }

    /** From the loss of a leader until the next one serves. A vote takes two fsyncs, and there may be a second election. */
    long election() {
        return 2 * SECOND + 9 * fsync() + 10 * roundTrip();
    }

    /** From the loss of a leader until a client has reconnected and written. */
    long recovery() {
        return election() + SECOND + 3 * write();
    }

    /** The first attempts of a client are short. */
    long connect() {
        return 2 * SECOND + 4 * write();
    }

    /** {@return the limits if a member cannot be part of the majority} */
    Limits without(int member) {
        return new Limits(
                hardware, members, usable.stream().filter(one -> one != member).toList());
    }

    /** {@return the limits if one more member turns out to be usable} */
    Limits with(int member) {
        return new Limits(
                hardware,
                members,
                members.stream()
                        .filter(one -> one == member || usable.contains(one))
                        .toList());
    }

    /**
     * {@return the time from a commit until each connected client of a member sees it} The member learns of the commit behind the
     * data in flight, which is at most 1 MiB and two messages.
     */
    long staleness(int member, long messageBytes) {
        long inFlight = members.stream()
                .mapToLong(other -> hardware.transmitNanos(other, member, (1 << 20) + 2 * messageBytes))
                .max()
                .orElseThrow();
        return 10 * SECOND + 15 * roundTrip() + inFlight;
    }

    /** {@return for how long a member keeps its clients although it lacks a committed write} */
    long toleratedLag(int member, int leader) {
        return 9 * SECOND + 12 * hardware.roundTripNanos(member, leader);
    }

    /** From the moment when the leader's disk hangs until it gives up the leadership. */
    long hungLeader() {
        return 7 * SECOND
                + 13 * members.stream().mapToLong(hardware::fsyncNanos).max().orElseThrow();
    }

    /**
     * {@return how long a member may take to copy the data and to get its vote} The numbers of fsyncs and of round trips do not
     * depend on the amount of data.
     */
    long catchUp(int member, int leader, long bytes) {
        return 3 * SECOND
                + hardware.transmitNanos(leader, member, bytes) * 5 / 4
                + 24 * roundTrip()
                + 16 * hardware.fsyncNanos(member)
                + 12 * Math.max(fsync(), hardware.fsyncNanos(leader));
    }

    /** {@return whether a leader should hand over, because a majority of other members has faster disks} */
    boolean isSlowLeader(int leader) {
        long faster = usable.stream()
                .filter(member -> 3 * hardware.fsyncNanos(member) < 2 * hardware.fsyncNanos(leader))
                .count();
        return faster > members.size() / 2;
    }
}
