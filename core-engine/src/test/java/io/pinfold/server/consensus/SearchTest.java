package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the {@link NoveltySearch}. {@code -Dsearch.minutes=60} goes on for longer, and {@code -Dsearch.seed=N} picks other histories. */
class SearchTest {
    private static final long SEED = Long.getLong("search.seed", 0);
    private static final int HISTORIES = Integer.getInteger("search.histories", 1_000);
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("search.minutes", 0));
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(5);
    private static final int BATCH = 100;

    /** Its own seed keeps it from repeating the first histories of the longer search. */
    @Test
    @Tag("slow")
    void shortSearchFindsNoViolation() {
        search(SmallCluster.silent(ReplicaVersion.current()), false, ~SEED, BATCH, Duration.ZERO);
    }

    /** No consensus algorithm survives a voter that silently returns to an earlier state of its recorded directory. */
    @Test
    void originalDirectoryMayNotReturnAfterItsCopyWasUsed() {
        Trial trial = new Trial(new SmallCluster());
        String history =
                "members voters 1 2 3, transport, led-by-first, keep 3, crash 3, wipe 3, recover, crash 3, restore 3, crash 3";
        for (String command : history.split(", ", -1)) {
            assertTrue(trial.attempt(command), command);
        }

        assertFalse(trial.attempt("remount 3"));
    }

    @Test
    @Tag("slow")
    @Tag("tunable")
    void eachMajorityServesWithEverythingThatWasCommitted() {
        search(SmallCluster.silent(ReplicaVersion.current()), false, SEED, 2 * HISTORIES, DURATION);
    }

    @Test
    @Tag("long")
    @Tag("safety")
    @Tag("tunable")
    void releasedAndCurrentMembersWorkTogether() {
        ReplicaVersion current = ReplicaVersion.current();
        ReplicaVersion released = ReplicaBuilds.released();
        search(() -> new SmallCluster(current, () -> released, false), true, SEED, HISTORIES, DURATION);
    }

    private static void search(
            Supplier<SmallCluster> clusters, boolean isMixed, long seed, int histories, Duration duration) {
        NoveltySearch search = new NoveltySearch(clusters, isMixed, seed);
        long start = System.nanoTime();
        long cpuStart = cpuNanos();
        long reported = start;
        boolean isOver = false;
        while (!isOver) {
            Counterexample found = search.run(BATCH);
            if (found != null) {
                throw found.shrink(clusters).asFailure();
            }
            long now = System.nanoTime();
            isOver = search.histories() >= histories && now - start >= duration.toNanos();
            if (!duration.isZero() && (isOver || now - reported >= REPORT_INTERVAL.toNanos())) {
                reported = now;
                System.out.println(search.histories() + " histories without a violation in "
                        + Duration.ofNanos(now - start).toSeconds() + " s, with "
                        + Duration.ofNanos(cpuNanos() - cpuStart).toSeconds() + " s of CPU time");
            }
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
