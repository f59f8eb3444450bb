package io.pinfold.queue;

import static java.util.Objects.requireNonNull;

import io.pinfold.queue.format.KeyFilter;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * The items of one key in a {@link WorkQueue}, such as those of one customer. No method changes or claims an item of another
 * key. Immutable and thread-safe; it needs no closing.
 *
 * <p>The key of a dead letter is not in its name, so a call that concerns dead letters reads all of them.
 *
 * @param <T> the type of the items
 * @since 2.0.0
 */
public final class KeyItems<T> {
    private final WorkQueue<T> queue;
    private final String key;
    private final KeyFilter filter;

    KeyItems(WorkQueue<T> queue, String key) {
        this.queue = queue;
        this.key = key;
        this.filter = KeyFilter.of(queue.path(), key);
    }

    /** {@return the key's items, like {@link WorkQueue#list()}} */
    public Stream<QueuedItem<T>> list() {
        return queue.list(filter);
    }

    /**
     * Like {@link WorkQueue#purge()}, for the key's items.
     *
     * @return the number of items that this call has removed
     * @throws InterruptedException if the thread is interrupted; some items may have been removed
     */
    public int purge() throws InterruptedException {
        return new QueuePurge(queue.newContext(), filter).removeAll();
    }

    /**
     * Like {@link WorkQueue#purge(Duration)}, for the key's items.
     *
     * @param olderThan the minimum age by the leader's clock
     * @return the number of items that this call has removed
     * @throws InterruptedException if the thread is interrupted; some items may have been removed
     */
    public int purge(Duration olderThan) throws InterruptedException {
        return new QueuePurge(queue.newContext(), filter).removeOlderThan(requireNonNull(olderThan, "olderThan"));
    }

    /**
     * Like {@link WorkQueue#retryDeadLetters()}, for the key's dead letters. They go behind the key's items.
     *
     * @return the number of items that were moved
     * @throws InterruptedException if the thread is interrupted; some items may have been moved
     */
    public int retryDeadLetters() throws InterruptedException {
        return queue.moveDeadLettersBack(key, null);
    }

    /**
     * Like {@link WorkQueue#retryNow()}, for the key's items.
     *
     * @return the number of items that this call has made due
     * @throws InterruptedException if the thread is interrupted; some items may be due
     */
    public int retryNow() throws InterruptedException {
        return new RetryAdvance(queue.newContext(), filter).run();
    }
}
