package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Attempts;
import io.pinfold.queue.ProducerMark.Fate;
import io.pinfold.queue.ProducerMark.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Finds out whether one transaction of a producer took effect after its reply was lost. The {@link ProducerMark} shows
 * that, even if consumers have already removed the items.
 *
 * <p>A server that was cut off may still have a transaction of a session that the client has given up. Such a
 * transaction is blocked first, because no caller may be told that its items were not put while they still can be.
 *
 * <p>Confined to the queue's executor.
 */
final class LostReplyResolver {
    private static final Outcome UNKNOWN = new Outcome(Fate.UNKNOWN, 0);

    private final QueueContext context;
    private final ProducerMark mark;
    private final Attempts retries;
    /** The session in which the transaction was sent. */
    private final Session session;

    private final boolean keepsReserve;
    private final Consumer<Outcome> onResolved;

    /**
     * Creates a resolver for the transaction under way.
     *
     * @param onResolved is called once. It gets {@link Fate#OPEN} only while the transaction's session is still in use
     */
    LostReplyResolver(
            QueueContext context,
            ProducerMark mark,
            Attempts retries,
            Session session,
            boolean keepsReserve,
            Consumer<Outcome> onResolved) {
        this.context = context;
        this.mark = mark;
        this.retries = retries;
        this.session = session;
        this.keepsReserve = keepsReserve;
        this.onResolved = onResolved;
    }

    /** Reads the mark, and waits through outages. */
    void resolve() {
        var _ = mark.outcome().whenComplete((outcome, failure) -> {
            if (failure != null) {
                retryIf(Failures.mayPass(Failures.causeOf(failure)));
            } else if (outcome.fate() == Fate.OPEN && isSessionOver()) {
                block();
            } else {
                onResolved.accept(outcome);
            }
        });
    }

    private boolean isSessionOver() {
        return session.state() == SessionState.EXPIRED
                || session.id() != context.session().id();
    }

    private void block() {
        CompletableFuture<Void> sent = send(mark.block()).thenApply(results -> null);
        var _ = Failures.onRefusal(sent, ErrorCode.NO_NODE, new QueueSetup(context)::layOut)
                .whenComplete((nothing, failure) -> {
                    PinfoldException cause = failure == null ? null : Failures.causeOf(failure);
                    retryIf(cause == null || Failures.mayPass(cause) || ProducerMark.isCountedAlready(cause.code()));
                });
    }

    private CompletableFuture<?> send(Op block) {
        if (!(block instanceof Op.Create)) {
            return context.async().multi(List.of(block));
        }
        if (keepsReserve) {
            // The new znode stays, so it must not take the space of the reserve. The server keeps the order.
            context.reserve().createAll();
        }
        return context.reserve().grow(List.of(block));
    }

    private void retryIf(boolean canBeResolved) {
        if (canBeResolved) {
            retries.retrySoon(this::resolve);
        } else {
            onResolved.accept(UNKNOWN);
        }
    }
}
