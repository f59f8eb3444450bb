package io.pinfold.queue;

import io.pinfold.Acl;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Codec;
import io.pinfold.internal.Backoff;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The options of a queue. Immutable. {@link WorkQueueBuilder} explains them. */
record QueueOptions<T>(
        RecipeClient client,
        Layout layout,
        Codec<T> codec,
        List<Acl> acl,
        int maxItems,
        long maxBytes,
        int maxDeliveries,
        int bucketSize,
        Duration redeliveryPause,
        Duration maxRedeliveryPause,
        @Nullable Duration handlingTimeout,
        @Nullable Boolean interruptOnLoss,
        String consumer,
        boolean isDeadLetters) {

    /** {@return whether an item may have a delivery with this number} */
    boolean allowsDelivery(int number) {
        return maxDeliveries <= 0 || number <= maxDeliveries;
    }

    /** {@return how long an item waits after the delivery with this number has failed} */
    Duration retryDelayAfter(int number) {
        return Backoff.delay(redeliveryPause, maxRedeliveryPause, number - 1);
    }

    /** {@return whether the handler of a delivery is interrupted when its claim is lost} */
    boolean interrupts(Delivery<?> delivery) {
        return interruptOnLoss == null ? delivery.key().isPresent() : interruptOnLoss;
    }

    /** {@return the same options without a capacity} */
    QueueOptions<T> unbounded() {
        return new QueueOptions<>(
                client,
                layout,
                codec,
                acl,
                0,
                0,
                maxDeliveries,
                bucketSize,
                redeliveryPause,
                maxRedeliveryPause,
                handlingTimeout,
                interruptOnLoss,
                consumer,
                isDeadLetters);
    }

    /** {@return the options of the dead letters: without bounds and a limit of deliveries} */
    QueueOptions<T> ofDeadLetters() {
        return new QueueOptions<>(
                client,
                new OwnLayout(layout.dead()),
                codec,
                acl,
                0,
                0,
                0,
                bucketSize,
                redeliveryPause,
                maxRedeliveryPause,
                null,
                interruptOnLoss,
                consumer,
                true);
    }
}
