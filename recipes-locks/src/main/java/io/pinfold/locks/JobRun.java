package io.pinfold.locks;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.SharedFuture;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.Futures;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.mistakes.LeaseTracker;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One run of a job for one slot. No other process runs the job at the same time. {@link #complete} records the slot as
 * completed; {@link #close} ends the run. Thread-safe.
 */
public final class JobRun implements AutoCloseable {
    private final RecipeClient client;
    private final JobOptions options;
    private final long slot;
    private final Lease lease;
    private final JobRecording recording;
    private final JobFailureStore failures;
    private final long startNanos;
    private final AtomicReference<@Nullable CompletableFuture<Void>> recorded = new AtomicReference<>();
    private final AtomicReference<@Nullable CompletableFuture<Void>> closed = new AtomicReference<>();

    JobRun(
            RecipeClient client,
            JobOptions options,
            long slot,
            Lease lease,
            JobRecording recording,
            JobFailureStore failures) {
        this.client = client;
        this.options = options;
        this.slot = slot;
        this.lease = lease;
        this.recording = recording;
        this.failures = failures;
        this.startNanos = client.runtime().nanoTime();
        if (options.atMostOnce()) {
            recorded.set(CompletableFuture.completedFuture(null));
        }
    }

    /** {@return the number of the slot, counted in periods since slot 0} */
    public long slot() {
        return slot;
    }

    /** {@return the beginning of the slot; the run may start later, for a missed slot much later} */
    public Instant slotBegin() {
        return options.slots().beginOf(slot);
    }

    /** {@return the fencing token, which is larger than that of every earlier run} */
    public long fencingToken() {
        return lease.fencingToken();
    }

    /** {@return the lease of the run; closing it ends the run} */
    public Lease lease() {
        return lease;
    }

    /**
     * Records the slot as completed, so that it is never run again. The transaction also checks that this run still
     * holds its lease. Waits for the server, also while it refuses the record, for example because a quota is full:
     * {@link io.pinfold.framework.StalledWork} lists it then. Records nothing if it is called again, or if the job runs
     * at most once, because then the slot was recorded at the start. It also deletes an earlier {@link JobFailure}.
     *
     * @throws io.pinfold.LeaseLostException if the lease was lost, so that another run may have started; nothing is
     *     recorded
     * @throws io.pinfold.OutcomeUnknownException if it is unknown whether the slot was recorded
     * @throws io.pinfold.PinfoldException if the change fails
     */
    public void complete() {
        Waiting.forChange(this::completeAsync, options.path());
    }

    /**
     * {@return whether the slot is known to be recorded, so that no process will repeat it} This is the case once {@link #complete} has
     * succeeded, and from the start if the job runs at most once.
     *
     * @since 3.0.0
     */
    public boolean isRecorded() {
        CompletableFuture<Void> record = recorded.get();
        return record != null && record.state() == Future.State.SUCCESS;
    }

    /** {@return whether the job has called {@link #complete} itself, whose outcome then counts} */
    boolean wasCompletedByJob() {
        return !options.atMostOnce() && recorded.get() != null;
    }

    /** Stores the failure of this run if it can. Blocks for at most a second, and never throws. */
    void storeFailure(Throwable thrown) {
        failures.store(lease, slot, thrown);
    }

    /** Like {@link #complete}, also in an interrupted thread. */
    void completeDespiteInterrupt() {
        try {
            Blocking.getUninterruptibly(completeAsync());
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        }
    }

    /**
     * Records the slot as completed, without blocking.
     *
     * @return a future that completes like {@link #complete()}, on the client's callback executor
     */
    public CompletableFuture<Void> completeAsync() {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        if (recorded.compareAndSet(null, mine)) {
            recording.writeFinished(lease, slot).whenComplete((done, failure) -> {
                if (failure == null) {
                    failures.clear(lease);
                }
                Futures.complete(mine, null, failure);
            });
        } else if (options.atMostOnce()) {
            failures.clear(lease);
        }
        CompletableFuture<Void> first = recorded.get();
        return (first == null ? mine : first).copy();
    }

    /**
     * Ends the run. Does not block. A slot that is not {@linkplain #complete() completed} remains due. Other processes
     * can start a run when the minimum time of the job has passed. Closing it twice has no effect.
     */
    @Override
    public void close() {
        closeAsync();
    }

    /** {@return a future that completes when other processes can run the job; it never fails} */
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> mine = new CompletableFuture<>();
        if (closed.compareAndSet(null, mine)) {
            long passed = client.runtime().nanoTime() - startNanos;
            Duration left = options.holdAtLeast().minusNanos(passed);
            Runnable giveBack = () -> afterRecording(() -> lease.closeAsync().thenRun(() -> mine.complete(null)));
            if (left.isNegative() || left.isZero() || lease.isOver()) {
                giveBack.run();
            } else {
                LeaseRunner.activeWork(client.runtime()).stopCountingAsWork(lease.path());
                ClientRuntime.Cancellable later = client.runtime().schedule(left, giveBack);
                SharedFuture.beforeCallers(
                        lease.lost(),
                        why -> { // for example because the client was closed, and its timers with it
                            later.cancel();
                            // This completes the caller's future, so it must leave the lease's thread.
                            new SerialExecutor(client.runtime().callbackExecutor()).execute(giveBack);
                        });
            }
        }
        CompletableFuture<Void> first = closed.get();
        return (first == null ? mine : first).copy();
    }

    /** Without the lease, the record that is under way could not be repeated, and the finished job would run again. */
    private void afterRecording(Runnable giveBack) {
        CompletableFuture<Void> record = recorded.get();
        if (record == null || lease.isOver()) {
            giveBack.run();
        } else {
            record.whenComplete((done, failure) -> giveBack.run());
        }
    }

    /** {@return a copy of a run that has just begun, with a warning if the calling thread forgets it} */
    JobRun tracked() {
        LeaseTracker tracker = LeaseRunner.shutdown(client.runtime()).tracker();
        Lease tracked = new TrackedLease(lease, tracker, options.path(), tracker.caller());
        return new JobRun(client, options, slot, tracked, recording, failures);
    }

    @Override
    public String toString() {
        return "JobRun[" + options.path() + ", slot " + slot + ", " + lease + ']';
    }
}
