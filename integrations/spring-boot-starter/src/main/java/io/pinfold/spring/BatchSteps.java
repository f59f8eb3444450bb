package io.pinfold.spring;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.util.ReflectionUtils;

/**
 * Leaves a job of Spring Batch restartable after the loss of its lease. A step may skip the items whose commits are refused, so it must
 * record no further progress, and must end. This class uses reflection, because {@code StepExecution} is in different packages in Spring
 * Batch 5 and 6. Stateless.
 */
final class BatchSteps {
    /** The names of the transactions in which Spring Batch records the state of its jobs. */
    private static final String JOB_REPOSITORY = "org.springframework.batch.core.repository.";

    /** Is null without Spring Batch. */
    private static final @Nullable Method GET_CONTEXT = OptionalMethods.find(
            "org.springframework.batch.core.scope.context.StepSynchronizationManager", "getContext");

    private BatchSteps() {}

    /** {@return the {@code StepExecution} of the calling thread; null outside a step} */
    static @Nullable Object current() {
        Object context = GET_CONTEXT == null ? null : ReflectionUtils.invokeMethod(GET_CONTEXT, null);
        return context == null ? null : call(context, "getStepExecution");
    }

    /**
     * {@return whether a transaction records the state of a job, other than the progress of a running step} It commits after a loss too,
     * because nobody can restart a job whose end is not recorded. These rows have versions, which keep out a former holder.
     */
    static boolean recordsOutcome(TransactionExecution transaction) {
        if (!transaction.getTransactionName().startsWith(JOB_REPOSITORY)) {
            return false;
        }
        Object step = current();
        return step == null || !String.valueOf(call(step, "getStatus")).equals("STARTED");
    }

    /** Stops the calling thread's step before its next chunk, unless it is this one. A fault-tolerant step would retry forever. */
    static void stopUnless(@Nullable Object spared) {
        Object step = current();
        if (step != null && !step.equals(spared)) {
            var _ = call(step, "setTerminateOnly");
        }
    }

    private static @Nullable Object call(Object target, String method) {
        return ReflectionUtils.invokeMethod(
                requireNonNull(ReflectionUtils.findMethod(target.getClass(), method)), target);
    }
}
