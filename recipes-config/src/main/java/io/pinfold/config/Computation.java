package io.pinfold.config;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the functions of several changes, one after the other. If one takes too long, the others can go on without it: the
 * writer {@linkplain #abandon abandons} the computation, which ends with that function.
 *
 * <p>Thread-safe: an atomic update decides whether a function begins or the computation is abandoned.
 */
final class Computation {
    /** The change whose function is running, if any. Final once the computation is abandoned. */
    private record State(@Nullable PendingUpdate<?> running, boolean isAbandoned) {}

    private final List<PendingUpdate<?>> updates;
    private final AtomicReference<State> state = new AtomicReference<>(new State(null, false));

    Computation(List<PendingUpdate<?>> updates) {
        this.updates = updates;
    }

    /** {@return the new data; the same array if nothing changes} */
    byte[] run(byte[] before, int version) {
        byte[] now = before;
        for (PendingUpdate<?> update : updates) {
            if (!begin(update)) {
                return now;
            }
            now = update.tryOn(now, now == before ? version : version + 1);
        }
        begin(null);
        return now;
    }

    private boolean begin(@Nullable PendingUpdate<?> next) {
        return !state.updateAndGet(now -> now.isAbandoned ? now : new State(next, false)).isAbandoned;
    }

    /** {@return the change whose function is running; null if all have returned} No other function begins any more. */
    @Nullable
    PendingUpdate<?> abandon() {
        return state.updateAndGet(now -> new State(now.running, now.running != null)).running;
    }

    /** {@return the change that was running when the computation was abandoned; null if it was not} */
    @Nullable
    PendingUpdate<?> slow() {
        State now = state.get();
        return now.isAbandoned ? now.running : null;
    }
}
