package io.pinfold.queue;

import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Two empty znodes of a queue that free capacity for a claim while the quota is full. Without them, nobody could remove the
 * items that fill it. The transaction of a claim deletes them; a server refuses only what a transaction adds in total.
 *
 * <p>Confined to the queue's executor.
 */
final class QuotaReserve {
    private final QueueContext context;
    /** Whether this consumer has tried to create the znodes since it last used them. */
    private boolean isComplete;

    private boolean isUsed;

    QuotaReserve(QueueContext context) {
        this.context = context;
    }

    /** Creates the znodes if the queue is older than them, or if a process died before it could create them again. */
    void complete() {
        if (!isComplete && !isUsed) {
            isComplete = true;
            createAll(context);
        }
    }

    /** Creates the znodes that are missing, if they fit. */
    static void createAll(QueueContext context) {
        context.layout().reserve().forEach(znode -> create(context, znode));
    }

    static CompletableFuture<?> create(QueueContext context, String znode) {
        return context.async().create(znode, QueueContext.NOTHING, CreateOptions.PERSISTENT.withAcl(context.acl()));
    }

    /** {@return the operations that free quota for a claim} */
    List<Op> use() {
        isUsed = true;
        isComplete = false;
        return context.layout().reserve().stream().map(Op::delete).toList();
    }

    /** A claim has ended, so the quota admits the znodes again. */
    void claimEnded() {
        isUsed = false;
        complete();
    }
}
