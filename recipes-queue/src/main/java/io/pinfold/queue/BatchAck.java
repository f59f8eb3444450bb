package io.pinfold.queue;

import io.pinfold.Op;
import io.pinfold.framework.LeaseState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Acknowledges several claims of one queue and one session with one transaction. If the server refuses it, for example because an operator
 * has deleted one of the items, each claim is acknowledged alone. Created in any thread, and then confined to the queue's executor.
 */
final class BatchAck {
    private record Part(Claim claim, CompletableFuture<Void> answer) {}

    private final QueueContext context;
    private final List<Part> parts = new ArrayList<>();

    private BatchAck(QueueContext context, List<Claim> claims) {
        this.context = context;
        claims.forEach(claim -> parts.add(new Part(claim, new CompletableFuture<>())));
    }

    /** {@return a future that completes when each claim has its outcome, and fails unless all items are removed} */
    static CompletableFuture<Void> start(QueueContext context, List<Claim> claims) {
        if (claims.size() == 1) {
            return claims.getFirst().ack(List.of());
        }
        BatchAck ack = new BatchAck(context, claims);
        CompletableFuture<Void> all =
                CompletableFuture.allOf(ack.parts.stream().map(Part::answer).toArray(CompletableFuture<?>[]::new));
        context.step(ack::send);
        return all;
    }

    private void send() {
        if (parts.stream().anyMatch(part -> part.claim.lease().state() == LeaseState.LOST)) {
            parts.forEach(part -> part.claim.refuse(part.answer));
            return;
        }
        parts.removeIf(part -> !part.claim.begin(part.answer));
        if (!parts.isEmpty()) {
            List<Op> ops = new ArrayList<>();
            parts.forEach(part -> ops.addAll(part.claim.removal()));
            var _ = parts.getFirst().claim.settle(ops, List.of()).thenAccept(this::settled);
        }
    }

    private void settled(Settlement.Outcome outcome) {
        boolean isLost = parts.getFirst().claim.lease().lost().isDone();
        for (Part part : parts) {
            switch (outcome.verdict()) {
                case COMMITTED, UNKNOWN -> part.claim.acked(outcome, 0, 0, part.answer);
                case ITEM_GONE -> confirm(part, outcome);
                case TOO_LATE, REFUSED -> {
                    if (isLost && outcome.verdict() == Settlement.Verdict.TOO_LATE) {
                        part.claim.acked(outcome, 0, 0, part.answer);
                    } else {
                        part.claim.remove(List.of(), part.answer);
                    }
                }
            }
        }
    }

    /** The reply was lost, and the first item is gone. An operator may have deleted that one, so that the transaction has failed. */
    private void confirm(Part part, Settlement.Outcome outcome) {
        var _ = context.async().exists(part.claim.path(), null).whenComplete((stat, failure) -> {
            if (failure == null && stat.isEmpty()) {
                part.claim.acked(outcome, 0, 0, part.answer);
            } else {
                part.claim.remove(List.of(), part.answer);
            }
        });
    }
}
