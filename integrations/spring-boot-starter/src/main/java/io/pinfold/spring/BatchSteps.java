package io.pinfold.spring;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Method;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Leaves a job of Spring Batch restartable after the loss of its lease. A step may skip the items whose commits are refused, so it must
 * record no further progress, and must end. This class uses names and reflection, because {@code StepExecution} is in different packages
 * in Spring Batch 5 and 6. Stateless.
 */
final class BatchSteps {
    private static final String BATCH = "org.springframework.batch.core.";

    /** Both are null without Spring Batch. */
    private static final @Nullable Method STEP_CONTEXT =
            OptionalMethods.find(BATCH + "scope.context.StepSynchronizationManager", "getContext");

    private static final @Nullable Method JOB_CONTEXT =
            OptionalMethods.find(BATCH + "scope.context.JobSynchronizationManager", "getContext");

    private BatchSteps() {}

    /**
     * {@return the check of a lock that the thread is taking without an annotation, which passes in the jobs and steps under that lock} A
     * step may commit its rows and its progress separately, so a refusal could repeat or skip a chunk. A tasklet's own lock is checked.
     */
    static Runnable sparingJobs(Runnable check) {
        Object caller = step();
        // A tasklet has synchronization even without a transaction, and a step's listener has none.
        Object owner = caller != null && TransactionSynchronizationManager.isSynchronizationActive() ? caller : null;
        return () -> {
            Object step = step();
            if (step == null ? job() == null : step.equals(owner)) {
                check.run();
            }
        };
    }

    /**
     * {@return whether a transaction records the state of a job, other than the progress of a chunk} It commits after a loss too, because
     * nobody can restart a job whose end is not recorded. These rows have versions, which keep out a former holder.
     */
    static boolean recordsOutcome(TransactionExecution transaction) {
        if (!transaction.getTransactionName().startsWith(BATCH + "repository.")) {
            return false;
        }
        Object step = step();
        // The status does not tell whether the step has ended, because an interrupt changes it during a chunk.
        return step == null || call(step, "getEndTime") != null || runsAnotherJob(step) || runsOtherSteps(step);
    }

    /** Stops the calling thread's step if the open transaction is that of its chunk. A fault-tolerant step would drop or repeat it. */
    static void commitRefused() {
        Object step = step();
        if (step != null && isChunkTransaction()) {
            var _ = call(step, "setTerminateOnly");
        }
    }

    private static boolean runsAnotherJob(Object step) {
        Object job = job();
        return job != null && !job.equals(call(step, "getJobExecution"));
    }

    private static boolean runsOtherSteps(Object step) {
        Object context = requireNonNull(call(step, "getExecutionContext"));
        Map<?, ?> entries = (Map<?, ?>) requireNonNull(call(context, "toMap"));
        String type = String.valueOf(entries.get("batch.stepType"));
        return type.endsWith(".PartitionStep") || type.endsWith(".FlowStep");
    }

    /** A step adds a synchronization to the transaction of each chunk. */
    private static boolean isChunkTransaction() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(each -> each.getClass().getName().startsWith(BATCH + "step."));
    }

    private static @Nullable Object step() {
        return current(STEP_CONTEXT, "getStepExecution");
    }

    private static @Nullable Object job() {
        return current(JOB_CONTEXT, "getJobExecution");
    }

    /** {@return the execution in a context of the calling thread; null if it has none} */
    private static @Nullable Object current(@Nullable Method getContext, String getExecution) {
        Object context = getContext == null ? null : ReflectionUtils.invokeMethod(getContext, null);
        return context == null ? null : call(context, getExecution);
    }

    private static @Nullable Object call(Object target, String method) {
        return ReflectionUtils.invokeMethod(
                requireNonNull(ReflectionUtils.findMethod(target.getClass(), method)), target);
    }
}
