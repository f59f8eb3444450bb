package io.pinfold.locks;

import io.pinfold.ConnectionLostException;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.NodeExistsException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.Lease;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.OwnWrites;
import io.pinfold.internal.SyncedRead;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads and writes the record of a job. Immutable; its futures complete on the client's callback executor. */
final class JobRecording {
    private static final int CHECK = 0;

    /**
     * The znode of a job.
     *
     * @param last the record of the last completed slot
     * @param children the number of its children
     */
    record JobNode(Optional<JobRecord> last, int children) {}

    private final RecipeClient client;
    private final JobOptions options;
    private final SerialExecutor executor;
    private final AsyncClient async;

    JobRecording(RecipeClient client, JobOptions options) {
        this.client = client;
        this.options = options;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.async = client.async(executor);
    }

    /**
     * {@return the job's znode} Creates it if it is missing, because it must outlive all
     * runs.
     */
    CompletableFuture<JobNode> read() {
        return Failures.onRefusal(
                async.get(options.path(), null)
                        .thenApply(node ->
                                new JobNode(JobRecord.read(node), node.stat().numChildren())),
                ErrorCode.NO_NODE,
                this::create);
    }

    /** {@return the record of the last completed slot} Unlike {@link #read}, it creates nothing. */
    CompletableFuture<Optional<JobRecord>> readIfPresent() {
        return Failures.ifRefused(
                async.get(options.path(), null).thenApply(JobRecord::read), ErrorCode.NO_NODE, Optional.empty());
    }

    /**
     * {@return the time of the ensemble's leader; empty if the servers refuse to tell it} The transaction dates a child
     * that it also creates and deletes, because the time of the record is evidence and must stay.
     */
    CompletableFuture<Optional<Instant>> leaderTime() {
        String probe =
                ZnodePath.child(options.path(), "clock-" + client.runtime().newGuid());
        byte[] nothing = {};
        List<Op> ops = List.of(
                new Op.Create(probe, nothing, options.acl(), CreateMode.PERSISTENT, -1),
                Op.set(probe, nothing),
                Op.delete(probe));
        return IdempotentWrite.repeat(() -> async.multi(ops))
                .thenApply(results -> ((OpResult.DataSet) results.get(1)).stat().mtime())
                .thenApply(millis -> Optional.of(Instant.ofEpochMilli(millis)))
                .exceptionallyCompose(failure -> switch (FailureKind.of(failure)) {
                    case NO_ROOM, REFUSED -> CompletableFuture.completedFuture(Optional.empty());
                    case TRANSIENT, FINAL -> CompletableFuture.failedFuture(failure);
                    case OUTCOME_UNKNOWN -> // it changes nothing, so it fails like a read
                        CompletableFuture.failedFuture(new ConnectionLostException(
                                options.path(),
                                "Cannot tell whether " + options.path() + " is due: no server answered"));
                });
    }

    /**
     * {@return a future that completes when the slot is recorded; fails with LeaseLostException if the lease was lost
     * before} A refusal ends it: the job has not begun.
     */
    CompletableFuture<Void> writeBegun(Lease lease, long slot) {
        return write(lease, record(lease, slot), Failures::mayPass);
    }

    /**
     * Like {@link #writeBegun}, for a finished job. It would run again without the record, so only the end of the lease
     * ends the attempts: quotas and permissions change.
     */
    CompletableFuture<Void> writeFinished(Lease lease, long slot) {
        return lease.isOver() // its znode may still exist, but the job was told to stop
                ? CompletableFuture.failedFuture(lost(lease))
                : write(lease, record(lease, slot), refusal -> true);
    }

    private static LeaseLostException lost(Lease lease) {
        return new LeaseLostException(lease.path(), "The run " + lease.path() + " ended before it was recorded");
    }

    private byte[] record(Lease lease, long slot) {
        Instant begin = options.slots().recordedBeginOf(slot);
        return new JobRecord(slot, lease.fencingToken(), options.owner(), Optional.of(begin), Instant.EPOCH).write();
    }

    /** {@return a future that completes when the former record is restored, or cannot be restored} */
    CompletableFuture<Void> restore(Lease lease, Optional<JobRecord> former) {
        return write(lease, former.map(JobRecord::write).orElse(new byte[0]), refusal -> true)
                .exceptionally(failure -> null);
    }

    private CompletableFuture<Void> write(Lease lease, byte[] data, Predicate<PinfoldException> isRepeated) {
        BackgroundWork work = new BackgroundWork(client, options.path(), executor);
        return OwnWrites.reported(write(lease, data, isRepeated, work, null))
                .whenComplete((done, failure) -> work.close());
    }

    /**
     * Writing the same record twice is harmless, so a write with an unknown outcome is repeated while the lease may be
     * held.
     */
    private CompletableFuture<Void> write(
            Lease lease,
            byte[] data,
            Predicate<PinfoldException> isRepeated,
            BackgroundWork work,
            @Nullable OutcomeUnknownException earlier) {
        return async.multi(List.of(lease.checkOp(), Op.set(options.path(), data)))
                .<Void>thenApply(done -> null)
                .exceptionallyCompose(failure -> {
                    PinfoldException cause = Failures.causeOf(failure);
                    OutcomeUnknownException unknown =
                            cause instanceof OutcomeUnknownException lostReply ? lostReply : earlier;
                    boolean leaseIsGone =
                            cause instanceof TransactionFailedException refused && refused.failedOp() == CHECK;
                    if (leaseIsGone) {
                        return wasWritten(lease, data, unknown);
                    }
                    CompletableFuture<Void> pause = new CompletableFuture<>();
                    return !lease.isOver() && isRepeated.test(cause) && work.tryAgain(cause, () -> pause.complete(null))
                            ? pause.thenCompose(over -> write(lease, data, isRepeated, work, unknown))
                            : CompletableFuture.failedFuture(IdempotentWrite.outcome(unknown, cause));
                });
    }

    /** {@return a future that completes if an attempt with a lost reply wrote the record before the lease was lost} */
    private CompletableFuture<Void> wasWritten(Lease lease, byte[] data, @Nullable OutcomeUnknownException unknown) {
        LeaseLostException lost = lost(lease);
        if (unknown == null) {
            return CompletableFuture.failedFuture(lost);
        }
        return SyncedRead.get(async, options.path())
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(IdempotentWrite.outcome(unknown, Failures.causeOf(failure))))
                .thenCompose(node -> Arrays.equals(node.data(), data)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(lost));
    }

    private CompletableFuture<JobNode> create() {
        return async.create(
                        options.path(),
                        null,
                        CreateOptions.PERSISTENT.withAcl(options.acl()).withParents())
                .handle((created, failure) -> {
                    PinfoldException cause = failure == null ? null : Failures.causeOf(failure);
                    boolean settled = cause == null
                            || cause instanceof NodeExistsException
                            || cause instanceof OutcomeUnknownException;
                    return settled ? read() : CompletableFuture.<JobNode>failedFuture(cause);
                })
                .thenCompose(Function.identity());
    }
}
