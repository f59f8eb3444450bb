package io.pinfold.locks;

import java.util.function.ToIntFunction;

/**
 * The limit by which a call of a rate limiter is judged. Immutable.
 *
 * @param source where the limiter has got it from; a new value applies to all waiting callers with the same source
 * @param value the number of permits in a period
 */
record RateLimit(Source source, int value) {
    /** The number or the function that was passed to {@link DistributedRateLimiter#at}. */
    sealed interface Source {
        /** {@return the limit of a name} It may run the application's code. */
        int limitOf(String name);
    }

    /** The same limit for all names and at all times. */
    record Fixed(int limit) implements Source {
        @Override
        public int limitOf(String name) {
            return limit;
        }
    }

    /** A function of the application. It is compared by identity, because the lanes must not run its methods. */
    record Computed(ToIntFunction<String> function) implements Source {
        @Override
        public int limitOf(String name) {
            return function.applyAsInt(name);
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(Object other) {
            return other instanceof Computed that && function == that.function;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(function);
        }
    }
}
