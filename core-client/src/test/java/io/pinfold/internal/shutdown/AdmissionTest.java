package io.pinfold.internal.shutdown;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.internal.shutdown.Admission.Caller;
import io.pinfold.internal.shutdown.Admission.Operation;
import io.pinfold.internal.shutdown.Admission.RecipeState;
import io.pinfold.internal.shutdown.Admission.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares every verdict with the table in this module's README. */
class AdmissionTest {
    /** The phases of each column after the first two, which are the operation and the closed recipe. */
    private static final List<List<Phase>> COLUMNS =
            List.of(List.of(Phase.GRACE), List.of(Phase.DRAINING), List.of(Phase.FINISHING, Phase.ENDING_TERMS));

    private static final String FROM_WORK = "`withLock` or any job, from work";

    private static final Map<String, Verdict> CELLS = Map.of(
            "Allowed", Verdict.START,
            "Waits", Verdict.WAIT,
            "Refused", Verdict.REFUSE);

    record Case(Operation operation, Caller caller) {
        String row() {
            boolean isWork = caller != Caller.OTHER;
            return switch (operation) {
                case HAND_OUT -> "A new handler or term";
                case LOCKED_WORK -> isWork ? FROM_WORK : "`withLock` or an ordinary job, from elsewhere";
                case AT_MOST_ONCE -> isWork ? FROM_WORK : "An at-most-once job, from elsewhere";
                case TAKE, TIMED_TAKE -> {
                    if (operation == Operation.TIMED_TAKE && caller == Caller.HANDLER) {
                        yield "A timed `take` from a handler";
                    }
                    yield isWork ? "Any other `take` from work" : "`take` from elsewhere";
                }
                case CALL -> "Other calls, such as `put`";
            };
        }

        /** The requests of an ordinary call fail by themselves. */
        Verdict verdictWhenStopped() {
            return operation == Operation.CALL ? Verdict.START : Verdict.REFUSE;
        }

        Verdict verdict(Phase phase, RecipeState recipe) {
            return Admission.decide(phase, recipe, caller, operation);
        }
    }

    static Stream<Case> cases() {
        return Stream.of(Operation.values())
                .flatMap(operation -> Stream.of(Caller.values()).map(caller -> new Case(operation, caller)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void manualHasEveryVerdict(Case tested) throws IOException {
        List<String> cells = cellsOf(tested.row());
        boolean survivesRecipe = cells.get(0).equals("Allowed");

        assertEquals(1 + COLUMNS.size(), cells.size());
        for (Phase phase : Phase.values()) {
            Verdict expected = phase.isStopped() ? tested.verdictWhenStopped() : verdictIn(cells, phase);
            assertEquals(expected, tested.verdict(phase, RecipeState.OPEN), phase + ", open recipe");
            assertEquals(
                    survivesRecipe ? expected : Verdict.REFUSE,
                    tested.verdict(phase, RecipeState.CLOSED),
                    phase + ", closed recipe");
            assertEquals(Verdict.REFUSE, tested.verdict(phase, RecipeState.RELEASED), phase + ", released recipe");
        }
    }

    /** Recipes rely on this when they do not look at a waiting or refused operation again. */
    @Test
    void laterPhaseNeverAllowsMore() {
        cases().forEach(tested -> {
            List<Verdict> verdicts = Stream.of(Phase.values())
                    .map(phase -> tested.verdict(phase, RecipeState.OPEN))
                    .toList();
            assertEquals(verdicts.stream().sorted().toList(), verdicts, tested.toString());
        });
    }

    private static Verdict verdictIn(List<String> cells, Phase phase) {
        if (phase == Phase.OPEN) {
            return Verdict.START;
        }
        int column = 0;
        while (!COLUMNS.get(column).contains(phase)) {
            column++;
        }
        return requireNonNull(CELLS.get(cells.get(1 + column)), cells.get(1 + column));
    }

    private static List<String> cellsOf(String row) throws IOException {
        String line = Files.readAllLines(Path.of("README.md")).stream()
                .filter(candidate -> candidate.startsWith("| " + row + " |"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The README has no row \"" + row + '"'));
        return Stream.of(line.split("\\|")).skip(2).map(String::strip).toList();
    }
}
