package io.pinfold.locks;

import io.pinfold.ErrorCode;
import io.pinfold.client.ClientRuntime;
import io.pinfold.mistakes.MistakeLog;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Logs why a job does not behave as its caller may expect, once for each cause and each job of a client. Thread-safe. */
final class JobLog {
    private static final MistakeLog LOG = new MistakeLog(JobGuard.class);

    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    private JobLog() {}

    static JobLog of(ClientRuntime runtime) {
        return runtime.shared(JobLog.class, JobLog::new);
    }

    void wrongClock(String path, WrongClock cause, JobRecord record, Instant now) {
        if (reported.add(cause + path)) {
            LOG.warn("job-clock-wrong path={} reason={}", path, cause.reason(record, now));
        }
    }

    void failureNotStored(String path, ErrorCode code) {
        if (reported.add(code + path)) {
            LOG.warn(
                    "job-failure-not-stored path={} code={} reason=the server refused this znode, so pinfold why may"
                            + " not show that the job has failed",
                    path,
                    code);
        }
    }

    void notYetDue(String path, Instant first) {
        if (reported.add(path)) {
            LOG.warn(
                    "job-not-yet-due path={} first={} reason=the job has never run, and waits for its first period."
                            + " To run it earlier, pass an earlier time to period(length, first)",
                    path,
                    first);
        }
    }
}
