package io.pinfold.server.consensus;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A random search that prefers situations which it has seldom seen. It keeps the shortest history that has led to each feature of a
 * {@link Situation}. Each round repeats the history of a rare feature, continues it with {@link RandomSteps}, and ends with a {@link
 * LivenessProbe}. Later rounds continue from before the probe, so liveness is probed in the middle of histories, too. The same seed
 * gives the same histories.
 */
final class NoveltySearch {
    private static final int MAX_LENGTH = 400;
    /** The archive is cleared at this size, which limits the memory and varies the beginnings of histories. */
    private static final int MAX_CELLS = 300_000;

    private static final int TOURNAMENT = 8;

    private static final class Cell {
        Trial.Path path;
        /** The number of rounds that reached this feature or started from it. */
        int visits;

        long lastRound;

        /** Grows with the time that it takes to repeat the path. */
        int effort;

        Cell(Trial.Path path, int effort) {
            this.path = path;
            this.effort = effort;
        }
    }

    private final Supplier<SmallCluster> clusters;
    private final boolean isMixed;
    private final SplittableRandom random;
    private final Map<Long, Cell> archive = new HashMap<>();
    private final List<Cell> cells = new ArrayList<>();
    private long histories;

    /** @param isMixed whether members begin with the released version, and are upgraded one by one */
    NoveltySearch(Supplier<SmallCluster> clusters, boolean isMixed, long seed) {
        this.clusters = clusters;
        this.isMixed = isMixed;
        this.random = new SplittableRandom(seed);
    }

    long histories() {
        return histories;
    }

    /** Plays up to so many more histories. {@return the first that fails, or null} */
    @Nullable
    Counterexample run(long count) {
        for (long i = 0; i < count; i++) {
            histories++;
            Trial trial = new Trial(clusters.get());
            try {
                play(trial);
            } catch (Violation violation) {
                return new Counterexample(violation, trial.path().commands());
            }
        }
        return null;
    }

    private void play(Trial trial) {
        if (cells.size() > MAX_CELLS) {
            archive.clear();
            cells.clear();
        }
        RandomSteps steps = new RandomSteps(trial, random, () -> record(trial));
        if (cells.isEmpty() || random.nextInt(20) == 0) {
            steps.begin(isMixed);
        } else {
            trial.replay(rareCell().path);
        }
        steps.proceed();
        steps.probe();
    }

    private Cell rareCell() {
        Cell best = cells.get(random.nextInt(cells.size()));
        for (int i = 1; i < TOURNAMENT; i++) {
            Cell cell = cells.get(random.nextInt(cells.size()));
            if (cost(cell) < cost(best)) {
                best = cell;
            }
        }
        best.visits++;
        return best;
    }

    private static long cost(Cell cell) {
        return (cell.visits + 1L) * cell.effort;
    }

    private void record(Trial trial) {
        Trial.Path path = trial.path();
        if (path.length() > MAX_LENGTH || trial.cluster.installed().isEmpty()) {
            return;
        }
        int size = trial.cluster.installed().size();
        int effort = (20 + path.length()) * size * size;
        for (long feature : Situation.features(trial.cluster)) {
            Cell cell = archive.get(feature);
            if (cell == null) {
                cell = new Cell(path, effort);
                archive.put(feature, cell);
                cells.add(cell);
            } else if (effort < cell.effort) {
                cell.path = path;
                cell.effort = effort;
            }
            if (cell.lastRound != histories) {
                cell.lastRound = histories;
                cell.visits++;
            }
        }
    }
}
