package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.framework.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps room under a quota for the two znodes of a claim. Without it, nobody could remove the items that fill the quota.
 *
 * <p><b>Headroom</b> protects against other queues: a transaction that adds znodes also creates and deletes two more, so
 * it fails unless they fit. This room returns by itself when a consumer crashes.
 *
 * <p><b>The reserve</b> protects against other writers, and on Apache ZooKeeper, which checks each operation against
 * the usage before the transaction. It consists of two empty znodes, which a claim deletes if the quota is full, and
 * which the end of the claim creates again.
 *
 * <p>Confined to the queue's executor.
 */
final class QuotaReserve {
    private final QueueContext context;
    /** Whether this consumer has tried to create the reserve. */
    private boolean isComplete;

    /** The claims that have deleted the reserve, or may have, since it was last restored. */
    private int uses;

    QuotaReserve(QueueContext context) {
        this.context = context;
    }

    /** Creates the reserve if the queue is older than it, or if a process died before it could create it again. */
    void complete() {
        if (!isComplete) {
            isComplete = true;
            createAll();
        }
    }

    /** Creates the znodes of the reserve that are missing, if they fit. */
    void createAll() {
        context.layout().reserve().forEach(this::create);
    }

    CompletableFuture<?> create(String znode) {
        return grow(List.of(creation(znode)));
    }

    /** {@return the operations that free quota for a claim} */
    List<Op> use() {
        uses++;
        return context.layout().reserve().stream().map(Op::delete).toList();
    }

    /** A claim could not use the reserve, so restoring it would take the headroom of other queues. */
    void wasMissing() {
        uses = Math.max(0, uses - 1);
    }

    /** Runs the transaction that ends a claim. It restores a used reserve before another writer can take the room. */
    CompletableFuture<List<OpResult>> endClaim(AsyncClient async, List<Op> ops) {
        return withSuffix(async, ops, restoration(), refusal -> async.multi(ops));
    }

    /** Like {@link #endClaim(AsyncClient, List)}, and also creates a znode if that does not take the reserve's room. */
    CompletableFuture<List<OpResult>> endClaim(AsyncClient async, List<Op> ops, Op creation, Runnable ifOmitted) {
        List<Op> suffix = new ArrayList<>(restoration());
        suffix.add(creation);
        return withSuffix(async, ops, suffix, refusal -> {
            ifOmitted.run();
            return endClaim(async, ops);
        });
    }

    private List<Op> restoration() {
        return uses > 0
                ? context.layout().reserve().stream().map(this::creation).toList()
                : List.of();
    }

    /** A claim has ended. Its last transaction may not have restored the reserve, for example if it was a move. */
    void claimEnded() {
        if (uses > 0) {
            uses = 0;
            context.layout().reserve().forEach(znode -> context.async().multi(List.of(creation(znode))));
        }
    }

    /** Runs a transaction that adds znodes to the queue, if it leaves the headroom free. */
    CompletableFuture<List<OpResult>> grow(List<Op> ops) {
        return grow(ops, context.layout().aside());
    }

    /** Like {@link #grow(List)}, for a transaction after which this directory exists. */
    CompletableFuture<List<OpResult>> grow(List<Op> ops, String directory) {
        String first = ZnodePath.child(directory, "headroom-1");
        String second = ZnodePath.child(directory, "headroom-2");
        List<Op> probe = List.of(creation(first), creation(second), Op.delete(first), Op.delete(second));
        return withSuffix(
                context.async(),
                ops,
                probe,
                refusal -> refusal.code() == ErrorCode.QUOTA_EXCEEDED
                        ? CompletableFuture.failedFuture(full())
                        : context.async().multi(ops)); // for example, this client may not delete znodes
    }

    private PinfoldException full() {
        String root = context.layout().root();
        return new QuotaExceededException(
                root,
                "Cannot add to " + root
                        + ": its quota is full, except for the room that consumers need to take items. Remove items, or raise the limit with setquota");
    }

    /** Runs a transaction with further operations at its end; their refusal is handled by {@code ifRefused}. */
    private static CompletableFuture<List<OpResult>> withSuffix(
            AsyncClient async,
            List<Op> ops,
            List<Op> suffix,
            Function<PinfoldException, CompletableFuture<List<OpResult>>> ifRefused) {
        List<Op> all = new ArrayList<>(ops);
        all.addAll(suffix);
        return async.multi(all)
                .exceptionallyCompose(failure -> Failures.causeOf(failure) instanceof TransactionFailedException refusal
                                && refusal.failedOp() >= ops.size()
                        ? ifRefused.apply(refusal)
                        : CompletableFuture.failedFuture(failure));
    }

    private Op creation(String znode) {
        return context.create(znode, QueueContext.NOTHING, CreateMode.PERSISTENT);
    }
}
