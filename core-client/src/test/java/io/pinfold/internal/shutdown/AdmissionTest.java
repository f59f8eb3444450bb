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

/** Compares every verdict with the table in the manual. */
class AdmissionTest {
    /** The phases of each column after the first two, which are the operation and the closed recipe. */
    private static final List<List<Phase>> COLUMNS = List.of(
            List.of(Phase.GRACE),
            List.of(Phase.DRAINING),
            List.of(Phase.FINISHING, Phase.ENDING_TERMS),
            List.of(Phase.STOPPING, Phase.CLOSED));

    private static final Map<String, Verdict> CELLS = Map.of(
            "Allowed", Verdict.START,
            "Requests fail", Verdict.START,
            "Waits", Verdict.WAIT,
            "Refused", Verdict.REFUSE);

    record Case(Operation operation, Caller caller) {
        String row() {
            return switch (operation) {
                case HAND_OUT -> "A recipe starts a handler or a term";
                case LOCKED_WORK ->
                    "`withLock` or a job, from " + (caller == Caller.OTHER ? "another thread" : "running work");
                case TAKE, TIMED_TAKE -> {
                    if (operation == Operation.TIMED_TAKE && caller == Caller.HANDLER) {
                        yield "`take` with a timeout, from a queue handler";
                    }
                    yield caller == Caller.OTHER ? "`take` from another thread" : "Any other `take` from running work";
                }
                case CALL -> "Other calls of a recipe, such as `put`";
            };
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
            Verdict expected = phase == Phase.OPEN ? Verdict.START : verdictIn(cells, phase);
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
        int column = 0;
        while (!COLUMNS.get(column).contains(phase)) {
            column++;
        }
        return requireNonNull(CELLS.get(cells.get(1 + column)), cells.get(1 + column));
    }

    private static List<String> cellsOf(String row) throws IOException {
        String line = Files.readAllLines(Path.of("../docs/lifecycle.md")).stream()
                .filter(candidate -> candidate.startsWith("| " + row + " |"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The manual has no row \"" + row + '"'));
        return Stream.of(line.split("\\|")).skip(2).map(String::strip).toList();
    }
}
