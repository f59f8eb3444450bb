package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.WatchedTree;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** A root that is missing in a new session may have been lost with the servers' data. One that is deleted in a session was not. */
@Isolated("reads the log")
class LostRootTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Logger logger = (Logger) LoggerFactory.getLogger(ConfigTree.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    private Path directory;

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    @SimulatedTest(members = 1)
    void settingsAndFileStayUntilTheRootExistsAgain(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        operator.multi(rootWith("limit", 70));
        ConfigTree tree = treeOf(client);
        ConfigValue<Integer> limit = tree.value("limit", Codec.INT_TEXT, 50);
        List<List<String>> changes = new ArrayList<>();
        tree.onChange(change -> changes.add(List.copyOf(change.keys())));

        inNewSession(ensemble, client, () -> operator.deleteRecursively("/config"));
        inNewSession(ensemble, client, () -> {});

        assertEquals(70, limit.get());
        assertEquals(Optional.of(70), saved(tree, "limit"));
        assertFalse(tree.freshness().isWithin(MINUTE), tree::toString);
        assertEquals(List.of("config-root-missing root=/config"), warnings());
        assertEquals(1, changes.size(), changes::toString);

        operator.multi(rootWith("other", 1));
        ensemble.advance(MINUTE);

        assertEquals(50, limit.get());
        assertEquals(List.of("", "limit", "other"), changes.get(1));
        assertEquals(Optional.of(1), saved(tree, "other"));
        assertTrue(tree.freshness().live());

        inNewSession(ensemble, client, () -> operator.deleteRecursively("/config"));

        assertEquals(List.of("", "other"), tree.snapshot().keys());
        assertEquals(2, warnings().size(), "each loss is logged");
    }

    @SimulatedTest(members = 1)
    void rootThatIsCreatedAndDeletedAfterALossGivesTheDefaults(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        operator.multi(rootWith("limit", 70));
        ConfigTree tree = treeOf(client);
        inNewSession(ensemble, client, () -> operator.deleteRecursively("/config"));

        operator.multi(List.of(Op.create("/config", new byte[0]), Op.delete("/config")));
        ensemble.advance(MINUTE);

        assertHasDefaults(tree);
    }

    @SimulatedTest(members = 1)
    void deletionWithinALaterSessionGivesTheDefaultsEvenWithoutAConnection(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        operator.multi(rootWith("limit", 70));
        ConfigTree tree = treeOf(client);
        inNewSession(ensemble, client, () -> {});

        ensemble.faults().isolate(client);
        operator.deleteRecursively("/config");
        ensemble.faults().disconnect(client);
        ensemble.faults().restore(client);
        ensemble.advance(MINUTE);

        assertHasDefaults(tree);
        assertEquals(List.of(), warnings());
    }

    @SimulatedTest(members = 1)
    void startWithoutARootKeepsTheSavedSettingsUntilTheRootExistsAgain(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        operator.multi(rootWith("limit", 70));
        ensemble.await(treeOf(client).closeAsync());
        operator.deleteRecursively("/config");

        ConfigTree restarted = treeOf(client);
        ConfigValue<Integer> limit = restarted.value("limit", Codec.INT_TEXT, 50);
        ensemble.advance(MINUTE);

        assertEquals(70, limit.get());
        assertEquals(Optional.of(70), ensemble.await(restarted.ready()).get("limit", Codec.INT_TEXT));
        assertEquals(Optional.of(70), saved(restarted, "limit"));
        assertFalse(restarted.freshness().live());
        assertEquals(List.of("config-root-missing root=/config"), warnings());

        operator.multi(rootWith("limit", 80));
        ensemble.advance(MINUTE);

        assertEquals(80, limit.get());
        assertEquals(Optional.of(80), saved(restarted, "limit"));
        assertTrue(restarted.freshness().live());

        operator.deleteRecursively("/config");
        ensemble.advance(MINUTE);

        assertHasDefaults(restarted);
    }

    @SimulatedTest(members = 1)
    void treesWithoutSettingsAndWatchedTreesFollowTheServers(
            SimulatedEnsemble ensemble, PinfoldClient client, PinfoldClient operator) throws Exception {
        operator.create("/config", new byte[0]);
        operator.create("/routes", new byte[1]);
        ConfigTree tree = treeOf(client);
        WatchedTree routes = WatchedTree.at(client, "/routes");
        routes.awaitReady(MINUTE);

        inNewSession(ensemble, client, () -> operator.multi(List.of(Op.delete("/config"), Op.delete("/routes"))));

        assertHasDefaults(tree);
        assertEquals(0, routes.snapshot().size());
        assertEquals(List.of(), warnings());
    }

    private static List<Op> rootWith(String key, int value) {
        return List.of(Op.create("/config", new byte[0]), Op.create("/config/" + key, Codec.INT_TEXT.encode(value)));
    }

    private ConfigTree treeOf(PinfoldClient client) throws InterruptedException {
        ConfigTree tree = ConfigTree.builder(client, "/config")
                .lastGood(directory.resolve("last-good"))
                .build();
        tree.awaitReady(MINUTE);
        return tree;
    }

    /** Makes a change while the client has no session. */
    private static void inNewSession(SimulatedEnsemble ensemble, PinfoldClient client, Runnable change)
            throws InterruptedException {
        ensemble.faults().isolate(client);
        ensemble.advance(MINUTE.multipliedBy(2));
        change.run();
        ensemble.faults().restore(client);
        ensemble.advance(MINUTE);
    }

    private void assertHasDefaults(ConfigTree tree) {
        assertEquals(List.of(), tree.snapshot().keys());
        assertTrue(tree.freshness().live(), tree::toString);
        assertEquals(Optional.empty(), saved(tree, "limit"));
    }

    private Optional<Integer> saved(ConfigTree tree, String key) {
        tree.saved().join();
        return new LastGoodFile(
                        directory.resolve("last-good"),
                        new KeyPaths("/config"),
                        Runnable::run,
                        UnaryOperator.identity())
                .load()
                .orElseThrow()
                .get(key, Codec.INT_TEXT);
    }

    private List<String> warnings() {
        return log.list.stream()
                .map(line -> line.getFormattedMessage().replaceFirst(" reason=.*", ""))
                .toList();
    }
}
