package io.pinfold.queue;

import java.util.List;

/**
 * Handles items for {@link WorkQueue#consumeBatches(int, int, BatchHandler)}.
 *
 * <p>A batch has the items that are available, in the order of the queue, and never waits for more. It has at most one item of each key.
 * It ends at about a megabyte, and is smaller if a quota or the server's data limit has no room for its claims. A client that has about
 * 4,000 claims in all its queues, or fewer with long paths, gets single items.
 *
 * <p><b>An item that is delivered again comes alone</b>, so a bad item repeats the others of its batch only once, and only it becomes a
 * dead letter. After an outage, however, all items are repeated ones. They therefore share batches again when as many of them have been
 * acknowledged in a row as the batches of all workers can hold, until a handler throws or gets only new items. An item's last delivery
 * always comes alone. A {@linkplain Delivery#postpone postponed} delivery does not count.
 *
 * <p>The deliveries of a batch share one fencing token. If the consumer knows that one of their leases is lost, it acknowledges none
 * of them. {@link WorkQueueBuilder#handlingTimeout} applies to the whole batch, unless the handler {@linkplain Delivery#extend extends}
 * each delivery.
 *
 * @param <T> the type of the items
 * @since 4.0.0
 */
@FunctionalInterface
public interface BatchHandler<T> {
    /**
     * Handles some items. The handler may end any of the deliveries itself, for example with {@code nack}, {@code reject} or {@code
     * postpone}. If it returns, one transaction acknowledges the others. If it throws, they are delivered again after their retry delay.
     *
     * @param batch at least one delivery; the list cannot be modified
     * @throws Exception if the batch has failed
     */
    void handle(List<Delivery<T>> batch) throws Exception;
}
