package io.pinfold.locks;

import io.pinfold.BadVersionException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.NodeExistsException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.locks.SemaphoreSize.Stored;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads, stores and changes the size of a semaphore by compare-and-set. Immutable. */
record SemaphoreSizeStore(AsyncClient async, SemaphoreOptions options) {
    /** A stored size, and the version of its znode. */
    record VersionedSize(Stored stored, int version) {}

    /** {@return the stored size; stores the configured one first if there is none} */
    CompletableFuture<VersionedSize> readOrCreate() {
        return IdempotentWrite.repeat(() -> store(OptionalInt.empty()));
    }

    /** {@return a future that completes when a size is stored} */
    CompletableFuture<VersionedSize> change(int to) {
        return IdempotentWrite.repeat(() -> store(OptionalInt.of(to)));
    }

    /** Stores a size unless it is stored already. Without one, any stored size stays. */
    private CompletableFuture<VersionedSize> store(OptionalInt wanted) {
        return Failures.ifRefused(async.get(size().path(), null), ErrorCode.NO_NODE, null)
                .thenCompose(node -> {
                    Stored stored = node == null ? null : size().read(node.data());
                    return stored != null && stored.now() == wanted.orElse(stored.now())
                            ? CompletableFuture.completedFuture(new VersionedSize(stored, node.version()))
                            : write(node, size().write(wanted.orElseGet(size()::toBegin), stored), wanted);
                });
    }

    private SemaphoreSize size() {
        return options.size();
    }

    /** Writes the size, and starts again after a concurrent change. */
    private CompletableFuture<VersionedSize> write(@Nullable Node before, byte[] data, OptionalInt wanted) {
        CompletableFuture<?> write = before == null
                ? async.create(
                        size().path(),
                        data,
                        CreateOptions.PERSISTENT.withAcl(options.acl()).withParents())
                : async.set(size().path(), data, before.version());
        int version = before == null ? 0 : Stat.nextVersion(before.version());
        return write.thenApply(done -> new VersionedSize(Objects.requireNonNull(size().read(data)), version))
                .exceptionallyCompose(failure -> {
                    PinfoldException cause = Failures.causeOf(failure);
                    return isOvertaken(cause) ? store(wanted) : CompletableFuture.failedFuture(cause);
                });
    }

    private static boolean isOvertaken(PinfoldException cause) {
        return cause instanceof NodeExistsException
                || cause instanceof BadVersionException
                || cause instanceof NoNodeException;
    }
}
