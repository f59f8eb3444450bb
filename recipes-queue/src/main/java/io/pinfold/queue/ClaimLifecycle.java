package io.pinfold.queue;

/**
 * Decides how a claim ends. It is a pure state machine: {@link Claim} reports what happens, and carries out its {@link
 * Actions}. At most one request ends the claim at any time, and a claim whose lease has ended always becomes {@code GONE}.
 * Confined to the queue's executor.
 */
final class ClaimLifecycle {
    enum State {
        HELD,
        /** A transaction that removes or moves the item is in flight. */
        SETTLING,
        /** Like {@link #SETTLING}, but the lease has ended, so the item is returned if the transaction fails. */
        SETTLING_RELEASED,
        /** The lease has ended, and the znodes stay until the item may be delivered again. */
        DELAYED,
        /** The znodes of the claim are being deleted. */
        RETURNING,
        GONE
    }

    /** The result of the transaction that removes or moves the item. */
    enum Result {
        REMOVED,
        /** The claim had ended, or nobody knows what happened. */
        LOST,
        /** The transaction had no effect, and the claim continues. */
        REFUSED
    }

    interface Actions {
        /** Tells the holder that the claim is lost. {@link ClaimLifecycle#released} follows, unless it came before. */
        void loseLease();

        /** Reads the znodes, and calls {@link ClaimLifecycle#damaged} if one is missing. */
        void checkZnodes();

        /** Calls {@link ClaimLifecycle#delayOver} when the item may be delivered again, which may be at once. */
        void awaitDelay();

        /** Deletes what is left of the claim, and then calls {@link ClaimLifecycle#returned}. */
        void deleteZnodes();

        /** Nothing is left of the claim. */
        void end(boolean isItemRemoved);
    }

    private final Actions actions;
    private State state = State.HELD;

    ClaimLifecycle(Actions actions) {
        this.actions = actions;
    }

    State state() {
        return state;
    }

    /** {@return whether the caller may send a transaction} If so, it must call {@link #settled}. */
    boolean beginSettling() {
        boolean isHeld = state == State.HELD;
        if (isHeld) {
            state = State.SETTLING;
        }
        return isHeld;
    }

    void settled(Result result) {
        if (result == Result.REMOVED) {
            state = State.GONE;
            actions.end(true);
            return;
        }
        boolean wasReleased = state == State.SETTLING_RELEASED;
        state = State.HELD;
        if (result == Result.LOST) {
            actions.loseLease();
        } else {
            actions.checkZnodes(); // deletions during the transaction were ignored
        }
        if (wasReleased) {
            released();
        }
    }

    /** The lease has ended. */
    void released() {
        if (state == State.SETTLING) {
            state = State.SETTLING_RELEASED;
        } else if (state == State.HELD) {
            state = State.DELAYED;
            actions.awaitDelay();
        }
    }

    void delayOver() {
        if (state == State.DELAYED) {
            state = State.RETURNING;
            actions.deleteZnodes();
        }
    }

    /**
     * A znode of the claim or the item was deleted. Unless this consumer may have done that itself, another one may have the
     * item now, and what is left of the claim must not block the item's key.
     */
    void damaged() {
        if (state == State.HELD || state == State.DELAYED) {
            state = State.RETURNING;
            actions.loseLease();
            actions.deleteZnodes();
        }
    }

    void returned() {
        state = State.GONE;
        actions.end(false);
    }
}
