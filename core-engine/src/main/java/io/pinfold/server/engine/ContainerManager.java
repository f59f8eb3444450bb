package io.pinfold.server.engine;

import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Znode;
import java.util.function.Predicate;

/**
 * Finds the znodes that the leader deletes by itself: containers without children, and znodes whose time to live has passed.
 * Checks a few znodes in each turn, so that requests do not wait, and limits the deletions per minute.
 *
 * <p>Unless the operator has set an interval or a rate, a round also begins early when many new znodes of these kinds have accumulated.
 * So a lock for each entity leaves no backlog. Confined to the node loop.
 */
final class ContainerManager {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** The number of znodes that are checked in one turn. */
    private static final int MOST_CHECKS = 2_000;
    /** The pause before the next check when nothing was found. */
    private static final long SHORT_PAUSE_MILLIS = 10;

    private static final long PAUSE_MILLIS = 100;
    /** The smallest growth that begins a round early. */
    private static final int MIN_GROWTH = 2_000;

    private final DataTree tree;
    private final Policy.Removal policy;
    /** The pause after removals, and how many there may be between two pauses. */
    private final long pauseMillis;

    private final int mostRemovals;
    /** The last znode that was checked; empty between two rounds. */
    private String position = "";

    private final boolean isAdaptive;
    /** The number of removable znodes at which a round begins early. It grows with the tree, so that the checks stay in proportion. */
    private int earlyRoundCount = MIN_GROWTH;

    private long nextNanos;

    ContainerManager(DataTree tree, Policy.Removal policy, long now) {
        this.tree = tree;
        this.policy = policy;
        Policy.Removal standard = Policy.DEFAULT.removal();
        this.isAdaptive =
                policy.intervalMillis() == standard.intervalMillis() && policy.perMinute() == standard.perMinute();
        this.pauseMillis = isAdaptive ? SHORT_PAUSE_MILLIS : Math.max(PAUSE_MILLIS, 60_000 / policy.perMinute());
        this.mostRemovals = (int) Math.max(1, policy.perMinute() * pauseMillis / 60_000);
        this.nextNanos = now + policy.intervalMillis() * NANOS_PER_MILLI;
    }

    /** {@return when {@link #run} has to be called next} */
    long nextDeadlineNanos() {
        return nextNanos;
    }

    /** Deletes nothing now, and checks again later. */
    void postpone(long now) {
        nextNanos = Math.max(nextNanos, now + PAUSE_MILLIS * NANOS_PER_MILLI);
    }

    /**
     * Checks the next few znodes if it is time.
     *
     * @param ages tells how long ago znodes were written
     * @param remove deletes a znode, if nothing of it is under way; says whether it did
     */
    void run(long now, Ages ages, Predicate<Znode> remove) {
        boolean isEarly = isAdaptive && position.isEmpty() && tree.removableCount() >= earlyRoundCount;
        if (now < nextNanos && !isEarly) {
            return;
        }
        int removed = 0;
        for (int checks = 0; checks < MOST_CHECKS && removed < mostRemovals; checks++) {
            Znode node = tree.nextRemovable(position);
            if (node == null) {
                position = "";
                int left = tree.removableCount() - removed;
                earlyRoundCount = left + Math.max(MIN_GROWTH, left / 4);
                nextNanos = now + policy.intervalMillis() * NANOS_PER_MILLI;
                return;
            }
            position = node.path();
            if (node.isDue(ages.idleMillis(node), policy.neverUsedMillis()) && remove.test(node)) {
                removed++;
            }
        }
        nextNanos = now + (removed == 0 ? SHORT_PAUSE_MILLIS : pauseMillis) * NANOS_PER_MILLI;
    }
}
