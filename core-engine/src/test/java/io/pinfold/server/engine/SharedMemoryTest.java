package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions, watches and connections borrow memory that the data leaves free, and keep it. The base limit is 100 watches. */
class SharedMemoryTest {
    private static final int DATA_LIMIT = 4 << 20;
    private static final int LENDABLE = 2_900 * SharedMemory.WATCH_BYTES;
    private static final int BASE_CONNECTIONS = 10;

    private final EngineHarness harness = new EngineHarness(new DataTree(), 1, EngineHarness.options(40));
    private final Client writer = harness.session();

    @BeforeEach
    void share() {
        harness.engine.limits().setDataLimit(1, DATA_LIMIT);
        harness.engine.share(new SharedMemory(DATA_LIMIT, LENDABLE, 300, 100, 600, BASE_CONNECTIONS, 300, false, 0));
    }

    @Test
    void sessionsThatBorrowMuchLowerTheDataLimitUntilTheyEnd() {
        while (harness.tree.sessions().size() < 400) {
            harness.session(EngineHarness.MIN_SESSION).disconnect();
        }
        assertEquals(
                DATA_LIMIT - 100 * SharedMemory.SESSION_BYTES,
                harness.engine.inspect().dataLimit());

        harness.at(2 * EngineHarness.MIN_SESSION);
        harness.settle();

        assertEquals(DATA_LIMIT, harness.engine.inspect().dataLimit());
    }

    @Test
    void watchesBorrowWhatTheDataLeavesFree() {
        assertEquals(3_000, watchUntilRefused(harness.session()));
    }

    @Test
    void baseLimitsHoldWhenTheDataHasUsedTheBudget() {
        fillData();

        assertEquals(100, watchUntilRefused(harness.session()));
        assertEquals(BASE_CONNECTIONS, harness.engine.limits().maxConnections());
    }

    @Test
    void dataIsRefusedUntilTheWatchesReturnWhatTheyHaveBorrowed() {
        Client greedy = harness.session();
        watchUntilRefused(greedy);

        fillData();

        assertTrue(harness.tree.dataSize() <= DATA_LIMIT - LENDABLE);
        writer.create("/watched-2999", CreateMode.EPHEMERAL);
        harness.settle();
        assertEquals(List.of("event NODE_CREATED /watched-2999"), greedy.received());
        greedy.disconnect();
        harness.settle();
        fillData();
        assertTrue(harness.tree.dataSize() > DATA_LIMIT - 1_000);
    }

    @Test
    void lockWaiterCanSetItsWatchWhenDataAndWatchesAreAtTheirLimits() {
        harness.session().send(-8, restoring(0, 3_600));
        fillData();
        Client waiter = harness.session();

        waiter.send(new Request.Exists("/predecessor", true));
        harness.settle();

        assertEquals(3_601, harness.engine.inspect().use(Limit.WATCHES).used());
        assertEquals(List.of("1 -101"), waiter.received());
    }

    @Test
    void onlyTheFirst64WatchesOnPathsOfUpTo1000CharactersMayUseTheReserve() {
        watchUntilRefused(harness.session());
        Client waiter = harness.session();

        waiter.send(new Request.Exists("/" + "x".repeat(1000), true));
        waiter.send(new Request.Exists("/" + "x".repeat(999), true));
        for (int i = 0; i < 64; i++) {
            waiter.send(new Request.Exists("/lock-" + i, true));
        }
        harness.settle();

        assertEquals(List.of("1 -7", "66 -7"), refusals(waiter));
    }

