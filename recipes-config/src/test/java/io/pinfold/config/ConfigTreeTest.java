package io.pinfold.config;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import io.pinfold.BadVersionException;
import io.pinfold.ClientClosedException;
import io.pinfold.NoNodeException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Subscription;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Freshness;
import io.pinfold.framework.StalledWork;
import io.pinfold.testing.scene.OnServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The guarantees of the configuration tree and its values, on both servers. */
@OnServers
class ConfigTreeTest extends RecipeScene {
    @TempDir
    private Path directory;

    private final BlockingQueue<ConfigChange> changes = new LinkedBlockingQueue<>();

    @Test
    void treeShowsExistingKeysAndFollowsChanges() throws Exception {
        publish("cart/limit", "50", "cart/currency", "EUR");
        ConfigTree config = open(ConfigTree.at(client, path));
        ConfigSnapshot before = get(config.ready());
        assertEquals(List.of("", "cart", "cart/currency", "cart/limit"), before.keys());
        assertEquals(Optional.of(50), before.get("cart/limit", Codec.INT_TEXT));
        assertEquals(Optional.empty(), before.get("cart/none", Codec.TEXT));
        assertTrue(config.freshness().live());

        publish("cart/limit", "60");
        eventually(() -> config.snapshot().get("cart/limit", Codec.INT_TEXT).equals(Optional.of(60)));

        assertEquals(Optional.of(50), before.get("cart/limit", Codec.INT_TEXT), "snapshots do not change");
        assertTrue(config.snapshot().zxid() > before.zxid());
        assertEquals(1, config.snapshot().entry("cart/limit").orElseThrow().version());
    }

    @Test
    void treeKeepsOnlyTheRequestedLevels() throws Exception {
        publish("cart/limit", "50", "cart/limit/deep", "1");

        ConfigTree config = open(ConfigTree.builder(client, path).maxDepth(2).build());

        assertEquals(List.of("", "cart", "cart/limit"), get(config.ready()).keys());
    }

    @Test
    void treeIgnoresExcludedKeys() throws Exception {
        publish("cart/limit", "50", "secret", "1", "secret/key", "2");

        ConfigTree config =
                open(ConfigTree.builder(client, path).leaveOut("secret"::equals).build());

        assertEquals(List.of("", "cart", "cart/limit"), get(config.ready()).keys());
    }

