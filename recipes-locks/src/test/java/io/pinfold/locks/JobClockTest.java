package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Stat;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a job does with a record that is ahead of the clock of its process. */
class JobClockTest {
    private static final Duration PERIOD = Duration.ofMinutes(10);
    private static final Duration ERROR = Duration.ofHours(2);

    private Instant now = Instant.EPOCH;

    /** Each clock is behind, right or ahead at the first run, and again at the second one. */
    @SimulatedTest(members = 1)
    void recordIsIgnoredOnlyIfTheLeadersClockContradictsItToo(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Instant right = leaderTime(client);
        for (int i = 0; i < 2 * 81; i++) {
            boolean atMostOnce = i >= 81;
            int[] process = {i % 3 - 1, i / 3 % 3 - 1};
            int[] leader = {i / 9 % 3 - 1, i / 27 % 3 - 1};
            JobGuard.Builder builder = job(client, "/job-" + i);
            JobGuard job = (atMostOnce ? builder.atMostOnce() : builder).build();
            boolean[] ran = new boolean[2];
            for (int run = 0; run < 2; run++) {
                now = right.plus(ERROR.multipliedBy(process[run]));
                ensemble.faults().setWallClockForward(1, ERROR.multipliedBy(leader[run]));
                ran[run] = job.runIfDue(slot -> {});
                ensemble.faults().setWallClockForward(1, ERROR.multipliedBy(-leader[run]));
            }

            boolean isContradicted = process[0] > leader[0] || !atMostOnce && process[0] > leader[1];
            boolean isDue = process[1] > process[0] || process[1] < process[0] && isContradicted;
            assertEquals(List.of(true, isDue), List.of(ran[0], ran[1]), "case " + i);
        }
    }

    @SimulatedTest(members = 1)
    void jobRunsOncePerPeriodAfterAllClocksWereCorrected(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobGuard job = job(client, "/job").catchUp(3).build();
        runWhileAllClocksAreAhead(ensemble, client, job);
        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(client, OpType.MULTI).once();

        for (int period = 0; period < 3; period++) {
            assertTrue(job.runIfDue(run -> {}));
            assertFalse(job.runIfDue(run -> {}));
            now = now.plus(PERIOD);
        }
        assertTrue(lost.isDone());
    }

    @SimulatedTest(members = 1)
    void processWhoseClockIsBehindLeavesTheRecordAsItIs(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        JobGuard job = job(client, "/job").build();
        now = leaderTime(client);
        assertTrue(job.runIfDue(run -> {}));
        ensemble.advance(Duration.ofMinutes(5));
        Stat before = client.get("/job").stat();
        now = now.minus(ERROR);

        assertFalse(job.runIfDue(run -> {}));

        Stat after = client.get("/job").stat();
        assertEquals(before.mzxid(), after.mzxid());
        assertEquals(before.numChildren(), after.numChildren());
    }

    @SimulatedTest(members = 1)
    void leaderIsNotAskedAboutAnOrdinaryRecord(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        JobGuard job = job(client, "/job").build();
        now = leaderTime(client);
        assertTrue(job.runIfDue(run -> {}));
        ensemble.advance(Duration.ofSeconds(1));
        CompletableFuture<Void> write = ensemble.faults().onRequest(client, OpType.WRITE, 1);

        assertFalse(job.runIfDue(run -> {}));
        now = now.minus(PERIOD);
        assertFalse(job.runIfDue(run -> {}));

        assertFalse(write.isDone());
    }

    @SimulatedTest(members = 1)
    void jobWaitsWhileTheLeaderRefusesToTellItsTime(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        JobGuard job = job(client, "/job").build();
        runWhileAllClocksAreAhead(ensemble, client, job);
        ensemble.faults().setDiskFull(1, true);
        ensemble.advance(Duration.ofSeconds(10));

        assertFalse(job.runIfDue(run -> {}));

        ensemble.faults().setDiskFull(1, false);
        ensemble.advance(Duration.ofSeconds(10));
        assertTrue(job.runIfDue(run -> {}));
    }

    private void runWhileAllClocksAreAhead(SimulatedEnsemble ensemble, PinfoldClient client, JobGuard job)
            throws InterruptedException {
        ensemble.faults().setWallClockForward(1, ERROR);
        now = leaderTime(client);
        assertTrue(job.runIfDue(run -> {}));
        ensemble.advance(Duration.ofSeconds(1));
        ensemble.faults().setWallClockForward(1, ERROR.negated());
        now = now.minus(ERROR);
    }

    @SimulatedTest(members = 1)
    void calendarJobWithoutARecordWaitsForItsFirstPeriod(PinfoldClient client) throws Exception {
        ZonedDateTime first = leaderTime(client).atZone(ZoneOffset.UTC).plusDays(30);
        JobGuard job =
                job(client, "/job").period(Period.ofDays(1), first).catchUp(3).build();
        List<Long> slots = new ArrayList<>();

        now = first.toInstant().minusMillis(1);
        assertFalse(job.runIfDue(run -> slots.add(run.slot())));
        now = first.toInstant();
        assertTrue(job.runIfDue(run -> slots.add(run.slot())));
        assertFalse(job.runIfDue(run -> slots.add(run.slot())));

        assertEquals(List.of(0L), slots);
    }

    @SimulatedTest(members = 1)
    void calendarJobWithARecordContinuesBeforeItsFirstPeriod(PinfoldClient client) throws Exception {
        now = leaderTime(client);
        assertTrue(job(client, "/job").build().runIfDue(run -> {}));
        ZonedDateTime first = now.atZone(ZoneOffset.UTC).plusDays(30);
        JobGuard job = job(client, "/job").period(Period.ofDays(1), first).build();

        now = now.plus(Duration.ofDays(1));

        assertTrue(job.runIfDue(run -> assertEquals(-29, run.slot())));
    }

    private JobGuard.Builder job(PinfoldClient client, String path) {
        return JobGuard.builder(client, path).period(PERIOD).clock(() -> now);
    }

    private static Instant leaderTime(PinfoldClient client) {
        client.create("/time", new byte[0]);
        return Instant.ofEpochMilli(client.get("/time").stat().ctime());
    }
}
