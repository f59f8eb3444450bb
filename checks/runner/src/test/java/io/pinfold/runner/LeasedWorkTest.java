package io.pinfold.runner;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.ClientClosedException;
import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.internal.lease.ApplicationCodec;
import io.pinfold.internal.lease.CallerContext;
import io.pinfold.internal.lease.EnclosingLease;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.internal.shutdown.Admission.Operation;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.MDC;

/** The runner itself, in simulated time and without a recipe around it. */
class LeasedWorkTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static Lease lease(PinfoldClient client, String path) throws InterruptedException {
        return DistributedLock.at(client, path).acquire();
    }

    @SimulatedTest
    void lossOfAnyLeaseInterruptsTheWorkAndIsNamed(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Lease second = lease(client, "/second");
        try (LeasedWork work = new LeaseRunner(client.runtime())
                .interruptOnLoss(true)
                .begin(List.of(lease(client, "/first"), second))) {
            assertThat(work.call(() -> "result")).isEqualTo("result");
            assertThat(work.wasInterrupted()).isFalse();

            assertThatThrownBy(() -> work.call(() -> {
                        ensemble.start("operator", () -> client.delete(second.path()));
                        ensemble.advance(SECOND.multipliedBy(30));
                        return "result";
                    }))
                    .isInstanceOf(LeaseLostException.class)
                    .hasMessageContaining(second.path())
                    .satisfies(lost ->
                            assertThat(lost.getSuppressed()).singleElement().isInstanceOf(InterruptedException.class));

            assertThat(Thread.interrupted()).isFalse();
            assertThat(work.wasInterrupted()).isTrue();
            assertThat(work.isLost()).isTrue();
            assertThat(work.tryRun(() -> {})).isFalse();
        }
    }

    @SimulatedTest
    void workEndsWhenItIsClosedAndItsLastCallHasReturned(PinfoldClient client) throws Exception {
        LeaseRunner runner = new LeaseRunner(client.runtime());
        Lease lease = lease(client, "/lock");
        LeasedWork work = runner.begin(lease);
        assertThat(work.tryRun(() -> assertThat(runner.enclosingLeases())
                        .extracting(EnclosingLease::path)
                        .containsExactly(lease.path())))
                .isTrue();
        assertThat(LeaseRunner.activeWork(client.runtime()).current()).isEmpty();

        LeasedWork.Call call = work.enter(false);
        work.close();
        assertThat(LeaseRunner.activeWork(client.runtime()).current()).containsExactly(work);
        assertThat(runner.enclosingLeases()).isEmpty();
        assertThat(work.ended()).isNotDone();
        call.close();

        assertThat(work.ended()).isDone();
        LeasedWork idle = runner.begin(lease);
        idle.close();
        assertThat(idle.ended()).isDone();
        assertThat(LeaseRunner.activeWork(client.runtime()).has(ActiveWork.Work::isFinishing))
                .isFalse();
    }

    @SimulatedTest
    void threadGetsItsOwnContextBack(PinfoldClient client) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        ClassLoader application = new ClassLoader(own) {};
        thread.setContextClassLoader(application);
        MDC.put("order", "42");
        LeaseRunner runner = new LeaseRunner(client.runtime()).inOtherThreads();
        Callable<List<Object>> code = CallerContext.capture(
                client.runtime(), () -> List.of(MDC.get("order"), thread.getContextClassLoader()));
        Codec<ClassLoader> codec =
                new ApplicationCodec<>(Codec.of(loader -> new byte[0], bytes -> thread.getContextClassLoader()));
        thread.setContextClassLoader(own);
        MDC.clear();

        assertThat(codec.decode(new byte[0])).isSameAs(application);
        try (LeasedWork work = runner.begin(lease(client, "/lock"))) {
            assertThat(work.call(code::call)).containsExactly("42", application);
        }

        assertThat(thread.getContextClassLoader()).isSameAs(own);
        assertThat(MDC.get("order")).isNull();
    }

    @SimulatedTest
    void workThatExceededOneTimeoutIsNotAwaitedAgain(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        LeaseRunner runner = new LeaseRunner(client.runtime());
        try (LeasedWork work = runner.begin(lease(client, "/lock"))) {
            Duration start = ensemble.elapsed();

            runner.awaitFinishingWork(SECOND);
            runner.awaitFinishingWork(SECOND);

            assertThat(ensemble.elapsed().minus(start)).isBetween(Duration.ofMillis(900), Duration.ofMillis(1100));
            assertThat(runner.await(work.ended(), SECOND)).isFalse();
            assertThat(work.call(() -> runner.await(work.ended(), SECOND))).isTrue();
            assertThat(work.call(() -> new LeaseRunner(client.runtime()).await(work.ended(), SECOND)))
                    .isFalse();
        }
        assertThat(runner.await(completedFuture(null), SECOND)).isTrue();
    }

    @SimulatedTest
    void requestsAreAwaitedOnlyUntilTheSessionMayHaveExpired(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        client.create("/connected", new byte[0]);
        LeaseRunner.activeWork(client.runtime()).addRequests("/queue");
        ensemble.faults().isolate(client);
        Duration sessionLeft = client.session().remaining();
        Duration start = ensemble.elapsed();

        new LeaseRunner(client.runtime()).awaitFinishingWork(sessionLeft.multipliedBy(3));

        assertThat(ensemble.elapsed().minus(start)).isBetween(sessionLeft.dividedBy(2), sessionLeft.plus(SECOND));
    }

    @SimulatedTest
    void workIsToldOfTheLossOfASuccessor(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Lease successor = lease(client, "/successor");
        try (LeasedWork work =
                new LeaseRunner(client.runtime()).interruptOnLoss(true).begin(lease(client, "/lock"))) {
            work.continueUnder(successor);
            assertThat(work.callAsync(() -> completedFuture("result"))).isCompletedWithValue("result");

            LeaseRunner.activeWork(client.runtime()).lossReported(successor.path());
            assertThatThrownBy(() -> work.call(() -> "result")).isInstanceOf(LeaseLostException.class);
            assertThat(work.callAsync(() -> completedFuture("result"))).isCompletedExceptionally();

            client.delete(successor.path());
            ensemble.await(successor.lost());
            assertThat(work.wasInterrupted()).isTrue();
        }
    }

    @SimulatedTest
    void codeCannotWaitForOtherWorkOfASerialRunner(PinfoldClient client) throws Exception {
        ActiveWork active = LeaseRunner.activeWork(client.runtime());
        LeaseRunner serial = new LeaseRunner(client.runtime()).serial();
        for (LeaseRunner runner : List.of(serial, new LeaseRunner(client.runtime()))) {
            try (Lease first = lease(client, "/first");
                    Lease second = lease(client, "/second");
                    LeasedWork running = runner.begin(first);
                    LeasedWork other = runner.begin(second)) {
                assertThat(running.call(active::ofCallingThread).test(other)).isEqualTo(runner.equals(serial));
            }
        }
    }

    @SimulatedTest
    void closingClientAdmitsOnlyNestedWorkAndStopsOpenRecipes(PinfoldClient client) throws Exception {
        Shutdown shutdown = LeaseRunner.shutdown(client.runtime());
        LeaseRunner runner = new LeaseRunner(client.runtime()).untilClosed();
        List<String> events = new ArrayList<>();
        try (LeasedWork work = runner.begin(lease(client, "/lock"))) {
            runner.stopWithClient(() -> work.runCleanup(() -> events.add("stopped")), work.ended());
            runner.stopWithClient(() -> events.add("ended before"), completedFuture(null));
            assertThat(runner.admission(Operation.HAND_OUT).isGranted()).isTrue();

            shutdown.advanceTo(Phase.FINISHING);
            assertThat(runner.admission(Operation.HAND_OUT).isGranted()).isFalse();
            assertThatThrownBy(() -> runner.admission(Operation.LOCKED_WORK).ensureGranted("/next"))
                    .isInstanceOf(ClientClosedException.class);
            assertThat(work.call(() -> runner.admission(Operation.LOCKED_WORK).isGranted()))
                    .isTrue();
            assertThat(work.isFinishing()).isFalse();

            shutdown.advanceTo(Phase.ENDING_TERMS);
            assertThat(work.isFinishing()).isTrue();
            assertThat(events).containsExactly("stopped");
        }
    }

    @SimulatedTest
    void onlyTheInterruptOfTheApplicationOutlivesTheCall(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        for (boolean applicationInterrupts : List.of(true, false)) {
            try (Lease lease = lease(client, "/lock");
                    LeasedWork work = new LeaseRunner(client.runtime()).begin(lease)) {
                work.tryRun(() -> {
                    work.tryRun(() -> {}); // a nested call must not end the watch for interrupts
                    Thread worker = Thread.currentThread();
                    ensemble.start("interrupter", () -> {
                        work.interrupt();
                        if (applicationInterrupts) {
                            worker.interrupt();
                        }
                    });
                    assertThatThrownBy(() -> ensemble.advance(SECOND)).isInstanceOf(InterruptedException.class);
                });

                assertThat(Thread.interrupted()).isEqualTo(applicationInterrupts);
            }
        }
    }

    @SimulatedTest
    void callWaitsForALateInterruptAfterALossButNoLongerThanItsCleanup(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        LeaseRunner runner = new LeaseRunner(client.runtime());

        assertThat(millisAfterCleanup(ensemble, client, runner, 0)).isZero();
        assertThat(millisAfterCleanup(ensemble, client, runner, 50)).isEqualTo(50);
        assertThat(millisAfterCleanup(ensemble, client, runner, 1_000)).isEqualTo(200);
    }

    @SimulatedTest
    void recipesOwnThreadDoesNotWaitForALateInterrupt(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        LeaseRunner runner = new LeaseRunner(client.runtime()).inOtherThreads();

        assertThat(millisAfterCleanup(ensemble, client, runner, 1_000)).isZero();
    }

    private static long millisAfterCleanup(
            SimulatedEnsemble ensemble, PinfoldClient client, LeaseRunner runner, long cleanupMillis) throws Exception {
        Lease lease = lease(client, "/lock");
        AtomicReference<Duration> returned = new AtomicReference<>();
        try (LeasedWork work = runner.interruptOnLoss(true).begin(lease)) {
            work.tryRun(() -> {
                ensemble.start("operator", () -> client.delete(lease.path()));
                assertThatThrownBy(() -> ensemble.advance(SECOND)).isInstanceOf(InterruptedException.class);
                ensemble.advance(Duration.ofMillis(cleanupMillis));
                returned.set(ensemble.elapsed());
            });
        }
        assertThat(Thread.interrupted()).isFalse();
        return ensemble.elapsed().minus(returned.get()).toMillis();
    }
}
