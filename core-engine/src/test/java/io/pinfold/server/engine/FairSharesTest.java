package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.AuthId;
import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.Request;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A user whose many connections ask for too much, beside a calm one. */
@Tag("slow")
class FairSharesTest {
    private static final int SIZE = 100_000;
    private static final int CONNECTIONS = 110;
    /** So many writes of each connection are more than may be on their way to the disk. */
    private static final int ROUNDS = 70;

    private final EngineHarness harness = new EngineHarness();
    private final Client calm = harness.session("10.0.0.1");
    private final List<Client> storm = IntStream.range(0, CONNECTIONS)
            .mapToObj(i -> harness.session("10.0.0.2"))
            .toList();

    private static long answers(List<Client> clients) {
        return clients.stream().mapToLong(client -> client.received().size()).sum();
    }

    @Test
    void readsOfManyConnectionsTakeOneShareOfATurn() {
        calm.send(new Request.SetData("/", new byte[SIZE], -1));
        harness.settle();
        calm.received();
        for (Client client : storm) {
            client.send(new Request.GetData("/", false));
            client.send(new Request.GetData("/", false));
        }
        long answered = answers(storm);
        calm.send(new Request.GetData("/", false));

        assertTrue(answered > 10 && answered < 30, answered + " reads of 100 kB were answered at once");
        assertEquals(List.of("2 0"), calm.received());
        for (int turn = 0; turn < 20; turn++) {
            harness.turn();
        }
        assertEquals(2 * CONNECTIONS, answered + answers(storm));
    }

    @Test
    void connectionsOfAUserTakeTurnsBesideAUserWhoNeedsLess() {
        calm.send(new Request.SetData("/", new byte[SIZE], -1));
        harness.settle();
        List<Client> some = storm.subList(0, 20);
        for (int i = 0; i < 60; i++) {
            calm.send(new Request.GetData("/", false));
        }
        for (Client client : some) {
            for (int i = 0; i < 60; i++) {
                client.send(new Request.GetData("/", false));
            }
        }
        answers(some);

        for (int turn = 0; turn < 10; turn++) {
            harness.engine.endOfTurn();
        }

        List<Integer> answered =
                some.stream().map(client -> client.received().size()).toList();
        int least = Collections.min(answered);
        assertTrue(Collections.max(answered) <= 3 * least, "the connections got " + answered + " answers");
    }

    @Test
    void waitingWritesOfOneUserDoNotStopAnother() {
        for (Client client : storm) {
            for (int i = 0; i < 10 && harness.engine.takes(client.connection); i++) {
                client.create("/storm-");
            }
        }
        assertFalse(harness.engine.takes(storm.get(CONNECTIONS - 1).connection));

        assertTrue(harness.engine.takes(calm.connection));
        calm.create("/calm");
        assertTrue(calm.reading);
        harness.settle();
        assertEquals(List.of("1 0"), calm.received());
    }

    @Test
    void writesBelowOneTopLevelZnodeDoNotStopThoseBelowAnother() {
        Client beside = harness.session("10.0.0.2");
        calm.create("/storm");
        harness.settle();
        for (Client client : storm) {
            for (int i = 0; i < 10 && harness.engine.takes(client.connection); i++) {
                client.send(new Request.SetData("/storm", new byte[0], -1));
            }
        }

        assertTrue(harness.engine.takes(beside.connection));
        beside.create("/calm");
        assertTrue(beside.reading);
        assertFalse(harness.engine.takes(storm.get(CONNECTIONS - 1).connection));
    }

    @Test
    void inventedTopLevelZnodesDoNotTakeTheReserveOfOthers() {
        for (Client client : storm) {
            for (int i = 0; i < 10 && harness.engine.takes(client.connection); i++) {
                client.create("/storm-" + client.sessionId + "/a");
            }
        }
        List<Client> more = IntStream.range(0, 300)
                .mapToObj(i -> harness.connect("10.0.0.2"))
                .toList();
        more.forEach(client -> client.greet(0, 0, new byte[16], EngineHarness.MAX_SESSION));

        assertTrue(harness.engine.takes(calm.connection));
    }

    private void settleAll() {
        for (int turn = 0; turn < 10; turn++) {
            harness.settle();
        }
    }

    /** {@return the znodes that were created, in the order of the log} */
    private List<String> created() {
        return harness.log.stream()
                .map(entry -> {
                    try {
                        return TxnCodec.decode(entry.zxid(), entry.payload()).body();
                    } catch (MalformedFrameException e) {
                        throw new AssertionError(e);
                    }
                })
                .filter(Txn.Create.class::isInstance)
                .map(txn -> ((Txn.Create) txn).path())
                .toList();
    }