    @Test
    void connectionsKeepWhatTheyHaveBorrowed() {
        List<Client> clients = Stream.generate(harness::session).limit(200).toList();

        fillData();

        assertTrue(clients.stream().allMatch(client -> client.closedBecause.isEmpty()));
        assertEquals(201, harness.engine.limits().maxConnections());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 250})
    void firedWatchesKeepTheirRoomFromOtherClientsAndTheData(int pathLength) {
        List<String> paths = IntStream.range(0, 200)
                .mapToObj(i -> "/" + "x".repeat(pathLength) + i)
                .toList();
        Client cache = harness.session();
        for (String path : paths) {
            cache.send(new Request.Exists(path, true));
            writer.create(path);
            harness.settle();
            cache.send(new Request.GetData(path, true));
            cache.send(new Request.GetChildren(path, true));
        }
        for (String path : paths) {
            writer.send(new Request.Delete(path, -1));
            harness.settle();
        }
        watchUntilRefused(harness.session());
        fillData();
        cache.received();

        paths.forEach(path -> cache.send(new Request.Exists(path, true)));
        cache.send(new Request.Exists("/another", true));
        harness.settle();

        assertEquals(List.of("801 -7"), refusals(cache));
    }

    @Test
    void roomOfFiredWatchesIsFreedIfTheirClientLeavesItUnused() {
        Client worker = harness.session();
        watchAndFire(worker, 500);

        idle(120_000, worker, writer);

        assertEquals(0, harness.engine.inspect().use(Limit.WATCHES).used());
        assertEquals(DATA_LIMIT, harness.engine.inspect().dataLimit());
        assertEquals(3_000, watchUntilRefused(harness.session()));
    }

    @Test
    void firedWatchesKeepTheirRoomForAtLeastAMinute() {
        Client cache = harness.session();
        idle(55_000, cache, writer);
        watchAndFire(cache, 500);

        idle(60_000, cache, writer);

        assertEquals(500, harness.engine.inspect().use(Limit.WATCHES).used());
    }

    @Test
    void firedWatchesWhoseRoomWasFreedCanBeSetAgainAtTheLimit() {
        Client cache = harness.session();
        watchAndFire(cache, 200);
        idle(120_000, cache, writer);
        watchUntilRefused(harness.session());
        fillData();
        cache.received();

        for (int i = 0; i <= 200; i++) {
            cache.send(new Request.Exists("/task-" + i, true));
        }
        harness.settle();

        assertEquals(List.of("401 -7"), refusals(cache));
    }

    @Test
    void dataAndChildWatchesCanBeSetAgainAboveTheLimitForNewOnes() {
        Client cache = harness.session();
        for (int i = 0; i < 100; i++) {
            writer.create("/" + i);
            harness.settle();
            cache.send(new Request.GetData("/" + i, true));
            cache.send(new Request.GetChildren("/" + i, true));
        }
        harness.session().send(-8, restoring(0, 3_400));
        writer.send(new Request.SetData("/7", new byte[0], -1));
        harness.settle();
        cache.received();

        cache.send(new Request.GetData("/7", true));
        cache.send(new Request.GetChildren("/7", true));
        cache.send(new Request.GetData("/", true));
        harness.settle();

        assertEquals(List.of("201 0", "202 0", "203 -7"), cache.received());
    }

    @Test
    void clientThatContinuesItsSessionMayUseTheReserveForOneSessionTimeout() {
        watchUntilRefused(harness.session());
        Client before = harness.session(EngineHarness.MIN_SESSION);
        before.disconnect();
        Client moved = harness.connect();
        moved.greet(0, before.sessionId, before.password, EngineHarness.MIN_SESSION);
        harness.settle();
        moved.welcome();

        for (int i = 0; i < 100; i++) {
            moved.send(new Request.Exists("/fired-" + i, true));
        }
        for (int half = 0; half < 2; half++) {
            harness.at(harness.nowMillis + EngineHarness.MIN_SESSION / 2);
            moved.send(new Request.Exists("/later-" + half, true));
            harness.settle();
        }

        assertEquals(List.of("102 -7"), refusals(moved));
    }

    @Test
    void restoredWatchesMayExceedTheLimitForNewOnesAndCanBeSetAgain() {
        watchUntilRefused(harness.session());
        Client moved = harness.session();

        writer.create("/restored-0");
        harness.settle();
        moved.send(-8, restoring(0, 500));
        moved.send(new Request.Exists("/restored-0", true));
        moved.send(new Request.Exists("/another", true));
        harness.settle();

        assertEquals(List.of("event NODE_CREATED /restored-0", "-8 0", "1 0", "2 -7"), moved.received());
    }

    @Test
    void clientThatIgnoresTheRefusalOfItsWatchesIsDisconnectedWithoutLearningALaterZxid() {
        long seen = harness.tree.lastZxid();
        Client moved = harness.session();

        moved.send(-8, restoring(seen, 2_000));
        moved.send(-8, restoring(seen, 5_000));
        moved.create("/later");
        harness.settle();
        assertEquals(List.of("-8 0", "-8 -7", "1 0"), moved.received());
        harness.at(harness.nowMillis + 3_500);
        harness.settle();

        assertTrue(moved.closedBecause.contains("watches"), moved.closedBecause);
        assertEquals(seen, moved.highestZxid);
    }

    @Test
    void clientThatRepeatsItsRefusedWatchesStaysConnectedUntilTheyFit() {
        Client greedy = harness.session();
        watchUntilRefused(greedy);
        Client moved = harness.session();
        for (int second = 1; second <= 10; second++) {
            if (second == 10) {
                greedy.disconnect();
            }
            moved.send(-8, restoring(0, 2_000));
            harness.at(harness.nowMillis + 1_000);
            harness.settle();
        }
        harness.at(harness.nowMillis + 3_500);
        moved.create("/restored-1");
        harness.settle();

        assertEquals("", moved.closedBecause);
        assertEquals(
                List.of("-8 -7", "-8 0", "event NODE_CREATED /restored-1", "1 0"),
                moved.received().subList(8, 12));
        assertEquals(harness.tree.lastZxid(), moved.highestZxid);
    }

    @Test
    void onlyAClientThatNamesItselfInItsHandshakeGetsPinfoldsErrorCode() {
        Client curator = harness.connect();
        curator.isPinfold = false;
        curator.greet(0, 0, new byte[16], 10_000);
        harness.settle();
        curator.welcome();
        curator.send(new Request.GetData(DataTree.SYSTEM_CONFIG, false));
        writer.send(new Request.GetData(DataTree.SYSTEM_CONFIG, true));
        for (Client client : List.of(curator, writer)) {
            client.send(new Request.Exists("/" + "x".repeat(500_000), true));
        }
        harness.settle();

        assertEquals(List.of("1 0", "2 " + ErrorCode.SYSTEM_ERROR.number()), curator.received());
        assertEquals(List.of("1 0", "2 " + ErrorCode.NO_ROOM.number()), writer.received());
    }

    @Test
    void memberReportsInAdvanceThatTheWatchesOfAFailedOneWouldNotFit() {
        EngineTeam.Mate member = new EngineTeam(3).member(2);
        EngineClient client = member.session();

        member.turn(() -> client.send(-8, restoring(0, 50)));
        assertTrue(member.engine.inspect().use(Limit.WATCHES).survivesFailover());
        member.turn(() -> client.send(new Request.Exists("/another", true)));

        assertFalse(member.engine.inspect().use(Limit.WATCHES).survivesFailover());
    }

    /** Twice 400 watches would borrow 700 times 384 bytes, which is 268,800. Twice 50 would borrow nothing. */
    @ParameterizedTest
    @CsvSource({"400, 260000, false", "400, 280000, true", "50, 0, true"})
    void memberReportsInAdvanceThatTheWatchesOfAFailedOneWouldLeaveTheDataNoRoom(
            int watches, int freeBytes, boolean survives) {
        EngineTeam.Mate member = new EngineTeam(3).member(2);
        EngineClient client = member.session();
        long dataLimit = member.engine.inspect().dataSize() + freeBytes;
        member.engine.share(new SharedMemory(dataLimit, LENDABLE, 300, 100, 600, BASE_CONNECTIONS, 300, false, 0));

        member.turn(() -> client.send(-8, restoring(0, watches)));

        assertEquals(watches, member.engine.inspect().use(Limit.WATCHES).used());
        assertEquals(survives, member.engine.inspect().use(Limit.WATCHES).survivesFailover());
        assertTrue(member.engine.inspect().use(Limit.CONNECTIONS).survivesFailover());
    }

    private void watchAndFire(Client client, int count) {
        for (int i = 0; i < count; i++) {
            client.send(new Request.Exists("/task-" + i, true));
        }
        harness.settle();
        for (int i = 0; i < count; i++) {
            writer.create("/task-" + i);
            harness.settle();
        }
    }

    /** Lets time pass, and keeps the sessions of these clients alive. */
    private void idle(long millis, Client... clients) {
        for (long passed = 0; passed < millis; passed += 5_000) {
            harness.at(harness.nowMillis + 5_000);
            for (Client client : clients) {
                client.send(-2, new Request.Exists("/", false)); // unnumbered, like a ping
            }
            harness.settle();
        }
    }

    private static Request restoring(long seen, int count) {
        List<String> paths =
                IntStream.range(0, count).mapToObj(i -> "/restored-" + i).toList();
        return new Request.SetWatches(seen, List.of(), paths, List.of());
    }

    private long watchUntilRefused(Client client) {
        for (int i = 0; i < 4_000; i++) {
            client.send(new Request.Exists("/watched-" + i, true));
            harness.turn();
        }
        return client.received().stream()
                .filter(reply -> reply.endsWith(" -101"))
                .count();
    }

    private static List<String> refusals(Client client) {
        return client.received().stream().filter(reply -> reply.endsWith(" -7")).toList();
    }

    /** Fills the data to less than 200 bytes below its limit. */
    private void fillData() {
        for (int bytes = 1 << 16; bytes > 0; bytes /= 16) {
            do {
                writer.send(new Request.Create(
                        OpCode.CREATE,
                        "/data-",
                        new byte[bytes],
                        Acl.OPEN,
                        CreateMode.PERSISTENT_SEQUENTIAL.flag(),
                        -1));
                harness.settle();
            } while (refusals(writer).isEmpty());
        }
    }
}
