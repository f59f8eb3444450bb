package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

class CyclicBarrierInSimulationTest {
    private static final Duration LONGER_THAN_A_SESSION = Duration.ofSeconds(30);

    @SimulatedTest(seeds = 5)
    void roundIsBrokenForAProcessWhoseSessionExpired(
            SimulatedEnsemble ensemble, PinfoldClient lost, PinfoldClient other) throws Exception {
        CompletableFuture<Void> arrived =
                ensemble.faults().dropReplyOf(lost, OpType.MULTI).once();
        CompletableFuture<Arrival> first = rounds(lost).arrive();
        ensemble.await(arrived);
        ensemble.faults().isolate(lost);

        assertEquals(0, rounds(other).await().round());
        ensemble.advance(LONGER_THAN_A_SESSION);
        ensemble.faults().restore(lost);

        assertThrows(BrokenRoundException.class, () -> ensemble.await(first));
    }

    /** ZooKeeper 3.9.7 and 3.10 refuse larger requests. */
    @SimulatedTest
    @Tag("slow")
    void largeBarrierNeedsAtMostAThousandReadsInARequest(PinfoldClient last, PinfoldClient others) throws Exception {
        int waiting = 1200;
        others.create("/large", RoundState.FIRST.bytes());
        others.multi(IntStream.range(0, waiting)
                .mapToObj(i -> Op.create("/large/0-" + new UUID(0, i) + "-m", new byte[0], CreateMode.EPHEMERAL))
                .toList());
        RecipeClient limited = intercept(RecipeClient.class, (method, args) -> {
            Object result = method.invoke(last, args);
            return result instanceof AsyncClient async ? withReadLimit(async) : result;
        });

        assertEquals(
                0,
                DistributedCyclicBarrier.at(limited, "/large", waiting + 1)
                        .await()
                        .round());
    }

    private static AsyncClient withReadLimit(AsyncClient async) {
        return intercept(
                AsyncClient.class,
                (method, args) -> method.getName().equals("multiRead") && ((List<?>) args[0]).size() > 1000
                        ? CompletableFuture.failedFuture(new BadArgumentsException("/large", "Too many reads"))
                        : method.invoke(async, args));
    }

    private interface Interceptor {
        Object call(Method method, Object[] args) throws ReflectiveOperationException;
    }

