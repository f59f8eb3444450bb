package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Whatever happened before, a tree keeps its settings if its root is lost, and drops them if its root is deleted. */
@Tag("slow")
class RootHistoriesTest {
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(4);

    private enum Step {
        /** The operator writes a new value, and creates the root if it is missing. */
        PUBLISH,
        /** The operator deletes the root while the tree watches, after creating it if it is missing. */
        DELETE,
        /** The tree's session expires, and the next one finds no root. */
        LOSE,
        /** A new tree starts with the saved settings. */
        RESTART
    }

    @TempDir
    private Path directory;

    @SimulatedTest(members = 1)
    void onlyALossKeepsTheSettingsInEveryOrderOfSteps(SimulatedEnsemble ensemble, PinfoldClient operator)
            throws Exception {
        PinfoldClient client = ensemble.client("reader", builder -> builder.sessionTimeout(SESSION_TIMEOUT));
        int number = 0;
        for (List<Step> steps : histories(3)) {
            check(steps, "/config" + number++, ensemble, client, operator);
        }
    }

    /** {@return all sequences of this many steps after a first publication} */
    private static List<List<Step>> histories(int length) {
        if (length == 0) {
            return List.of(List.of(Step.PUBLISH));
        }
        return histories(length - 1).stream()
                .flatMap(earlier -> Stream.of(Step.values())
                        .map(last ->
                                Stream.concat(earlier.stream(), Stream.of(last)).toList()))
                .toList();
    }

    private void check(
            List<Step> steps, String root, SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator)
            throws InterruptedException {
        String key = root + "/limit";
        List<Op> creation = List.of(Op.create(root, new byte[0]), Op.create(key, Codec.INT_TEXT.encode(0)));
        List<Op> deletion = List.of(Op.delete(key), Op.delete(root));
        ConfigTree tree = open(client, root);
        Optional<Integer> expected = Optional.empty();
        boolean exists = false;
        List<Step> done = new ArrayList<>();
        for (Step step : steps) {
            List<Op> ops = new ArrayList<>(exists ? List.of() : creation);
            switch (step) {
                case PUBLISH -> {
                    ops.add(Op.set(key, Codec.INT_TEXT.encode(done.size())));
                    operator.multi(ops);
                    expected = Optional.of(done.size());
                    exists = true;
                }
                case DELETE -> {
                    ops.addAll(deletion);
                    operator.multi(ops);
                    expected = Optional.empty();
                    exists = false;
                }
                case LOSE -> {
                    ensemble.faults().isolate(client);
                    ensemble.advance(SESSION_TIMEOUT.multipliedBy(2));
                    if (exists) {
                        operator.multi(deletion);
                    }
                    ensemble.faults().restore(client);
                    client.sync("/");
                    exists = false;
                }
                case RESTART -> {
                    ensemble.await(tree.closeAsync());
                    tree = open(client, root);
                }
            }
            done.add(step);
            ensemble.advance(Duration.ofSeconds(1));

            assertEquals(expected, tree.snapshot().get("limit", Codec.INT_TEXT), () -> "the setting after " + done);
            assertEquals(expected.isPresent() && !exists, tree.isRootLost(), () -> "the root is lost after " + done);
        }
        ensemble.await(tree.closeAsync());
    }

    private ConfigTree open(PinfoldClient client, String root) throws InterruptedException {
        ConfigTree tree = ConfigTree.builder(client, root)
                .lastGood(directory.resolve(root.substring(1)))
                .build();
        tree.awaitReady(Duration.ofMinutes(1));
        return tree;
    }
}
