package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.ClientClosedException;
import io.pinfold.NoAuthException;
import io.pinfold.NotEmptyException;
import io.pinfold.WatcherType;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of the barrier and the double barrier, on both servers. */
@OnServers
class BarrierTest extends RecipeScene {
    @Test
    void barrierBlocksWhileItIsLowered() throws Exception {
        DistributedBarrier gate = DistributedBarrier.at(client, path);
        assertTrue(gate.awaitRaised(Duration.ofSeconds(20)), "nobody lowered it yet");
        assertTrue(gate.lower());
        assertFalse(DistributedBarrier.at(other, path).lower(), "was lowered before");
        CompletableFuture<Void> first = gate.whenRaised();
        CompletableFuture<Void> second = DistributedBarrier.at(other, path).whenRaised();

        assertFalse(gate.awaitRaised(Duration.ofMillis(100)));
        assertFalse(first.isDone() || second.isDone());
        assertTrue(DistributedBarrier.at(other, path).raise());

        get(first);
        get(second);
        assertFalse(gate.raise(), "was raised before");
    }

    @Test
    void barrierIsLoweredWithoutPermissionForMarks() {
        other.create(path + "/_pinfold-marks", null, CreateOptions.PERSISTENT.withParents());
        other.setAcl(path + "/_pinfold-marks", Acl.READ_ONLY);
        DistributedBarrier gate = DistributedBarrier.at(client, path + "/gate");

        assertTrue(gate.lower());

        assertFalse(gate.lower(), "was lowered before");
        assertTrue(gate.raise());
    }

    @Test
    void barrierStaysLoweredAfterItsSessionEnded() throws Exception {
        DistributedBarrier.at(client, path).lower();
        CompletableFuture<Void> waiting = DistributedBarrier.at(client, path).whenRaised();

        endSession();

        assertFalse(DistributedBarrier.at(other, path).awaitRaised(Duration.ofMillis(100)));
        assertFalse(waiting.isDone());
        DistributedBarrier.at(other, path).raise();
        get(waiting);
    }

    @Test
    void changesOfTheBarrierSurviveLostReplies() throws Exception {
        DistributedBarrier gate = DistributedBarrier.at(client, path);
        gate.lower();
        gate.raise();
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);
        gate.lower();
        get(lost);
        assertTrue(other.exists(path).isPresent());

