package io.pinfold.queue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a queue at a recent moment. It is put together from several reads. Immutable.
 *
 * @param size the number of items
 * @param delayed the number of items that are not due yet
 * @param claims the current claims
 * @param oldest when the oldest item was put, by the leader's clock; empty if there is no item. For an item of more than
 *     64 KiB with a stored retry delay, this is when the delay was stored
 * @param buckets the number of directories with items
 * @param deadLetters the number of dead letters
 * @param isPaused whether the delivery is paused, see {@link WorkQueue#pause}
 */
public record QueueView(
        int size,
        int delayed,
        List<QueueClaim> claims,
        Optional<Instant> oldest,
        int buckets,
        int deadLetters,
        boolean isPaused) {
    /**
     * Copies the list.
     *
     * @param size the number of items
     * @param delayed the number of items that are not due yet
     * @param claims the current claims
     * @param oldest when the oldest item was put
     * @param buckets the number of directories with items
     * @param deadLetters the number of dead letters
     * @param isPaused whether the delivery is paused
     */
    public QueueView {
        claims = List.copyOf(claims);
    }
}
