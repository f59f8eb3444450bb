package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.console.diagnosis.PathDiagnoser;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The page of jobs in a real browser, and who may see what there. */
class JobsBrowserTest extends BrowserScene {
    private JobGuard job(String path) {
        return JobGuard.builder(client, path)
                .period(Duration.ofDays(1))
                .owner("billing-1")
                .build();
    }

    private void fail(JobGuard job) {
        assertThrows(
                IOException.class,
                () -> job.runIfDue(run -> {
                    throw new IOException("password=secret");
                }));
        LoginTest.eventually(() -> client.exists(job.path() + "/failure").isPresent()
                && job.inspect().running().isEmpty());
    }

    @Test
    void pageFollowsTheFailuresTheRunAndTheSuccessOfAJob() throws Exception {
        JobGuard job = job("/jobs/invoices");
        open("jobs?filter=invoices");
        awaitText(".sum", "0 jobs");

        fail(job);
        awaitText("tbody", "1 failure");
        fail(job);
        awaitText("tbody", "2 failures in a row");
        awaitText("tbody", "java.io.IOException");
        awaitText("tbody td:nth-child(2)", "none");

        try (JobRun run = job.tryBegin().orElseThrow()) {
            awaitText("tbody td:nth-child(4)", "billing-1");
            run.complete();
        }
        awaitText("tbody td:nth-child(2)", "on billing-1");
        awaitNoText("tbody", "failure");
        awaitNoText("tbody td:nth-child(4)", "billing-1");
    }

    @Test
    void restoredJobAppearsWithItsPeriodButWithoutTheTimeOfTheRestore() throws Exception {
        Instant then = Instant.now().minus(Duration.ofDays(3));
        JobGuard late = JobGuard.builder(client, "/late")
                .period(Duration.ofDays(1))
                .clock(InstantSource.fixed(then))
                .build();
        assertTrue(late.runIfDue(_ -> {}));
        open("jobs?filter=/restored");
        awaitText(".sum", "0 jobs");
        awaitNoText(".notice", "still looking");

        client.create("/restored-at-once", client.get("/late").data());
        client.create("/restored-later", null);
        awaitText(".sum", "1 job");
        client.set("/restored-later", client.get("/late").data());

        awaitText(".sum", "2 jobs");
        long start = then.truncatedTo(ChronoUnit.DAYS).toEpochMilli();
        awaitText("tbody tr", "period start " + when(start) + "restored record of a run on");
        assertFalse(text("tbody").contains("recorded at"));
        awaitText("section", "An atMostOnce job is recorded when it starts");
    }

    /** A restore with {@code --replace} writes the record into the existing znode. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overwrittenRecordIsNoLaterRun(boolean hasFailedSince) throws Exception {
        String path = "/replaced-" + hasFailedSince;
        JobGuard earlier = JobGuard.builder(client, path)
                .period(Duration.ofDays(1))
                .clock(InstantSource.fixed(Instant.now().minus(Duration.ofDays(3))))
                .build();
        assertTrue(earlier.runIfDue(_ -> {}));
        LoginTest.eventually(() -> earlier.inspect().running().isEmpty());
        if (hasFailedSince) {
            fail(job(path));
        }
        open("jobs?filter=" + path);
        awaitText("tbody", "recorded at " + when(client.get(path).stat().mtime()));
        assertTrue(PathDiagnoser.examine(client, path).facts().containsKey("recorded at"));

        client.set(path, client.get(path).data());
        if (hasFailedSince) { // the failure alone must tell
            lock(client, path + "/running", "next").acquire().close();
        }

        awaitText("tbody", "restored record");
        Map<String, String> facts = PathDiagnoser.examine(client, path).facts();
        assertFalse(facts.containsKey("recorded at"), facts::toString);
        assertTrue(facts.containsKey("period start"), facts::toString);
    }

    @Test
    void failureSaysThatALoginShowsItsException() {
        fail(job("/anonymous"));
        open("jobs?filter=/anonymous");
        awaitText("tbody", "java.io.IOException");

        click("Log out ada");

        awaitText("tbody", "Log in to see the exception.");
    }

    @Test
    void recordAppearsEvenIfTheMemberHadTooManyChangesToNoteIt() throws Exception {
        assertTrue(job("/model").runIfDue(_ -> {}));
        client.create("/hot", null);
        try (JobRun _ = job("/busy").tryBegin().orElseThrow()) {
            open("jobs?filter=/busy");
            awaitText("tbody td:nth-child(2)", "none");
            List<Op> ops =
                    new ArrayList<>(Collections.nCopies(KeptChanges.MAX_CHANGES, Op.set("/hot", new byte[0], -1)));
            ops.add(Op.set("/busy", client.get("/model").data(), -1));

            client.multi(ops);

            awaitText("tbody td:nth-child(2)", "on billing-1");
        }
    }

    @Test
    void runGetsItsDateAtMidnight() throws Exception {
        assertTrue(job("/nightly").runIfDue(_ -> {}));
        LoginTest.eventually(
                () -> client.exists("/nightly/running").map(Stat::numChildren).orElse(0) == 0);
        open("jobs?filter=/nightly");
        awaitText("tbody", "recorded at");
        long recorded = client.get("/nightly").stat().mtime();

        browser.evaluate("import('./dom.js').then(dom => dom.setNow(dom.now() + 24 * 3600 * 1000))");

        awaitText("tbody", "recorded at " + browser.evaluate("new Date(" + recorded + ").toLocaleDateString()"));
    }

    @Test
    void pauseAfterAFailureIsNotShownAsARun() {
        JobGuard job = JobGuard.builder(client, "/jobs/paused")
                .period(Duration.ofDays(1))
                .holdAtLeast(Duration.ofHours(1))
                .build();
        assertThrows(
                IOException.class,
                () -> job.runIfDue(run -> {
                    throw new IOException("refused");
                }));
        open("jobs?filter=paused");

        awaitText("tbody", "has failed, and still holds the lock");
    }

    @Test
    void failureNeedsItsAclAndItsExceptionNeedsALogin() throws Exception {
        for (String name : List.of("open", "half-hidden", "hidden")) {
            fail(job("/reports/" + name));
        }
        assertTrue(job("/reports/done").runIfDue(run -> {}));
        var _ = job("/reports/open").tryBegin().orElseThrow();
        List<Acl> unreadable = List.of(new Acl(Acl.ALL & ~Acl.READ, "world", "anyone"));
        client.setAcl("/reports/half-hidden/failure", unreadable);
        client.setAcl("/reports/hidden", unreadable);

        open("jobs?filter=/reports");
        awaitText("tbody", "failed; not readable");
        awaitText("tbody", "java.io.IOException");
        awaitText(".notice", "you may not read 1 more");
        assertFalse(text("tbody").contains("/reports/hidden"));

        Person anonymous = new Person(new RawHttp(server.adminAddress()));
        assertTrue(anonymous.get("jobs?filter=open").body().contains("\"count\":1"));
        for (String view : List.of("jobs", "why?path=/reports/open")) {
            assertFalse(anonymous.get(view).body().contains("IOException"), view);
        }
        assertFalse(anonymous.get("locks").body().contains("\"job\""));
    }
}
