package io.pinfold.locks;

import io.pinfold.ErrorCode;
import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.LogOnce;
import io.pinfold.mistakes.MistakeLog;
import java.time.Instant;

/** Logs why a job does not behave as its caller may expect, once for each cause and each job of a client. Thread-safe. */
final class JobLog {
    private static final MistakeLog LOG = new MistakeLog(JobGuard.class);

    private JobLog() {}

    static void wrongClock(ClientRuntime runtime, String path, WrongClock cause, JobRecord record, Instant now) {
        if (LogOnce.shouldLog(runtime, "job-clock-wrong", path, cause)) {
            LOG.warn("job-clock-wrong path={} reason={}", path, cause.reason(record, now));
        }
    }

    static void failureNotStored(ClientRuntime runtime, String path, ErrorCode code) {
        if (LogOnce.shouldLog(runtime, "job-failure-not-stored", path, code)) {
            LOG.warn(
                    "job-failure-not-stored path={} code={} reason=the server refused this znode, so pinfold why may"
                            + " not show that the job has failed",
                    path,
                    code);
        }
    }

    static void notYetDue(ClientRuntime runtime, String path, Instant first) {
        if (LogOnce.shouldLog(runtime, "job-not-yet-due", path)) {
            LOG.warn(
                    "job-not-yet-due path={} first={} reason=the job has never run, and waits for its first period."
                            + " To run it earlier, pass an earlier time to period(length, first)",
                    path,
                    first);
        }
    }
}
