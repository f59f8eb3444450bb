package io.pinfold.locks;

import io.pinfold.locks.format.StoredFailure;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a job. Immutable.
 *
 * @param lastSlot the last completed slot, if there is one
 * @param lastOwner the name of the process that completed it; empty without one
 * @param lastFencingToken the token of its run; 0 without one
 * @param running the place of the process that runs the job, if there is one
 * @param failure the last failure in {@link JobGuard#runIfDue}, unless a later run has been recorded; since 2.0.0
 */
public record JobView(
        OptionalLong lastSlot,
        String lastOwner,
        long lastFencingToken,
        Optional<LockPlace> running,
        Optional<JobFailure> failure) {
    static JobView of(Optional<JobRecord> last, LockView lock, Optional<StoredFailure> failure) {
        long token = last.map(JobRecord::fencingToken).orElse(0L);
        return new JobView(
                last.map(record -> OptionalLong.of(record.slot())).orElse(OptionalLong.empty()),
                last.map(JobRecord::owner).orElse(""),
                token,
                lock.holder(),
                failure.filter(stored -> stored.isCurrent(token)).map(JobFailure::of));
    }
}
