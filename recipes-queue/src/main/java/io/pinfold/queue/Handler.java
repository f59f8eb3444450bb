package io.pinfold.queue;

import io.pinfold.framework.Failures;

/**
 * Handles items for {@link WorkQueue#consume}.
 *
 * @param <T> the type of the items
 */
@FunctionalInterface
public interface Handler<T> {
    /**
     * Handles one item. If the delivery has not ended when this method returns, the item is acknowledged. If the method
     * throws an exception, the item is released and delivered again after a retry delay, which grows with the number of
     * deliveries. A handler may also end the delivery itself, for example with {@code nack} or {@code reject}, and return.
     *
     * @param delivery the item with its claim
     */
    void handle(Delivery<T> delivery);

    /**
     * A handler that may throw checked exceptions.
     *
     * @param <T> the type of the items
     */
    @FunctionalInterface
    interface Throwing<T> extends Handler<T> {
        /**
         * Like {@link #handle}.
         *
         * @param delivery the item with its claim
         * @throws Exception if the code fails, with the same effect as an unchecked exception
         */
        void handleOrThrow(Delivery<T> delivery) throws Exception;

        @Override
        default void handle(Delivery<T> delivery) {
            try {
                handleOrThrow(delivery);
            } catch (Exception e) {
                throw Failures.rethrown(e);
            }
        }
    }
}
