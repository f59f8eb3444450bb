package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.CreateOptions;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code pinfold why} says about the path of a job. */
@Tag("slow")
class WhyJobTest extends CommandScene {
    private static final String YESTERDAY = "2020-01-01T03:00:00Z";
    private static final String TODAY = "2020-01-02T03:00:00Z";

    @Test
    void lastRunIsShownBeforeAndDuringTheNextOne() throws InterruptedException {
        assertTrue(job("/jobs/nightly", "host one/1", YESTERDAY).build().runIfDue(run -> {}));
        String record = """
                  last recorded run: period 18262
                  period start: 2020-01-01T00:00:00Z
                  recorded at: %s
                  recorded by: host one/1
                """.formatted(
                        Instant.ofEpochMilli(client.get("/jobs/nightly").stat().mtime()));
        assertSays("/jobs/nightly", "/jobs/nightly: job, not running\n" + record);

        try (JobRun run = job("/jobs/nightly", "two", TODAY).build().tryBegin().orElseThrow()) {
            assertSays("/jobs/nightly", "/jobs/nightly: job, running\n" + record + runner("two", run) + "\n");
        }
    }

    @Test
    void firstRunHasNoRecordWhileItRunsOrAfterItWasAbandoned() throws InterruptedException {
        // A directory that is not a container cannot disappear during the test.
        client.create("/first", null);
        client.create("/first/running", null);
        try (JobRun run = job("/first", "one", TODAY).build().tryBegin().orElseThrow()) {
            assertSays("/first", "/first: job, running\n  last recorded run: none\n" + runner("one", run) + "\n");
        }
        assertSays("/first", "/first: job, not running\n  last recorded run: none\n");
    }

    @Test
    void failureIdentifiesAJobAndIsShownUntilALaterRunIsRecorded() throws InterruptedException {
        JobGuard job = job("/failing", "one", TODAY).build();
        assertThrows(ArithmeticException.class, () -> job.runIfDue(run -> Math.negateExact(Long.MIN_VALUE)));
        byte[] stored = client.get("/failing/failure").data();

        assertEquals("""
                /failing: job, not running
                  last recorded run: none
                  last failed run: period 18263
                  failed period start: 2020-01-02T00:00:00Z
                  failed at: %s
                  failed on: one
                  failed with: java.lang.ArithmeticException
                  failures in a row: 1
                  the job has failed; the exception's message is in the log of the process that ran it
                """.formatted(job.inspect().failure().orElseThrow().time()), why("/failing"));

        assertTrue(job.runIfDue(run -> {}));
        client.create("/failing/failure", stored); // release 1.2.0 does not delete it
        assertFalse(why("/failing").contains("failed"));
    }

    @Test
    void ownerCannotForgeALineOrControlTheTerminal() throws InterruptedException {
        JobGuard job = job("/forged", "one\n  ! forged\r\u001b[2J\u009b", TODAY).build();
        try (JobRun run = job.tryBegin().orElseThrow()) {
            run.complete();

            String out = why("/forged");

            assertEquals(
                    2,
                    out.lines()
                            .filter(line -> line.contains("one\\x0a  ! forged\\x0d\\x1b[2J\\x9b"))
                            .count(),
                    out);
        }
    }

    @Test
    void otherChildNamedFailureDoesNotMakeAJob() {
        client.create("/modes/failure", "open".getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());

        assertFalse(invoke("why", "/modes").out().contains("job,"));
    }

    @Test
    void runOfAnAtMostOnceJobIsRecordedAtItsStart() throws InterruptedException {
        try (JobRun run =
                job("/jobs/once", "one", TODAY).atMostOnce().build().tryBegin().orElseThrow()) {
            String out = why("/jobs/once");

            assertTrue(out.contains("period start: 2020-01-02T00:00:00Z"), out);
            assertTrue(out.contains(runner("one", run) + "  (already recorded: "), out);
        }
    }

    @Test
    void jsonHasTheKindJob() throws InterruptedException {
        job("/jobs/json", "one", TODAY).build().runIfDue(run -> {});

        String out = invoke("why", "--json", "/jobs/json").out();

        assertTrue(out.contains("\"kind\":\"job\",\"verdict\":\"not running\""), out);
        assertTrue(out.contains("\"period start\":\"2020-01-02T00:00:00Z\""), out);
    }

    @Test
    void recordOfTheFirstFormatHasNoStart() throws InterruptedException {
        try (JobRun run = job("/jobs/old", "one", TODAY).build().tryBegin().orElseThrow()) {
            client.set("/jobs/old", ("7 " + run.fencingToken() + " one").getBytes(UTF_8));
        }

        String out = why("/jobs/old");

        assertTrue(out.contains("last recorded run: period 7\n  recorded at: "), out);
    }

    @ParameterizedTest
    @ValueSource(strings = {"80 443 secret", "1 9999999999999999999 secret", "1 2 secret\n2020-13-45T00:00:00Z"})
    void otherDataAreNotMistakenForARecord(String data) {
        String path = "/data/" + data.length();
        client.create(path, data.getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());

        assertSays(path, path + ": znode, no holders, waiters or members\n");
    }

    @Test
    void largeDataAreNotReadEvenIfTheyResembleARecord() {
        client.create("/large", ("1 2 " + "x".repeat(100_000) + "\n" + TODAY).getBytes(UTF_8));

        assertSays("/large", "/large: znode, no holders, waiters or members\n");
    }

    @Test
    void parentOfOtherLocksIsNotAJob() throws InterruptedException {
        client.create("/app/stopping", null, CreateOptions.PERSISTENT.withParents());
        try (Lease held = DistributedLock.at(client, "/app/running").acquire()) {
            Invocation run = invoke("why", "/app");

            assertTrue(held.isHeld());
            assertFalse(run.out().contains("job,"), run.out());
            assertEquals(1, run.exitCode());
        }
    }

    private static JobGuard.Builder job(String path, String owner, String now) {
        return JobGuard.builder(client, path)
                .period(Duration.ofDays(1))
                .owner(owner)
                .clock(InstantSource.fixed(Instant.parse(now)));
    }

    private static String runner(String owner, JobRun run) {
        return "  running        %s  token %d  since %s  session 0x%x"
                .formatted(
                        owner,
                        run.fencingToken(),
                        Instant.ofEpochMilli(
                                client.get(run.lease().path()).stat().ctime()),
                        client.session().id());
    }

    private static String why(String path) {
        Invocation run = invoke("why", path);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private static void assertSays(String path, String expected) {
        String conclusion = expected.contains(": job,")
                ? "the servers know neither the job's schedule nor every failure, so check the time of the last run"
                : "no fault was found in the znodes";
        assertEquals(expected + "  " + conclusion + "\n", why(path));
    }
}
