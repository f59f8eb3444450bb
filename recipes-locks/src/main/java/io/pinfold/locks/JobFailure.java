package io.pinfold.locks;

import io.pinfold.locks.format.StoredFailure;
import java.time.Instant;

/**
 * The last failed run of a job. The exception's message is not stored, because it could contain a secret; look for it in the
 * owner's log. Immutable.
 *
 * @param fencingToken the token of the run
 * @param slot the number of its period
 * @param slotBegin the start of that period
 * @param time when the run failed, by its owner's clock
 * @param count the number of runs that have failed since the last success, including this one
 * @param exceptionClass the name of the exception's class; for {@code pinfold job}, a text such as {@code exit code 3}
 * @param owner the name of the process
 * @since 2.0.0
 */
public record JobFailure(
        long fencingToken,
        long slot,
        Instant slotBegin,
        Instant time,
        long count,
        String exceptionClass,
        String owner) {
    static JobFailure of(StoredFailure stored) {
        return new JobFailure(
                stored.fencingToken(),
                stored.slot(),
                stored.slotBegin(),
                stored.time(),
                stored.count(),
                stored.exceptionClass(),
                stored.owner());
    }
}
