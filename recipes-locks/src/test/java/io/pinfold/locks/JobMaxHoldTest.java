package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.client.Blocking;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.LeaseLost;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;

/** What happens to a run that takes longer than the {@code maxHold} of its job. */
class JobMaxHoldTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private Instant now = Instant.EPOCH;

    @SimulatedTest(members = 1)
    void hungRunIsTakenOverHalfASessionTimeoutAfterTheLimit(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobGuard other = job(ensemble.client("other")).build();
        JobRun hung = job(client).maxHold(LIMIT).build().tryBegin().orElseThrow();

        ensemble.advance(LIMIT.minus(SECOND));
        assertTrue(hung.lease().isHeld());
        ensemble.advance(client.session().timeout().dividedBy(2));
        assertEquals(
                LeaseLost.Reason.TIME_RAN_OUT,
                ensemble.await(hung.lease().lost()).reason());
        assertFalse(other.runIfDue(run -> {}), "the hung run may still be stopping");
        ensemble.advance(SECOND.multipliedBy(2));

        assertTrue(other.runIfDue(run -> assertTrue(run.fencingToken() > hung.fencingToken())));
        long recorded = client.get("/job").stat().mzxid();
        assertThrows(LeaseLostException.class, hung::complete);
        assertEquals(recorded, client.get("/job").stat().mzxid());
    }

    @SimulatedTest(members = 1)
    void lateRunFailsAndItsPeriodIsDueAsSoonAsItReturns(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobGuard job = job(client).maxHold(LIMIT).build();

        assertThrows(LeaseLostException.class, () -> job.runIfDue(run -> ensemble.advance(LIMIT.plus(SECOND))));

        assertTrue(job.runIfDue(run -> {}));
    }

    @SimulatedTest(members = 1)
    void lateRunCannotRecordItsPeriodWhileItsLockNodeExists(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobRun late = job(client).maxHold(LIMIT).build().tryBegin().orElseThrow();
        ensemble.advance(LIMIT.plus(SECOND));

        assertThrows(LeaseLostException.class, late::complete);

        assertTrue(client.exists(late.lease().path()).isPresent());
        assertEquals(0, client.get("/job").stat().version());
    }

    @SimulatedTest(members = 1)
    void limitInterruptsAJobThatAsksForIt(SimulatedEnsemble ensemble, PinfoldClient client) {
        JobGuard job = job(client).maxHold(LIMIT).interruptOnLoss().build();

        assertThrows(LeaseLostException.class, () -> job.runIfDue(run -> ensemble.advance(LIMIT.multipliedBy(10))));

        assertTrue(ensemble.elapsed().compareTo(LIMIT.multipliedBy(2)) < 0, () -> "it took " + ensemble.elapsed());
    }

    @SimulatedTest(members = 1)
    void limitSparesARunThatNobodyWillRepeat(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        JobGuard job = job(client).maxHold(LIMIT).build();

        assertTrue(job.runIfDue(run -> {
            run.complete();
            assertTrue(run.isRecorded());
            ensemble.advance(LIMIT.multipliedBy(2));
            assertTrue(run.lease().isOver());
            assertFalse(Thread.currentThread().isInterrupted());
        }));

        assertFalse(job.runIfDue(_ -> {}));
    }

    @SimulatedTest(members = 1)
    void limitInterruptsACompletedRunThatAsksForIt(SimulatedEnsemble ensemble, PinfoldClient client) {
        JobGuard job = job(client).maxHold(LIMIT).interruptOnLoss().build();

        assertThrows(
                LeaseLostException.class,
                () -> job.runIfDue(run -> {
                    run.complete();
                    Blocking.get(new CompletableFuture<Void>());
                }));
    }

    @SimulatedTest(members = 1)
    void runWhoseRecordHasNotArrivedIsInterrupted(SimulatedEnsemble ensemble, PinfoldClient client) {
        JobGuard job = job(client).build();

        assertThrows(
                LeaseLostException.class,
                () -> job.runIfDue(run -> {
                    ensemble.faults().isolate(client);
                    var _ = run.completeAsync();
                    assertFalse(run.isRecorded());
                    Blocking.get(new CompletableFuture<Void>());
                }));
    }

    @SimulatedTest(members = 1)
    void periodOfALateAtMostOnceRunIsUsedUp(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        JobGuard job = job(client).maxHold(LIMIT).atMostOnce().build();

        assertThrows(LeaseLostException.class, () -> job.runIfDue(run -> ensemble.advance(LIMIT.plus(SECOND))));

        assertFalse(job.runIfDue(run -> {}));
        now = now.plus(Duration.ofDays(1));
        assertTrue(job.runIfDue(run -> {}));
    }

    @SimulatedTest(members = 1)
    void slowRecordBeforeAnAtMostOnceRunDoesNotCount(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobGuard job = job(client).maxHold(LIMIT).atMostOnce().build();
        CompletableFuture<Void> dropped =
                ensemble.faults().dropReplyOf(client, OpType.MULTI).once();

        assertTrue(job.runIfDue(run -> {
            ensemble.advance(LIMIT.minusNanos(1_000));
            assertTrue(run.lease().isHeld());
        }));
        assertTrue(dropped.isDone());
    }

    @SimulatedTest(members = 1)
    void runWithinTheLimitIsRecordedAndHeldForItsMinimum(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobGuard job =
                job(client).maxHold(LIMIT).holdAtLeast(LIMIT.minus(SECOND)).build();
        JobRun run = job.tryBegin().orElseThrow();
        run.complete();
        run.close();
        now = now.plus(Duration.ofDays(1));

        assertFalse(job.runIfDue(next -> {}));
        ensemble.advance(LIMIT.plus(SECOND));

        assertEquals(LeaseState.RELEASED, run.lease().state());
        assertTrue(job.runIfDue(next -> assertEquals(run.slot() + 1, next.slot())));
    }

    @SimulatedTest(members = 1)
    void runWithoutALimitOrWithAHugeOneGoesOn(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertTrue(job(client).build().runIfDue(run -> ensemble.advance(Duration.ofHours(1))));
        now = now.plus(Duration.ofDays(1));

        JobGuard job = job(client).maxHold(ChronoUnit.FOREVER.getDuration()).build();
        assertTrue(job.runIfDue(run -> ensemble.advance(Duration.ofHours(1))));
    }

    @SimulatedTest(members = 1)
    void limitMustBePositiveAndLongerThanTheMinimum(PinfoldClient client) {
        assertThrows(IllegalArgumentException.class, () -> job(client).maxHold(Duration.ZERO));
        assertThrows(IllegalArgumentException.class, job(client).maxHold(LIMIT).holdAtLeast(LIMIT)::build);
        assertThrows(
                IllegalArgumentException.class, job(client).holdAtLeast(LIMIT).maxHold(SECOND)::build);
    }

    private JobGuard.Builder job(PinfoldClient client) {
        return JobGuard.builder(client, "/job").period(Duration.ofDays(1)).clock(() -> now);
    }
}
