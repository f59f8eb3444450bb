package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.NoAuthException;
import io.pinfold.UnimplementedException;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class WatchedTreeTest {
    private final SmallServer server = new SmallServer();
    private final SmallClient client = new SmallClient(server, 7);
    private final List<TreeChange> changes = new ArrayList<>();

    @Test
    void treeContainsTheWholeSubtree() {
        server.create("/c", "top", 0);
        server.create("/c/a", "1", 0);
        server.create("/c/a/x", "2", 0);
        server.create("/c/a-b", "3", 0);
        server.create("/d", "not this", 0);

        WatchedTree tree = tree();

        assertEquals(4, tree.snapshot().size());
        assertEquals(List.of("a", "a-b"), tree.snapshot().children("/c"));
        assertEquals(List.of("x"), tree.snapshot().children("/c/a"));
        assertEquals("2", text(tree, "/c/a/x"));
        assertTrue(tree.snapshot().get("/d").isEmpty());
        assertTrue(tree.snapshot().exact());
        assertEquals(server.zxid() - 1, tree.snapshot().zxid());
        assertSame(tree.snapshot(), tree.ready().join());
    }

    @Test
    void upToDateWaitsForReadsThatTakeLongerThanASecond() {
        server.create("/c", "old", 0);
        WatchedTree tree = tree();
        server.set("/c", "new");

        CompletableFuture<TreeSnapshot> upToDate = tree.upToDate();
        client.time.settle();
        client.serve(); // the sync
        while (client.canDeliver()) {
            client.deliver();
        }
        client.time.advance(Duration.ofSeconds(2));
        client.flow();

        assertEquals(1, upToDate.join().get("/c").orElseThrow().version());
    }

    @Test
    void omittedPathsAndTheirDescendantsAreNotKept() {
        server.create("/c", "top", 0);
        server.create("/c/a", "1", 0);
        server.create("/c/secret", "2", 0);
        server.create("/c/secret/key", "3", 0);
        WatchedTree tree = WatchedTree.builder(client, "/c")
                .leaveOut(path -> path.endsWith("/secret"))
                .build();
        tree.onChange(changes::add);
        client.flow();
        changes.clear();

        server.set("/c/secret/key", "4");
        server.create("/c/secret/other", "5", 0);
        server.delete("/c/secret/key");
        client.flow();

        assertEquals(List.of("a"), tree.snapshot().children("/c"));
        assertEquals(2, tree.snapshot().size());
        assertEquals(List.of(), changes);
    }

    @Test
    void treeKeepsWorkingIfThePathFilterThrows() {
        server.create("/c", "top", 0);
        server.create("/c/a", "1", 0);

        WatchedTree tree = WatchedTree.builder(client, "/c")
                .leaveOut(path -> {
                    throw new IllegalStateException("as it happens");
                })
                .build();
        client.flow();

        assertEquals("1", text(tree, "/c/a"));
    }

    @Test
    void waitFailsWithTheExceptionOfItsCondition() {
        WatchedTree tree = tree();
        AssertionError thrown = new AssertionError("on purpose");
        CompletableFuture<TreeSnapshot> broken = tree.when(now -> {
            throw thrown;
        });
        CompletableFuture<TreeSnapshot> sound = tree.when(now -> now.size() == 1);

        server.create("/c", "there", 0);
        client.flow();

        assertSame(thrown, assertThrows(CompletionException.class, broken::join).getCause());
        assertTrue(sound.isDone());
    }

    @Test
    void freshnessShowsHowLongChangesMayHaveBeenMissed() {
        Freshness old = Freshness.stale(Duration.ofSeconds(5));

        assertTrue(Freshness.LIVE.isWithin(Duration.ZERO));
        assertTrue(old.isWithin(Duration.ofSeconds(5)));
        assertFalse(old.isWithin(Duration.ofSeconds(4)));
    }

    @Test
    void treeIsReadyIfItsTopDoesNotExist() {
        WatchedTree tree = tree();

        assertTrue(tree.ready().isDone());
        assertEquals(0, tree.snapshot().size());
        server.create("/c", "there", 0);
        client.flow();
        assertEquals("there", text(tree, "/c"));
    }

    @Test
    void eachChangeOfAZnodeIsReported() {
        server.create("/c", "", 0);
        server.create("/c/a", "1", 0);
        tree();
        changes.clear();

        server.set("/c/a", "2");
        client.flow();
        assertInstanceOf(NodeChange.Changed.class, only());
        server.delete("/c/a");
        client.flow();
        assertInstanceOf(NodeChange.Removed.class, only());
        server.create("/c/a", "2", 0);
        client.flow();
        assertInstanceOf(NodeChange.Added.class, only());
    }

    @Test
    void recreationDuringALostConnectionIsReported() {
        server.create("/c", "", 0);
        server.create("/c/a", "1", 0);
        tree();
        changes.clear();

        client.disconnect();
        server.delete("/c/a");
        server.create("/c/a", "1", 0);
        client.reconnect(0);
        client.flow();

        assertInstanceOf(NodeChange.Replaced.class, only());
    }

    @Test
    void changesOfOneTransactionAreReportedTogether() {
        server.create("/c", "", 0);
        server.create("/c/a", "1", 0);
        server.create("/c/b", "1", 0);
        server.create("/c/old", "", 0);
        tree();
        changes.clear();

        server.change(
                () -> server.remove("/c/old", -1),
                () -> server.write("/c/a", bytes("2"), -1),
                () -> server.write("/c/b", bytes("2"), -1));
        client.flow();

        assertEquals(1, changes.size());
        assertEquals(
                List.of("/c/a", "/c/b", "/c/old"),
                changes.get(0).changes().stream().map(NodeChange::path).toList());
        assertEquals(server.zxid(), changes.get(0).after().zxid());
    }

    @Test
    void snapshotStaysUnchangedDuringTheComparisonAfterAReconnection() {
        server.create("/c", "", 0);
        server.create("/c/a", "1", 0);
        server.create("/c/b", "1", 0);
        WatchedTree tree = tree();
        server.set("/c/a", "2");
        client.deliver(); // delivers the event; the read is under way when the connection breaks
        client.disconnect();
        server.set("/c/a", "3");
        server.set("/c/b", "3");

        client.reconnect(1); // the read is answered before the watch is set again
        client.deliver();

        assertEquals("1", text(tree, "/c/a"));
        assertFalse(tree.freshness().live());
        client.flow();
        assertEquals("3", text(tree, "/c/a"));
        assertEquals("3", text(tree, "/c/b"));
    }

    @Test
    void freshnessShowsTheDurationOfAnOutage() {
        server.create("/c", "", 0);
        WatchedTree tree = tree();
        assertEquals(Freshness.LIVE, tree.freshness());

        client.disconnect();
        client.time.advance(Duration.ofSeconds(3));
        assertEquals(Freshness.stale(Duration.ofSeconds(3)), tree.freshness());

        client.reconnect(0);
        client.flow();
        assertEquals(Freshness.LIVE, tree.freshness());
    }

    @Test
    void processThatStoodStillDoesNotCallItsCopyFresh() {
        server.create("/c", "", 0);
        WatchedTree tree = tree();

        client.time.advance(Duration.ofHours(1));
        client.session.state = SessionState.SUSPENDED; // by the clock; no thread has reported it yet

        assertFalse(tree.freshness().isWithin(Duration.ofMinutes(59)), tree.toString());
        client.disconnect();
        assertFalse(tree.freshness().isWithin(Duration.ofMinutes(59)), tree.toString());
    }

    @Test
    void copyOfAServerWithoutQuorumDoesNotBecomeFresh() {
        server.create("/c", "", 0);
        WatchedTree tree = tree();
        client.disconnect();
        client.time.advance(Duration.ofHours(1));

        client.reconnect(0);
        client.session.state = SessionState.READ_ONLY;
        client.flow();

        assertFalse(tree.freshness().isWithin(Duration.ofMinutes(59)), tree.toString());
    }

    @Test
    void treeFollowsInTheNextSession() {
        server.create("/c", "", 0);
        server.create("/c/mine", "", 7);
        WatchedTree tree = tree();

        client.expire();
        client.reconnect(0);
        client.flow();

        assertTrue(tree.snapshot().get("/c/mine").isEmpty());
        assertTrue(tree.freshness().live());
    }

    @Test
    void constantChangesOfASlowServerArePublishedInTime() {
        server.create("/c", "", 0);
        server.create("/c/a", "0", 0);
        server.create("/c/b", "0", 0);
        WatchedTree tree = tree();
        server.set("/c/a", "1");
        client.deliver();

        for (int i = 2; i < 20; i++) { // at each answer the other znode has already changed
            server.set(i % 2 == 0 ? "/c/b" : "/c/a", "" + i);
            client.serve();
            client.deliver();
            client.deliver();
            client.time.advance(Duration.ofMillis(100));
        }

        assertFalse(tree.snapshot().exact());
        assertTrue(Integer.parseInt(text(tree, "/c/a")) > 8);
        client.flow();
        assertTrue(tree.snapshot().exact());
    }

    @Test
    void lateListenerGetsThePresentState() {
        server.create("/c", "", 0);
        WatchedTree tree = tree();
        List<TreeChange> late = new ArrayList<>();

        Subscription subscription = tree.onChange(late::add);
        client.flow();

        assertEquals(1, late.size());
        assertInstanceOf(NodeChange.Added.class, late.get(0).changes().get(0));
        subscription.close();
        server.set("/c", "x");
        client.flow();
        assertEquals(1, late.size());
    }

    @Test
    void treeKeepsOnlyTheConfiguredLevelsAndData() {
        server.create("/c", "top", 0);
        server.create("/c/a", "1", 0);
        server.create("/c/a/x", "2", 0);

        WatchedTree tree =
                WatchedTree.builder(client, "/c").maxDepth(1).withoutData().build();
        client.flow();
        server.create("/c/b", "1", 0);
        server.create("/c/b/y", "1", 0);
        client.flow();

        assertEquals(List.of("a", "b"), tree.snapshot().children("/c"));
        assertEquals(3, tree.snapshot().size());
        assertEquals(null, tree.snapshot().get("/c/a").orElseThrow().data());
    }

    @Test
    void znodeThatMayNoLongerBeReadKeepsItsLastState() {
        server.create("/c", "", 0);
        server.create("/c/a", "1", 0);
        server.create("/c/a/x", "2", 0);
        server.create("/c/b", "3", 0);
        WatchedTree tree = tree();
        changes.clear();

        server.secrets.add("/c/a");
        server.set("/c/a", "9");
        server.set("/c/b", "4");
        client.flow();

        assertEquals("1", text(tree, "/c/a"));
        assertEquals("2", text(tree, "/c/a/x"));
        assertEquals("4", text(tree, "/c/b"));
        assertEquals("/c/b", ((NodeChange.Changed) only()).path());
        assertEquals(Set.of("/c/a"), tree.snapshot().unreadable());
        assertFalse(tree.freshness().live());
        assertFalse(tree.snapshot().exact());
        CompletableFuture<TreeSnapshot> upToDate = tree.upToDate();
        client.flow();
        assertTrue(upToDate.isCompletedExceptionally());

        server.secrets.clear();
        server.delete("/c/a/x");
        passTime();

        assertEquals("9", text(tree, "/c/a"));
        assertEquals(3, tree.snapshot().size());
        assertEquals(Set.of(), tree.snapshot().unreadable());
        assertTrue(tree.freshness().live());
        assertTrue(tree.snapshot().exact());
    }

    @Test
    void znodeAppearsWhenItMayBeRead() {
        server.create("/c", "", 0);
        server.create("/c/a", "1", 0);
        server.create("/c/b", "2", 0);
        server.secrets.add("/c/a");
        WatchedTree tree = tree();
        assertEquals(List.of("b"), tree.snapshot().children("/c"));
        assertTrue(tree.freshness().live());
        changes.clear();

        server.secrets.clear();
        passTime();

        assertEquals("/c/a", ((NodeChange.Added) only()).path());
    }

    @Test
    void treeWhoseTopMayNotBeReadIsUnknownAndNotEmpty() {
        server.create("/c", "", 0);
        server.create("/c/a", "1", 0);
        server.secrets.add("/c");
        WatchedTree tree = tree();

        CompletionException failure =
                assertThrows(CompletionException.class, () -> tree.ready().join());
        assertInstanceOf(NoAuthException.class, failure.getCause());
        assertFalse(tree.isKnown());
        assertFalse(tree.freshness().live());
        assertEquals(List.of(), changes);

        server.secrets.clear();
        passTime();

        assertEquals(2, tree.snapshot().size());
        assertSame(tree.snapshot(), tree.ready().join());
        assertTrue(tree.freshness().live());
        assertEquals(List.of(), StalledWork.of(client));
    }

    @Test
    void treeFollowsItsSubtreeWhenTheServerAcceptsTheWatch() {
        server.create("/c", "", 0);
        client.acceptsWatches = false;
        WatchedTree tree = tree();
        assertFalse(tree.ready().isDone());
        assertEquals("/c", StalledWork.of(client).get(0).path());

        client.acceptsWatches = true;
        passTime();

        assertEquals(1, tree.ready().join().size());
        assertTrue(tree.freshness().live());
        assertEquals(List.of(), StalledWork.of(client));
    }

    /** Lets the client read again what it may not have read. */
    private void passTime() {
        client.time.advance(Duration.ofSeconds(15));
        client.flow();
    }

    @Test
    void serverWithoutRecursiveWatchesIsRefused() {
        client.knowsLastingWatches = false;

        WatchedTree tree = tree();

        CompletionException failure =
                assertThrows(CompletionException.class, () -> tree.ready().join());
        assertInstanceOf(UnimplementedException.class, failure.getCause());
    }

    @Test
    void closedClientEndsTheTree() {
        WatchedTree tree = WatchedTree.at(client, "/c");
        client.close();
        client.flow();

        CompletionException failure =
                assertThrows(CompletionException.class, () -> tree.ready().join());
        assertInstanceOf(ClientClosedException.class, failure.getCause());
        assertFalse(tree.freshness().live());
    }

    @Test
    void closedTreeReportsNothingMore() {
        server.create("/c", "", 0);
        WatchedTree tree = tree();
        changes.clear();

        tree.close();
        tree.close();
        client.flow();
        server.set("/c", "x");
        client.flow();

        assertEquals(List.of(), changes);
        assertEquals("", text(tree, "/c"));
    }

    @Test
    void listenerLearnsThatTheSnapshotHasBecomeExact() {
        server.create("/c", "", 0);
        WatchedTree tree = tree();
        server.create("/c/a", "", 0);
        client.flow();
        for (int i = 0; i < 20; i++) { // each read is overtaken by the next change
            server.set("/c/a", "" + i);
            while (client.canServe()) {
                client.serve();
            }
            while (client.canDeliver()) {
                client.deliver();
            }
            client.time.advance(Duration.ofMillis(100));
        }
        assertFalse(changes.get(changes.size() - 1).after().exact());

        client.flow();

        assertSame(tree.snapshot(), changes.get(changes.size() - 1).after());
        assertTrue(tree.snapshot().exact());
    }

    @Test
    void stalledReadsLeaveTheLastSnapshot() {
        server.create("/c", "", 0);
        server.create("/c/a", "old", 0);
        server.create("/c/b", "old", 0);
        WatchedTree tree = tree();
        TreeSnapshot before = tree.snapshot();
        server.change(
                () -> server.write("/c/a", new byte[] {'1'}, -1), () -> server.write("/c/b", new byte[] {'1'}, -1));
        client.deliver();
        client.deliver();
        client.serve(); // only the first of the two reads
        client.deliver();

        client.time.advance(Duration.ofSeconds(5));

        assertSame(before, tree.snapshot());
        client.flow();
        assertEquals("1", text(tree, "/c/b"));
    }

    @Test
    void changesWithoutAnEventAreFoundAnywhereInTheTree() {
        server.create("/c", "", 0);
        for (int i = 10; i < 50; i++) {
            server.create("/c/" + i, "old", 0);
        }
        WatchedTree tree = tree();
        server.observers.clear(); // as for znodes that the client may not read at that moment

        server.create("/c/new", "1", 0);
        server.create("/c/49/new", "2", 0);
        server.set("/c/30", "3");
        for (int i = 0; i < 3; i++) {
            passTime();
        }

        assertEquals(
                List.of("1", "2", "3"), List.of(text(tree, "/c/new"), text(tree, "/c/49/new"), text(tree, "/c/30")));
    }

    @Test
    void idleTreeOfEphemeralZnodesCostsOneReadPerAudit() {
        server.create("/c", "", 0);
        server.create("/c/a", "", 9);
        server.create("/c/b", "", 9);
        tree();
        changes.clear();

        client.time.advance(Duration.ofSeconds(10));
        client.serve();
        client.deliver();

        assertFalse(client.canServe());
        assertEquals(List.of(), changes);
    }

    @Test
    void treeIsNotReadBeforeASyncHasSucceeded() {
        server.create("/c", "", 0);
        WatchedTree tree = WatchedTree.at(client, "/c");
        client.time.settle();
        client.serve(); // the watch
        client.deliver();

        client.refuse(new ConnectionLostException("/c", "The sync was lost"));
        client.flow();
        assertFalse(tree.isKnown());

        passTime();
        assertTrue(tree.isKnown());
    }

    private WatchedTree tree() {
        WatchedTree tree = WatchedTree.at(client, "/c");
        tree.onChange(changes::add);
        client.flow();
        return tree;
    }

    private NodeChange only() {
        assertEquals(1, changes.size());
        TreeChange change = changes.remove(0);
        assertEquals(1, change.changes().size());
        return change.changes().get(0);
    }

    private static String text(WatchedTree tree, String path) {
        return new String(tree.snapshot().get(path).orElseThrow().data(), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