    @Test
    void writePassesThoseThatAnotherUserSentEarlier() {
        for (int i = 0; i < ROUNDS; i++) {
            for (Client client : storm) {
                client.create("/storm-" + i + "-" + client.sessionId);
            }
        }
        calm.create("/calm");
        settleAll();

        List<String> created = created();
        assertEquals(ROUNDS * CONNECTIONS + 1, created.size());
        int place = created.indexOf("/calm");
        assertTrue(place < created.size() / 2, "the write of the calm user came after " + place + " others");
        for (Client client : storm) {
            List<String> own = created.stream()
                    .filter(path -> path.endsWith("-" + client.sessionId))
                    .toList();
            assertEquals(
                    IntStream.range(0, ROUNDS)
                            .mapToObj(i -> "/storm-" + i + "-" + client.sessionId)
                            .toList(),
                    own);
        }
    }

    @Test
    void writePassesThoseBelowAnotherTopLevelZnode() {
        Client beside = harness.session("10.0.0.2");
        calm.create("/storm");
        harness.settle();
        harness.log.clear();
        for (int i = 0; i < ROUNDS; i++) {
            for (Client client : storm) {
                client.send(new Request.SetData("/storm", new byte[0], -1));
            }
        }
        beside.create("/calm");
        settleAll();

        long place = harness.tree.get("/calm").czxid() - harness.log.get(0).zxid();
        assertEquals(ROUNDS * CONNECTIONS + 1, harness.log.size());
        assertTrue(place < harness.log.size() / 2, "the write came after " + place + " others");
    }

    @Test
    void connectionsOfAUserTakeTurnsWhenTooManyWritesWait() {
        ArrayDeque<Client> readable = new ArrayDeque<>();
        Map<Client, Integer> taken = new HashMap<>();
        for (int i = 0; i < CONNECTIONS; i++) {
            Client client = harness.new Client() {
                @Override
                public void read(boolean wanted) {
                    super.read(wanted);
                    if (wanted) {
                        readable.add(this);
                    }
                }
            };
            client.connection = harness.engine.onConnected(client, "10.0.0.3");
            client.greet(0, 0, new byte[16], EngineHarness.MAX_SESSION);
            harness.settle();
            readable.add(client);
        }

        for (int turn = 0; turn < 10 * CONNECTIONS; turn++) {
            if (readable.isEmpty()) {
                harness.force();
            }
            for (int ready = readable.size(); ready > 0; ready--) {
                Client client = readable.remove();
                while (harness.engine.takes(client.connection)) {
                    client.send(new Request.SetData("/", new byte[0], -1));
                    taken.merge(client, 1, Integer::sum);
                }
            }
            harness.engine.endOfTurn();
        }

        assertEquals(CONNECTIONS, taken.size());
        int least = Collections.min(taken.values());
        int most = Collections.max(taken.values());
        assertTrue(most <= 2 * least, "between " + least + " and " + most + " requests were taken");
    }

    @Test
    void connectionsWithOneRequestAtATimeAreSoonReadAgain() {
        EngineHarness server = new EngineHarness(
                new DataTree(),
                1,
                new EngineOptions(
                        1,
                        new byte[32],
                        1000,
                        2000,
                        20_000,
                        100,
                        100,
                        1 << 20,
                        1 << 24,
                        100,
                        0,
                        Policy.DEFAULT,
                        Integer.MAX_VALUE,
                        TurnLimits.DEFAULT));
        List<Client> clients = IntStream.range(0, 150)
                .mapToObj(i -> server.session("10.0.0.2"))
                .toList();
        for (Client client : clients) {
            if (server.engine.takes(client.connection)) {
                client.create("/storm-" + client.sessionId);
            }
        }
        assertEquals(51, clients.stream().filter(client -> !client.reading).count());

        server.engine.endOfTurn();
        server.force();
        for (int turn = 0; turn < 5; turn++) {
            server.engine.endOfTurn();
        }

        assertEquals(0, clients.stream().filter(client -> !client.reading).count());
    }

    @Test
    void userIsWhoProvedItOrElseTheAddress() {
        AuthId address = new AuthId("ip", "10.0.0.1");
        AuthId invented = new AuthId("digest", "a:hash");
        AuthId proved = new AuthId("x509", "CN=orders");

        assertEquals(address, UserLoad.userOf(List.of(address, invented)));
        assertEquals(proved, UserLoad.userOf(List.of(address, invented, proved)));
    }
}
