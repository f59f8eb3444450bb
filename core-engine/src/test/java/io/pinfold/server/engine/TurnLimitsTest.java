package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.server.consensus.Message;
import io.pinfold.server.consensus.MessageCodec;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Counts the work of single turns. */
class TurnLimitsTest {
    private static final TurnLimits LIMITS = new TurnLimits(2_000, 10, 20, 3);
    private static final int RECURSIVE = 1;
    private static final int ZOOKEEPER = 2;

    private static EngineHarness harness(Integer... voters) {
        EngineOptions options = new EngineOptions(
                1,
                new byte[32],
                EngineHarness.TICK,
                EngineHarness.MIN_SESSION,
                EngineHarness.MAX_SESSION,
                1000,
                1000,
                1 << 20,
                1 << 24,
                100,
                0,
                Policy.DEFAULT,
                Integer.MAX_VALUE,
                LIMITS);
        return new EngineHarness(new DataTree(), 1, options, List.of(voters));
    }

    @Test
    void sessionsThatExpireTogetherTakeSeveralTurnsWithoutFurtherInput() {
        EngineHarness harness = harness(1);
        for (int i = 0; i < 25; i++) {
            harness.random = i + 1L;
            harness.session(EngineHarness.MIN_SESSION).create("/n" + i, CreateMode.EPHEMERAL);
        }
        harness.settle();
        harness.at(5_000);

        List<Integer> expired = new ArrayList<>();
        while (harness.engine.nextDeadlineNanos() <= harness.nowMillis * 1_000_000) {
            harness.singleTurn();
            expired.add(harness.expiries.size());
        }
        harness.settle();

        assertEquals(List.of(10, 20, 25), expired);
        assertEquals(0, harness.tree.sessions().size());
        assertNull(harness.tree.get("/n24"));
    }

    @Test
    void transactionsWaitForTheNextTurnAfterTooManyEvents() {
        EngineHarness harness = harness(1);
        List<Client> watchers = watchers(harness, 4);
        commitCreations(harness, 12);

        assertEquals(List.of(5, 5, 2), eventsOfEachTurn(harness, watchers.get(0)));
    }

    @Test
    void turnThatSendsToManyConnectionsCollectsSomeEventsForEach() {
        EngineHarness harness = harness(1);
        List<Client> watchers = watchers(harness, 30);
        commitCreations(harness, 10);

        // The writer is the 31st connection, so three events for each watcher are not enough.
        assertEquals(List.of(4, 4, 2), eventsOfEachTurn(harness, watchers.get(0)));
    }

    @Test
    void transactionStaysUndivided() {
        EngineHarness harness = harness(1);
        List<Client> watchers = watchers(harness, 4);
        Client owner = harness.session();
        IntStream.range(0, 12).forEach(i -> owner.create("/n" + i, CreateMode.EPHEMERAL));
        harness.settle();
        watchers.forEach(Client::received);
        harness.engine.expireSession(owner.sessionId);
        harness.turn();
        harness.force();

        assertEquals(List.of(12), eventsOfEachTurn(harness, watchers.get(0)));
    }

    @Test
    void readBetweenTwoTurnsShowsOnlyChangesWhoseEventsCameBefore() {
        EngineHarness harness = harness(1);
        Client watcher = watchers(harness, 4).get(0);
        commitCreations(harness, 12);
        harness.singleTurn();
        assertEquals("event NODE_CREATED /n4", watcher.received().get(4));

        int applied = watcher.send(new Request.Exists("/n4", false));
        int waiting = watcher.send(new Request.Exists("/n5", false));
        harness.singleTurn();

        assertEquals(
                List.of(applied + " 0", waiting + " -101", "event NODE_CREATED /n5"),
                watcher.received().subList(0, 3));
    }

    @Test
    void copyOfZooKeeperAppliesEachChangeAtOnceWhileASnapshotIsShortOfMemory() {
        EngineHarness harness = harness(1, ZOOKEEPER);
        PeerLink link = new DiscardingLink();
        harness.engine.onPeerUp(
                ZOOKEEPER, new PeerHello(harness.engine.hello().cluster(), 1, true, true), new byte[32], link);
        for (int i = 0; i < 100; i++) {
            commit(harness, link, new Txn.Create("/n" + i, new byte[100_000], Acl.OPEN, NodeKind.PERSISTENT, i + 1, 0));
        }
        harness.engine.limitData(harness.tree.dataSize(), zxid -> new DataTree());
        harness.answersBlocks = false;
        harness.engine.takeSnapshot();
        harness.settle();

        for (int i = 0; i < 100; i++) {
            commit(harness, link, new Txn.SetData("/n" + i, new byte[100_000], 1));

            assertEquals(harness.engine.lastZxid(), harness.tree.lastZxid());
        }
        assertTrue(harness.snapshotCalls.contains("abandon"));
        assertNotNull(harness.tree.get("/n99"));
    }

    private static void commit(EngineHarness harness, PeerLink link, Txn.Body change) {
        long last = harness.engine.lastZxid();
        long zxid = Math.max(last, 1L << 32) + 1;
        LogEntry entry = new LogEntry(zxid, TxnCodec.encode(new Txn(zxid, 0, 0, 0, change)));
        JuteWriter frame = new JuteWriter();
        MessageCodec.write(
                frame, new Message.Append(1, last, harness.replicatedLog.lastChain(), List.of(entry), zxid, 0));
        harness.engine.onPeerFrame(ZOOKEEPER, link, frame.array(), 0, frame.size());
        harness.settle();
    }

    private static List<Client> watchers(EngineHarness harness, int count) {
        List<Client> watchers = Stream.generate(harness::session).limit(count).toList();
        watchers.forEach(watcher -> watcher.send(new Request.AddWatch("/", RECURSIVE)));
        harness.settle();
        watchers.forEach(Client::received);
        return watchers;
    }

    /** Commits them all within the current turn. */
    private static void commitCreations(EngineHarness harness, int count) {
        Client writer = harness.session();
        IntStream.range(0, count).forEach(i -> writer.create("/n" + i));
        harness.turn();
        harness.force();
    }

    /** Runs only the turns that the engine asks for. */
    private static List<Integer> eventsOfEachTurn(EngineHarness harness, Client watcher) {
        List<Integer> events = new ArrayList<>();
        boolean again;
        do {
            again = harness.singleTurn();
            events.add(watcher.received().size());
        } while (again);
        return events;
    }

    private static final class DiscardingLink implements PeerLink {
        @Override
        public void send(byte[] bytes, int length) {}

        @Override
        public void close(String reason) {
            throw new AssertionError(reason);
        }
    }
}
