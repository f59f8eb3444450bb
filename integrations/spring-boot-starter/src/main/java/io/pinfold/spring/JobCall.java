package io.pinfold.spring;

import io.pinfold.PinfoldException;
import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.Failures;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** One call of a method with {@link OncePer}. Confined to the calling thread. */
final class JobCall {
    /** A pause can make one attempt time out, and the next one find that the session has expired. */
    private static final int MAX_ATTEMPTS = 3;

    private final JobGuard guard;
    private final LeaseRunner runner;
    private final JobOutages outages;
    private final JobMetrics metrics;
    private final JobGuard.Job<Exception> method;
    /** Null until the run has begun. */
    private @Nullable LeaseScope scope;

    private boolean failed = true;

    JobCall(
            JobGuard guard,
            ClientRuntime runtime,
            JobOutages outages,
            JobMetrics metrics,
            JobGuard.Job<Exception> method) {
        this.guard = guard;
        this.runner = new LeaseRunner(runtime);
        this.outages = outages;
        this.metrics = metrics;
        this.method = method;
    }

    /** Runs the method if it is due, and records the run before it returns. */
    void run() throws Exception {
        try {
            despitePause(() -> guard.runIfDue(run -> {
                scope = LeaseScope.open(run.lease(), runner.begin(run.lease()));
                method.run(run);
            }));
            failed = false;
        } finally {
            if (scope == null) {
                endWithoutRun();
            } else {
                scope.work().close();
                scope.close();
                metrics.ended(!failed);
            }
        }
    }

    /** Runs the method if it is due. Its work is not done before the transaction commits, so the run is recorded then. */
    void runInCallersTransaction() throws Exception {
        JobRun run = null;
        try {
            run = despitePause(guard::tryBegin).orElse(null);
            failed = run != null;
        } finally {
            if (run == null) {
                endWithoutRun();
            }
        }
        if (run != null) {
            runUntilCompletion(run);
        }
    }

    /** Repeats an attempt that a pause of the process has ended before the method started. */
    private <T> T despitePause(Callable<T> attempt) throws Exception {
        for (int attempts = 1; ; attempts++) {
            try {
                return attempt.call();
            } catch (PinfoldException e) {
                if (scope != null) {
                    throw e;
                }
                if (attempts == MAX_ATTEMPTS || !outages.mayBePause(e)) {
                    outages.failed(e);
                    throw e;
                }
            }
        }
    }

    private void runUntilCompletion(JobRun run) throws Exception {
        LeasedWork work = runner.begin(run.lease());
        work.interruptOnLossIf(() -> !run.isRecorded());
        LeaseScope.open(run.lease(), work).closeAfterTransaction(committed -> finish(run, work, committed && !failed));
        work.call(() -> {
            method.run(run);
            return run;
        });
        failed = false;
    }

    private void finish(JobRun run, LeasedWork work, boolean isDone) {
        boolean recorded = false;
        try (work;
                run) {
            if (isDone) {
                Blocking.getUninterruptibly(run.completeAsync());
                recorded = true;
            }
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } finally {
            metrics.ended(recorded);
        }
    }

    private void endWithoutRun() {
        if (failed) {
            metrics.ended(false);
        } else {
            metrics.skipped(JobMetrics.Skip.NOT_DUE);
        }
    }
}
