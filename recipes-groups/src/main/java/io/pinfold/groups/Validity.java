package io.pinfold.groups;

import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * How long a cached result remains valid, by the client's monotonic clock. Immutable.
 *
 * @param endNanos the first moment at which it is outdated; empty if time does not outdate it
 */
record Validity(OptionalLong endNanos) {
    static final Validity UNLIMITED = new Validity(OptionalLong.empty());

    /** {@return the validity that ends with the first of some deadlines} Those that have passed do not count. */
    static Validity untilFirstOf(LongStream deadlines, long nowNanos) {
        return new Validity(deadlines
                .filter(deadline -> deadline - nowNanos > 0)
                .reduce((one, other) -> one - other < 0 ? one : other));
    }

    boolean includes(long nanos) {
        return endNanos.isEmpty() || endNanos.getAsLong() - nanos > 0;
    }
}
