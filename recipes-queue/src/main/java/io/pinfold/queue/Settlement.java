package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.SyncedRead;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that ends a claim with its item, repeated until its outcome is known. Its first operation deletes the claim's own
 * znode, so it takes effect at most once, and only while the claim exists. The name of that znode is never used again.
 * So after a lost reply, a claim that still exists shows that the transaction had no effect.
 *
 * <p>A missing claim and item prove less, because an operator may have deleted them. That is enough for a plain
 * acknowledgement. A transaction with the application's changes also creates an ephemeral <i>receipt</i>, which is
 * deleted when the outcome is known.
 *
 * <p>Confined to the queue's executor.
 */
final class Settlement {
    /** The outcome. */
    enum Verdict {
        /** It took effect. */
        COMMITTED,
        /** It has no other changes, its reply was lost, and the claim, its marker and the item are gone. */
        ITEM_GONE,
        /** It had no effect, because the claim had ended before. */
        TOO_LATE,
        /** It had no effect, because another operation was refused. */
        REFUSED,
        /** It was sent, and its outcome cannot be determined. */
        UNKNOWN
    }

    /**
     * The outcome with its cause.
     *
     * @param verdict the outcome
     * @param cause the failure, unless it took effect
     */
    record Outcome(Verdict verdict, @Nullable PinfoldException cause) {}

    private final QueueContext context;
    private final AsyncClient async;
    private final ClaimZnodes claim;
    /** The path of the item, which the transaction deletes. */
    private final String item;

    private final List<Op> ops = new ArrayList<>();
    private final Attempts retries;
    private final CompletableFuture<Outcome> done = new CompletableFuture<>();
    private final boolean hasEffects;
    /** The path of the receipt; null without effects, or if the server refuses it, for example under a full quota. */
    private @Nullable String receipt;

    private boolean sent;

    /**
     * Prepares the transaction.
     *
     * @param removal deletes the claim's own znode, and then the item and what belongs to it
     * @param effects the application's changes
     */
    Settlement(QueueContext context, ClaimZnodes claim, String item, List<Op> removal, List<Op> effects) {
        this.context = context;
        this.retries = new Attempts(context::later);
        this.async = context.async();
        this.claim = claim;
        this.item = item;
        this.hasEffects = !effects.isEmpty();
        ops.addAll(removal);
        ops.addAll(effects);
        receipt = hasEffects ? context.layout().receipt(context.runtime().newGuid()) : null;
    }

    CompletableFuture<Outcome> start() {
        attempt();
        return done;
    }

    /** The caller no longer waits for the outcome, which may take long. */
    void giveUp() {
        decide(sent ? Verdict.UNKNOWN : Verdict.TOO_LATE, null);
    }

    private void attempt() {
        if (done.isDone()) {
            return;
        }
        sent = true;
        var _ = send().whenComplete((results, failure) -> {
            if (failure == null) {
                decide(Verdict.COMMITTED, null);
            } else {
                failed(Failures.causeOf(failure));
            }
        });
    }

    private CompletableFuture<?> send() {
        if (receipt == null) {
            return context.reserve().endClaim(async, ops);
        }
        Op creation = context.create(receipt, QueueContext.NOTHING, CreateMode.EPHEMERAL);
        return context.reserve().endClaim(async, ops, creation, () -> receipt = null);
    }

    private void failed(PinfoldException cause) {
        if (cause instanceof OutcomeUnknownException) {
            resolve();
            return;
        }
        sent = false;
        if (cause instanceof TransactionFailedException refusal) {
            boolean gone = isClaimOrItem(refusal.failedOp())
                    && (refusal.code() == ErrorCode.NO_NODE || refusal.code() == ErrorCode.NOT_EMPTY);
            decide(gone ? Verdict.TOO_LATE : Verdict.REFUSED, cause);
        } else if (Failures.mayPass(cause)) {
            retries.retrySoon(this::attempt);
        } else {
            decide(Verdict.REFUSED, cause);
        }
    }

    /**
     * Programs that know no claims may delete the item; another consumer may claim it if the marker was deleted by
     * hand.
     */
    private boolean isClaimOrItem(int op) {
        return op == 0 || ops.get(op).path().equals(item);
    }

    private void resolve() {
        if (done.isDone()) {
            return;
        }
        var _ = SyncedRead.exists(async, claim.path())
                .thenCompose(
                        stat -> stat.isPresent() ? CompletableFuture.completedFuture(Verdict.REFUSED) : claimIsGone())
                .whenComplete(this::resolved);
    }

    private void resolved(@Nullable Verdict verdict, @Nullable Throwable failure) {
        if (verdict == Verdict.REFUSED) {
            sent = false;
            retries.retrySoon(this::attempt); // it had no effect, so it is repeated
        } else if (verdict != null) {
            decide(verdict, null);
        } else if (Failures.mayPass(Failures.causeOf(failure))) {
            retries.retrySoon(this::resolve);
        } else {
            decide(Verdict.UNKNOWN, Failures.causeOf(failure));
        }
    }

    private CompletableFuture<Verdict> claimIsGone() {
        return receipt == null
                ? withoutReceipt()
                : async.exists(receipt, null)
                        .thenCompose(stat -> stat.isPresent()
                                ? CompletableFuture.completedFuture(Verdict.COMMITTED)
                                : withoutReceipt());
    }

    private CompletableFuture<Verdict> withoutReceipt() {
        return async.exists(item, null).thenCombine(async.exists(claim.marker(), null), (stat, left) -> {
            // If the marker is left, somebody else deleted the item and the claim.
            if (stat.isPresent()
                    || left.filter(found -> found.czxid() == claim.token()).isPresent()) {
                return Verdict.TOO_LATE;
            }
            Session session = claim.session();
            boolean sameSession =
                    context.client().session().id() == session.id() && session.state() != SessionState.EXPIRED;
            return sameSession && !hasEffects ? Verdict.ITEM_GONE : Verdict.UNKNOWN;
        });
    }

    private void decide(Verdict verdict, @Nullable PinfoldException cause) {
        if (sent && receipt != null && !done.isDone()) {
            var _ = async.deleteGuaranteed(receipt);
        }
        done.complete(new Outcome(verdict, cause));
    }
}
