package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.SessionState;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Futures;
import io.pinfold.internal.SyncedRead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes what the server still has of a claim, so that the item becomes free. Operators and other programs may have
 * deleted any part of it, and another consumer may have created the marker again. Both znodes of a claim were created in
 * one transaction, so their czxid shows whether they belong to it. Repeated until none is left or the session has ended.
 *
 * <p>Confined to the queue's executor.
 */
final class ClaimRemoval {
    private final QueueContext context;
    private final ClaimZnodes claim;
    private final BackgroundWork work;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    /** Keeps the claim from counting as a delivery; null if it counts, or the change has been made. */
    private @Nullable Op uncount;

    /**
     * Creates a removal that has not begun.
     *
     * @param claim the znodes of the claim
     * @param uncount keeps the claim from counting as a delivery; null if it counts
     */
    ClaimRemoval(QueueContext context, ClaimZnodes claim, @Nullable Op uncount) {
        this.context = context;
        this.claim = claim;
        this.uncount = uncount;
        this.work = new BackgroundWork(context.client(), context.layout().root(), context::step);
    }

    /** {@return a future that completes when nothing is left; for a claim that was intact until now} */
    CompletableFuture<Void> start() {
        delete(claim.paths());
        return done;
    }

    /** {@return a future like that of {@link #start}; for a claim of which any part may be missing} */
    CompletableFuture<Void> startWithCheck() {
        check();
        return done;
    }

    private void check() {
        SessionState state = claim.session().state();
        if (state == SessionState.EXPIRED || state == SessionState.CLOSED) {
            finish(); // the server deletes both znodes
            return;
        }
        SyncedRead.of(context.async(), claim.path(), () -> Futures.filter(claim.paths(), this::isOwn))
                .whenComplete((left, failure) -> {
                    if (left == null) {
                        again(failure);
                    } else if (left.isEmpty()) {
                        finish();
                    } else {
                        delete(left);
                    }
                });
    }

    private CompletableFuture<Boolean> isOwn(String znode) {
        return context.async()
                .exists(znode, null)
                .thenApply(stat -> stat.isPresent() && stat.get().czxid() == claim.token());
    }

    private void delete(List<String> znodes) {
        List<Op> ops = new ArrayList<>(znodes.stream().map(Op::delete).toList());
        if (uncount != null) {
            ops.add(uncount);
        }
        context.reserve().endClaim(context.in(claim.session()), ops).whenComplete((results, failure) -> {
            if (failure == null) {
                uncount = null;
                finish();
                return;
            }
            PinfoldException cause = Failures.causeOf(failure);
            if (cause.code() == ErrorCode.BAD_VERSION && uncount instanceof Op.SetData outdated) {
                renew(outdated);
            } else if (cause instanceof TransactionFailedException refusal
                    && refusal.failedOp() == znodes.size()
                    && cause.code() != ErrorCode.NO_ROOM) { // with a full disk nobody else could claim the item
                uncount = null; // somebody deleted or changed the item, or does not permit this change
                check();
            } else if (cause.code() == ErrorCode.NO_NODE) {
                check();
            } else {
                again(cause);
            }
        });
    }

    /** If the data are the same, an overlapping claim has been uncounted, and this one still has to be. */
    private void renew(Op.SetData outdated) {
        var unused = context.async().get(outdated.path(), null).whenComplete((item, failure) -> {
            if (failure != null && Failures.mayPass(Failures.causeOf(failure))) {
                again(failure);
                return;
            }
            boolean isSame = item != null && Arrays.equals(item.data(), outdated.data());
            uncount = isSame ? Op.set(outdated.path(), outdated.data(), item.version()) : null;
            check();
        });
    }

    private void again(@Nullable Throwable failure) {
        if (!work.tryAgain(failure, this::check)) {
            finish();
        }
    }

    private void finish() {
        if (uncount != null) {
            context.async().multi(List.of(uncount)); // takes effect at most once, because it expects a version
        }
        work.close();
        done.complete(null);
    }
}