    private static <T> T intercept(Class<T> type, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> interceptor.call(method, args)));
    }

    @SimulatedTest(seeds = 5)
    void arrivalSurvivesAnOutageAtTheFirstUse(SimulatedEnsemble ensemble, PinfoldClient late, PinfoldClient other)
            throws Exception {
        CompletableFuture<Void> created =
                ensemble.faults().dropReplyOf(late, OpType.CREATE).once();
        CompletableFuture<Arrival> first = rounds(late).arrive();
        ensemble.await(created);
        ensemble.faults().isolate(late);
        ensemble.advance(LONGER_THAN_A_SESSION);
        ensemble.faults().restore(late);

        assertEquals(0, rounds(other).await().round());
        assertEquals(0, ensemble.await(first).round());
    }

    @SimulatedTest(seeds = 10)
    @Tag("slow")
    void busyProcessMissesNoChangeDuringItsTransaction(
            SimulatedEnsemble ensemble, PinfoldClient busy, PinfoldClient other) throws Exception {
        ensemble.faults().delayCallbacks(busy, Duration.ofMillis(30));
        ensemble.faults().delayCallbacks(other, Duration.ofMillis(30));

        for (int lead = 0; lead < 100; lead++) {
            CompletableFuture<Arrival> first =
                    DistributedCyclicBarrier.at(busy, "/rounds", 1).arrive();
            ensemble.advance(Duration.ofMillis(lead % 20));
            CompletableFuture<Arrival> second =
                    DistributedCyclicBarrier.at(other, "/rounds", 1).arrive();
            ensemble.advance(Duration.ofSeconds(5));

            assertTrue(first.isDone() && second.isDone());
        }
    }

    @SimulatedTest(seeds = 5)
    @Tag("slow")
    void processThatOnlyAsksBreaksNoRoundIfAnotherIsFaster(
            SimulatedEnsemble ensemble, PinfoldClient waiting, PinfoldClient one, PinfoldClient other)
            throws Exception {
        ensemble.faults().delayCallbacks(one, Duration.ofMillis(10));
        ensemble.faults().delayCallbacks(other, Duration.ofMillis(10));

        for (int lead = 0; lead < 20; lead++) {
            DistributedCyclicBarrier barrier = DistributedCyclicBarrier.at(waiting, "/rounds-" + lead, 3);
            CompletableFuture<Arrival> first = barrier.arrive();
            CompletableFuture<Arrival> next = barrier.arrive().thenCompose(passed -> barrier.arrive());
            ensemble.advance(Duration.ofSeconds(1));

            askOnce(one, barrier);
            ensemble.advance(Duration.ofMillis(lead));
            askOnce(other, barrier);
            ensemble.advance(Duration.ofSeconds(5));

            assertTrue(first.isDone() && !first.isCompletedExceptionally(), first::toString);
            assertFalse(next.isDone(), next::toString);
        }
    }

    @SimulatedTest
    @Tag("slow")
    void waiterNoticesThatTheBarrierWasCreatedAgain(
            SimulatedEnsemble ensemble, PinfoldClient waiting, PinfoldClient operator) throws Exception {
        CompletableFuture<Arrival> first =
                DistributedCyclicBarrier.at(waiting, "/again", 2).arrive();
        ensemble.advance(Duration.ofSeconds(1));
        String arrival = "/again/" + operator.children("/again").get(0);

        operator.multi(List.of(Op.delete(arrival), Op.delete("/again"), Op.create("/again", RoundState.FIRST.bytes())));

        assertThrows(NoNodeException.class, () -> ensemble.await(first));
        assertEquals(0, operator.get("/again").version(), "the round of the new barrier is not broken");
    }

    @SimulatedTest
    void restartedProcessCountsTwiceUntilItsOldSessionExpires(
            SimulatedEnsemble ensemble, PinfoldClient crashed, PinfoldClient restarted) throws Exception {
        CompletableFuture<Arrival> first = rounds(crashed).arrive();
        ensemble.advance(Duration.ofSeconds(1));
        ensemble.faults().kill(crashed);

        assertEquals(0, rounds(restarted).await().round());
        assertFalse(first.isDone());
    }

    @Tag("slow")
    @SimulatedTest(seeds = 5)
    void slowProcessPassesTheRoundThatTheOtherHasPassed(
            SimulatedEnsemble ensemble, PinfoldClient slow, PinfoldClient fast) throws Exception {
        ensemble.faults().delayCallbacks(slow, Duration.ofSeconds(3));

        for (int round = 0; round < 30; round++) {
            CompletableFuture<Arrival> first = rounds(slow).arrive();
            ensemble.advance(Duration.ofMinutes(1));
            assertEquals(round, rounds(fast).await().round());
            ensemble.advance(Duration.ofMinutes(1));

            assertTrue(first.isDone());
        }
    }

    /** Does what {@code await(Duration.ZERO)} does, without blocking. */
    private static void askOnce(PinfoldClient client, DistributedCyclicBarrier barrier) {
        CompletableFuture<Void> missing = new CompletableFuture<>();
        CompletableFuture<Arrival> passed = new CyclicBarrierAttempt(
                        client, barrier.path(), barrier.parties(), true, () -> missing.complete(null))
                .begin();
        missing.thenRun(() -> passed.cancel(false));
    }

    private static DistributedCyclicBarrier rounds(PinfoldClient client) {
        return DistributedCyclicBarrier.at(client, "/rounds", 2);
    }
}
