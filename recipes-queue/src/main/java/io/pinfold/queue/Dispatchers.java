package io.pinfold.queue;

import io.pinfold.internal.shutdown.RecipeLifetime;
import io.pinfold.queue.format.Item;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The dispatchers of one {@link WorkQueue} object: one for single items, and one for each size of batches that has been asked for. They
 * share the queue's executor, but compete for items like separate consumers. Thread-safe.
 */
final class Dispatchers<T> {
    private final QueueContext context;
    private final QueueOptions<T> options;
    private final DeadLetterQueue<T> deadLetters;
    private final RecipeLifetime lifetime;
    private final Map<Integer, ClaimDispatcher<T>> byBatchSize = new ConcurrentSkipListMap<>();

    Dispatchers(
            QueueContext context, QueueOptions<T> options, DeadLetterQueue<T> deadLetters, RecipeLifetime lifetime) {
        this.context = context;
        this.options = options;
        this.deadLetters = deadLetters;
        this.lifetime = lifetime;
    }

    ClaimDispatcher<T> forSingleItems() {
        return of(1);
    }

    /** {@return the dispatcher of batches with at most this many items} Throws the exceptions of {@link WorkQueue#consumeBatches}. */
    ClaimDispatcher<T> forBatches(int maxSize) {
        String refusal = "Cannot consume batches of " + options.layout().root();
        if (maxSize < 1) {
            throw new IllegalArgumentException(refusal + ": the maximum size must be at least 1, not " + maxSize);
        }
        if (options.layout().isFlat()) {
            throw new UnsupportedOperationException(
                    refusal
                            + ": Curator's formats do not count deliveries, so one bad item would fail its batch for ever. Use consume");
        }
        if (!options.allowsDelivery(2)) {
            throw new IllegalStateException(
                    refusal
                            + " with maxDeliveries(1): one bad item would make dead letters of its whole batch. Allow at least 2 deliveries");
        }
        return of(maxSize);
    }

    void forEach(Consumer<ClaimDispatcher<T>> action) {
        byBatchSize.values().forEach(action);
    }

    private ClaimDispatcher<T> of(int batchSize) {
        return byBatchSize.computeIfAbsent(
                batchSize, size -> new ClaimDispatcher<>(context, options, deadLetters, lifetime, size, this::skip));
    }

    private void skip(Item item, Duration time) {
        forEach(dispatcher -> dispatcher.skip(item, time));
    }
}
