package io.pinfold.simulator.breaks;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.kit.Body;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One simulated run in which a call is cancelled at a chosen step. The steps are the return of the call, each callback of its
 * client, and the time in which it waits for another client.
 */
final class Cancellation {
    /** Long enough for all requests that do not wait for another client. */
    private static final Duration SETTLING = Duration.ofMillis(500);

    /** Makes a call, and checks what its Javadoc says about cancelling it. */
    interface Script {
        void run(Cancellation run) throws Exception;
    }

    /** Ends a script whose call has succeeded before the chosen step. */
    static final class TooLateException extends Exception {
        private static final long serialVersionUID = 1;
    }

    final PinfoldClient client;
    final PinfoldClient other;
    final SimulatedEnsemble ensemble;

    private int stepsLeft;
    private @Nullable CompletableFuture<?> call;
    private boolean isCancelled;

    Cancellation(SimulatedEnsemble ensemble, int step) throws InterruptedException {
        this.ensemble = ensemble;
        this.stepsLeft = step;
        this.other = ensemble.client("b");
        Executor threads = other.runtime().callbackExecutor();
        this.client = ensemble.client(
                "a",
                settings -> settings.callbacks(callback -> threads.execute(() -> {
                    step();
                    callback.run();
                })));
        client.awaitConnected(Trials.LONG);
    }

    private void step() {
        if (call != null && --stepsLeft == 0) {
            isCancelled = call.cancel(false);
        }
    }

    /** Makes the call, and lets it run until it ends or waits. */
    void start(Supplier<? extends CompletableFuture<?>> method) throws InterruptedException {
        settle();
        call = method.get();
        step();
        pause();
    }

    /** Lets the call run until it waits, which is a step. */
    void pause() throws InterruptedException {
        settle();
        step();
        settle();
    }

    /** {@return whether the call has been cancelled so far} */
    boolean isCancelled() {
        return isCancelled;
    }

    /** Lets the call run to its end. Returns only if it was cancelled. */
    void finish() throws InterruptedException, TooLateException {
        settle();
        if (!isCancelled) {
            assertTrue(requireNonNull(call).isDone(), "The call does not end");
            call.join();
            throw new TooLateException();
        }
    }

    /**
     * Runs a call that waits for another client. After its cancellation, the client must hold the same znodes as before,
     * whether or not the other client has given way.
     */
    void withdraws(Supplier<? extends CompletableFuture<?>> method, Body giveWay) throws Exception {
        settle();
        List<String> before = held();
        start(method);
        if (isCancelled) {
            assertEquals(before, held(), "What the client holds after the cancellation");
        }
        giveWay.run();
        finish();
        assertEquals(before, held(), "What the client holds at the end");
    }

    /** Like {@link #withdraws}. A call that was cancelled while it waited must also send no further request. */
    void endsTheWait(Supplier<? extends CompletableFuture<?>> method, Body giveWay) throws Exception {
        withdraws(method, () -> {
            boolean hasEnded = isCancelled;
            CompletableFuture<Void> request = ensemble.faults().onRequest(client, OpType.ANY, 1);
            giveWay.run();
            settle();
            assertFalse(hasEnded && request.isDone(), "The cancelled call still sends requests");
        });
    }

    /** {@return the ephemeral znodes of the calling client} */
    List<String> held() {
        return Znodes.heldBy(client, other);
    }

    void settle() throws InterruptedException {
        ensemble.advance(SETTLING);
    }
}
