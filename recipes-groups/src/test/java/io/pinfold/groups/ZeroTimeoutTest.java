package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A timeout of zero asks the server once, and its answer counts. */
@OnServers
class ZeroTimeoutTest extends RecipeScene {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    @Test
    void barrierReturnsWhetherItIsRaised() throws Exception {
        DistributedBarrier gate = DistributedBarrier.at(client, path);
        assertTrue(gate.awaitRaised(Duration.ZERO));

        DistributedBarrier.at(other, path).lower();
        assertFalse(gate.awaitRaised(Duration.ZERO));
        assertFalse(gate.awaitRaised(Duration.ofNanos(1)));

        DistributedBarrier.at(other, path).raise();
        assertTrue(gate.awaitRaised(Duration.ofSeconds(-1)));
        assertTrue(gate.awaitRaised(FOREVER));
    }

    @Test
    void latchReturnsWhetherItIsOpen() throws Exception {
        DistributedLatch latch = DistributedLatch.open(client, path, 1);
        assertFalse(latch.await(Duration.ZERO));

        DistributedLatch.open(other, path, 1).countDown("a");

        assertTrue(latch.await(Duration.ZERO));
        assertTrue(latch.await(FOREVER));
    }

    @Test
    void groupReturnsItsCurrentSize() throws Exception {
        Group<String> group = open(Group.at(client, path, Codec.TEXT));
        Group<String> theirs = open(Group.at(other, path, Codec.TEXT));
        assertEquals(Optional.empty(), group.awaitSize(1, Duration.ZERO));
        for (int i = 1; i <= 20; i++) {
            theirs.join("worker-" + i, "");

            assertEquals(i, group.awaitSize(i, Duration.ZERO).orElseThrow().size());
        }
    }

    @Test
    void joinReportsWhetherTheIdIsFree() throws Exception {
        Group<String> group = open(Group.at(client, path, Codec.TEXT));
        group.join("a", "", Duration.ZERO);

        Group<String> theirs = open(Group.at(other, path, Codec.TEXT));

        assertThrows(DuplicateMemberException.class, () -> theirs.join("a", "", Duration.ZERO));
        theirs.join("b", "", Duration.ZERO);
    }

    @Test
    void lastProcessPassesACyclicBarrierAndOthersDoNotBreakIt() throws Exception {
        DistributedCyclicBarrier mine = DistributedCyclicBarrier.at(client, path, 3);
        DistributedCyclicBarrier theirs = DistributedCyclicBarrier.at(other, path, 3);
        assertEquals(Optional.empty(), mine.await(Duration.ZERO));
        CompletableFuture<Arrival> first = theirs.arrive();
        awaitChildren(path, 1);
        assertEquals(Optional.empty(), mine.await(Duration.ZERO));
        CompletableFuture<Arrival> second = theirs.arrive();
        awaitChildren(path, 2);

        assertEquals(Optional.of(new Arrival(0)), mine.await(Duration.ZERO));

        assertEquals(new Arrival(0), get(first));
        assertEquals(new Arrival(0), get(second));
    }

    @Test
    void lastProcessEntersAndLeavesADoubleBarrier() throws Exception {
        DistributedDoubleBarrier mine = DistributedDoubleBarrier.at(client, path, 2);
        assertEquals(Optional.empty(), mine.enter(Duration.ZERO));
        awaitChildren(path, 0);
        CompletableFuture<DoubleBarrierEntry> first =
                DistributedDoubleBarrier.at(other, path, 2).enterAsync();
        awaitChildren(path, 1);

        DoubleBarrierEntry entry = mine.enter(Duration.ZERO).orElseThrow();

        CompletableFuture<Void> left = get(first).leaveAsync();
        assertTrue(entry.leave(Duration.ofSeconds(20)));
        get(left);
    }

    @Test
    @Tag("slow")
    void waitingWithoutAnyServerFailsAfterTheOperationTimeout() {
        PinfoldClient hasty = open(PinfoldClient.builder(network.connectString())
                .operationTimeout(Duration.ofMillis(300))
                .build());
        network.isolate();

        assertThrows(
                ConnectionLostException.class,
                () -> DistributedBarrier.at(hasty, path).awaitRaised(Duration.ZERO));
        Group<String> group = open(Group.at(hasty, path, Codec.TEXT));
        assertThrows(ConnectionLostException.class, () -> group.join("a", "", Duration.ZERO));
        assertThrows(ConnectionLostException.class, () -> group.awaitSize(1, Duration.ZERO));
    }
}
