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

/** Watches and connections borrow the memory that the data leaves free, and give it back. The base limit is 100 watches. */
class SharedMemoryTest {
    private static final int BUDGET = 1 << 20;
    private static final int BASE_CONNECTIONS = 10;

    private final EngineHarness harness = new EngineHarness(new DataTree(), 1, EngineHarness.options(40));
    private final Client writer = harness.session();

    @BeforeEach
    void share() {
        harness.engine.share(new SharedMemory(BUDGET, BASE_CONNECTIONS, 300, false, 300, 400, 3_000));
    }

    @Test
    void sessionsThatBorrowMuchLowerTheDataLimitUntilTheyEnd() {
        harness.engine.limits().setDataLimit(1, BUDGET / 2);
        while (harness.tree.sessions().size() < 400) {
            harness.session(EngineHarness.MIN_SESSION).disconnect();
        }
        assertEquals(
                BUDGET / 2 - 100 * SharedMemory.SESSION_BYTES,
                harness.engine.inspect().dataLimit());

        harness.at(2 * EngineHarness.MIN_SESSION);
        harness.settle();

        assertEquals(BUDGET / 2, harness.engine.inspect().dataLimit());
    }

    @Test
    void watchesBorrowWhatTheDataLeavesFree() {
        assertEquals(3_000, watchUntilRefused(harness.session()));
    }

    @Test
    void baseLimitsHoldWhenTheDataHasUsedTheBudget() {
        store(BUDGET);

        assertEquals(100, watchUntilRefused(harness.session()));
        assertEquals(BASE_CONNECTIONS, harness.engine.limits().maxConnections());
    }

    @Test
    void growingDataTakesTheMemoryBackFromTheLargestWatcher() {
        Client modest = harness.session();
        modest.send(new Request.Exists("/lock", true));
        Client greedy = harness.session();
        watchUntilRefused(greedy);

        store(BUDGET / 4);
        assertEquals("", greedy.closedBecause);
        store(BUDGET / 2);

        assertTrue(greedy.closedBecause.contains("borrowed"), greedy.closedBecause);
        writer.create("/lock");
        harness.settle();
        assertEquals(List.of("1 -101", "event NODE_CREATED /lock"), modest.received());
    }

    @Test
    void lockWaiterCanSetItsWatchHoweverTheDataGrowsIntoBorrowedMemory() {
        for (int cache = 0; cache < 10; cache++) {
            Client client = harness.session();
            client.send(-8, restoring(0, 350));
        }
        for (int step = 0; step < 16; step++) {
            store(BUDGET / 16);
            Client waiter = harness.session();
            waiter.send(new Request.Exists("/predecessor", true));
            harness.settle();
            assertEquals(List.of("1 -101"), waiter.received(), "step " + step);
            waiter.disconnect();
        }
    }

    @Test
    void growingDataTakesTheMemoryBackFromTheNewestConnections() {
        List<Client> clients = Stream.generate(harness::session).limit(250).toList();
        assertEquals(300, harness.engine.limits().maxConnections());

        store(BUDGET / 2);

        assertEquals("", clients.get(150).closedBecause);
        assertTrue(clients.get(249).closedBecause.contains("borrowed"));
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
    void onlyAClientThatWatchesTheConfigurationGetsAnotherErrorCode() {
        Client curator = harness.session();
        curator.send(new Request.GetData(DataTree.SYSTEM_CONFIG, true));
        writer.send(new Request.GetData(DataTree.SYSTEM_CONFIG, false));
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

    private void store(int bytes) {
        for (int stored = 0; stored < bytes; stored += 1 << 16) {
            writer.send(new Request.Create(
                    OpCode.CREATE, "/data-", new byte[1 << 16], Acl.OPEN, CreateMode.PERSISTENT_SEQUENTIAL.flag(), -1));
            harness.settle();
        }
        harness.at(harness.nowMillis + 200);
        harness.settle();
        assertFalse(writer.received().stream().anyMatch(reply -> !reply.endsWith(" 0")));
    }
}
