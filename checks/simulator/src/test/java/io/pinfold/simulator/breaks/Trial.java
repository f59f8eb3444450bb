package io.pinfold.simulator.breaks;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One use of a recipe, with its guarantee under any disturbance. To add a recipe to {@link BrokenAtEveryStepTest}, add
 * a trial to {@link Trials}.
 */
interface Trial {
    /** The result for the caller: a value or an exception. */
    record Told(@Nullable Object result, @Nullable Throwable failure) {
        boolean isDone() {
            return failure == null;
        }

        boolean mayHaveHappened() {
            return failure == null
                    || failure instanceof OutcomeUnknownException
                    || failure instanceof CancellationException
                    || failure instanceof InterruptedException;
        }
    }

    /** Prepares the call, without a disturbance. */
    default void prepare(PinfoldClient other) throws Exception {}

    /** {@return whether the trial is run with a disturbance} */
    default boolean appliesTo(Disturbance disturbance) {
        return true;
    }

    /** Uses the client of the call before the disturbance is armed. */
    default void begin(PinfoldClient client, Disturbance disturbance) throws Exception {}

    /** The disturbed call. */
    @Nullable
    Object call(PinfoldClient client) throws Exception;

    /** {@return the same call without blocking, undone if it succeeds; empty if there is none} */
    default Optional<CompletableFuture<?>> callAsync(PinfoldClient client) {
        return Optional.empty();
    }

    /** {@return whether the recipe can be closed during the call} */
    default boolean isClosable() {
        return false;
    }

    /** {@return whether the call must succeed if one request or reply is lost} */
    default boolean resolvesEachLoss() {
        return false;
    }

    /** {@return whether every run disturbs each request in turn, and not only the runs of the extended tier} */
    default boolean isExhaustive(Disturbance disturbance) {
        return disturbance == Disturbance.DISK_FULL
                || disturbance.deletesZnodesDuringALoss()
                || disturbance == Disturbance.REPLY_LOST && resolvesEachLoss();
    }

    /** Closes the recipe during the call. */
    default void close() throws Exception {}

    /**
     * Compares the result for the caller with the state that others see, without a disturbance. Throws an
     * {@link AssertionError} if a guarantee is violated.
     */
    void judge(Told told, PinfoldClient other) throws Exception;

    /**
     * {@return whether the call may fail with this exception} A call that waits through outages must not fail because
     * of a missing connection.
     */
    default boolean mayFailWith(Throwable failure) {
        return failure instanceof io.pinfold.PinfoldException;
    }
}