    @Test
    void mappedValueFollowsItsSourceAndKeepsTheLastValidResult() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));
        ConfigValue<Integer> seconds = config.value("timeout", Codec.INT_TEXT, 30, n -> n < 100);
        ConfigValue<Duration> timeout = seconds.map(n -> Duration.ofSeconds(60 / n));
        BlockingQueue<Duration> told = new LinkedBlockingQueue<>();
        timeout.onChange((old, now) -> told.add(now));
        assertEquals(Duration.ofSeconds(2), timeout.get(), "made of the fallback");

        publish("timeout", "20");
        assertEquals(Duration.ofSeconds(3), told.poll(60, TimeUnit.SECONDS));
        publish("timeout", "0");
        eventually(() -> timeout.problem().isPresent());
        assertEquals(Duration.ofSeconds(3), timeout.get(), "nothing can be made of it");
        publish("timeout", "100");
        eventually(() -> timeout.problem().orElse("").equals("The value is not valid"));
        assertEquals(Duration.ofSeconds(3), timeout.get(), "not good to begin with");
        timeout.close();
        publish("timeout", "10");
        eventually(() -> seconds.get() == 10);
        assertEquals(Duration.ofSeconds(3), timeout.get());
    }

    /** See also {@code ComparisonInteropTest}, {@code WatchedTreeModelTest}. */
    @Test
    void changesOfOneTransactionAreReportedTogether() throws Exception {
        publish("a", "1", "b", "1", "c", "1");
        ConfigTree config = open(ConfigTree.at(client, path));
        config.onChange(changes::add);
        assertEquals(Set.of("", "a", "b", "c"), next().keys());

        publish("a", "2", "c", "2", "d/e", "2");

        ConfigChange change = next();
        assertEquals(Set.of("a", "c", "d", "d/e"), change.keys());
        assertEquals(Optional.of("1"), change.before().get("a", Codec.TEXT));
        assertEquals(Optional.of("2"), change.after().get("a", Codec.TEXT));
        assertEquals(change.zxid(), change.after().entry("a").orElseThrow().changedAt());
    }

    @Test
    void keyDeletedAndCreatedAgainDuringAnOutageIsReported() throws Exception {
        publish("a", "1", "b", "1");
        ConfigTree config = open(ConfigTree.at(client, path));
        config.onChange(changes::add);
        next();
        network.isolate();
        eventually(() -> !config.freshness().live());

        other.delete(path + "/a");
        publish("a", "1");
        assertEquals(Optional.of("1"), config.snapshot().get("a", Codec.TEXT), "the last one stays");
        network.restore();

        ConfigChange change = next();
        assertEquals(Set.of("a"), change.keys());
        eventually(() -> config.freshness().live());
    }

    @Test
    void treeFollowsTheServerInTheNextSession() throws Exception {
        publish("a", "1");
        ConfigTree config = open(ConfigTree.at(client, path));
        config.onChange(changes::add);
        next();

        endSession();
        publish("a", "2");

        eventually(() -> config.snapshot().get("a", Codec.TEXT).equals(Optional.of("2")));
        assertEquals(Set.of("a"), next().keys());
        eventually(() -> config.freshness().live());
    }

    @Test
    void valueFollowsItsKeyAndKeepsTheLastValidData() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));
        ConfigValue<Integer> limit = config.value("cart/limit", Codec.INT_TEXT, 50, n -> n > 0);
        BlockingQueue<List<Integer>> told = new LinkedBlockingQueue<>();
        limit.onChange((old, now) -> told.add(List.of(old, now)));
        assertEquals(50, limit.get());

        publish("cart/limit", "60");
        assertEquals(List.of(50, 60), told.poll(60, TimeUnit.SECONDS));
        assertEquals(60, limit.get());
        publish("cart/limit", "-1");
        eventually(() -> limit.problem().isPresent());
        assertEquals(60, limit.get(), "not good");
        publish("cart/limit", "many");
        eventually(() -> limit.problem().orElse("").contains("not a valid int"));
        assertEquals(60, limit.get(), "not readable");
        publish("cart/limit", "70");
        assertEquals(List.of(60, 70), told.poll(60, TimeUnit.SECONDS));
        assertEquals(Optional.empty(), limit.problem());
        other.delete(path + "/cart/limit");
        assertEquals(List.of(70, 50), told.poll(60, TimeUnit.SECONDS), "the fallback again");
        limit.close();
    }

    @Test
    void treeStartsWithTheSavedConfigurationWithoutAServer() throws Exception {
        Path file = directory.resolve("last-good");
        publish("a", "1", "b", "1");
        ConfigTree first = ConfigTree.builder(client, path).lastGood(file).build();
        get(first.ready());
        publish("b", "2");
        eventually(() -> first.snapshot().get("b", Codec.TEXT).equals(Optional.of("2")));
        eventually(() -> {
            get(first.saved());
            return saved(file).get("b", Codec.TEXT).equals(Optional.of("2"));
        });
        first.close();
        network.isolate();
        assertEquals(Freshness.UNKNOWN, open(ConfigTree.at(client, path)).freshness(), "nothing is known at all");

        ConfigTree second = open(ConfigTree.builder(client, path).lastGood(file).build());
        ConfigValue<Integer> value = second.value("b", Codec.INT_TEXT, 0);
        second.onChange(changes::add);
        assertEquals(2, value.get());
        assertEquals(Optional.of("1"), second.snapshot().get("a", Codec.TEXT));
        assertFalse(second.freshness().live());
        assertFalse(second.ready().isDone());
        assertEquals(Set.of("", "a", "b"), next().keys());
        publish("b", "3");
        network.restore();

        assertEquals(Set.of("b"), next().keys(), "only what is different");
        eventually(() -> value.get() == 3);
        assertTrue(second.freshness().live());
        get(second.closeAsync());
    }

    @Test
    @Tag("slow")
    void configurationsOfOneRootMayShareTheirFileAndOthersMayNot() throws Exception {
        Path file = directory.resolve("shared");
        publish("a", "0");
        ConfigTree one = open(ConfigTree.builder(client, path).lastGood(file).build());
        ConfigTree two = open(ConfigTree.builder(other, path).lastGood(file).build());
        ConfigTree.Builder elsewhere = ConfigTree.builder(client, "/elsewhere").lastGood(file);

        assertThrows(IllegalArgumentException.class, elsewhere::build);

        for (int i = 1; i <= 100; i++) {
            publish("a", String.valueOf(i));
            saved(file);
        }
        for (ConfigTree each : List.of(one, two)) {
            eventually(() -> each.snapshot().get("a", Codec.TEXT).equals(Optional.of("100")));
            get(each.closeAsync());
        }
        assertEquals(Optional.of("100"), saved(file).get("a", Codec.TEXT));
        assertEquals(1, Files.list(directory).count());
        elsewhere.build().close();
    }

    @Test
    void emptyPublicationChangesNothing() {
        Publication nothing = open(ConfigTree.at(client, path)).publish(Map.of());

        assertEquals(Set.of(), nothing.keys());
        nothing.undo();
        assertTrue(other.exists(path).isEmpty());
    }

    @Test
    void damagedOrForeignSavedConfigurationIsIgnored() throws Exception {
        Path file = directory.resolve("last-good");
        ConfigEntry entry = new ConfigEntry("a", "1".getBytes(UTF_8), 0, 5, 5);
        LastGoodFile good = new LastGoodFile(file, new KeyPaths(path), Runnable::run, UnaryOperator.identity());
        good.save(new ConfigSnapshot(new KeyPaths(path), 7, true, new TreeMap<>(Map.of("a", entry))), Freshness.LIVE);
        good.flush();
        assertEquals(7, saved(file).zxid());
        assertEquals(
                Optional.empty(),
                new LastGoodFile(file, new KeyPaths("/elsewhere"), Runnable::run, UnaryOperator.identity()).load());

        byte[] bytes = Files.readAllBytes(file);
        for (int i = 0; i < bytes.length; i++) {
            byte[] damaged = bytes.clone();
            damaged[i] ^= 1;
            Files.write(file, damaged);
            assertEquals(
                    Optional.empty(),
                    new LastGoodFile(file, new KeyPaths(path), Runnable::run, UnaryOperator.identity()).load(),
                    "byte " + i);
        }
        Files.write(file, new byte[0]);
        assertEquals(
                Optional.empty(),
                new LastGoodFile(file, new KeyPaths(path), Runnable::run, UnaryOperator.identity()).load());
    }

    @Test
    void savedConfigurationRemembersWhetherItIsExact() {
        LastGoodFile file = new LastGoodFile(
                directory.resolve("config"), new KeyPaths(path), Runnable::run, UnaryOperator.identity());
        file.save(new ConfigSnapshot(new KeyPaths(path), 7, false, new TreeMap<>()), Freshness.LIVE);
        file.flush();

        assertFalse(file.load().orElseThrow().exact());
    }

    @Test
    void inexactConfigurationNeverReplacesAnExactOne() {
        KeyPaths keys = new KeyPaths(path);
        LastGoodFile file = new LastGoodFile(directory.resolve("config"), keys, task -> {}, UnaryOperator.identity());

        file.save(new ConfigSnapshot(keys, 7, true, new TreeMap<>()), Freshness.LIVE);
        file.save(new ConfigSnapshot(keys, 8, false, new TreeMap<>()), Freshness.LIVE);
        file.flush();
        file.save(new ConfigSnapshot(keys, 9, false, new TreeMap<>()), Freshness.LIVE);
        file.flush();

        assertEquals(7, file.load().orElseThrow().zxid());
    }

    @Test
    void unreadableKeyDoesNotKeepOtherChangesOutOfTheFile() throws Exception {
        Path file = directory.resolve("config");
        publish("token", "old", "size", "1");
        ConfigTree config = open(ConfigTree.builder(client, path).lastGood(file).build());
        eventually(() -> saved(file).entry("token").isPresent() && saved(file).exact());
        other.setAcl(path + "/token", List.of(new Acl(Acl.ADMIN | Acl.WRITE, "world", "anyone")));
        other.set(path + "/token", Codec.TEXT.encode("new"));
        eventually(() -> config.snapshot().isUnreadable("token"));

        other.set(path + "/size", Codec.TEXT.encode("2"));

        eventually(() -> new String(saved(file).entry("size").orElseThrow().data(), UTF_8).equals("2"));
        assertEquals("old", new String(saved(file).entry("token").orElseThrow().data(), UTF_8));
    }

    @Test
    void asynchronousChangesHaveTheSameEffect() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));

        get(config.publishAsync(Map.of("a", "1".getBytes(UTF_8))));
        assertEquals(new Versioned<>(2, 1), get(config.setAsync("a", Codec.INT_TEXT, 2, 0)));
        assertEquals(new Versioned<>(3, 2), get(config.updateAsync("a", Codec.INT_TEXT, 0, n -> n + 1)));
        CompletableFuture<Versioned<Integer>> late = config.setAsync("a", Codec.INT_TEXT, 4, 0);
        assertInstanceOf(
                BadVersionException.class,
                assertThrows(ExecutionException.class, () -> get(late)).getCause());
    }

    @Test
    void updatesTakeEffectOnceDespiteLostReplies() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));
        ConfigTree theirs = open(ConfigTree.at(other, path));
        assertEquals(new Versioned<>(1, 0), config.update("n", Codec.INT_TEXT, 0, n -> n + 1));
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);
        assertEquals(2, config.update("n", Codec.INT_TEXT, 0, n -> n + 1).value());
        get(lost);
        lost = network.loseRequest(MULTI, 1);
        assertEquals(3, config.update("n", Codec.INT_TEXT, 0, n -> n + 1).value());
        get(lost);

        List<CompletableFuture<Versioned<Integer>>> updates = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            ConfigTree who = i % 2 == 0 ? config : theirs;
            updates.add(
                    CompletableFuture.supplyAsync(() -> who.update("n", Codec.INT_TEXT, 0, n -> n + 1), NEW_THREAD));
        }
        for (CompletableFuture<Versioned<Integer>> update : updates) {
            get(update);
        }
        assertEquals(new Versioned<>(14, 13), theirs.update("n", Codec.INT_TEXT, 0, n -> n + 1));
    }

    @Test
    void updateWithAnUnknownOutcomeIsReported() throws Exception {
        PinfoldClient hasty = open(PinfoldClient.builder(network.connectString())
                .operationTimeout(Duration.ofMillis(300))
                .build());
        ConfigTree config = open(ConfigTree.at(hasty, path));
        config.update("n", Codec.INT_TEXT, 0, n -> n + 1);
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1).thenRun(network::isolate);

        assertThrows(OutcomeUnknownException.class, () -> config.update("n", Codec.INT_TEXT, 0, n -> n + 1));

        get(lost);
        assertEquals(1, other.get(path + "/n").version());
    }

    @Test
    void setFailsIfTheVersionHasChanged() {
        ConfigTree config = open(ConfigTree.at(client, path));
        config.publish(Map.of("a", "1".getBytes(UTF_8)));

        assertEquals(new Versioned<>("2", 1), config.set("a", Codec.TEXT, "2", 0));
        assertThrows(BadVersionException.class, () -> config.set("a", Codec.TEXT, "3", 0));
        assertThrows(NoNodeException.class, () -> config.set("none", Codec.TEXT, "3", 0));
        assertThrows(BadArgumentsException.class, () -> config.set("/a", Codec.TEXT, "3", 0));
        assertThrows(BadArgumentsException.class, () -> config.value("a/", Codec.TEXT, ""));
    }

    @Test
    void publicationTakesEffectOnceDespiteALostReply() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));
        config.publish(Map.of("a", "1".getBytes(UTF_8)));
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);

        config.publish(Map.of("a", "2".getBytes(UTF_8))).undo();

        get(lost);
        assertEquals(2, other.get(path + "/a").version(), "published once, and taken back once");
    }

    @Test
    void updateIsNotLostWithItsRequestWhileAnotherClientWrites() throws Exception {
        ConfigTree mine = open(ConfigTree.at(client, path));
        ConfigTree theirs = open(ConfigTree.at(other, path));
        mine.update("replicas", Codec.INT_TEXT, 0, old -> 5);
        CompletableFuture<Void> lost = network.loseRequest(MULTI, 1).thenRun(() -> network.refuse(true));
        CompletableFuture<Versioned<Integer>> added = mine.updateAsync("replicas", Codec.INT_TEXT, 0, old -> old + 1);
        get(lost);

        assertEquals(
                6, theirs.update("replicas", Codec.INT_TEXT, 0, old -> old + 1).value());
        network.restore();

        assertEquals(7, get(added).value());
        assertEquals("7", new String(other.get(path + "/replicas").data(), UTF_8));
    }

    @Test
    void updateThrowsTheExceptionOfItsFunction() {
        ConfigTree config = open(ConfigTree.at(client, path));
        for (Throwable thrown : List.of(new NoNodeException(path, "of the function's own"), new AssertionError())) {
            CompletableFuture<Versioned<String>> failed =
                    config.updateAsync("a", Codec.TEXT, "", old -> sneaky(thrown));

            assertSame(
                    thrown,
                    assertThrows(ExecutionException.class, () -> get(failed)).getCause());
        }
    }

    @SuppressWarnings("unchecked") // the cast is erased: this is how Kotlin throws checked exceptions
    private static <E extends Throwable, R> R sneaky(Throwable thrown) throws E {
        throw (E) thrown;
    }

    @Test
    void writeCreatesAMissingNamespace() {
        PinfoldClient mine = connect("127.0.0.1:" + port + path);
        ConfigTree.at(mine, "/config").publish(Map.of("a", "1".getBytes(UTF_8)));
        assertEquals("1", new String(other.get(path + "/config/a").data(), UTF_8));

        PinfoldClient next = connect("127.0.0.1:" + port + path + "-next/deep");
        ConfigTree.at(next, "/").update("a", Codec.INT_TEXT, 0, old -> old + 1);
        assertEquals("1", new String(other.get(path + "-next/deep/a").data(), UTF_8));
    }

    @Test
    void writerWithoutPermissionForMarkersLearnsThatTheOutcomeIsUnknown() throws Exception {
        other.create(path, new byte[0], CreateOptions.PERSISTENT.withParents());
        other.create(path + "/config", new byte[0]);
        other.create(path + "/config/a", "1".getBytes(UTF_8));
        other.setAcl(path, Acl.READ_ONLY, -1);
        ConfigTree config = open(ConfigTree.at(client, path + "/config"));
        assertEquals(2, config.update("a", Codec.INT_TEXT, 0, old -> old + 1).value());

        CompletableFuture<Void> lost = network.loseReply(MULTI, 2);

        assertThrows(OutcomeUnknownException.class, () -> config.update("a", Codec.INT_TEXT, 0, old -> old + 1));
        get(lost);
    }

    @Test
    void ageOfASavedConfigurationIsThatOfWhatWasRead() throws Exception {
        Path file = directory.resolve("last-good");
        network.isolate();
        ConfigTree empty = open(ConfigTree.builder(client, path).lastGood(file).build());
        LastGoodFile ofAnotherProcess =
                new LastGoodFile(file, new KeyPaths(path), Runnable::run, UnaryOperator.identity());
        ofAnotherProcess.save(ConfigSnapshot.empty(new KeyPaths(path)), Freshness.LIVE);
        assertEquals(Freshness.UNKNOWN, empty.freshness(), "there was no file when it began");

        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofHours(1))));
        ConfigTree old = open(ConfigTree.builder(client, path).lastGood(file).build());
        ofAnotherProcess.save(ConfigSnapshot.empty(new KeyPaths(path)), Freshness.LIVE);
        assertFalse(old.freshness().isWithin(Duration.ofMinutes(59)), old.toString());

        Files.writeString(file, "damaged");
        ConfigTree without =
                open(ConfigTree.builder(client, path).lastGood(file).build());
        assertEquals(Freshness.UNKNOWN, without.freshness(), "nothing could be read");
    }

    @Test
    void keyThatMayNotBeReadForAMomentKeepsItsValue() throws Exception {
        Path file = directory.resolve("last-good");
        publish("limit", "60", "other", "1");
        ConfigTree config = open(ConfigTree.builder(client, path).lastGood(file).build());
        get(config.ready());
        ConfigValue<Integer> limit = config.value("limit", Codec.INT_TEXT, 50);

        network.isolate();
        other.setAcl(path + "/limit", List.of(new Acl(Acl.ALL & ~Acl.READ, "world", "anyone")), -1);
        other.set(path + "/limit", "70".getBytes(UTF_8), -1);
        publish("other", "2");
        network.restore();
        eventually(() -> config.snapshot().get("other", Codec.INT_TEXT).equals(Optional.of(2)));

        assertEquals(60, limit.get());
        assertFalse(config.freshness().live());
        get(config.saved());
        ConfigTree next = open(ConfigTree.builder(other, path).lastGood(file).build());
        assertEquals(Optional.of(60), get(next.ready()).get("limit", Codec.INT_TEXT));
        assertEquals(60, next.value("limit", Codec.INT_TEXT, 50).get());
        assertFalse(next.freshness().live());
        ConfigTree withoutFile = open(ConfigTree.at(other, path));
        get(withoutFile.ready());
        ConfigValue<Integer> unknown = withoutFile.value("limit", Codec.INT_TEXT, 50);
        eventually(() -> unknown.problem().isPresent());
        assertEquals(50, unknown.get());

        other.setAcl(path + "/limit", Acl.OPEN, -1);
        eventually(() -> limit.get() == 70 && unknown.get() == 70);
        eventually(() -> config.freshness().live() && next.freshness().live());
        assertEquals(Optional.empty(), unknown.problem());
    }

    @Test
    void valueIsTheLastValidOneAfterARestart() throws Exception {
        Path file = directory.resolve("last-good");
        ConfigTree config = ConfigTree.builder(client, path).lastGood(file).build();
        ConfigValue<Integer> running = config.value("limit", Codec.INT_TEXT, 50);
        publish("limit", "80");
        eventually(() -> running.get() == 80);
        publish("limit", "9O", "other", "1");
        eventually(() -> running.problem().isPresent());
        assertEquals(80, running.get());
        get(config.closeAsync());

        ConfigTree restarted =
                open(ConfigTree.builder(client, path).lastGood(file).build());
        assertEquals(80, restarted.value("limit", Codec.INT_TEXT, 50).get(), "before the server is heard of");
        get(restarted.ready());
        ConfigValue<Integer> limit = restarted.value("limit", Codec.INT_TEXT, 50);
        assertEquals(80, limit.get());
        assertTrue(limit.problem().orElse("").contains("not a valid int"));
        publish("limit", "90");
        eventually(() -> limit.get() == 90);
        get(restarted.closeAsync()); // or the file would change while the directory is deleted
    }

    @Test
    void publisherSeesRefusalsAndNewProcessesUseTheLastValidValue() throws Exception {
        ConfigTree desk = open(ConfigTree.at(other, path));
        ConfigTree config = open(ConfigTree.at(client, path));
        ConfigValue<Integer> running = config.value("limit", Codec.INT_TEXT, 50);
        publish("limit", "80");
        eventually(() -> running.get() == 80);
        assertEquals(List.of(), desk.refusals());

        publish("limit", "9O");

        eventually(() -> !desk.refusals().isEmpty());
        Refusal refusal = desk.refusals().get(0);
        assertEquals("limit", refusal.key());
        assertTrue(refusal.reason().contains("not a valid int"), refusal.reason());
        ConfigTree next = open(ConfigTree.at(other, path));
        get(next.ready());
        ConfigValue<Integer> limit = next.value("limit", Codec.INT_TEXT, 50);
        eventually(() -> limit.get() == 80);

        publish("limit", "90");
        eventually(() -> limit.get() == 90 && running.get() == 90);
        eventually(() -> desk.refusals().isEmpty());
    }

    @Test
    void refusalIsReportedWhenTheServerPermitsIt() throws Exception {
        String root = path + "/root";
        String reports = path + "/_pinfold-marks";
        other.create(root + "/a", "no number".getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());
        other.create(
                reports,
                null,
                CreateOptions.PERSISTENT.withAcl(List.of(new Acl(Acl.READ | Acl.ADMIN, "world", "anyone"))));
        ConfigTree mine = open(ConfigTree.at(client, root));
        ConfigValue<Integer> value = mine.value("a", Codec.INT_TEXT, 0);
        eventually(() ->
                StalledWork.of(client).stream().anyMatch(work -> work.path().equals(reports)));

        other.setAcl(reports, Acl.OPEN);

        eventually(() -> mine.refusals().size() == 1);
        value.close();
        eventually(() -> mine.refusals().isEmpty() && StalledWork.of(client).isEmpty());
    }

    @Test
    void refusalIsOnlyReadableWithPermissionForTheKey() throws Exception {
        publish("password", "secret");
        List<Acl> list = List.of(new Acl(Acl.READ | Acl.ADMIN, "world", "anyone"));
        other.setAcl(path + "/password", list, -1);
        ConfigTree config = open(ConfigTree.at(client, path));
        config.value("password", Codec.INT_TEXT, 0);

        eventually(() -> !config.refusals().isEmpty());

        String marks = "/" + getClass().getSimpleName() + "/_pinfold-marks";
        eventually(() -> other.children(marks).size() == 1); // the mark of the publication goes in the background
        assertEquals(list, other.getAcl(marks + '/' + other.children(marks).get(0)));
    }

    @Test
    void latestConfigurationIsSavedWhenCloseCompletes() throws Exception {
        Path file = directory.resolve("seen");
        ConfigTree config = ConfigTree.builder(client, path).lastGood(file).build();
        get(config.ready());
        for (int i = 0; i < 20; i++) {
            publish("n", Integer.toString(i));
        }
        eventually(() -> config.snapshot().get("n", Codec.INT_TEXT).equals(Optional.of(19)));

        get(config.closeAsync());

        assertEquals(Optional.of(19), saved(file).get("n", Codec.INT_TEXT));
    }

    @Test
    void slowListenerDelaysNeitherTheValueNorOtherListeners() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));
        ConfigValue<Integer> limit = config.value("limit", Codec.INT_TEXT, 50);
        CountDownLatch slow = new CountDownLatch(1);
        BlockingQueue<Integer> told = new LinkedBlockingQueue<>();
        limit.onChange((old, now) -> awaitQuietly(slow));
        limit.onChange((old, now) -> told.add(now));

        publish("limit", "60");
        assertEquals(60, told.poll(60, TimeUnit.SECONDS));
        publish("limit", "70");
        assertEquals(70, told.poll(60, TimeUnit.SECONDS));

        assertEquals(70, limit.get());
        slow.countDown();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void valueKeepsFollowingItsKeyAfterAnyExceptionOfTheCodec() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));
        Codec<String> broken = Codec.of(text -> text.getBytes(UTF_8), bytes -> {
            String text = new String(bytes, UTF_8);
            return text.equals("bad") ? sneaky(new AssertionError("on purpose")) : text;
        });
        ConfigValue<String> value = config.value("a", broken, "none");

        publish("a", "bad");
        eventually(() -> value.problem().orElse("").contains("on purpose"));
        publish("a", "good");

        eventually(() -> value.get().equals("good"));
    }

    @Test
    void tooLongListingIsReportedOnceWithTheSetting() throws Exception {
        CompletableFuture<?>[] created = new CompletableFuture<?>[500];
        other.create(path, new byte[0], CreateOptions.PERSISTENT.withParents());
        for (int i = 0; i < created.length; i++) {
            created[i] = other.async().create(path + "/key-" + "x".repeat(100) + i, null, CreateOptions.PERSISTENT);
        }
        get(CompletableFuture.allOf(created));
        PinfoldClient small = open(PinfoldClient.builder("127.0.0.1:" + port)
                .maxReplyBytes(32 << 10)
                .build());

        ConfigTree config = open(ConfigTree.at(small, path));

        ExecutionException failure = assertThrows(ExecutionException.class, () -> get(config.ready()));
        String message = String.valueOf(failure.getCause().getMessage());
        assertTrue(message.contains(path) && message.contains("maxReplyBytes"), message);
        assertFalse(config.freshness().live());
    }

    @Test
    void slowListenerDelaysNoOtherListener() throws Exception {
        ConfigTree config = open(ConfigTree.at(client, path));
        CountDownLatch slow = new CountDownLatch(1);
        Subscription subscription = config.onChange(change -> {
            try {
                slow.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        ConfigValue<String> value = config.value("a", Codec.TEXT, "0");
        config.onChange(changes::add);
        next();

        publish("a", "1");

        assertEquals(Set.of("", "a"), next().keys());
        eventually(() -> value.get().equals("1"));
        subscription.close();
        slow.countDown();
    }

    @Test
    void closedTreeReportsThatItIsClosed() {
        network.isolate();
        ConfigTree config = ConfigTree.at(client, path);
        CompletableFuture<ConfigSnapshot> ready = config.ready();

        config.close();

        assertInstanceOf(
                ClientClosedException.class,
                assertThrows(ExecutionException.class, () -> get(ready)).getCause());
        assertFalse(config.freshness().live());
        assertThrows(ClientClosedException.class, () -> config.publish(Map.of("a", new byte[1])));
    }

    @Test
    void boundedCacheKeepsOnlyCurrentDataWithinItsLimit() throws Exception {
        Map<String, byte[]> values = new TreeMap<>();
        for (int i = 0; i < 40; i++) {
            values.put("k" + i, new byte[1000]);
        }
        open(ConfigTree.at(other, path)).publish(values);
        ConfigCache cache = open(ConfigCache.bounded(client, path, 10_000));
        get(cache.ready());
        assertEquals(41, cache.keys().size());

        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 40; i++) {
                assertEquals(1000, cache.get("k" + i, Codec.BYTES).orElseThrow().length);
            }
        }
        assertTrue(cache.weight() <= 10_000, cache.weight() + " bytes");
        assertEquals(Optional.empty(), cache.get("none", Codec.BYTES));

        BlockingQueue<Set<String>> told = new LinkedBlockingQueue<>();
        cache.onChange(told::add);
        told.poll(60, TimeUnit.SECONDS);
        for (int i = 0; i < 5; i++) {
            publish("k0", "new" + i);
            assertEquals(Set.of("k0"), told.poll(60, TimeUnit.SECONDS));
            assertEquals(
                    other.get(path + "/k0").stat().mzxid(),
                    cache.changedAt("k0").orElseThrow());
            assertEquals(Optional.of("new" + i), cache.get("k0", Codec.TEXT));
        }
        other.delete(path + "/k0");
        told.poll(60, TimeUnit.SECONDS);
        assertEquals(Optional.empty(), cache.get("k0", Codec.TEXT));
        assertEquals(OptionalLong.empty(), cache.changedAt("k0"));
    }

    @Test
    void boundedCacheReturnsItsDataDuringAnOutage() throws Exception {
        publish("a", "1", "b", "1");
        ConfigCache cache = open(ConfigCache.bounded(client, path, 1 << 20));
        get(cache.ready());
        assertEquals(Optional.of("1"), cache.get("a", Codec.TEXT));
        network.isolate();
        eventually(() -> !cache.freshness().live());

        assertEquals(Optional.of("1"), cache.get("a", Codec.TEXT));
        CompletableFuture<Optional<ConfigEntry>> unread = cache.getAsync("b");
        assertFalse(unread.isDone());
        publish("a", "2");
        network.restore();

        assertEquals("1", new String(get(unread).orElseThrow().data(), UTF_8));
        eventually(() -> cache.get("a", Codec.TEXT).equals(Optional.of("2")));
    }

    @Test
    void cacheWithoutMemoryKnowsTheKeysAndReadsTheData() throws Exception {
        publish("a", "1", "b", "1");
        ConfigCache cache = open(ConfigCache.bounded(client, path, 0));
        get(cache.ready());

        assertEquals(List.of("", "a", "b"), cache.keys());
        assertEquals(Optional.of("1"), cache.get("a", Codec.TEXT));
        assertEquals(0, cache.weight());
    }

    @Test
    void boundedCacheRefusesInvalidArguments() {
        assertThrows(IllegalArgumentException.class, () -> ConfigCache.bounded(client, path, -1));
        ConfigCache cache = ConfigCache.bounded(client, path, 100);
        cache.close();
        assertThrows(ClientClosedException.class, () -> cache.get("a", Codec.TEXT));
    }

    @Test
    @Tag("slow")
    void keyThatWasCreatedUnreadableIsReportedAndArrivesLater() throws Exception {
        publish("other", "1");
        ConfigTree config = open(ConfigTree.at(client, path));
        ConfigValue<String> token = config.value("token", Codec.TEXT, "none");
        get(config.ready());
        List<Acl> unreadable = List.of(new Acl(Acl.ADMIN, "world", "anyone"));

        other.create(path + "/token", Codec.TEXT.encode("new"), CreateOptions.PERSISTENT.withAcl(unreadable));
        eventually(() -> token.problem().isPresent());
        other.setAcl(path + "/token", Acl.OPEN);

        eventually(() -> token.get().equals("new") && token.problem().isEmpty());
    }

    private void publish(String... keysAndValues) {
        Map<String, byte[]> values = new TreeMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            values.put(keysAndValues[i], keysAndValues[i + 1].getBytes(UTF_8));
        }
        try (ConfigTree config = ConfigTree.at(other, path)) {
            config.publish(values);
        }
    }

    private ConfigSnapshot saved(Path file) {
        return new LastGoodFile(file, new KeyPaths(path), Runnable::run, UnaryOperator.identity())
                .load()
                .orElse(ConfigSnapshot.empty(new KeyPaths(path)));
    }

    private ConfigChange next() throws InterruptedException {
        ConfigChange change = changes.poll(60, TimeUnit.SECONDS);
        if (change == null) {
            throw new AssertionError("Nothing was told");
        }
        return change;
    }
}
