package io.pinfold.election;

import io.pinfold.framework.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The leadership of a candidate for one term, which is a {@link Lease}. Thread-safe.
 *
 * <p>A term may end before the place in the queue is released, because the leader has to stop first. From then on
 * {@link #state()} is {@code RELEASED} if the leader resigned, otherwise {@code LOST}, and {@link #ended()} has the
 * reason. The next candidate leads when the leadership is closed, which {@link LeaderElection#run} does after its body
 * has returned.
 *
 * <p>{@link #lost()} also completes after a failed health check, and with {@code revokeOn(UNCERTAIN)}; its reason is {@code
 * TIME_RAN_OUT} then. It does not complete because this process stops its election: {@link #ended()} tells of every end.
 */
public interface Leadership extends Lease {
    /**
     * {@return the number of the term, which is larger than that of every earlier leader; the same as the fencing
     * token}
     */
    default long term() {
        return fencingToken();
    }

    /** {@return the name of the leader} */
    String candidate();

    /** {@return the data that the leader proclaimed last, or its data as a candidate; empty if there are none} */
    String metadata();

    /**
     * {@return a future that completes with the reason as soon as this leader must stop}
     *
     * <p>It always completes: before another candidate can lead, and also when the leader resigns. Its stages run like those
     * of {@link #lost()}. A suspended process cannot do this in time, see {@link #state()}.
     */
    CompletableFuture<TermEnd> ended();

    /**
     * Changes the data of the leader that observers see, such as its address. Waits for the server.
     *
     * @param metadata the new data
     * @throws io.pinfold.LeaseLostException if this leader no longer leads; nothing is changed
     * @throws IllegalStateException if a {@code LeaderLatch} of Apache Curator is next in the queue; it would miss the
     *     end of this term. Nothing is changed. This does not apply to the initial data from {@link
     *     ElectionBuilder#metadata} and to {@link ElectionLayout#SELECTOR}. A latch that arrives during the write still
     *     misses the end, so do not use this method where latches come and go
     * @throws io.pinfold.PinfoldException if the write fails; observers may see the data or not
     */
    void proclaim(String metadata);

    /**
     * Changes the data of the leader that observers see, without blocking. Changes take effect in the order of the
     * calls, and only while this leader has its place: a delayed write of an old leader changes nothing.
     *
     * @param metadata the new data
     * @return a future that completes like {@link #proclaim}, on the client's callback executor
     */
    CompletableFuture<Void> proclaimAsync(String metadata);

    /**
     * Resigns in favour of a chosen candidate. Call it when the leader's work has stopped.
     *
     * <p>The candidates before the successor are asked to go to the end of the queue. This leader continues until the
     * successor is next, and then resigns. Candidates with Apache Curator cannot be asked: if one of them comes before
     * the successor, the leadership is not transferred. If the successor leaves the queue during the transfer, the next
     * candidate leads: it may die, or obey late an earlier transfer to another candidate that has timed out.
     *
     * <p>Unlike other waits with a timeout, the call returns false at its timeout in any case, even if no server has
     * answered.
     *
     * @param candidate the name of the successor
     * @param timeout how long to wait until the successor is next
     * @return whether the leadership was transferred. If not, the successor does not exist or the time has passed, and
     *     this leader continues
     * @throws io.pinfold.LeaseLostException if this leader no longer leads
     * @throws io.pinfold.PinfoldException if a call fails; this leader continues
     * @throws InterruptedException if the thread is interrupted; this leader continues
     */
    boolean transferTo(String candidate, Duration timeout) throws InterruptedException;

    /**
     * Resigns in favour of a chosen candidate, without blocking. See {@link #transferTo}.
     *
     * @param candidate the name of the successor
     * @param timeout how long to wait until the successor is next
     * @return a future that completes like {@link #transferTo}, on the client's callback executor. Cancelling it stops
     *     the transfer if it has not taken place
     */
    CompletableFuture<Boolean> transferToAsync(String candidate, Duration timeout);

    /** Resigns, so that the next candidate leads at once. Does not block; the same as closing. */
    default void resign() {
        close();
    }
}
