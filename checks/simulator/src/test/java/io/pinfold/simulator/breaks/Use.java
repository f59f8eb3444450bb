package io.pinfold.simulator.breaks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Waiting;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A use of a recipe that consists of a few lambdas. */
final class Use implements Trial {
    /** An action of a client, or a read. */
    @FunctionalInterface
    interface Step<T> {
        @Nullable
        T by(PinfoldClient client) throws Exception;
    }

    /** The disturbed call. */
    @FunctionalInterface
    interface Call {
        @Nullable
        Object by(PinfoldClient client, PinfoldClient other) throws Exception;
    }

    /** Compares the result for the caller with the state that another client sees. */
    @FunctionalInterface
    interface Judge {
        void compare(Told told, PinfoldClient other) throws Exception;
    }

    private final Step<?> preparation;
    private final Call call;
    private final Judge judge;
    private boolean outlastsOutages;
    private @Nullable Function<PinfoldClient, CompletableFuture<?>> asynchronous;
    private @Nullable PinfoldClient other;

    Use(Step<?> preparation, Call call, Judge judge) {
        this.preparation = preparation;
        this.call = call;
        this.judge = judge;
    }

    /** A change that is complete if the call returns, and has no effect if it fails, unless the outcome is unknown. */
    static Use changing(Step<?> preparation, Object before, Object after, Step<?> state, Call call) {
        return new Use(preparation, call, (told, other) -> {
            if (told.failure() instanceof OutcomeUnknownException) {
                // The change may still be under way, and must not fall between two requests that read the state.
                Waiting.atMost(new CompletableFuture<>(), Duration.ofSeconds(1));
            }
            Object now = state.by(other);
            if (told.isDone()) {
                assertEquals(after, now, () -> "told " + told);
            } else {
                assertTrue(
                        before.equals(now) || told.mayHaveHappened() && after.equals(now),
                        () -> "it was " + before + " and is " + now + ", told " + told);
            }
        });
    }

    /** A call that returns a present or a future value. */
    static Use seeing(Step<?> preparation, Object expected, Call call) {
        return new Use(preparation, call, (told, other) -> {
            if (told.isDone()) {
                assertEquals(expected, told.result());
            }
        });
    }

    /** {@return the same use, which must not fail because of a missing connection or session} */
    Use outlastingOutages() {
        outlastsOutages = true;
        return this;
    }

    /** {@return the same use, with a call that can be cancelled} */
    Use orAsync(Function<PinfoldClient, CompletableFuture<?>> future) {
        asynchronous = future;
        return this;
    }

    @Override
    public void prepare(PinfoldClient client) throws Exception {
        other = client;
        preparation.by(client);
    }

    @Override
    public @Nullable Object call(PinfoldClient client) throws Exception {
        return call.by(client, Objects.requireNonNull(other));
    }

    @Override
    public Optional<CompletableFuture<?>> callAsync(PinfoldClient client) {
        return Optional.ofNullable(asynchronous).map(begin -> begin.apply(client));
    }

    @Override
    public void judge(Told told, PinfoldClient other) throws Exception {
        judge.compare(told, other);
    }

    @Override
    public boolean mayFailWith(Throwable failure) {
        return !outlastsOutages && Trial.super.mayFailWith(failure);
    }
}
