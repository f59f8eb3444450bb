package io.pinfold.client;

import static java.util.Objects.requireNonNull;

import io.pinfold.ErrorCode;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether and when a repeatable call is repeated. A pure function: it does not sleep, read a clock or create
 * random numbers; the {@link Attempt} contains all of that. It runs on the client's I/O thread, so it must not block.
 * The call's deadline applies with every policy.
 */
@FunctionalInterface
public interface RetryPolicy {
    /** Never repeats a call. */
    RetryPolicy NEVER = attempt -> Optional.empty();

    /**
     * Decides about one failed attempt.
     *
     * @param attempt what happened so far
     * @return how long to wait before the next attempt, or empty to give up
     */
    Optional<Duration> delay(Attempt attempt);

    /**
     * {@return a policy with exponential backoff and jitter: the delay doubles with each attempt, and is a random value
     * between half of it and all of it. It never gives up before the call's deadline}
     *
     * @param base delay after the first failure
     * @param max longest delay
     */
    static RetryPolicy exponential(Duration base, Duration max) {
        if (base.isNegative() || base.isZero() || max.compareTo(base) < 0) {
            throw new IllegalArgumentException("Expected 0 < base <= max, got base " + base + " and max " + max);
        }
        long baseNanos = Blocking.toNanos(base);
        long maxNanos = Blocking.toNanos(max);
        return attempt -> {
            int doublings = Math.min(attempt.number() - 1, 40);
            long grown = baseNanos > maxNanos >> doublings ? maxNanos : baseNanos << doublings;
            return Optional.of(Duration.ofNanos((long) (grown * (0.5 + attempt.random() / 2))));
        };
    }

    /**
     * {@return this policy, limited to a number of attempts}
     *
     * @param attempts the number of failures after which it gives up, at least 1
     */
    default RetryPolicy atMost(int attempts) {
        return attempt -> attempt.number() >= attempts ? Optional.empty() : delay(attempt);
    }

    /**
     * {@return this policy, limited to a duration}
     *
     * @param limit time since the first attempt
     */
    default RetryPolicy within(Duration limit) {
        requireNonNull(limit, "limit");
        return attempt -> attempt.elapsed().compareTo(limit) >= 0 ? Optional.empty() : delay(attempt);
    }

    /**
     * A failed attempt. Immutable.
     *
     * @param number its number, from 1
     * @param elapsed time since the call was made
     * @param error why it failed
     * @param random a random number, at least 0 and below 1
     */
    record Attempt(int number, Duration elapsed, ErrorCode error, double random) {}
}
