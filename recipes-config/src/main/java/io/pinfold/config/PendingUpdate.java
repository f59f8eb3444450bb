package io.pinfold.config;

import io.pinfold.client.UserCode;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A change that a caller waits for. Used by one thread at a time, except for the future.
 *
 * @param <R> the type of the caller's result
 */
final class PendingUpdate<R> {
    /** Computes a change of a value. */
    @FunctionalInterface
    interface Step<R> {
        /** {@return the change for the current data} Called again whenever the data have changed. */
        Effect<R> on(byte[] data, int version);
    }

    /**
     * The change that a step requests.
     *
     * @param data the new data, or null to write nothing
     * @param result computes the caller's result from the new version
     */
    record Effect<R>(byte @Nullable [] data, IntFunction<R> result) {}

    final CompletableFuture<R> future = new CompletableFuture<>();
    private final Step<R> step;
    private final boolean mayTakeLong;
    private final long since;
    private int setAsides;
    /** The data and the version for which the step was computed last. */
    private byte @Nullable [] basis;

    private int basisVersion;
    private @Nullable Effect<R> effect;
    private @Nullable Throwable refusal;

    /**
     * Creates a change.
     *
     * @param mayTakeLong whether the step runs a function of the user
     * @param since the time of the call
     */
    PendingUpdate(Step<R> step, boolean mayTakeLong, long since) {
        this.step = step;
        this.mayTakeLong = mayTakeLong;
        this.since = since;
    }

    boolean mayTakeLong() {
        return mayTakeLong;
    }

    long since() {
        return since;
    }

    /** The other changes went on without this one. {@return how often that has happened} */
    int setAside() {
        return ++setAsides;
    }

    /**
     * {@return the new data; the same array if the step changes nothing} Runs users' code, which may modify the arrays,
     * unless it did so for the same data.
     */
    byte[] tryOn(byte[] data, int version) {
        if (setAsides == 0 || basisVersion != version || !Arrays.equals(basis, data)) {
            effect = null;
            refusal = null;
            UserCode.call(() -> step.on(data.clone(), version)).whenComplete((found, failure) -> {
                effect = found;
                refusal = failure;
            });
            basis = data;
            basisVersion = version;
        }
        byte[] after = effect == null ? null : effect.data();
        return after == null ? data : after.clone();
    }

    void finish(int version) {
        if (refusal != null) {
            future.completeExceptionally(refusal);
        } else if (effect != null) {
            future.complete(effect.result().apply(version));
        }
    }
}
