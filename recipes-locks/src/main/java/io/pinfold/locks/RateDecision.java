package io.pinfold.locks;

import java.time.Duration;

/**
 * The answer of a {@link DistributedRateLimiter} to a request for permits. Immutable.
 *
 * @param isGranted whether the caller has got the permits
 * @param retryAfter zero after a grant. After a refusal, it is a lower bound of the time until the permits are free,
 *     which can also be zero: other callers may take them first. It is the period if the request exceeds the limit
 * @param remaining the permits that were still free for all processes together after the grant, which may have served
 *     other callers too; zero after a refusal, even if fewer permits than requested are free. Since 4.0.0
 * @since 3.0.0
 */
public record RateDecision(boolean isGranted, Duration retryAfter, int remaining) {
    static RateDecision granted(int remaining) {
        return new RateDecision(true, Duration.ZERO, remaining);
    }

    static RateDecision refused(long retryAfterMillis) {
        return new RateDecision(false, Duration.ofMillis(retryAfterMillis), 0);
    }
}
