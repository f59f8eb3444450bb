package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import io.pinfold.ConnectionLostException;
import io.pinfold.PinfoldException;
import io.pinfold.client.RecipeClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One attempt to get a place in a queue of ephemeral sequential znodes; the basis of locks and elections. It runs in
 * the background from {@link #enter} until its caller has a lease, is refused, or cancels. Without a lease it then
 * deletes its znode, also in the background.
 *
 * <p>A free place costs one round trip: the creation and a listing are sent together, or one transaction creates the znode
 * and its new directory. A waiting contender keeps two
 * watches, on its own znode and on the one before it. A holder keeps the first.
 *
 * <p>Thread-safe: the contender's steps run one at a time, on any thread that delivers an input; {@link PendingAcquire}
 * determines the caller's answer.
 */
public final class Contention {
    private final ContenderCalls calls;
    private final PendingAcquire<Lease> pending;

    private Contention(RecipeClient client, PlaceTerms options, boolean waits, boolean isInline) {
        this.calls = new ContenderCalls(client, requireNonNull(options, "options"), waits, isInline);
        this.pending = calls.pending();
        calls.begin();
    }

    /**
     * Starts an attempt that waits, through other holders, outages and expired sessions, without a limit.
     *
     * @param client the client whose session will own the znode
     * @param options the options of the place
     * @return the attempt under way
     */
    public static Contention enter(RecipeClient client, PlaceTerms options) {
        return new Contention(client, options, true, false);
    }

    /**
     * Starts an attempt that ends with the first listing or the first failure.
     *
     * @param client the client whose session will own the znode
     * @param options the options of the place
     * @return the attempt under way
     */
    public static Contention enterWithoutWaiting(RecipeClient client, PlaceTerms options) {
        return new Contention(client, options, false, false);
    }

    /**
     * Like {@link #enter}, but runs the attempt's own steps in the thread that delivers the input. That saves a change
     * of threads for each step, which is most of the cost of a place in a busy process.
     *
     * <p>Only for recipes without users' code in the listeners of the options and in the stages that depend on
     * {@link #result()} and {@link #deleted()}. These run on the client's I/O thread, so they must be short and never
     * block.
     *
     * @param client the client whose session will own the znode
     * @param options the options of the place
     * @return the attempt under way
     */
    public static Contention enterInline(RecipeClient client, PlaceTerms options) {
        return new Contention(client, options, true, true);
    }

    /**
     * Like {@link #enterWithoutWaiting}, but runs the attempt's steps as {@link #enterInline} does.
     *
     * @param client the client whose session will own the znode
     * @param options the options of the place
     * @return the attempt under way
     */
    public static Contention enterInlineWithoutWaiting(RecipeClient client, PlaceTerms options) {
        return new Contention(client, options, false, true);
    }

    /**
     * Waits for the answer.
     *
     * @return the lease, or empty if the attempt does not wait and another contender holds the place
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     */
    public Optional<Lease> await() throws InterruptedException {
        return pending.await();
    }

    /**
     * Waits for the answer, with a timeout for the caller's turn.
     *
     * @param timeout how long to wait for the caller's turn; zero asks the server once. The attempt is withdrawn
     *     afterwards
     * @return the lease, or empty if the place was not available in time
     * @throws ConnectionLostException if no server answered
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     */
    public Optional<Lease> await(Duration timeout) throws InterruptedException {
        return pending.await(timeout);
    }

    /**
     * {@return a future of the answer, which completes on the client's callback executor; cancelling or completing it
     * withdraws the attempt}
     *
     * @param wrap converts the answer
     * @param <T> the type of the converted answer
     */
    public <T> CompletableFuture<T> toFuture(Function<Optional<Lease>, T> wrap) {
        return pending.toFuture(wrap);
    }

    /**
     * {@return the answer at the moment when it is decided, for recipes that combine several attempts}
     *
     * <p>It completes between the attempt's own steps: dependent stages must be fast and must not run users' code.
     * Cancelling it does not affect the attempt. The recipe must close a lease that no caller needs any more.
     */
    public CompletableFuture<Optional<Lease>> result() {
        return pending.result();
    }

    /**
     * Limits the wait for the caller's turn, like {@link #await(Duration)}.
     *
     * @param timeout how long to wait for the caller's turn; zero asks the server once
     * @return this attempt
     */
    public Contention within(Duration timeout) {
        pending.within(timeout);
        return this;
    }

    /** Ends the attempt if it has no answer yet, and deletes its znode in the background. Does not block. */
    public void withdraw() {
        pending.withdraw();
    }

    /**
     * Runs an action when the server has answered that other contenders come first, for recipes that combine several
     * attempts.
     *
     * @param action must be fast and must not be users' code
     */
    public void onQueued(Runnable action) {
        pending.onQueued(action);
    }

    /**
     * Runs an action whenever a server refuses the attempt for the moment, for example because its disk is full. The attempt
     * goes on.
     *
     * @param action must be fast and must not be users' code
     */
    public void onRefused(Consumer<PinfoldException> action) {
        calls.onRefused(action);
    }

    /** {@return whether a server answered during this attempt} */
    public boolean reached() {
        return pending.isAnswered();
    }

    /** {@return a future that completes when the server has no znode of this attempt or of its lease any more} */
    public CompletableFuture<Void> deleted() {
        return calls.gone().copy();
    }
}
