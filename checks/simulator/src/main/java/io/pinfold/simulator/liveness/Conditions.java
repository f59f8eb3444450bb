package io.pinfold.simulator.liveness;

import static io.pinfold.testing.sim.SimCluster.MILLI;

import io.pinfold.testing.sim.Hardware;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * The lasting conditions of one run. Immutable.
 *
 * @param fsyncMicros the fsync time of each member, in the order of their server IDs
 * @param isSlowFromStart whether the ensemble is founded on the slow disks; otherwise they become slow later
 * @param minSessionMillis the {@code minSessionTimeout} of the members
 */
record Conditions(
        Incident incident,
        Complication complication,
        List<Integer> fsyncMicros,
        List<Link> links,
        boolean isSlowFromStart,
        int minSessionMillis) {
    private static final int[] FSYNC_MICROS = {100, 2_000, 20_000, 150_000, 300_000, 500_000, 1_200_000, 2_000_000};
    private static final int[] ROUND_TRIP_MILLIS = {0, 0, 1, 30, 100, 200, 300, 600};
    private static final int[] MEGABITS = {10, 10, 100, 1_000};

    record Link(int one, int other, int roundTripMillis, int megabits) {
        @Override
        public String toString() {
            return one + "-" + other + " " + roundTripMillis + " ms " + megabits + " Mbit/s";
        }
    }

    @SuppressWarnings("EnumOrdinal") // successive seeds take the incidents and their complications in turn
    static Conditions of(long seed) {
        Incident incident = Incident.values()[Math.floorMod(seed, Incident.values().length)];
        int round = Math.floorMod(seed / Incident.values().length, Complication.values().length);
        return of(seed, incident, incident.needsCatchUp() ? Complication.NONE : Complication.values()[round]);
    }

    /** {@return these incidents on the hardware of a seed} */
    static Conditions of(long seed, Incident incident, Complication complication) {
        SplittableRandom random = new SplittableRandom(seed);
        int voters = random.nextInt(4) == 0 ? 5 : 3;
        IntSupplier fsyncs = choices(random, FSYNC_MICROS);
        IntSupplier roundTrips = choices(random, ROUND_TRIP_MILLIS);
        IntSupplier bandwidths = choices(random, MEGABITS);
        List<Link> links = new ArrayList<>();
        for (int one = 1; one <= voters; one++) {
            for (int other = one + 1; other <= voters; other++) {
                links.add(new Link(one, other, roundTrips.getAsInt(), bandwidths.getAsInt()));
            }
        }
        return new Conditions(
                incident,
                complication,
                IntStream.generate(fsyncs).limit(voters).boxed().toList(),
                links,
                !incident.needsCatchUp() && random.nextInt(4) == 0,
                Hardware.DEFAULT_MIN_SESSION_MILLIS);
    }

    /** {@return a source that gives the same value each time, or a new one each time} */
    private static IntSupplier choices(SplittableRandom random, int[] values) {
        IntSupplier any = () -> values[random.nextInt(values.length)];
        int same = any.getAsInt();
        return random.nextInt(3) == 0 ? () -> same : any;
    }

    int voters() {
        return fsyncMicros.size();
    }

    /** Distances are there from the start, because a sudden change would be a silence that justifies an election. */
    void applyDistances(Hardware hardware) {
        links.forEach(link -> hardware.setRoundTrip(link.one, link.other, link.roundTripMillis * MILLI));
    }

    void applyThrottles(Hardware hardware) {
        links.forEach(link -> hardware.setBandwidth(link.one, link.other, link.megabits));
        for (int member = 1; member <= voters(); member++) {
            hardware.setFsync(member, fsyncMicros.get(member - 1) * 1_000L);
        }
    }

    @Override
    public String toString() {
        return incident + " with " + complication + ", fsync in microseconds " + fsyncMicros
                + (isSlowFromStart ? " from the start" : "") + ", links " + links;
    }
}
