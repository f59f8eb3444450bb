package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.ReadResult;
import io.pinfold.ZnodePath;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.queue.format.QueueNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Pauses and resumes the delivery of items for all consumers, through a znode among the claims, which they all watch.
 * Stateless.
 */
record DeliverySwitch(QueueContext context) {
    /**
     * {@return whether the queue was paused before a transaction} A pause that this client may not read counts, too.
     *
     * @param read the result of reading {@link #path} after the transaction
     */
    static boolean wasPaused(ReadResult read, long zxid) {
        return read instanceof ReadResult.Data pause
                ? pause.stat().czxid() < zxid
                : !read.equals(new ReadResult.Failed(ErrorCode.NO_NODE));
    }

    /** Pauses exactly once: repeated after a lost reply, it could pause a queue that was resumed since, for good. */
    CompletableFuture<Void> off() {
        List<Op> pause = List.of(context.create(path(), QueueContext.NOTHING, CreateMode.PERSISTENT));
        Supplier<CompletableFuture<Void>> create = () ->
                context.async().multiOnce(pause, context.layout().producers()).thenApply(created -> null);
        CompletableFuture<Void> created = Failures.onRefusal(
                create.get(),
                ErrorCode.NO_NODE,
                () -> new QueueSetup(context).layOut().thenCompose(done -> create.get()));
        return Failures.ifRefused(created, ErrorCode.NODE_EXISTS, null);
    }

    /** Ends one pause: after a lost reply, a pause that has begun since stays. Needs no space, unlike {@link #off}. */
    CompletableFuture<Void> on() {
        return IdempotentWrite.delete(context.async(), path()).thenApply(existed -> null);
    }

    String path() {
        return ZnodePath.child(context.layout().claims(), QueueNames.PAUSED);
    }
}
