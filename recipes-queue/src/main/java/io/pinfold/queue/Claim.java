package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.NodeLease;
import io.pinfold.framework.SharedFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A claimed item, until the claim ends. On the server it consists of two ephemeral znodes: the marker, which only one
 * claim can have, and a znode below the item with a unique name. Every transaction that removes the item first deletes
 * the latter.
 *
 * <p>The lease decides whether the claim holds. When it has ended, {@link ClaimRemoval} makes the item free.
 *
 * <p>Confined to the queue's executor, except for the lease and the methods that end the claim, which any thread may
 * call.
 */
final class Claim {
    /** Whether users' code got the item. */
    private enum Reception {
        /** The item waits for its recipient. */
        WAITING,
        RECEIVED,
        /** The item has waited too long, or there is no recipient any more, so the claim is no delivery. */
        RETURNED
    }

    /** The index of the item among the operations of {@link #removal}. */
    private static final int ITEM_PLACE = 1;

    private final QueueContext context;
    private final ClaimZnodes znodes;
    private final ClaimedItem content;
    private final NodeLease node;
    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final CompletableFuture<Duration> postponed = new CompletableFuture<>();
    private final AtomicReference<Reception> reception = new AtomicReference<>(Reception.WAITING);
    /** The delay before the next delivery; written before the lease is closed. */
    private volatile Duration delay = Duration.ZERO;

    /** The znodes that a removal of the item did not find, and need not delete. */
    private final Set<String> missing = new HashSet<>();

    /** Whether a transaction that may end the claim is under way. */
    private boolean settling;
    /** Whether the lease has ended, so that the item becomes free after the delay. */
    private boolean released;
    /** Whether the item is being made free. */
    private boolean returning;

    private ClientRuntime.Cancellable limit = () -> {};

    Claim(QueueContext context, ClaimZnodes znodes, ClaimedItem content) {
        this.context = context;
        this.znodes = znodes;
        this.content = content;
        this.node = NodeLease.begin(
                context.client(), znodes.session(), path(), znodes.token(), () -> context.step(this::released), gone);
        gone.thenRun(() -> context.step(() -> limit.cancel()));
    }

    ClaimedItem content() {
        return content;
    }

    /** {@return the priority of the item; the default for Curator's items, which have none} */
    int priority() {
        return Math.max(0, Math.min(PutOptions.LAST_PRIORITY, content.item().priority()));
    }

    String path() {
        return znodes.path();
    }

    Lease lease() {
        return node.lease();
    }

    /** {@return a future that completes when the znodes of the claim are deleted or their session has ended} */
    CompletableFuture<Void> gone() {
        return gone;
    }

    /** {@return the path of the item} */
    String itemPath() {
        return context.layout().item(content.item());
    }

    /** {@return the path of the marker, which another claim may have after this one} */
    String markerPath() {
        return znodes.marker();
    }

    // ---- the recipient ---------------------------------------------------------------------------------------------

    /** {@return whether users' code may have the item, which is a delivery from now on; any thread} */
    boolean receive() {
        return reception.compareAndSet(Reception.WAITING, Reception.RECEIVED);
    }

    /** Sets the time limit for the handling, or for the wait if users' code does not have the item yet. */
    void limit(Duration handling) {
        limit.cancel();
        if (!gone.isDone()) {
            node.limit(handling);
            limit = context.later(handling, () -> {
                if (reception.compareAndSet(Reception.WAITING, Reception.RETURNED)) {
                    node.lease().close();
                } else {
                    node.timeUp();
                }
            });
        }
    }

    // ---- deletions by others ---------------------------------------------------------------------------------------

    /**
     * Somebody deleted a znode of this claim or the item. Another consumer may have the item now, and what is left of this
     * claim must not keep others from the next item of the key.
     */
    void damaged() {
        if (!settling && !gone.isDone()) {
            node.nodeDeleted();
            makeFree();
        }
    }

    /** The client has reconnected: checks for missed deletions. */
    void checkZnodes() {
        for (String znode : znodes.paths()) {
            context.async().exists(znode, null).thenAccept(stat -> {
                if (stat.isEmpty() || stat.get().czxid() != znodes.token()) {
                    damaged();
                }
            });
        }
    }

