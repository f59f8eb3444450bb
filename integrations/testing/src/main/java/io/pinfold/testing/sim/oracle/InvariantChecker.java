package io.pinfold.testing.sim.oracle;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks all invariants, and throws a {@link Violation} as soon as one is violated. Confined to the simulation thread.
 */
public final class InvariantChecker {
    private static final int REMEMBERED_STATES = 2048;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final History history;
    private final List<Invariant> invariants;
    private long lastStamp;
    /** The smallest difference between a leader's time stamp and simulated time. */
    private long slowestOffset = Long.MAX_VALUE / 2;

    private long fastestOffset = Long.MIN_VALUE;
    /** The first violation; the code that caught it may have ignored it. */
    private @Nullable Violation first;

    /**
     * Creates a checker.
     *
     * @param history the shared history
     * @param invariants the invariants, in the order of their checks
     */
    InvariantChecker(History history, List<Invariant> invariants) {
        this.history = history;
        this.invariants = List.copyOf(invariants);
    }

    /**
     * {@return a checker for all invariants}
     *
     * @param timing the limits for the expiry of sessions
     * @param isZooKeeper whether a ZooKeeper ensemble decides, which promises less
     */
    public static InvariantChecker all(Timing timing, boolean isZooKeeper) {
        List<Invariant> all = new ArrayList<>();
        all.add(new ElectionSafety());
        if (!isZooKeeper) { // members that follow one never compare their logs, and may skip the beginning of an epoch
            all.add(new LogMatching());
        }
        all.add(new LeaderCompleteness(isZooKeeper));
        all.add(new CommittedByQuorum());
        all.add(new DurableBeforeAck());
        all.add(new NoUncommittedExposure());
        all.add(new MonotoneZxid());
        all.add(new FifoClientOrder(!isZooKeeper));
        all.add(new ExactlyOnce());
        all.add(new GuardedOnce());
        all.add(new LinearizableWrites());
        all.add(new ReadIsStateAtZxid());
        all.add(new SyncFreshness());
        all.add(new WatchBeforeRead());
        all.add(new EphemeralExactlyOnce());
        if (!isZooKeeper) {
            all.add(new EndedSessionStaysEnded());
        }
        all.add(new SessionTiming(timing));
        all.add(new SequenceNumbers());
        all.add(new TreeDigest());
        all.add(new MembershipQuorums());
        all.add(new ResourceBounds());
        all.add(new MutualExclusion());
        all.add(new SnapshotsMatchStates());
        return new InvariantChecker(new History(REMEMBERED_STATES), all);
    }

    /**
     * Processes an event.
     *
     * @param event the event
     */
    public void onEvent(SimEvent event) {
        requireNone();
        try {
            if (event instanceof SimEvent.GuaranteeViolated broken) {
                throw new Violation(broken.promise(), broken.what());
            }
            history.onEvent(event);
            if (history.newStep() != null) {
                readClock(event.atNanos());
            }
            for (Invariant invariant : invariants) {
                invariant.onEvent(event, history);
            }
        } catch (Violation violation) {
            first = violation;
            throw violation;
        }
    }

    /**
     * Throws the first violation again, if there was one: futures of clients swallow the exceptions of their callbacks.
     */
    public void requireNone() {
        if (first != null) {
            throw first;
        }
    }

    /**
     * Checks the end of the run, after all faults have ended.
     *
     * @param atNanos the simulated time
     */
    public void end(long atNanos) {
        requireNone();
        for (Invariant invariant : invariants) {
            invariant.end(atNanos, history);
        }
    }

    /**
     * {@return a znode in the latest committed state, or null if there is none}
     *
     * @param path the znode
     */
    public @Nullable CommittedZnode committed(String path) {
        ModelNode node = history.model().last().node(path);
        return node == null ? null : CommittedZnode.of(node);
    }

    /**
     * {@return the earliest time that the clock of any leader so far showed, or would show now}
     *
     * @param atNanos the simulated time
     */
    public long slowestMillis(long atNanos) {
        return slowestOffset + atNanos / NANOS_PER_MILLI;
    }

    /** {@return by how much the clocks of the leaders so far have differed, including their jumps} */
    public long clockSpreadMillis() {
        return lastStamp == 0 ? 0 : fastestOffset - slowestOffset;
    }

    private void readClock(long atNanos) {
        long stamp = history.model().last().timeMillis;
        if (stamp != 0 && stamp != lastStamp) { // some entries contain no transaction
            lastStamp = stamp;
            slowestOffset = Math.min(slowestOffset, stamp - atNanos / NANOS_PER_MILLI);
            fastestOffset = Math.max(fastestOffset, stamp - atNanos / NANOS_PER_MILLI);
        }
    }

    /** {@return the last committed zxid} */
    public long lastZxid() {
        return history.model().lastZxid();
    }
}
