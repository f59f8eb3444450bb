package io.pinfold.queue;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/** Whether users' code has got the item of a {@link Claim}, which decides whether the claim counts as a delivery. Thread-safe. */
final class Reception {
    private enum State {
        /** The item waits for its recipient. */
        WAITING,
        /** The item waits for the thread of a handler or a subscriber. */
        QUEUED,
        RECEIVED,
        /** The item has waited too long, has no recipient any more, or was postponed, so the claim is no delivery. */
        RETURNED;

        boolean isOpen() {
            return this == WAITING || this == QUEUED;
        }
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    private final AtomicBoolean isCounted = new AtomicBoolean();
    private final Runnable onCounted;

    Reception(Runnable onCounted) {
        this.onCounted = onCounted;
    }

    /** {@return whether users' code may have the item} */
    boolean receive() {
        boolean isReceived = decide(State.RECEIVED);
        if (isReceived) {
            counted();
        }
        return isReceived;
    }

    boolean isReceived() {
        return state.get() == State.RECEIVED;
    }

    void queue() {
        state.compareAndSet(State.WAITING, State.QUEUED);
    }

    /** The claim is no delivery, even if users' code has received the item. */
    void withdraw() {
        state.set(State.RETURNED);
    }

    boolean withdrawIfOpen() {
        return decide(State.RETURNED);
    }

    boolean withdrawIfQueued() {
        return state.compareAndSet(State.QUEUED, State.RETURNED);
    }

    /** The item's delivery count no longer has to be corrected. Only the first call has an effect. */
    void counted() {
        if (isCounted.compareAndSet(false, true)) {
            onCounted.run();
        }
    }

    private boolean decide(State result) {
        return state.getAndUpdate(now -> now.isOpen() ? result : now).isOpen();
    }
}
