package io.pinfold.simulator;

import io.pinfold.testing.sim.EnsembleSetup;
import java.util.ArrayList;
import java.util.List;

/**
 * The plan of a run: the seed, the ensemble, and all faults. Immutable; can be converted to text and back.
 *
 * @param seed determines all other randomness
 * @param setup the ensemble
 * @param faults the faults
 */
public record FaultPlan(long seed, EnsembleSetup setup, List<Fault> faults) {
    private static final long HEAL_MILLIS = 14_000;
    /** The index of the callback delay; older plans end before it. */
    private static final int LATE_PLACE = 11;
    /** The index of the limit of a turn; older plans end before it. */
    private static final int TURN_LIMIT_INDEX = 12;

    /** Copies the list. */
    public FaultPlan {
        faults = List.copyOf(faults);
    }

    /** {@return the same plan with other faults} */
    public FaultPlan with(List<Fault> others) {
        return new FaultPlan(seed, setup, others);
    }

    /** {@return the time at which all faults end} */
    public long healMillis() {
        long last = faults.stream().mapToLong(Fault::atMillis).max().orElse(0);
        return Math.max(HEAL_MILLIS, last + 1000);
    }

    /** {@return whether a majority loses its disks, so that the ensemble may stop serving clients} */
    public boolean isDisaster() {
        return faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.DISASTER);
    }

    /** {@return the text for {@link #parse}} */
    public String text() {
        StringBuilder text = new StringBuilder();
        text.append("seed ").append(seed).append('\n');
        text.append("setup ")
                .append(setup.voters())
                .append(' ')
                .append(setup.spares())
                .append(' ')
                .append(setup.batchBytes())
                .append(' ')
                .append(setup.windowBytes())
                .append(' ')
                .append(setup.recentBytes())
                .append(' ')
                .append(setup.maxCounter())
                .append(' ')
                .append(setup.snapshotEvery())
                .append(' ')
                .append(setup.snapshotsKept())
                .append(' ')
                .append(setup.segmentBytes())
                .append(' ')
                .append(setup.driftPpm())
                .append(' ')
                .append(setup.lateMicros())
                .append(' ')
                .append(setup.turnLimit())
                .append('\n');
        faults.forEach(fault -> text.append(fault.line()).append('\n'));
        return text.toString();
    }

    /**
     * {@return the plan of a text}
     *
     * @param text the result of {@link #text}
     */
    public static FaultPlan parse(String text) {
        long seed = 0;
        EnsembleSetup setup = EnsembleSetup.of(3);
        List<Fault> faults = new ArrayList<>();
        for (String line : text.split("\n")) {
            String[] words = line.trim().split(" +");
            if (words[0].equals("seed")) {
                seed = Long.parseLong(words[1]);
            } else if (words[0].equals("setup")) {
                setup = setup(words);
            } else if (words[0].startsWith("at=")) {
                faults.add(Fault.parse(line));
            } else if (!words[0].isEmpty() && !words[0].startsWith("#")) {
                throw new IllegalArgumentException("The line does not belong to a plan: " + line);
            }
        }
        return new FaultPlan(seed, setup, faults);
    }

    private static EnsembleSetup setup(String[] words) {
        int[] numbers = new int[words.length];
        for (int i = 1; i < words.length; i++) {
            numbers[i] = i == 6 ? 0 : Integer.parseInt(words[i]);
        }
        return new EnsembleSetup(
                numbers[1],
                numbers[2],
                numbers[3],
                numbers[4],
                numbers[5],
                Long.parseLong(words[6]),
                numbers[7],
                numbers[8],
                numbers[9],
                numbers[10],
                words.length > LATE_PLACE ? numbers[LATE_PLACE] : 0,
                words.length > TURN_LIMIT_INDEX ? numbers[TURN_LIMIT_INDEX] : 0);
    }
}
