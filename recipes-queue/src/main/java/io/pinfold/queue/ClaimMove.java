package io.pinfold.queue;

import io.pinfold.BadArgumentsException;
import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SharedFuture;
import io.pinfold.internal.SyncedRead;
import io.pinfold.queue.ClaimLifecycle.Result;
import io.pinfold.queue.format.Envelope;
import io.pinfold.queue.format.Item;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a claim by moving its item to another queue, or to the dead letters. The producer of that queue sends the put in one
 * transaction with the operations that delete the claim and the item. Confined to the executor of the claim's queue.
 */
final class ClaimMove {
    /** The claim whose item is moved. */
    interface Source {
        /** {@return the operations that delete the item; the first one fails if the claim has ended} */
        List<Op> removal();

        /** {@return whether the transaction only missed a znode, which the next {@link #removal} leaves out} */
        boolean lacks(List<Op> removal, PinfoldException cause);

        /** {@return a future that completes if the lease is lost} */
        CompletableFuture<?> lost();

        /** Receives the result once, before the caller of the move does. */
        void settled(Result result);

        /** {@return the exception for a move that had no effect, because the claim had ended} */
        LeaseLostException tooLate();
    }

    /**
     * The put into the other queue.
     *
     * @param roomCheck null unless the item becomes a dead letter
     * @param waits whether to wait while that queue is full
     * @param isAsync whether it is still sent after that queue was closed
     */
    record Put(Envelope envelope, @Nullable RoomCheck roomCheck, PutOptions options, boolean waits, boolean isAsync) {}

    private final QueueContext context;
    private final ClaimZnodes claim;
    private final Source source;
    private final ItemProducer target;
    private final CompletableFuture<?> expired;
    private final CompletableFuture<Boolean> answer;

    /**
     * Creates a move that has not begun.
     *
     * @param expired completes when the move must no longer be sent
     * @param answer the result of {@link Claim#move}, which its caller may cancel
     */
    ClaimMove(
            QueueContext context,
            ClaimZnodes claim,
            Source source,
            ItemProducer target,
            CompletableFuture<?> expired,
            CompletableFuture<Boolean> answer) {
        this.context = context;
        this.claim = claim;
        this.source = source;
        this.target = target;
        this.expired = expired;
        this.answer = answer;
    }

    /** Submits the put. */
    void start(Item item, Put put) {
        // The names of Curator's znodes are only unique within their directory.
        String id = context.layout().isFlat() ? context.runtime().newGuid() : item.id();
        send(() -> {
            PendingPut pending = new PendingPut(
                    target.layout(),
                    id,
                    put.envelope(),
                    List.of(),
                    put.options(),
                    source.removal(),
                    put.waits(),
                    context.now());
            pending.roomCheck = put.roomCheck();
            pending.isAsync = put.isAsync();
            return pending;
        });
    }

    private void send(Supplier<PendingPut> put) {
        PendingPut pending = put.get();
        var _ = pending.done.whenComplete((receipt, failure) -> context.step(() -> {
            boolean isWithdrawn =
                    failure instanceof CancellationException && (answer.isCancelled() || expired.isDone());
            if (failure == null || isWithdrawn) {
                source.settled(receipt == null ? Result.REFUSED : Result.REMOVED);
                answer.complete(receipt != null);
            } else if (source.lacks(pending.along, Failures.causeOf(failure))) {
                send(put);
            } else if (isClaimMissing(failure) && !target.client().equals(context.client())) {
                notFoundByTarget(failure);
            } else {
                notMoved(failure);
            }
        }));
        var unusedExpiry = expired.thenRun(pending::abandon);
        target.submit(pending);
        var unusedWithdrawal = answer.whenComplete((isMoved, failure) -> pending.abandon());
        SharedFuture.beforeCallers(source.lost(), why -> pending.abandon()); // the other queue may be full
    }

    private static boolean isClaimMissing(Throwable failure) {
        return Failures.causeOf(failure) instanceof TransactionFailedException refusal
                && refusal.failedOp() == 0
                && refusal.code() == ErrorCode.NO_NODE;
    }

    /** If the claim still exists after another client has failed to find it, that client sees another tree. */
    private void notFoundByTarget(Throwable refusal) {
        String root = target.layout().root();
        String message = "Cannot move an item into " + root + ": the client of that queue uses another ensemble or"
                + " namespace. Put the item there, and then acknowledge this delivery";
        var _ = SyncedRead.exists(context.async(), claim.path())
                .whenComplete((stat, failure) -> context.step(() -> {
                    boolean exists =
                            failure == null && stat.isPresent() && stat.get().czxid() == claim.token();
                    notMoved(exists ? new BadArgumentsException(root, message) : refusal);
                }));
    }

    private void notMoved(Throwable failure) {
        PinfoldException cause = Failures.causeOf(failure);
        if (failure instanceof CancellationException
                || (cause instanceof TransactionFailedException refusal && isOver(refusal))) {
            fail(Result.LOST, source.tooLate());
        } else if (cause instanceof OutcomeUnknownException) {
            fail(Result.LOST, cause);
        } else {
            fail(Result.REFUSED, cause);
        }
    }

    /** {@return whether the claim or the item did not exist, or another consumer has claimed the item as well} */
    private static boolean isOver(TransactionFailedException refusal) {
        return refusal.failedOp() <= Claim.ITEM_PLACE
                && (refusal.code() == ErrorCode.NO_NODE || refusal.code() == ErrorCode.NOT_EMPTY);
    }

    private void fail(Result result, PinfoldException why) {
        source.settled(result);
        answer.completeExceptionally(why);
    }
}
