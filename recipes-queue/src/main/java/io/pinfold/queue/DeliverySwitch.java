package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Pauses and resumes the delivery of items for all consumers, through a znode among the claims, which they all watch.
 * Stateless.
 */
final class DeliverySwitch {
    /** No marker of an item or a key has this name. */
    static final String PAUSED = "paused";

    private final QueueContext context;
    private final String path;

    DeliverySwitch(QueueContext context) {
        this.context = context;
        this.path = ZnodePath.child(context.layout().claims(), PAUSED);
    }

    /** {@return the zxid at which the present pause began; the largest one if there is none} */
    CompletableFuture<Long> pausedSince() {
        return context.async()
                .exists(path, null)
                .thenApply(stat -> stat.map(Stat::czxid).orElse(Long.MAX_VALUE));
    }

    /** Pauses exactly once: repeated after a lost reply, it could pause a queue that was resumed since, for good. */
    CompletableFuture<Void> off() {
        List<Op> pause = List.of(context.create(path, QueueContext.NOTHING, CreateMode.PERSISTENT));
        Supplier<CompletableFuture<Void>> create = () ->
                context.async().multiOnce(pause, context.layout().producers()).thenApply(created -> null);
        CompletableFuture<Void> created = Failures.onRefusal(
                create.get(), ErrorCode.NO_NODE, () -> context.layOut().thenCompose(done -> create.get()));
        return Failures.ifRefused(created, ErrorCode.NODE_EXISTS, null);
    }

    /** Ends one pause: after a lost reply, a pause that has begun since stays. Needs no space, unlike {@link #off}. */
    CompletableFuture<Void> on() {
        AtomicLong meant = new AtomicLong();
        // The deletion only needs a permission for the directory, so a pause that may not be read is ended as well.
        Supplier<CompletableFuture<Void>> end = () -> Failures.onRefusal(
                endPause(meant), ErrorCode.NO_AUTH, () -> context.async().delete(path, -1));
        return Failures.ifRefused(IdempotentWrite.repeat(end), ErrorCode.NO_NODE, null);
    }

    /** Deletes the znode if it has the czxid of the first one that was seen, which is 0 until then. */
    private CompletableFuture<Void> endPause(AtomicLong meant) {
        return context.async()
                .sync(path)
                .thenCompose(synced -> context.async().exists(path, null))
                .thenCompose(found -> {
                    found.ifPresent(stat -> meant.compareAndSet(0, stat.czxid()));
                    return found.isPresent() && found.get().czxid() == meant.get()
                            ? context.async().delete(path, -1)
                            : CompletableFuture.completedFuture(null);
                });
    }
}
