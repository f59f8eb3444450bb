package io.pinfold.locks;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.Lease;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.shutdown.BoundedWait;
import io.pinfold.locks.format.CommandFailure;
import io.pinfold.locks.format.StoredFailure;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Writes or deletes the {@link StoredFailure} of a job for one run. Thread-safe.
 *
 * <p>The earlier failure is read before the run starts, so either change is one transaction, which is sent before the lock is
 * released. It checks the lease, so that a late change cannot hit the failure of a later run. A znode with the same name and
 * other data belongs to the application, and is never changed.
 */
final class JobFailureStore {
    /** A process often ends right after its job has thrown, so the caller waits this long for the write. */
    private static final long WRITE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RecipeClient client;
    private final AsyncClient async;
    private final JobOptions options;
    private final String path;
    /** The count of the stored failure, or 0 if a success has followed it. It is empty if there is no znode to replace. */
    private final AtomicReference<Optional<Long>> earlierCount = new AtomicReference<>(Optional.empty());

    JobFailureStore(RecipeClient client, JobOptions options) {
        this.client = client;
        this.async = client.async(client.runtime().callbackExecutor());
        this.options = options;
        this.path = ZnodePath.child(options.path(), StoredFailure.NAME);
    }

    /** {@return the stored failure, even if a success has followed it} */
    CompletableFuture<Optional<StoredFailure>> read() {
        return Failures.ifRefused(
                async.get(path, null).thenApply(Node::data).thenApply(StoredFailure::parse),
                ErrorCode.NO_NODE,
                Optional.empty());
    }

    /** Reads the earlier failure, under the lock. A znode that this client may not read does not keep the job from running. */
    CompletableFuture<Void> load(JobRecording.JobNode job) {
        if (job.children() <= 1) { // that child is the directory of the lock
            earlierCount.set(Optional.empty());
            return completedFuture(null);
        }
        long recordedToken = job.last().map(JobRecord::fencingToken).orElse(0L);
        return read().exceptionallyCompose(failure -> FailureKind.of(failure) == FailureKind.REFUSED
                        ? completedFuture(Optional.empty())
                        : failedFuture(failure))
                .thenAccept(found ->
                        earlierCount.set(found.map(stored -> stored.isCurrent(recordedToken) ? stored.count() : 0)));
    }

    /** Stores the failure of a run if it can, and never throws. It does not wait if the lease is over, as in an outage. */
    void store(Lease lease, long slot, Throwable thrown) {
        CompletableFuture<?> written = completedFuture(thrown)
                .thenApply(cause -> List.of(lease.checkOp(), writeOp(lease, slot, cause)))
                .thenCompose(ops -> IdempotentWrite.repeat(() -> async.multi(ops)))
                .whenComplete((done, failure) -> {
                    if (failure != null && !lease.isOver()) {
                        logRefusal(Failures.causeOf(failure));
                    }
                });
        if (!lease.isOver()) {
            BoundedWait.until(client.runtime()::nanoTime, Blocking::get, written, WRITE_TIMEOUT_NANOS);
        }
    }

    private Op writeOp(Lease lease, long slot, Throwable thrown) {
        Optional<Long> earlier = earlierCount.getAndSet(Optional.empty());
        byte[] data = new StoredFailure(
                        lease.fencingToken(),
                        slot,
                        options.slots().beginOf(slot),
                        Instant.ofEpochMilli(client.runtime().wallMillis()),
                        earlier.orElse(0L) + 1,
                        thrown instanceof CommandFailure command
                                ? CommandFailure.PREFIX + command.exitCode()
                                : thrown.getClass().getName(),
                        options.owner())
                .toBytes();
        return earlier.isPresent()
                ? Op.set(path, data)
                : new Op.Create(path, data, options.acl(), CreateMode.PERSISTENT, -1);
    }

    private void logRefusal(PinfoldException cause) {
        FailureKind kind = FailureKind.of(cause);
        if (kind == FailureKind.REFUSED || kind == FailureKind.NO_ROOM) {
            JobLog.failureNotStored(client.runtime(), path, cause.code());
        }
    }

    /** Deletes the earlier failure after a success, without waiting. If that fails, the record's token still hides it. */
    void clear(Lease lease) {
        if (earlierCount.getAndSet(Optional.empty()).isPresent()) {
            var _ = async.multi(List.of(lease.checkOp(), Op.delete(path)));
        }
    }
}
