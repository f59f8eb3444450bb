package io.pinfold.locks;

import java.time.Duration;

/**
 * The answer of a {@link DistributedRateLimiter} to a request for permits. Immutable.
 *
 * @param isGranted whether the caller has got the permits
 * @param retryAfter zero after a grant. After a refusal, it is a lower bound of the time until the permits are free,
 *     which can also be zero: other callers may take them first. It is the period if the request exceeds the limit
 * @since 3.0.0
 */
public record RateDecision(boolean isGranted, Duration retryAfter) {
    static final RateDecision GRANTED = new RateDecision(true, Duration.ZERO);
}
