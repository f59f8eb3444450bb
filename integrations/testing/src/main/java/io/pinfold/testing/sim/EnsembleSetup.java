package io.pinfold.testing.sim;

/**
 * The size and the limits of a simulated ensemble; small limits make rare states likely. Immutable.
 *
 * @param voters the number of initial voters
 * @param spares the number of further members, which are not part of the initial membership
 * @param batchBytes the maximum bytes of entries in one message between members
 * @param windowBytes the maximum bytes of entries under way to one member
 * @param recentBytes the maximum bytes of entries that a leader keeps in memory
 * @param maxCounter the maximum number of transactions in one epoch
 * @param snapshotEvery the number of transactions between two snapshots
 * @param snapshotsKept the number of snapshots that are kept
 * @param segmentBytes the size of a log file
 * @param driftPpm the maximum difference in speed between a member's clock and simulated time, in millionths
 * @param lateMicros the longest delay of a client's callback until it gets a thread of its process, in microseconds; 0
 *     for no delays
 * @param turnLimit the number of sessions that a member checks in one turn, and of events after which it pauses; 0 for a
 *     server's limits, which no simulated run reaches
 */
public record EnsembleSetup(
        int voters,
        int spares,
        int batchBytes,
        int windowBytes,
        int recentBytes,
        long maxCounter,
        int snapshotEvery,
        int snapshotsKept,
        int segmentBytes,
        int driftPpm,
        int lateMicros,
        int turnLimit) {
    /** Creates a setup whose members have a server's limits of a turn. */
    public EnsembleSetup(
            int voters,
            int spares,
            int batchBytes,
            int windowBytes,
            int recentBytes,
            long maxCounter,
            int snapshotEvery,
            int snapshotsKept,
            int segmentBytes,
            int driftPpm,
            int lateMicros) {
        this(
                voters,
                spares,
                batchBytes,
                windowBytes,
                recentBytes,
                maxCounter,
                snapshotEvery,
                snapshotsKept,
                segmentBytes,
                driftPpm,
                lateMicros,
                0);
    }

    /** {@return an ensemble with ordinary limits} */
    public static EnsembleSetup of(int voters) {
        return new EnsembleSetup(voters, 0, 4000, 20_000, 20_000, 3L << 30, 100, 2, 32 << 10, 500, 0);
    }

    /** {@return the same setup with three voters and two spare members} */
    public EnsembleSetup withThreeAndTwo() {
        return with(3, 2, lateMicros, turnLimit);
    }

    /**
     * {@return the same setup with another number of spare members}
     *
     * @param count the number of spare members
     */
    public EnsembleSetup withSpares(int count) {
        return with(voters, count, lateMicros, turnLimit);
    }

    /** {@return the same setup without delays of clients' callbacks} */
    public EnsembleSetup punctual() {
        return with(voters, spares, 0, turnLimit);
    }

    /**
     * {@return the same setup with the limit of a turn that a seed draws} A third of the seeds get 1, 2 or 4.
     *
     * @param seed the seed of the run
     */
    public EnsembleSetup withTurnLimitOf(long seed) {
        int drawn = (int) Long.remainderUnsigned(SimCluster.mix(seed, "turn", 0), 9);
        return with(voters, spares, lateMicros, drawn < 3 ? 1 << drawn : 0);
    }

    private EnsembleSetup with(int newVoters, int newSpares, int newLateMicros, int newTurnLimit) {
        return new EnsembleSetup(
                newVoters,
                newSpares,
                batchBytes,
                windowBytes,
                recentBytes,
                maxCounter,
                snapshotEvery,
                snapshotsKept,
                segmentBytes,
                driftPpm,
                newLateMicros,
                newTurnLimit);
    }

    public int members() {
        return voters + spares;
    }
}