        lost = network.loseReply(DELETE, 1);
        gate.raise();
        get(lost);
        assertTrue(other.exists(path).isEmpty());
    }

    @Test
    void waiterPassesAfterAnOutageIfTheBarrierWasRaised() throws Exception {
        DistributedBarrier.at(other, path).lower();
        CompletableFuture<Void> waiting = DistributedBarrier.at(client, path).whenRaised();
        client.awaitConnected(Duration.ofSeconds(20));
        network.isolate();

        DistributedBarrier.at(other, path).raise();
        network.restore();

        get(waiting);
    }

    @Test
    void closedClientEndsTheWait() {
        DistributedBarrier.at(other, path).lower();
        CompletableFuture<Void> waiting = DistributedBarrier.at(client, path).whenRaised();

        client.close();

        ExecutionException failed = assertThrows(ExecutionException.class, () -> get(waiting));
        assertInstanceOf(ClientClosedException.class, failed.getCause());
    }

    /** See also {@code DoubleBarrierTest}, {@code LatchTest}. */
    @Test
    void doubleBarrierOpensWhenAllHaveArrivedAndWhenAllHaveFinished() throws Exception {
        List<CompletableFuture<DoubleBarrierEntry>> entries = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            entries.add(barrier(i, 5).enterAsync());
        }
        awaitChildren(path, 4);
        assertTrue(entries.stream().noneMatch(CompletableFuture::isDone));
        entries.add(barrier(4, 5).enterAsync());

        List<CompletableFuture<Void>> exits = new ArrayList<>();
        for (CompletableFuture<DoubleBarrierEntry> entry : entries) {
            assertTrue(exits.stream().noneMatch(CompletableFuture::isDone));
            exits.add(get(entry).leaveAsync());
        }
        for (CompletableFuture<Void> exit : exits) {
            get(exit);
        }
        awaitChildren(path, 0);
    }

    @Test
    @Tag("slow")
    void processThatGivesUpLeavesNoZnode() throws Exception {
        assertEquals(Optional.empty(), barrier(0, 2).enter(Duration.ofMillis(200)));
        CompletableFuture<DoubleBarrierEntry> cancelled = barrier(0, 2).enterAsync();
        awaitChildren(path, 1);
        cancelled.cancel(false);
        awaitChildren(path, 0);

        CompletableFuture<DoubleBarrierEntry> first = barrier(0, 2).enterAsync();
        DoubleBarrierEntry second = barrier(1, 2).enter();
        assertFalse(second.leave(Duration.ofMillis(200)), "the first one did not leave");
        assertTrue(get(first).leave(Duration.ofSeconds(20)));
        awaitChildren(path, 0);
    }

    @Test
    void processEntersAfterItsSessionExpired() throws Exception {
        CompletableFuture<DoubleBarrierEntry> waiting = barrier(0, 2).enterAsync();
        awaitChildren(path, 1);
        endSession();

        DoubleBarrierEntry second = barrier(1, 2).enter(Duration.ofSeconds(20)).orElseThrow();

        CompletableFuture<Void> left = get(waiting).leaveAsync();
        second.leave();
        get(left);
        awaitChildren(path, 0);
    }

    @Test
    void callbackOfAnEntryMayWaitUntilItHasLeft() throws Exception {
        CompletableFuture<Void> first = barrier(0, 2)
                .enterAsync()
                .thenAccept(entry -> entry.leaveAsync().join());
        awaitChildren(path, 1);

        barrier(1, 2).enter().leave();

        get(first);
    }

    @Test
    @Tag("slow")
    void signThatTheClientMayNotReadEndsTheWait() {
        CompletableFuture<DoubleBarrierEntry> entering = barrier(0, 2).enterAsync();
        eventually(() -> client.isWatched(path + "/ready", WatcherType.ANY));

        List<Acl> writeOnly = List.of(new Acl(Acl.WRITE, "world", "anyone"));
        other.create(path + "/ready", null, CreateOptions.PERSISTENT.withAcl(writeOnly));

        ExecutionException failed = assertThrows(ExecutionException.class, () -> get(entering));
        assertInstanceOf(NoAuthException.class, failed.getCause());
    }

    @Test
    void processesLeaveAlthoughTheSignCannotBeDeleted() throws Exception {
        CompletableFuture<DoubleBarrierEntry> first = barrier(0, 2).enterAsync();
        DoubleBarrierEntry second = barrier(1, 2).enter();
        other.create(path + "/ready/child", null);

        for (CompletableFuture<Void> left : List.of(get(first).leaveAsync(), second.leaveAsync())) {
            ExecutionException failed = assertThrows(ExecutionException.class, () -> get(left));
            assertInstanceOf(NotEmptyException.class, failed.getCause());
        }

        assertEquals(List.of("ready"), other.children(path));
    }

    @Test
    void barrierWithoutProcessesIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> DistributedDoubleBarrier.at(client, path, 0));
        assertThrows(IllegalArgumentException.class, () -> DistributedCyclicBarrier.at(client, path, 0));
    }

    @Test
    void signOfDeadProcessesLetsNoProcessPass() throws Exception {
        other.create(path + "/ready", new byte[0], CreateOptions.PERSISTENT.withParents());

        assertEquals(Optional.empty(), barrier(0, 2).enter(Duration.ofMillis(200)));

        CompletableFuture<DoubleBarrierEntry> first = barrier(0, 2).enterAsync();
        DoubleBarrierEntry second = barrier(1, 2).enter();
        CompletableFuture<Void> leaving = get(first).leaveAsync();
        second.leave();
        get(leaving);
    }

    private DistributedDoubleBarrier barrier(int who, int parties) {
        return DistributedDoubleBarrier.at(who % 2 == 0 ? client : other, path, parties);
    }

    @Test
    void otherZnodesBelowADoubleBarrierAreIgnored() throws Exception {
        other.create(path, new byte[0], CreateOptions.PERSISTENT.withParents());
        other.create(path + "/report", new byte[0]);
        DistributedDoubleBarrier barrier = DistributedDoubleBarrier.at(client, path, 2);

        assertEquals(Optional.empty(), barrier.enter(Duration.ofMillis(300)));

        CompletableFuture<DoubleBarrierEntry> first = barrier.enterAsync();
        CompletableFuture<DoubleBarrierEntry> second = barrier.enterAsync();
        CompletableFuture<Void> left = get(first).leaveAsync();
        get(second).leave();
        get(left);
        assertEquals(List.of("report"), other.children(path));
    }

    @Test
    @Tag("slow")
    void persistentZnodesNamedLikeProcessesDoNotCountAtADoubleBarrier() throws Exception {
        String first = "00000000-0000-4000-8000-000000000000"; // as after copying the tree by hand
        String last = "ffffffff-ffff-4fff-8fff-ffffffffffff";
        other.create(path + '/' + first, new byte[0], CreateOptions.PERSISTENT.withParents());
        other.create(path + '/' + last, new byte[0]);

        assertEquals(Optional.empty(), barrier(0, 2).enter(Duration.ofMillis(300)));

        for (int round = 0; round < 2; round++) {
            CompletableFuture<DoubleBarrierEntry> one = barrier(0, 2).enterAsync();
            DoubleBarrierEntry two = barrier(1, 2).enter();
            CompletableFuture<Void> leaving = get(one).leaveAsync();
            two.leave();
            get(leaving);
        }
        awaitChildren(path, 2);
    }

    @Test
    @Tag("slow")
    void doubleBarrierSurvivesAnOutageBeyondTheOperationTimeout() throws Exception {
        PinfoldClient hasty = open(PinfoldClient.builder(network.connectString())
                .sessionTimeout(Duration.ofSeconds(30))
                .operationTimeout(Duration.ofSeconds(1))
                .build());
        // Another program, whose name comes last and which never creates the sign.
        String theirs = path + "/ffffffff-ffff-4fff-8fff-ffffffffffff";
        other.create(theirs, new byte[0], CreateOptions.EPHEMERAL.withParents());
        CompletableFuture<Void> lost = network.loseRequest(MULTI, 1).thenRun(() -> network.refuse(true));
        CompletableFuture<DoubleBarrierEntry> entering =
                DistributedDoubleBarrier.at(hasty, path, 2).enterAsync();
        get(lost);
        assertThrows(TimeoutException.class, () -> entering.get(2, TimeUnit.SECONDS));
        network.restore();
        DoubleBarrierEntry entry = get(entering);

        lost = network.loseRequest(DELETE, 1).thenRun(() -> network.refuse(true));
        CompletableFuture<Void> left = entry.leaveAsync();
        other.delete(theirs);
        get(lost);
        assertThrows(TimeoutException.class, () -> left.get(2, TimeUnit.SECONDS));
        network.restore();

        get(left);
        awaitChildren(path, 0);
    }
}
