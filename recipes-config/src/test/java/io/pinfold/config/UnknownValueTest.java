package io.pinfold.config;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Period;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** What a value returns if the first data that it sees are invalid. Its default is 30. */
class UnknownValueTest {
    private static final String ROOT = "/config";
    private static final String KEY = "days";
    private static final Duration REST = Duration.ofSeconds(2);

    @TempDir
    private Path directory;

    @SimulatedTest(members = 1)
    void getThrowsUntilTheKeyIsCorrectedOrDeleted(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        publish(ensemble, "365", "400d");
        ConfigTree tree = ConfigTree.at(client, ROOT);
        ConfigValue<Integer> early = days(tree);
        tree.awaitReady(REST);
        ConfigValue<Integer> late = days(tree);

        for (ConfigValue<Integer> value : List.of(early, late, late.map(days -> days * 2))) {
            String message =
                    assertThrows(IllegalStateException.class, value::get).getMessage();
            assertTrue(message.contains(KEY), message);
        }

        publish(ensemble, "400");
        assertEquals(400, early.get());
        assertEquals(400, late.get());

        ConfigValue<Integer> stricter = tree.value(KEY, Codec.INT_TEXT, 30, days -> days < 100);
        List<Integer> told = new ArrayList<>();
        stricter.onChange((_, now) -> told.add(now));
        assertThrows(IllegalStateException.class, stricter::get);
        client.delete(ROOT + "/" + KEY);
        ensemble.advance(REST);
        assertEquals(30, stricter.get());
        assertEquals(List.of(30), told);
    }

    @SimulatedTest(members = 1)
    void getWaitsForTheValueOfAnotherProcess(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        publish(ensemble, "365");
        days(ready(a));
        publish(ensemble, "400d");

        assertEquals(365, days(ready(b)).get());
    }

    @SimulatedTest(members = 1)
    void valueForOneReadTakesThatOfItsTreeWithoutWaiting(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        publish(ensemble, "365");
        ConfigTree tree = ready(client);
        days(tree).get();
        publish(ensemble, "400d");
        ensemble.faults().isolate(client);
        Duration begun = ensemble.elapsed();

        assertEquals(365, days(tree).get());
        assertEquals(begun, ensemble.elapsed());
    }

    @SimulatedTest(members = 1)
    void soDoesAValueThatIsClosedAfterEachRead(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ConfigTree tree = ready(client);
        List<Integer> read = new ArrayList<>();

        for (String text : List.of("3o", "3oo", "365", "400d", "400 d")) {
            publish(ensemble, text);
            try (ConfigValue<Integer> days = days(tree)) {
                read.add(days.get());
            }
        }

        assertEquals(List.of(30, 30, 365, 365, 365), read);
    }

    @SimulatedTest(members = 1)
    void soDoesAValueThatIsMappedForEachRead(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        publish(ensemble, "P365D");
        ConfigTree tree = ready(client);
        Supplier<ConfigValue<Period>> retention =
                () -> tree.value(KEY, Codec.TEXT, "P30D").map(Period::parse);
        assertEquals(Period.ofDays(365), retention.get().get());
        publish(ensemble, "400d");
        ensemble.faults().isolate(client);

        assertEquals(Period.ofDays(365), retention.get().get());
    }

    @Tag("slow")
    @SimulatedTest(members = 1)
    void treeKeepsTheDataOfADroppedMappingButNotItsResult(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        publish(ensemble, "P365D");
        ConfigTree tree = ready(client);
        ConfigValue<String> text = tree.value(KEY, Codec.TEXT, "P30D");
        WeakReference<String> result = new WeakReference<>(
                text.map(days -> "keep " + Period.parse(days)).get());
        ensemble.advance(REST);
        System.gc();
        assertNull(result.get());

        publish(ensemble, "400d");
        assertEquals(List.of(), tree.refusals());
        assertEquals(Period.ofDays(365), text.map(Period::parse).get());
    }

    @Tag("slow")
    @SimulatedTest(members = 1)
    void treeForgetsTheDataOfADeletedKey(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        publish(ensemble, "365");
        ConfigTree tree = ready(client);
        WeakReference<ConfigEntry> data = readAndClose(tree);

        client.delete(ROOT + "/" + KEY);
        ensemble.advance(REST);
        System.gc();

        assertNull(data.get());
        tree.close();
    }

