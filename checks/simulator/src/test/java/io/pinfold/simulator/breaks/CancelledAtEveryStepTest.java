package io.pinfold.simulator.breaks;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.simulator.breaks.Cancellation.Script;
import io.pinfold.simulator.breaks.Cancellation.TooLateException;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Cancels each method of a recipe whose Javadoc says what cancelling does, at each of its {@linkplain Cancellation steps}. */
@Tag("slow")
@Tag("tunable")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CancelledAtEveryStepTest {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final int MAX_STEPS = 200;

    /** Javadoc and the declaration of a method that returns a future or a publisher. */
    private static final Pattern METHOD =
            Pattern.compile("(?s)/\\*\\*((?:[^*]++|\\*(?!/))*+)\\*/\\s*+(?:(?:public|default) )?(?:<\\w> )?"
                    + "(?:CompletableFuture|Flow\\.Publisher)<[^(;]*> (\\w+)\\(");

    private static final Pattern CANCELLING = Pattern.compile("(?i)cancell(ing|ation)|be cancelled|#cancelAsync");

    /** The building blocks of the recipes are cancelled through the recipes' methods. */
    private static final Set<String> BUILDING_BLOCKS = Set.of("Contention", "PendingAcquire");

    /** The name of a row begins with its class and method. */
    private static final Map<String, Script> ROWS = new LinkedHashMap<>();

    static {
        LeaseCancellations.addTo(ROWS);
        WorkCancellations.addTo(ROWS);
        RateTrials.addCancellationsTo(ROWS);
    }

    static Set<String> rows() {
        return ROWS.keySet();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void cancellingHasItsDocumentedEffectAtEachStep(String row) {
        int step = 1;
        while (isCancelledAt(step, ROWS.get(row))) {
            assertTrue(++step < MAX_STEPS, "The call has no last step");
        }
        assertTrue(step > 1, "The call was never cancelled");
    }

    private static boolean isCancelledAt(int step, Script script) {
        return assertDoesNotThrow(
                () -> {
                    try {
                        SimulatedEnsemble.run(1, SEED, ensemble -> script.run(new Cancellation(ensemble, step)));
                        return true;
                    } catch (TooLateException succeeded) {
                        return false;
                    }
                },
                "Cancelled at step " + step);
    }

    @Test
    void tableHasEveryMethodWhoseJavadocDescribesCancelling() throws IOException {
        Set<String> documented = new TreeSet<>();
        addDocumented(Path.of("../../core-client/src/main/java/io/pinfold/framework"), documented);
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of("../.."), "recipes-*")) {
            for (Path module : modules) {
                addDocumented(module.resolve("src/main/java"), documented);
            }
        }

        assertEquals(
                documented, rows().stream().map(row -> row.split(" ", -1)[0]).collect(toCollection(TreeSet::new)));
    }

    private static void addDocumented(Path sources, Set<String> documented) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String type = file.getFileName().toString().replace(".java", "");
                String source = Files.readString(file);
                if (source.contains("\npublic ") && !BUILDING_BLOCKS.contains(type)) {
                    METHOD.matcher(source)
                            .results()
                            .filter(method ->
                                    CANCELLING.matcher(method.group(1)).find())
                            .forEach(method -> documented.add(type + '.' + method.group(2)));
                }
            }
        }
    }
}
