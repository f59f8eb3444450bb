package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.NodeExistsException;
import io.pinfold.OperationTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OwnedNodeTest {
    private static final String PATH = "/me";
    private static final Duration LONG = Duration.ofSeconds(20);

    private final SmallServer server = new SmallServer();
    private final SmallClient client = new SmallClient(server, 7);
    private final List<Presence> told = new ArrayList<>();

    @Test
    void nodeExistsWithItsData() {
        OwnedNode node = node("here");

        assertEquals(Presence.PRESENT, node.presence());
        assertEquals("here", server.text(PATH));
        assertEquals(7, node.created().join().ephemeralOwner());
        assertEquals(List.of(Presence.ABSENT, Presence.PRESENT), told);
    }

    @Test
    void nodeIsCreatedAgainInTheNextSession() {
        OwnedNode node = node("here");

        client.expire();
        assertEquals(Presence.ABSENT, node.presence());
        assertFalse(server.has(PATH));
        client.reconnect(0);
        rest();

        assertEquals(8, node.stat().orElseThrow().ephemeralOwner());
        assertEquals(List.of(Presence.ABSENT, Presence.PRESENT, Presence.ABSENT, Presence.PRESENT), told);
    }

    @Test
    void nodeIsCreatedAgainAfterItsDeletion() {
        OwnedNode node = node("here");

        server.delete(PATH);
        rest();

        assertEquals(Presence.PRESENT, node.presence());
        assertTrue(server.has(PATH));
    }

    @Test
    void updateDuringAnOutageLeavesTheZnodeOfAnotherClientAlone() {
        OwnedNode node = node("here");
        client.disconnect();
        server.delete(PATH);
        server.create(PATH, "theirs", 99);

        node.update(new byte[] {1});
        client.time.settle();
        client.reconnect(0);
        rest();

        assertEquals("theirs", server.text(PATH));
    }

    @Test
    void creationWaitsForTheDeletionOfAnEarlierSessionsNode() {
        OwnedNode node = node("here");
        client.disconnect();
        // The client decides by its own clock that the session has expired, before the server does.
        FakeSession over = client.session;
        client.expireHereOnly();
        client.reconnect(0);
        rest();

        assertEquals(Presence.ABSENT, node.presence());
        assertEquals(over.id(), server.read(PATH).stat().ephemeralOwner());
        server.end(over.id());
        rest();
        assertEquals(client.session.id(), server.read(PATH).stat().ephemeralOwner());
    }

    @Test
    void nodeOfAnEarlierSessionDoesNotCountAsPresent() {
        OwnedNode node = node("here");
        client.disconnect();
        FakeSession over = client.session;
        CompletableFuture<Void> update = node.update(bytes("more")); // requested before the node knows of the expiry
        client.expireHereOnly();
        client.reconnect(0);
        rest();

        assertEquals(List.of(Presence.ABSENT, Presence.PRESENT, Presence.ABSENT), told);
        server.end(over.id());
        rest();
        assertEquals(client.session.id(), server.read(PATH).stat().ephemeralOwner());
        assertEquals("more", server.text(PATH));
        assertTrue(update.isDone());
    }

    @Test
    void nodeIsFoundAfterALostReply() {
        OwnedNode node = OwnedNode.builder(client, PATH).data(bytes("here")).build();
        client.time.settle();
        client.serve();
        client.disconnect();
        client.reconnect(0);
        rest();

        assertEquals(Presence.PRESENT, node.presence());
        assertEquals("here", server.text(PATH));
    }

    @Test
    void nodeOfAnotherObjectIsNotTakenForTheOwnOneAfterALostReply() {
        OwnedNode first = node("first");
        OwnedNode second = OwnedNode.builder(client, PATH).data(bytes("second")).build();
        client.time.settle();
        client.serve();
        client.disconnect();
        client.reconnect(0);
        rest();

        assertTrue(second.created().isCompletedExceptionally());
        assertEquals(Presence.PRESENT, first.presence());
        assertEquals("first", server.text(PATH));
    }

    @Test
    void closingAfterALostReplyLeavesTheNodeOfAnotherObject() {
        node("first");
        OwnedNode second = OwnedNode.builder(client, PATH).data(bytes("second")).build();
        client.time.settle();
        client.serve();
        client.disconnect();
        second.close();
        client.reconnect(0);
        rest();

        assertEquals("first", server.text(PATH));
    }

    @Test
    void oneOfTwoObjectsThatBothLostTheirReplyHasTheNode() {
        List<OwnedNode> both = new ArrayList<>();
        for (String text : List.of("first", "second")) {
            both.add(OwnedNode.builder(client, PATH).data(bytes(text)).build());
            client.time.settle();
            client.serve();
        }
        client.disconnect();
        client.reconnect(0);
        rest();

        assertEquals(
                1,
                both.stream()
                        .filter(node -> node.presence() == Presence.PRESENT)
                        .count());
    }

    @Test
    void nodeIsRefusedWhereAnotherClientsNodeExists() {
        server.create(PATH, "other", 99);

        OwnedNode node = node("here");

        CompletionException failure =
                assertThrows(CompletionException.class, () -> node.created().join());
        assertInstanceOf(NodeExistsException.class, failure.getCause());
        assertEquals(Presence.CLOSED, node.presence());
        assertEquals("other", server.text(PATH));
    }

    @Test
    void nodeIsRefusedWhereTheSameClientHasAnotherNode() {
        node("first");

        OwnedNode second = node("second");

        assertTrue(second.created().isCompletedExceptionally());
        assertEquals("first", server.text(PATH));
    }

    @Test
    void creationWaitsForAnotherClientsNodeIfConfigured() {
        server.create(PATH, "other", 99);
        OwnedNode node = OwnedNode.builder(client, PATH)
                .data(bytes("here"))
                .waitWhileOccupied()
                .build();
        rest();
        assertEquals(Presence.OCCUPIED, node.presence());

        server.end(99);
        rest();

        assertEquals("here", server.text(PATH));
    }

    @Test
    void nodeOfAnotherClientThatCameInBetweenIsLeftAlone() {
        OwnedNode node = node("here");
        client.expire();
        server.create(PATH, "other", 99);
        client.reconnect(0);
        rest();

        assertEquals(Presence.OCCUPIED, node.presence());
        node.update(bytes("new"));
        rest();
        assertEquals("other", server.text(PATH));
        node.close();
        rest();
        assertTrue(server.has(PATH));
    }

    @Test
    void nodeContainsTheLastUpdate() {
        OwnedNode node = node("a");

        CompletableFuture<Void> first = node.update(bytes("b"));
        CompletableFuture<Void> second = node.update(bytes("c"));
        rest();

        assertTrue(first.isDone() && second.isDone());
        assertEquals("c", server.text(PATH));
    }

    @Test
    void updateSurvivesTheEndOfTheSession() {
        OwnedNode node = node("a");
        client.disconnect();
        CompletableFuture<Void> update = node.update(bytes("b"));
        client.time.settle();
        client.expire();
        assertFalse(update.isDone());
        client.reconnect(0);
        rest();

        assertTrue(update.isDone());
        assertEquals("b", server.text(PATH));
    }

    @Test
    void closedNodeIsDeleted() {
        OwnedNode node = node("a");

        CompletableFuture<Void> gone = node.closeAsync();
        assertFalse(gone.isDone());
        rest();

        assertTrue(gone.isDone());
        assertFalse(server.has(PATH));
        assertEquals(Presence.CLOSED, node.presence());
        CompletableFuture<Void> late = node.update(bytes("x"));
        rest();
        assertTrue(late.isCompletedExceptionally());
    }

    @Test
    void nodeClosedDuringItsCreationIsDeleted() {
        CompletableFuture<Void> gone = closeAndLoseTheReplyOfTheCreation();
        rest();

        assertTrue(gone.isDone());
        assertFalse(server.has(PATH));
    }

    @Test
    void closedNodeIsNotReportedAsDeletedByAReadWhoseSyncFailed() {
        CompletableFuture<Void> gone = closeAndLoseTheReplyOfTheCreation();
        server.delete(PATH); // what a member shows that has not applied the creation yet

        client.refuse(new OperationTimeoutException(PATH, "the sync got no answer"));
        client.flow();

        assertFalse(gone.isDone());
        rest();
        assertTrue(gone.isDone());
    }

    private CompletableFuture<Void> closeAndLoseTheReplyOfTheCreation() {
        OwnedNode node = OwnedNode.builder(client, PATH).build();
        client.time.settle();
        client.serve();
        CompletableFuture<Void> gone = node.closeAsync();
        client.time.settle();
        client.disconnect();
        client.reconnect(0);
        return gone;
    }

    @Test
    void presenceIsClosedAsSoonAsCloseReturns() {
        OwnedNode node = node("a");
        assertEquals(Presence.PRESENT, node.presence());

        node.close(); // the executor has not processed this yet

        assertEquals(Presence.CLOSED, node.presence(), "others may have the name from now on");
    }

    @Test
    void closeDuringAnUpdateFreesThePathAtOnce() {
        OwnedNode node = node("a");
        node.update(bytes("b"));
        client.time.settle();

        node.close();
        OwnedNode next = OwnedNode.builder(client, PATH).data(bytes("next")).build();
        rest();

        assertEquals(Presence.PRESENT, next.presence());
        assertEquals("next", server.text(PATH));
    }

    @Test
    void updateBeforeCloseDoesNotChangeTheNextNode() {
        OwnedNode node = node("a");
        node.update(bytes("b")); // the executor has not processed this yet
        node.close();
        client.serve();
        server.create(PATH, "next", client.session().id());
        rest();

        assertEquals("next", server.text(PATH));
    }

    @Test
    void closeDoesNotDeleteALaterNode() {
        OwnedNode node = node("a");
        node.close();
        client.time.settle();
        client.serve(); // the watch is removed without a request; this is the deletion
        client.disconnect();
        server.create(PATH, "other", 99);
        client.reconnect(0);
        rest();

        assertEquals("other", server.text(PATH));
        assertTrue(node.closeAsync().isDone());
    }

    @Test
    void closeAfterAnExpiryDoesNotDeleteALaterNode() {
        OwnedNode node = node("a");
        client.disconnect();
        server.end(client.session.id());
        server.create(PATH, "other", 99); // in the version that ours had
        node.close(); // before the client knows of the expiry
        client.expireHereOnly();
        client.reconnect(0);
        rest();

        assertEquals("other", server.text(PATH));
        assertTrue(node.closeAsync().isDone());
    }

    @Test
    void closedClientEndsTheNode() {
        OwnedNode node = OwnedNode.builder(client, PATH).build();
        client.close();
        rest();

        assertEquals(Presence.CLOSED, node.presence());
        CompletionException failure =
                assertThrows(CompletionException.class, () -> node.created().join());
        assertInstanceOf(ClientClosedException.class, failure.getCause());
    }

    @Test
    @Tag("slow")
    void nodeExistsInTheEndAfterRandomFaults() {
        for (int seed = 0; seed < 500; seed++) {
            new OwnedNodeTest().play(seed);
        }
    }

    private void play(int seed) {
        Random random = new Random(seed);
        OwnedNode node = OwnedNode.builder(client, PATH)
                .data(bytes("0"))
                .waitWhileOccupied()
                .build();
        int last = 0;
        for (int step = 0; step < 150; step++) {
            switch (random.nextInt(16)) {
                case 0 -> node.update(bytes("" + ++last));
                case 1 -> {
                    if (server.has(PATH)) {
                        server.delete(PATH);
                    }
                }
                case 2 -> {
                    if (!server.has(PATH)) {
                        server.create(PATH, "other", 99);
                    }
                }
                case 3 -> server.end(99);
                case 4 -> client.expire();
                case 5 -> {
                    if (client.isConnected()) {
                        client.disconnect();
                    }
                }
                case 6 -> client.time.advance(Duration.ofMillis(random.nextInt(2000)));
                case 7, 8 -> {
                    if (!client.isConnected()) {
                        client.reconnect(random.nextInt(2));
                    }
                }
                case 9, 10, 11, 12 -> {
                    if (client.canServe()) {
                        client.serve();
                    }
                }
                default -> {
                    if (client.canDeliver()) {
                        client.deliver();
                    }
                }
            }
            client.time.settle();
        }
        if (!client.isConnected()) {
            client.reconnect(0);
        }
        server.end(99);
        rest();
        assertEquals(Presence.PRESENT, node.presence(), "seed " + seed);
        assertEquals("" + last, server.text(PATH), "seed " + seed);
        CompletableFuture<Void> gone = node.closeAsync();
        rest();
        assertTrue(gone.isDone() && !server.has(PATH), "seed " + seed);
    }

    private OwnedNode node(String data) {
        OwnedNode node = OwnedNode.builder(client, PATH).data(bytes(data)).build();
        node.onPresence(told::add);
        rest();
        return node;
    }

    private void rest() {
        for (int i = 0; i < 20; i++) {
            client.flow();
            client.time.advance(LONG.dividedBy(20));
        }
        client.flow();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
