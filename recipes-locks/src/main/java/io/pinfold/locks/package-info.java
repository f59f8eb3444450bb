/**
 * Distributed locks, semaphores, periodic jobs and rate limiters.
 *
 * <h2>Reading the implementation</h2>
 *
 * <dl>
 *   <dt>Locks: begin with {@code DistributedLock}
 *   <dd>{@code ContentionLock} puts each attempt into the framework's queue, and {@code LockedWork} implements {@code withLock} for
 *       every {@code Acquirable}. {@code NamedLocks}, {@code LockSet} and {@code ThreadOwnedLock} are built from other locks.
 *   <dt>Read-write locks: begin with {@code ReadWriteQueue}
 *   <dd>{@code DowngradableLease} turns a writer into a reader, and {@code NestedRead} lets a reader read again.
 *   <dt>Semaphores: begin with {@code PermitAttempt}
 *   <dd>{@code FreePermits} waits for room, and {@code SemaphoreSizeStore} reads and changes the size.
 *   <dt>Jobs: begin with {@code JobGuard}
 *   <dd>{@code JobSchedule} finds the slot that is due, {@code JobAttempt} starts a {@code JobRun} for it, and {@code JobRecording}
 *       stores its completion.
 *   <dt>Rate limiters: begin with {@code RateLane}
 *   <dd>It serves one name's {@code RateCallers} from the record {@code RateLog}. {@code RateSweeper} deletes idle names.
 * </dl>
 */
@NullMarked
package io.pinfold.locks;

import org.jspecify.annotations.NullMarked;
