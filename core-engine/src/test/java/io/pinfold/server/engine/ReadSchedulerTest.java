package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many large reads of one client beside the small ones of another. */
class ReadSchedulerTest {
    private static final int SIZE = 100_000;
    private static final int READS = 50;

    private final EngineHarness harness = new EngineHarness();
    private final Client greedy = harness.session();
    private final Client modest = harness.session();

    @BeforeEach
    void makeData() {
        greedy.send(new Request.SetData("/", new byte[SIZE], -1));
        harness.settle();
        assertEquals(List.of("1 0"), greedy.received());
    }

    private void ask() {
        for (int i = 0; i < READS; i++) {
            greedy.send(new Request.GetData("/", false));
        }
    }

    private static List<String> replies(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(xid -> xid + " 0").toList();
    }

    @Test
    void oneTurnAnswersAShareOfEachClientsReads() {
        ask();
        modest.send(new Request.Exists("/", false));
        harness.engine.endOfTurn();

        int answered = greedy.received().size();
        assertTrue(answered > 0 && answered < 10, answered + " reads were answered in one turn");
        assertEquals(List.of("1 0"), modest.received());
        harness.settle();
        assertEquals(replies(2 + answered, 1 + READS), greedy.received());
    }

    @Test
    void partialListingsBehindAWriteCountOnlyWithTheNamesThatTheyAskFor() {
        for (int i = 0; i < 6000; i++) {
            greedy.create("/child-" + i);
            harness.settle();
        }
        modest.create("/a");
        for (int i = 0; i < 3; i++) {
            modest.send(new Request.GetChildren2("/", false, 8, ""));
        }
        assertTrue(modest.reading);

        for (int i = 0; i < 3; i++) {
            modest.send(new Request.GetChildren2("/", false));
        }
        assertFalse(modest.reading);
    }

    @Test
    void readsAfterAWriteWaitUntilTheirClientReads() {
        greedy.room = 3 * SIZE;
        greedy.create("/a");
        ask();
        harness.settle();

        List<String> received = new ArrayList<>(greedy.received());
        assertTrue(received.size() < 10, received.size() + " replies went to a client that does not read");
        assertTrue(greedy.kept > 0, "what waits counts for the memory of its client");
        while (greedy.room <= 0) {
            greedy.room = 3 * SIZE;
            harness.engine.onWritable(greedy.connection);
            harness.settle();
            received.addAll(greedy.received());
        }
        assertEquals(replies(2, 2 + READS), received);
        assertEquals(0, greedy.kept - "127.0.0.1".length());
    }

    @Test
    void readsDoNotSeeLaterChangesOfTheirClient() {
        assertReadBeforeDeletion(100, 10_000);
    }

    @Test
    void readsOfAClientThatDoesNotReadDoNotSeeItsLaterChanges() {
        greedy.room = SIZE / 2;
        assertReadBeforeDeletion(3, SIZE);
    }

    private void assertReadBeforeDeletion(int items, int size) {
        for (int i = 0; i < items; i++) {
            modest.send(new Request.Create(OpCode.CREATE, "/" + i, new byte[size], Acl.OPEN, 0, -1));
            harness.settle();
        }
        for (int i = 0; i < items; i++) {
            greedy.send(new Request.GetData("/" + i, false));
            greedy.send(new Request.Delete("/" + i, -1));
            harness.engine.endOfTurn();
        }
        harness.settle();
        assertEquals(replies(2, 1 + 2 * items), greedy.received());
    }

    @Test
    void changesAreNotTakenWhileMuchHasToBeReadBeforeThem() {
        greedy.create("/a");
        int reads = 0;
        while (harness.engine.takes(greedy.connection) && reads < READS) {
            greedy.send(new Request.GetData("/", false));
            reads++;
        }
        assertTrue(reads > 1 && reads < READS, reads + " reads");

        harness.settle();
        assertEquals(replies(2, 2 + reads), greedy.received());
        assertTrue(harness.engine.takes(greedy.connection));
    }

    @Test
    void readsBeforeTheEndOfTheirSessionAreAnswered() {
        ask();
        greedy.send(Request.CloseSession.INSTANCE);
        harness.engine.endOfTurn();
        harness.force(); // before the reads are answered
        harness.settle();

        assertEquals(replies(2, 2 + READS), greedy.received());
        assertEquals("its session is closed", greedy.closedBecause);
    }

    @Test
    void refusalsWithoutALeaderStayInOrder() {
        greedy.connection.readOnly = true;
        ask();
        greedy.create("/a");
        greedy.send(new Request.Sync("/"));
        greedy.send(Request.CloseSession.INSTANCE);
        harness.settle();

        List<String> expected = new ArrayList<>(replies(2, 1 + READS));
        expected.addAll(List.of("52 -119", "53 -119", "54 0"));
        assertEquals(expected, greedy.received());
        assertEquals("the client closed its session", greedy.closedBecause);
    }

    @Test
    void clientThatDoesNotReadAfterItsSessionIsCutOff() {
        greedy.room = 3 * SIZE;
        ask();
        greedy.send(Request.CloseSession.INSTANCE);
        harness.settle();
        assertEquals("", greedy.closedBecause);

        for (int seconds = 1; seconds < 30; seconds++) {
            harness.at(seconds * 1000L);
            harness.settle();
        }

        assertEquals("its session is closed", greedy.closedBecause);
    }

    @Test
    void clientThatDoesNotReadDoesNotBlockWritesOfOthers() {
        greedy.room = SIZE;
        greedy.create("/a");
        greedy.send(new Request.GetData("/", false));
        greedy.send(new Request.GetData("/", false));
        for (int i = 0; i < 6; i++) {
            greedy.send(new Request.SetData("/a", new byte[200_000], -1));
        }
        harness.settle();

        modest.create("/b");
        harness.settle();

        assertTrue(modest.reading);
        assertTrue(harness.engine.takes(modest.connection));
        assertEquals(List.of("1 0"), modest.received());
    }
}