    // ---- giving back -----------------------------------------------------------------------------------------------

    /** Releases the item after a delay; any thread. */
    void giveBack(Duration after) {
        delay = after;
        node.lease().close();
    }

    /** Releases the item at once, and lets this consumer prefer other items for a time; any thread. */
    void postpone(Duration time) {
        postponed.complete(time);
        giveBack(Duration.ZERO);
    }

    /** {@return a future of the time given to {@link #postpone}; completes before the item is released} */
    CompletableFuture<Duration> postponed() {
        return postponed;
    }

    /** Releases the item because no user's code received it, so it does not count as a delivery; any thread. */
    void returnUnseen() {
        reception.set(Reception.RETURNED);
        giveBack(Duration.ZERO);
    }

    /** Releases the item unless users' code received it, for example because it was lost before; any thread. */
    void returnIfUnseen() {
        if (reception.compareAndSet(Reception.WAITING, Reception.RETURNED)) {
            giveBack(Duration.ZERO);
        }
    }

    /** The lease has ended. */
    private void released() {
        released = true;
        if (settling) {
            return;
        }
        if (delay.isZero() || node.lease().state() == LeaseState.LOST) { // a delay after the loss has no effect
            makeFree();
        } else {
            context.later(delay, this::makeFree);
        }
    }

    private void makeFree() {
        if (returning || gone.isDone()) {
            return;
        }
        returning = true;
        Op uncount = reception.get() == Reception.RECEIVED
                ? null
                : context.layout().uncount(content).orElse(null);
        ClaimRemoval removal = new ClaimRemoval(context, znodes, uncount);
        boolean isIntact = delay.isZero() && node.lease().state() == LeaseState.RELEASED;
        (isIntact ? removal.start() : removal.startWithCheck()).thenRun(() -> gone.complete(null));
    }

    /** {@return whether the item is about to become free: the deletion of its claim is under way} */
    boolean isReturning() {
        return returning && !gone.isDone();
    }

    // ---- settling --------------------------------------------------------------------------------------------------

