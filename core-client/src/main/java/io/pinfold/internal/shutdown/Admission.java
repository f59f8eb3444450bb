package io.pinfold.internal.shutdown;

import io.pinfold.ClientClosedException;

/**
 * Whether one operation may start while its recipe or its client closes. Whatever was running can
 * finish, and no new work is handed out. The caller is classified when the admission is created, and any thread may ask
 * for the present verdict later.
 *
 * <p>{@link #decide} is the table in {@code core-client/README.md}. Add no case to it without removing one.
 */
@FunctionalInterface
public interface Admission {
    /** What is about to start. */
    enum Operation {
        /** A recipe starts a handler, a subscriber's call or a leader's term by itself. */
        HAND_OUT,
        /** The application starts work under a lock, such as {@code withLock} or a job. */
        LOCKED_WORK,
        /** The application starts work that would be lost if it were cut off, such as an at-most-once job. */
        AT_MOST_ONCE,
        /** The application takes a queue item without a timeout. */
        TAKE,
        /** The application takes a queue item with a timeout. */
        TIMED_TAKE,
        /** Any other call of a recipe. */
        CALL
    }

    /** The code that asks. */
    enum Caller {
        /** The running handler or subscriber of any queue. */
        HANDLER,
        /** Other code that a recipe runs under a lease. */
        WORK,
        /** Any other thread, including the helper threads of running work. */
        OTHER
    }

    /** The state of a {@link RecipeLifetime}. */
    enum RecipeState {
        /** The recipe is open, or cannot be closed. */
        OPEN,
        /** The recipe was closed, but running work may still need it. */
        CLOSED,
        /** No work can use the closed recipe any more. */
        RELEASED
    }

    /** The answer. */
    enum Verdict {
        /** The operation proceeds. */
        START,
        /** It gets no work, and fails only when its recipe is closed or the client stops. */
        WAIT,
        /** It fails with a {@link ClientClosedException}. */
        REFUSE
    }

    /** {@return the verdict at present} */
    Verdict verdict();

    /** {@return whether the operation may start now} */
    default boolean isGranted() {
        return verdict() == Verdict.START;
    }

    /**
     * Throws a {@link ClientClosedException} unless the operation may start now.
     *
     * @param path the znode, for the message
     */
    default void ensureGranted(String path) {
        if (!isGranted()) {
            throw new ClientClosedException(path, "Cannot use " + path + ": its client was closed");
        }
    }

    /**
     * {@return whether an operation may start}
     *
     * @param phase the phase of the client
     * @param recipe the state of the recipe
     * @param caller the code that asks
     * @param operation what it asks for
     */
    static Verdict decide(Phase phase, RecipeState recipe, Caller caller, Operation operation) {
        // Applications end their loops of takes by closing the queue, so only a handler's timed take survives that.
        boolean survivesRecipe =
                operation == Operation.CALL || (operation == Operation.TIMED_TAKE && caller == Caller.HANDLER);
        if (recipe == RecipeState.RELEASED || (recipe == RecipeState.CLOSED && !survivesRecipe)) {
            return Verdict.REFUSE;
        }
        if (phase == Phase.OPEN || operation == Operation.CALL) { // a stopping client refuses the call's requests
            return Verdict.START;
        }
        if (phase.isStopped()) {
            return Verdict.REFUSE;
        }
        if (caller != Caller.OTHER && operation != Operation.HAND_OUT) {
            return Verdict.START;
        }
        return switch (operation) {
            // The thread may be helping the work from before the signal.
            case LOCKED_WORK -> phase == Phase.GRACE ? Verdict.START : Verdict.REFUSE;
            case AT_MOST_ONCE -> Verdict.REFUSE;
            // An exception would make the application release its leases while its other threads need them.
            default -> phase.isGracePeriod() ? Verdict.WAIT : Verdict.REFUSE;
        };
    }
}
