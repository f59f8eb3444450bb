package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.Request;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineTest {
    private final EngineHarness harness = new EngineHarness();

    @Test
    void writeIsAnsweredAndVisibleOnlyWhenTheLogIsDurable() {
        Client client = harness.session();
        client.create("/a");

        harness.turn();

        assertEquals(List.of(), client.received());
        assertNull(harness.tree.get("/a"));
        harness.settle();
        assertEquals(List.of("1 0"), client.received());
        assertNotNull(harness.tree.get("/a"));
    }

    @Test
    void writesOfOneTurnAreAppendedTogether() {
        Client first = harness.session();
        Client second = harness.session();
        int before = harness.log.size();
        first.create("/a");
        second.create("/b");

        assertEquals(before, harness.log.size());
        harness.turn();

        assertEquals(before + 2, harness.log.size());
    }

    @Test
    void readWaitsOnlyForWritesOfItsOwnConnection() {
        Client writer = harness.session();
        Client reader = harness.session();
        writer.create("/a");
        writer.send(new Request.Exists("/a", false));
        reader.send(new Request.Exists("/a", false));

        harness.turn();

        assertEquals(List.of(), writer.received());
        assertEquals(List.of("1 -101"), reader.received());
        harness.settle();
        assertEquals(List.of("1 0", "2 0"), writer.received());
    }

    /** See also {@code ReadSchedulerTest}. */
    @Test
    void repliesKeepTheOrderOfTheirRequests() {
        Client client = harness.session();
        client.send(new Request.Exists("/", false));
        client.create("/a");
        client.send(new Request.Ping());
        client.create("/a");
        client.send(new Request.GetData("/a", false));
        client.send(new Request.Sync("/a"));

        harness.settle();

        assertEquals(List.of("1 0", "2 0", "-2 0", "4 -110", "5 0", "6 0"), client.received());
    }

    @Test
    void refusalWaitsForTheChangeThatCausedIt() {
        Client first = harness.session();
        Client second = harness.session();
        first.create("/a");
        second.create("/a");

        harness.turn();

        assertEquals(List.of(), second.received());
        harness.settle();
        assertEquals(List.of("1 -110"), second.received());
    }

    @Test
    void syncWaitsForAllEarlierTransactions() {
        Client writer = harness.session();
        Client reader = harness.session();
        writer.create("/a");
        reader.send(new Request.Sync("/"));
        reader.send(new Request.Exists("/a", false));

        harness.turn();

        assertEquals(List.of(), reader.received());
        harness.settle();
        assertEquals(List.of("1 0", "2 0"), reader.received());
    }

    @Test
    void eventIsSentBeforeTheReplyThatShowsItsChange() {
        Client watcher = harness.session();
        watcher.send(new Request.Exists("/a", true));
        watcher.create("/a");
        watcher.send(new Request.GetData("/a", false));

        harness.settle();

        assertEquals(List.of("1 -101", "event NODE_CREATED /a", "2 0", "3 0"), watcher.received());
    }

    @Test
    void unknownOperationIsAnsweredInOrderAndClosesTheConnection() {
        Client client = harness.session();
        client.create("/a");
        client.raw(ByteBuffer.allocate(8).putInt(7).putInt(4711).array());

        harness.settle();

        assertEquals(List.of("1 0", "7 -6"), client.received());
        assertFalse(client.closedBecause.isEmpty());
    }

    @Test
    void checkOutsideATransactionIsRefused() {
        Client client = harness.session();
        client.send(new Request.Check("/", 0));

        harness.turn();

        assertEquals(List.of("1 -6"), client.received());
        assertFalse(client.closedBecause.isEmpty());
    }

    @Test
    void malformedRequestIsRefusedInOrderAndHasNoOtherEffect() {
        Client client = harness.session();
        client.create("/a");
        client.raw(ByteBuffer.allocate(12).putInt(2).putInt(4).putInt(1 << 30).array());
        client.send(3, new Request.Exists("/a", false));

        harness.settle();

        assertEquals(List.of("1 0", "2 -5", "3 0"), client.received());
        assertEquals("", client.closedBecause);
    }

    @Test
    void frameShorterThanItsHeaderClosesTheConnection() {
        Client client = harness.session();
        client.raw(new byte[7]);

        harness.turn();

        assertEquals(List.of(), client.received());
        assertFalse(client.closedBecause.isEmpty());
    }

    @Test
    void requestsAfterTheCloseOfTheirConnectionAreIgnored() {
        Client client = harness.session();
        client.raw(new byte[7]);
        client.create("/late");

        harness.settle();

        assertNull(harness.tree.get("/late"));
    }

    @Test
    void connectionIsPausedAtTheLimitAndResumedBelowIt() {
        Client client = harness.session();
        for (int i = 0; i < 10; i++) {
            client.create("/a" + i);
        }

        assertFalse(client.reading);
        harness.settle();

        assertTrue(client.reading);
        assertEquals(10, client.received().size());
    }

    @Test
    void connectionsArePausedWhenTooManyRequestsWaitInTotal() {
        EngineHarness small = new EngineHarness(new DataTree(), 1, options(5, 1 << 20));
        Client first = small.session();
        Client second = small.session();
        for (int i = 0; i < 4; i++) {
            first.create("/a" + i);
        }
        second.send(new Request.Sync("/"));

        assertTrue(first.reading);
        assertFalse(second.reading);
        small.settle();

        assertTrue(second.reading);
        assertEquals(List.of("1 0"), second.received());
    }

    @Test
    void connectionsArePausedWhenTooManyBytesWait() {
        Client client = harness.session();
        client.send(new Request.SetData("/", new byte[300_000], -1));
        assertTrue(client.reading);
        client.send(new Request.SetData("/", new byte[300_000], -1));

        assertFalse(client.reading);
        harness.settle();

        assertTrue(client.reading);
        assertTrue(harness.engine.describe().contains(" waiting=0 bytes=0 paused=0 "), harness.engine.describe());
    }

    @Test
    void memoryOfRefusedWritesIsCounted() {
        Client client = harness.session();
        client.create("/a");
        for (int i = 0; i < 4; i++) {
            assertTrue(client.reading);
            client.send(new Request.SetData("/missing", new byte[300_000], -1));
        }

        assertFalse(client.reading);
        harness.settle();

        assertTrue(client.reading);
        assertEquals(List.of("1 0", "2 -101", "3 -101", "4 -101", "5 -101"), client.received());
    }

    @Test
    void waitingReadsAreCountedUntilTheyAreAnsweredOrTheirConnectionCloses() {
        Client waits = harness.session();
        Client hasty = harness.session();
        for (Client client : List.of(waits, hasty)) {
            client.create("/a");
            client.send(new Request.Exists("/" + "x".repeat(600_000), false));
        }
        assertTrue(waits.reading);
        assertFalse(hasty.reading);

        hasty.disconnect();
        waits.send(new Request.Exists("/", false));
        assertTrue(waits.reading);
        harness.settle();

        assertTrue(harness.engine.describe().contains(" waiting=0 bytes=0 paused=0 "), harness.engine.describe());
    }

    @Test
    void transactionAboveTheSizeLimitIsRefused() {
        EngineHarness small = new EngineHarness(
                new DataTree(),
                1,
                new EngineOptions(
                        1,
                        new byte[32],
                        1000,
                        2000,
                        20_000,
                        1000,
                        10,
                        1 << 20,
                        5000,
                        9,
                        0,
                        Policy.DEFAULT,
                        Integer.MAX_VALUE,
                        TurnLimits.DEFAULT));
        Client client = small.session();
        client.send(new Request.SetData("/", new byte[4000], -1));
        client.send(new Request.SetData("/", new byte[5000], -1));
        small.settle();

        assertEquals(List.of("1 0", "2 -8"), client.received());
    }

    private static EngineOptions options(int maxOutstanding, int maxOutstandingBytes) {
        return new EngineOptions(
                1,
                new byte[32],
                1000,
                2000,
                20_000,
                maxOutstanding,
                10,
                maxOutstandingBytes,
                1 << 24,
                100,
                0,
                Policy.DEFAULT,
                Integer.MAX_VALUE,
                TurnLimits.DEFAULT);
    }

    @Test
    void stateIsSummarizedForTheLog() {
        Client client = harness.session();
        client.create("/a");
        client.send(new Request.Exists("/a", true));
        harness.settle();
        client.create("/b");
        harness.connect();

        assertTrue(
                harness.engine
                        .describe()
                        .matches("member=1 applied=0x100000002 LEADER .* waiting=1 bytes=\\d+ paused=0"
                                + " connections=2 attached=1 watches=1 of=100 sessions=1 znodes=\\d+"
                                + " snapshot=none blocksUnderWay=0 sinceSnapshot=2"),
                harness.engine.describe());
    }

    /** See also {@code TxnPreparerTest}. */
    @Test
    void failedTransactionGetsAReplyWithAllErrorsAndChangesNothing() {
        Client client = harness.session();
        client.send(new Request.Multi(
                List.of(new Request.SetData("/", new byte[] {1}, -1), new Request.Delete("/missing", -1))));

        harness.settle();

        assertEquals(List.of("1 0"), client.received());
        assertEquals(0, harness.tree.get("/").stat().version());
        client.send(new Request.SetData("/", new byte[] {2}, 0)); // the leader checks it against its pending changes
        harness.settle();
        assertEquals(List.of("2 0"), client.received());
    }

    @Test
    void listedEphemeralsBelongToTheSessionOfTheRequest() {
        Client first = harness.session();
        Client second = harness.session();
        first.create("/mine", CreateMode.EPHEMERAL);
        second.create("/other", CreateMode.EPHEMERAL);
        harness.settle();

        assertEquals(List.of("/mine"), harness.tree.ephemerals(first.sessionId, "/"));
        assertEquals(List.of("/other"), harness.tree.ephemerals(second.sessionId, "/"));
    }

    @Test
    void replyToABatchOfReadsIsLimited() {
        Client client = harness.session();
        client.send(new Request.SetData("/", new byte[50_000], -1));
        client.send(new Request.MultiRead(java.util.Collections.nCopies(1000, new Request.GetData("/", false))));
        client.send(new Request.MultiRead(java.util.Collections.nCopies(10, new Request.GetData("/", false))));

        harness.settle();

        assertEquals(List.of("1 0", "2 -7", "3 0"), client.received());
    }
}
