package io.pinfold.groups;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.ClientClosedException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.testing.scene.OnServers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of the cyclic barrier, on both servers. */
@OnServers
class CyclicBarrierTest extends RecipeScene {
    @Test
    void processesPassTogetherInEachRound() throws Exception {
        for (int round = 0; round < 5; round++) {
            List<CompletableFuture<Arrival>> arrivals = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                assertTrue(arrivals.stream().noneMatch(CompletableFuture::isDone));
                arrivals.add(barrier(i, 3).arrive());
            }
            for (CompletableFuture<Arrival> arrival : arrivals) {
                assertEquals(round, get(arrival).round());
            }
        }
        awaitChildren(path, 0);
        assertEquals("5 T", new String(other.get(path).data(), StandardCharsets.UTF_8));
    }

    @Test
    void surplusProcessWaitsForTheNextRound() throws Exception {
        List<CompletableFuture<Arrival>> arrivals = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            arrivals.add(barrier(i, 4).arrive());
        }

        int[] inRound = new int[2];
        for (CompletableFuture<Arrival> arrival : arrivals) {
            inRound[(int) get(arrival).round()]++;
        }

        assertEquals(4, inRound[0]);
        assertEquals(4, inRound[1]);
    }

    @Test
    void processThatMayNotEndTheRoundFails() throws Exception {
        int allButWrite = Acl.READ | Acl.CREATE | Acl.DELETE | Acl.ADMIN;
        other.create(path, "0".getBytes(StandardCharsets.UTF_8), CreateOptions.PERSISTENT.withParents());
        other.setAcl(path, List.of(new Acl(allButWrite, "world", "anyone")), -1);

        CompletableFuture<Arrival> only = barrier(0, 1).arrive();

        assertEquals(
                ErrorCode.NO_AUTH,
                assertInstanceOf(PinfoldException.class, failure(only)).code());
        awaitChildren(path, 0);
    }

    private static Throwable failure(CompletableFuture<?> future) {
        return assertThrows(ExecutionException.class, () -> get(future)).getCause();
    }

    @Test
    @Tag("slow")
    void roundIsBrokenForAllIfAProcessGivesUp() throws Exception {
        CompletableFuture<Arrival> waiting = barrier(1, 3).arrive();
        awaitChildren(path, 1);
        assertEquals(Optional.empty(), barrier(0, 3).await(Duration.ofMillis(500)));

        BrokenRoundException broken = broken(waiting);
        assertEquals(0, broken.round());
        CompletableFuture<Arrival> first = barrier(0, 2).arrive();
        assertEquals(1, barrier(1, 2).await().round());
        assertEquals(1, get(first).round());
    }

    @Test
    void roundIsBrokenForAllIfASessionEnds() throws Exception {
        CompletableFuture<Arrival> mine = barrier(0, 3).arrive();
        awaitChildren(path, 1);
        CompletableFuture<Arrival> theirs = barrier(1, 3).arrive();
        awaitChildren(path, 2);

        endSession();

        assertEquals(0, broken(theirs).round());
        assertEquals(0, broken(mine).round());
    }

    @Test
    void arrivalCountsOnceDespiteLostReplies() throws Exception {
        assertEquals(0, barrier(0, 1).await().round());
        for (int round = 1; round < 4; round++) {
            CompletableFuture<Void> lost = round % 2 == 0 ? network.loseReply(MULTI, 1) : network.loseRequest(MULTI, 1);
            CompletableFuture<Arrival> first = barrier(0, 2).arrive();
            CompletableFuture<Arrival> second = barrier(1, 2).arrive();

            assertEquals(round, get(first).round());
            assertEquals(round, get(second).round());
            get(lost);
        }
    }

    @Test
    void roundIsCompleteDespiteALostReply() throws Exception {
        CompletableFuture<Void> lost = network.loseReply(MULTI, 2); // the first one is the arrival

        assertEquals(0, barrier(0, 1).await().round());

        get(lost);
        assertEquals(1, barrier(0, 1).await().round());
    }

    @Test
    void disconnectedProcessLearnsThatTheRoundWasComplete() throws Exception {
        CompletableFuture<Arrival> waiting = barrier(0, 2).arrive();
        awaitChildren(path, 1);
        network.isolate();

        assertEquals(0, barrier(1, 2).await().round());

        assertFalse(waiting.isDone());
        network.restore();
        assertEquals(0, get(waiting).round());
    }

    @Test
    void processThatGivesUpAfterALostReplyLeavesNoZnode() throws Exception {
        client.exists("/");
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);
        CompletableFuture<Arrival> waiting = barrier(0, 2).arrive();
        network.refuse(true);
        get(CompletableFuture.anyOf(lost, waiting)); // a failure would prevent the request
        await().atMost(Duration.ofMinutes(1)).until(() -> client.session().state() == SessionState.SUSPENDED);

        waiting.cancel(false);
        network.refuse(false);

        awaitChildren(path, 0);
    }

    @Test
    void invalidUseIsReported() throws Exception {
        other.create(
                "/" + CyclicBarrierTest.class.getSimpleName() + kind, "something".getBytes(StandardCharsets.UTF_8));
        DistributedCyclicBarrier wrong =
                DistributedCyclicBarrier.at(client, "/" + CyclicBarrierTest.class.getSimpleName() + kind, 2);
        assertThrows(IllegalStateException.class, wrong::await);

        CompletableFuture<Arrival> orphan = barrier(1, 2).arrive();
        awaitChildren(path, 1);
        List<Op> all = new ArrayList<>();
        other.children(path).forEach(child -> all.add(Op.delete(path + '/' + child)));
        all.add(Op.delete(path));
        other.multi(all); // all at once, because a process that notices a departure breaks the round
        assertInstanceOf(NoNodeException.class, failure(orphan));

        CompletableFuture<Arrival> waiting = barrier(0, 2).arrive();
        awaitChildren(path, 1);
        client.close();
        assertInstanceOf(ClientClosedException.class, failure(waiting));
    }

    private DistributedCyclicBarrier barrier(int who, int parties) {
        return DistributedCyclicBarrier.at(who % 2 == 0 ? client : other, path, parties);
    }

    private static BrokenRoundException broken(CompletableFuture<Arrival> arrival) {
        return assertInstanceOf(BrokenRoundException.class, failure(arrival));
    }

    @Test
    void surplusProcessWaitsWhileTwoRoundsPass() throws Exception {
        PinfoldClient slow = open(PinfoldClient.builder(network.connectString())
                .sessionTimeout(Duration.ofSeconds(30))
                .build());
        CompletableFuture<Arrival> surplus =
                DistributedCyclicBarrier.at(slow, path, 2).arrive();
        awaitChildren(path, 1);
        network.isolate();
        other.set(path, "1 T".getBytes(StandardCharsets.UTF_8)); // two others passed in the first round
        List<CompletableFuture<Arrival>> second =
                List.of(barrier(1, 2).arrive(), barrier(1, 2).arrive());
        for (CompletableFuture<Arrival> arrival : second) {
            assertEquals(1, get(arrival).round());
        }
        network.restore();

        CompletableFuture<Arrival> last = barrier(1, 2).arrive();

        assertEquals(2, get(surplus).round());
        assertEquals(2, get(last).round());
    }

    @Test
    void otherZnodesBelowTheBarrierAreIgnored() throws Exception {
        CompletableFuture<Arrival> first = barrier(0, 2).arrive();
        awaitChildren(path, 1);
        other.create(path + "/0-report", new byte[0]);
        other.create(path + "/0-0000000003", new byte[0]);

        assertFalse(first.isDone());
        assertEquals(new Arrival(0), barrier(1, 2).await());
        assertEquals(new Arrival(0), get(first));
        other.delete(path + "/0-report");
        other.delete(path + "/0-0000000003");
    }
}
