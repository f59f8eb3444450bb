package io.pinfold.framework;

import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The right to something exclusive or limited that this process holds: a lock, the leadership, a permit, a claim. A
 * lease belongs to no thread: any thread may use and close it. Thread-safe.
 *
 * <p>A lease can be lost at any time: the session expires, or another client deletes the znode. There are three
 * protections, from weak to strong. Check {@link #state()} before each step. Let the resource reject older
 * {@link #fencingToken()}s. Put {@link #checkOp()} into the transaction that changes znodes.
 */
public interface Lease extends AutoCloseable {
    /**
     * {@return a number that is larger than the tokens of all earlier holders of the same lock}
     *
     * <p>It is the {@code czxid} of the lease's znode: positive and always increasing. The deliveries of one batch of a
     * queue share their token, so it does not identify a lease. A
     * resource that remembers the largest token and rejects smaller ones is safe from a holder that has not yet noticed
     * the loss of its lease.
     */
    long fencingToken();

    /** {@return the path of the lease's znode} */
    String path();

    /** {@return the present state, computed from the clock at every call; does not block} */
    LeaseState state();

    /**
     * {@return whether the state is {@link LeaseState#HELD}, so that the holder may act now}
     *
     * <p>It is false while the connection is lost, although the lease may survive that. Do not end long work because of
     * it: let loops run until {@link #isOver()}.
     */
    default boolean isHeld() {
        return state() == LeaseState.HELD;
    }

    /** {@return whether the lease is lost or released} Long work continues until then. Close a lost lease, too. */
    default boolean isOver() {
        LeaseState state = state();
        return state == LeaseState.LOST || state == LeaseState.RELEASED;
    }

    /**
     * {@return how long no other process can get the lease, by this process's clock; zero when the lease is LOST or
     * RELEASED}
     */
    Duration remaining();

    /**
     * Throws if the lease {@linkplain #isOver() is over}. It returns normally while the state is {@link
     * LeaseState#UNCERTAIN}, although {@link #isHeld()} is false then.
     *
     * @throws LeaseLostException if the state is LOST or RELEASED
     */
    default void ensureHeld() {
        if (isOver()) {
            throw new LeaseLostException(
                    path(), "The lease " + path() + " is " + state() + ". Stop the work, or acquire a new lease");
        }
    }

    /**
     * {@return a future that completes when the lease is lost, before the server can grant it to another process after
     * expiry; it never completes for a lease that is closed in time}
     *
     * <p>If the lease's time ran out, its session may still be alive. The znode then stays and blocks other contenders
     * until the lost lease is closed, or for half of the session timeout, after which the server may have expired the
     * session anyway. So close a lost lease when the work has stopped: that admits the next contender.
     *
     * <p>Its stages do not wait for other callbacks, unless the application has set their executor. A suspended process cannot
     * complete it in time: see {@link #state()}. All calls return the same future. Completing or cancelling it has no effect.
     */
    CompletableFuture<LeaseLost> lost();

    /**
     * {@return an operation that fails a transaction unless this lease is still held}
     *
     * <p>The znode's name is unique to this lease, so checking its existence is enough. If the check fails, the
     * transaction fails with a {@link io.pinfold.TransactionFailedException} whose failed operation is this one.
     *
     * <p>This method only builds the operation, and returns normally even if the lease is lost. To check the lease now,
     * call {@link #ensureHeld()}.
     *
     * @since 1.0.0
     */
    Op checkOp();

    /**
     * Releases the lease. Does not block: the deletion of the znode is sent before this method returns, so later
     * requests of the same thread follow it. The client repeats the deletion in the background, through connection
     * losses, until the znode is deleted or the session has ended. Closing twice does nothing more. A lost lease stays
     * lost, and closing it deletes its znode if that still exists.
     */
    @Override
    void close();

    /**
     * Releases the lease.
     *
     * @return completes when the znode is known to be deleted, or its session has ended; never fails
     */
    CompletableFuture<Void> closeAsync();
}