    /** Deletes the item and makes further changes. */
    CompletableFuture<Void> ack(List<Op> effects) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        context.step(() -> {
            if (begin(answer)) {
                remove(effects, answer);
            }
        });
        return answer;
    }

    private void remove(List<Op> effects, CompletableFuture<Void> answer) {
        List<Op> own = removal();
        List<Op> all = new ArrayList<>(own.subList(1, own.size()));
        all.addAll(effects);
        Settlement settlement = new Settlement(context, znodes, itemPath(), all);
        SharedFuture.beforeCallers(node.lease().lost(), why -> context.step(settlement::giveUp));
        settlement.start().thenAccept(outcome -> {
            if (lacks(own, outcome.cause())) {
                remove(effects, answer);
            } else {
                acked(outcome, own.size(), effects.size(), answer);
            }
        });
    }

    /**
     * {@return whether only znodes were missing that the transaction would have deleted; they are skipped from now on}
     */
    private boolean lacks(List<Op> removal, @Nullable PinfoldException cause) {
        if (cause instanceof TransactionFailedException refusal && refusal.code() == ErrorCode.NO_NODE) {
            int place = refusal.failedOp();
            return place > ITEM_PLACE
                    && place < removal.size()
                    && missing.add(removal.get(place).path());
        }
        return false;
    }

    /** Moves the item to another queue. */
    CompletableFuture<Void> move(ItemProducer target, Envelope envelope, PutOptions options) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        context.step(() -> {
            if (begin(answer)) {
                // The names of Curator's znodes are only unique within their directory.
                String id = context.layout().isFlat()
                        ? context.runtime().newGuid()
                        : content.item().id();
                send(target, id, envelope, options, answer);
            }
        });
        return answer;
    }

    private void send(
            ItemProducer target, String id, Envelope envelope, PutOptions options, CompletableFuture<Void> answer) {
        List<Op> removal = removal();
        PendingPut pending =
                new PendingPut(target.layout(), id, envelope, List.of(), options, removal, true, context.now());
        pending.done.whenComplete((receipt, failure) -> context.step(() -> {
            if (lacks(removal, failure == null ? null : Failures.causeOf(failure))) {
                send(target, id, envelope, options, answer);
            } else {
                moved(receipt, failure, answer);
            }
        }));
        target.submit(pending);
        SharedFuture.beforeCallers(node.lease().lost(), why -> pending.abandon()); // the other queue may be full
    }

    /** {@return the operations that delete the item; the first one fails if the claim has ended} */
    private List<Op> removal() {
        List<String> paths = new ArrayList<>(List.of(path(), itemPath(), markerPath()));
        String dedupKey = content.envelope().dedupKey();
        if (dedupKey != null) {
            paths.add(context.layout().dedup(dedupKey));
        }
        return paths.stream()
                .filter(znode -> !missing.contains(znode))
                .map(Op::delete)
                .toList();
    }

    private boolean begin(CompletableFuture<Void> answer) {
        LeaseState state = node.lease().state();
        boolean standing = !settling && (state == LeaseState.HELD || state == LeaseState.UNCERTAIN);
        if (standing) {
            settling = true;
        } else {
            if (!settling) {
                node.lease().close(); // the loss may not be final, but the consumer has finished with the item
            }
            answer.completeExceptionally(tooLate());
        }
        return standing;
    }

    private void acked(Settlement.Outcome outcome, int own, int effects, CompletableFuture<Void> answer) {
        switch (outcome.verdict()) {
            case COMMITTED -> over(answer);
            case ITEM_GONE -> itemGone(answer);
            case TOO_LATE -> lost(tooLate(), answer);
            case UNKNOWN -> lost(unknown(), answer);
            case REFUSED -> stands(refusal(outcome.cause(), own, effects), answer);
        }
    }

    private void moved(@Nullable Receipt receipt, @Nullable Throwable failure, CompletableFuture<Void> answer) {
        if (receipt != null) {
            over(answer);
            return;
        }
        PinfoldException cause = Failures.causeOf(failure);
        if (failure instanceof CancellationException
                || cause instanceof TransactionFailedException refusal && isOver(refusal)) {
            lost(tooLate(), answer);
        } else if (cause instanceof OutcomeUnknownException) {
            lost(cause, answer);
        } else {
            stands(cause, answer);
        }
    }

    /** {@return whether the claim or the item did not exist, or another consumer has claimed the item as well} */
    private static boolean isOver(TransactionFailedException refusal) {
        return refusal.failedOp() <= ITEM_PLACE
                && (refusal.code() == ErrorCode.NO_NODE || refusal.code() == ErrorCode.NOT_EMPTY);
    }

    private void over(CompletableFuture<Void> answer) {
        settling = false;
        gone.complete(null);
        node.lease().close();
        answer.complete(null);
    }

    private void itemGone(CompletableFuture<Void> answer) {
        settling = false;
        giveBack(Duration.ZERO);
        answer.complete(null);
    }

    private void lost(PinfoldException why, CompletableFuture<Void> answer) {
        settling = false;
        node.nodeDeleted();
        if (released) {
            released();
        }
        answer.completeExceptionally(why);
    }

    private void stands(PinfoldException why, CompletableFuture<Void> answer) {
        settling = false;
        if (released) {
            released();
        } else {
            checkZnodes(); // deletions during the transaction were not handled
        }
        answer.completeExceptionally(why);
    }

    private PinfoldException refusal(@Nullable PinfoldException cause, int own, int effects) {
        if (cause instanceof TransactionFailedException refusal) {
            return refusal.failedOp() < own
                    ? PinfoldException.of(refusal.code(), refusal.path().orElse(null))
                    : RefusedOp.of(refusal, own, effects, "The delivery was not acknowledged");
        }
        return Failures.causeOf(cause);
    }

    private LeaseLostException tooLate() {
        return new LeaseLostException(
                path(),
                "The item " + content.item().id() + " was neither removed nor moved: its claim " + path()
                        + " has ended or was lost, so the item may be delivered again");
    }

    private OutcomeUnknownException unknown() {
        return new OutcomeUnknownException(
                path(),
                "The claim " + path() + " was lost before the server answered: the item "
                        + content.item().id() + " was removed, or it is delivered again");
    }
}
