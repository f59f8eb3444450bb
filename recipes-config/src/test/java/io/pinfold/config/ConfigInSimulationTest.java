package io.pinfold.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadVersionException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;

/** Changes take effect once or not at all while the ensemble's leader is killed repeatedly. */
class ConfigInSimulationTest {
    private static final int STEPS = 6;

    @SimulatedTest
    void counterThatIsNotClosedLeavesNoZnodeForLong(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, "/hits");
        counter.incrementAndGet();
        ensemble.advance(Duration.ofSeconds(50));
        counter.incrementAndGet();
        ensemble.advance(Duration.ofSeconds(50));
        assertEquals(1, client.children("/hits").size(), "it was in use");

        ensemble.advance(Duration.ofMinutes(2));

        assertEquals(List.of(), client.children("/hits"));
        assertEquals(3, counter.incrementAndGet());
    }

    @SimulatedTest(seeds = 10)
    void migrationMakesEachStepOnce(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b) throws Exception {
        a.create("/data", new byte[0]);
        List<String> made = new ArrayList<>();
        for (PinfoldClient client : List.of(a, b)) {
            ensemble.start(
                    "migrations",
                    () -> insist(() -> made.addAll(migrations(client).run())));
        }
        killLeaders(ensemble);

        migrations(a).run();

        assertEquals(STEPS, a.get("/data").version());
        assertEquals(made.stream().distinct().toList(), made, "nobody made what another one did");
    }

    @SimulatedTest(seeds = 10)
    void undoRestoresAllKeysOrNone(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b) throws Exception {
        int[] published = new int[1];
        for (PinfoldClient client : List.of(a, b)) {
            ensemble.start("publisher", () -> {
                ConfigTree config = ConfigTree.at(client, "/config");
                for (int i = 0; i < STEPS; i++) {
                    byte[] value = Codec.INT_TEXT.encode(++published[0]);
                    insist(() ->
                            config.publish(Map.of("one", value, "two", value)).undo());
                }
            });
        }
        killLeaders(ensemble);

        ConfigTree config = ConfigTree.at(a, "/config");
        Publication last = config.publish(Map.of("one", "last".getBytes(UTF_8), "two", "last".getBytes(UTF_8)));
        assertEquals(text(ensemble, "/config/one"), text(ensemble, "/config/two"));
        last.undo();
        assertEquals(text(ensemble, "/config/one"), text(ensemble, "/config/two"));
    }

    @SimulatedTest
    @Tag("slow")
    void refusalsFailIfOneCannotBeRead(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b) throws Exception {
        ConfigTree config = ConfigTree.at(a, "/config");
        config.publish(Map.of("limit", Codec.TEXT.encode("none")));
        config.value("limit", Codec.INT_TEXT, 1);
        ConfigTree reader = ConfigTree.at(b, "/config");
        ensemble.await(reader.ready());
        ensemble.until(() -> !reader.refusals().isEmpty());
        CompletableFuture<Void> read = ensemble.faults().onRequest(b, OpType.GET, 1);
        ensemble.start("outage", () -> {
            ensemble.await(read);
            ensemble.faults().isolate(b);
        });

        assertThrows(PinfoldException.class, reader::refusals);
    }

    @SimulatedTest
    void outageDoesNotReportASetValueAsRefused(SimulatedEnsemble ensemble, PinfoldClient a) throws Exception {
        ConfigTree config =
                ConfigTree.builder(a, "/config").leaveOut(key -> true).build(); // does not read by itself
        config.publish(Map.of("limit", Codec.TEXT.encode("old")));
        ensemble.await(config.ready());
        ensemble.advance(Duration.ofSeconds(1));
        CompletableFuture<Void> written =
                ensemble.faults().dropReplyOf(a, OpType.MULTI).once();
        ensemble.start("outage", () -> {
            ensemble.await(written);
            ensemble.await(ensemble.faults().onRequest(a, OpType.EXISTS, 1));
            ensemble.await(ensemble.faults().onRequest(a, OpType.GET, 1));
            ensemble.faults().isolate(a);
        });

        assertThrows(OutcomeUnknownException.class, () -> config.set("limit", Codec.TEXT, "new", -1));
        assertEquals("new", text(ensemble, "/config/limit"));
    }

    @SimulatedTest
    void setNeverReturnsTheVersionOfAnotherClientsValue(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        ConfigTree config = ConfigTree.at(a, "/config");
        config.publish(Map.of("limit", Codec.TEXT.encode("old")));
        CompletableFuture<Void> written =
                ensemble.faults().dropReplyOf(a, OpType.MULTI).once();
        ensemble.start("another", () -> {
            ensemble.await(written);
            ensemble.faults().isolate(a);
            ConfigTree.at(b, "/config").set("limit", Codec.TEXT, "another's", -1);
            ensemble.faults().restore(a);
        });

        assertThrows(OutcomeUnknownException.class, () -> config.set("limit", Codec.TEXT, "new", -1));
    }

    @SimulatedTest
    void finishDoesNotAffectALaterRollout(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        Rollout<String> ours = ConfigTree.at(a, "/config").rollout("limit", Codec.TEXT);
        ConfigTree theirs = ConfigTree.at(b, "/config");
        theirs.publish(Map.of("limit", Codec.TEXT.encode("1")));
        ours.stage("2", 50);
        CompletableFuture<Void> write =
                ensemble.faults().dropRequestOf(a, OpType.MULTI).once();
        ensemble.start("another", () -> {
            ensemble.await(write);
            ensemble.faults().isolate(a);
            theirs.rollout("limit", Codec.TEXT).finish();
            theirs.rollout("limit", Codec.TEXT).stage("3", 50);
            ensemble.faults().restore(a);
        });

        assertThrows(BadVersionException.class, ours::finish);
        theirs.rollout("limit", Codec.TEXT).finish();
        assertEquals("3", text(ensemble, "/config/limit"));
    }

    @SimulatedTest
    void undoAfterALostReplyLeavesAKeyThatWasCreatedAgain(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        ConfigTree ours = ConfigTree.at(a, "/config");
        ours.publish(Map.of("other", new byte[0])); // creates the directory for markers
        ensemble.faults().dropReplyOf(a, OpType.MULTI).once();
        Publication publication = ours.publish(Map.of("flag", Codec.TEXT.encode("ours")));
        b.delete("/config/flag");
        b.create("/config/flag", Codec.TEXT.encode("theirs"));

        assertThrows(BadVersionException.class, publication::undo);
        assertEquals("theirs", text(ensemble, "/config/flag"));
    }

    @SimulatedTest(seeds = 10)
    void valuesAreCurrentWhenReadyCompletes(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        ConfigTree.at(a, "/config").publish(Map.of("limit", Codec.INT_TEXT.encode(7)));
        ensemble.faults().delayCallbacks(b, Duration.ofMillis(30));
        ConfigTree config = ConfigTree.at(b, "/config");
        ConfigValue<Integer> limit = config.value("limit", Codec.INT_TEXT, 1);
        ConfigValue<Integer> twice = limit.map(n -> 2 * n);

        assertEquals(
                List.of(7, 14), ensemble.await(config.ready().thenApply(ready -> List.of(limit.get(), twice.get()))));
    }

    @Tag("slow")
    @SimulatedTest
    void listenerEndsWithAnExactSnapshot(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient slow)
            throws Exception {
        List<Boolean> exact = new ArrayList<>();
        ConfigTree config = ConfigTree.at(slow, "/config");
        config.onChange(change -> exact.add(change.after().exact()));
        a.create("/config", null);
        ensemble.faults().delayCallbacks(slow, Duration.ofSeconds(2));

        for (int i = 0; i < 5; i++) {
            for (int change = 0; change < 100; change++) {
                a.create("/config/key", null);
                a.delete("/config/key");
                ensemble.advance(Duration.ofMillis(200));
            }
            ensemble.advance(Duration.ofMinutes(1));
            assertTrue(exact.get(exact.size() - 1));
        }
        assertTrue(exact.contains(false));
    }

    private static void killLeaders(SimulatedEnsemble ensemble) throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            ensemble.advance(Duration.ofMillis(40));
            ensemble.faults().killLeader();
            ensemble.advance(Duration.ofMillis(400));
            ensemble.faults().heal();
        }
        ensemble.advance(Duration.ofSeconds(30));
    }

    /** Repeats a change until it succeeds, has an unknown outcome, or conflicts with another one. */
    private static void insist(Runnable change) {
        try {
            change.run();
        } catch (BadVersionException | OutcomeUnknownException told) {
            return;
        }
    }

    private static String text(SimulatedEnsemble ensemble, String path) {
        return ensemble.read(path).map(bytes -> new String(bytes, UTF_8)).orElse("none");
    }

    private static Migrations migrations(PinfoldClient client) {
        Migrations migrations = Migrations.at(client, "/migrations");
        for (int i = 0; i < STEPS; i++) {
            migrations.step("step-" + i, List.of(Op.set("/data", new byte[] {(byte) i}, i)));
        }
        return migrations;
    }
}