    private static WeakReference<ConfigEntry> readAndClose(ConfigTree tree) {
        try (ConfigValue<Integer> days = days(tree)) {
            return new WeakReference<>(requireNonNull(days.seen()));
        }
    }

    @SimulatedTest(members = 1)
    void closedValueDoesNotCountAfterChangesThatItMissed(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        publish(ensemble, "3o");
        ConfigTree tree = ready(client);
        days(tree).close();

        publish(ensemble, "365", "400d");

        assertThrows(IllegalStateException.class, days(tree)::get);
    }

    @SimulatedTest(members = 1)
    void valueOfTheTreeIsPreferredToTheOlderOneOfTheFile(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        publish(ensemble, "100");
        ConfigTree.Builder withFile = ConfigTree.builder(client, ROOT).lastGood(directory.resolve("last-good"));
        ConfigTree earlier = withFile.build();
        earlier.awaitReady(REST);
        ensemble.await(earlier.closeAsync());
        ConfigTree tree = withFile.build();
        days(tree);

        publish(ensemble, "365", "400d");

        assertEquals(365, days(tree).get());
        ensemble.await(tree.closeAsync());
    }

    @SimulatedTest(members = 1)
    void defaultAppliesIfTheKeyWasCreatedInvalidOrSeenMissing(
            SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b) throws Exception {
        ConfigTree sawItMissing = ready(a);
        ConfigValue<Integer> running = days(sawItMissing);
        publish(ensemble, "3o");
        ConfigValue<Integer> started = days(ready(b));
        assertEquals(30, started.get());

        publish(ensemble, "3oo");

        assertEquals(
                List.of(30, 30, 30),
                List.of(running.get(), started.get(), days(sawItMissing).get()));
    }

    @SimulatedTest(members = 1)
    void invalidRolloutLeavesThePublishedValue(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        publish(ensemble, "365");
        ConfigTree tree = ConfigTree.builder(client, ROOT).member("shop-1").build();
        tree.rollout(KEY, Codec.TEXT).stage("400d", 100);
        ensemble.advance(REST);

        assertEquals(365, days(tree).get());
    }

    @SimulatedTest(members = 1)
    void outageDelaysOnlyTheReadsWithinItsFirstOperationTimeout(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        publish(ensemble, "365", "400d");
        ConfigTree tree = ready(client);
        ensemble.faults().isolate(client);
        Duration latest =
                ensemble.elapsed().plus(client.runtime().operationTimeout()).plus(REST);

        ConfigValue<Integer> days = days(tree);
        for (int i = 0; i < 3; i++) {
            assertThrows(IllegalStateException.class, days::get);
            assertThrows(IllegalStateException.class, days(tree)::get);
        }

        assertTrue(ensemble.elapsed().compareTo(latest) < 0, ensemble.elapsed()::toString);
    }

    @SimulatedTest(members = 1)
    void startWithValidSettingsAsksNoOtherProcess(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        publish(ensemble, "365");
        CompletableFuture<Void> tooMany = ensemble.faults().onRequest(client, OpType.ANY, 6);

        assertEquals(365, days(ready(client)).get());

        assertFalse(tooMany.isDone());
    }

    private static ConfigValue<Integer> days(ConfigTree tree) {
        return tree.value(KEY, Codec.INT_TEXT, 30);
    }

    private static ConfigTree ready(PinfoldClient client) throws InterruptedException {
        ConfigTree tree = ConfigTree.at(client, ROOT);
        tree.awaitReady(Duration.ofMinutes(1));
        return tree;
    }

    private static void publish(SimulatedEnsemble ensemble, String... texts) throws InterruptedException {
        for (String text : texts) {
            try (PinfoldClient operator =
                    ensemble.client("operator-" + ensemble.elapsed().toNanos())) {
                ConfigTree.at(operator, ROOT).publish(Map.of(KEY, Codec.TEXT.encode(text)));
            }
            ensemble.advance(REST);
        }
    }
}
