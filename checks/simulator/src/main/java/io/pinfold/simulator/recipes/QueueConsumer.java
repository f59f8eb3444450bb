package io.pinfold.simulator.recipes;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.framework.Failures;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.sim.oracle.SimEvent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Takes items and acknowledges, releases or rejects them. Every acknowledgement records the item in the same
 * transaction. Confined to the simulation thread.
 */
final class QueueConsumer implements Program.Script {
    private static final String EFFECTS = "/queues/effects";
    /** The prefix of data whose creations the invariants count: they must happen exactly once. */
    private static final String GUARDED = "guarded:";

    private final SharedQueue sharedQueue;
    private final WorkloadContext context;
    private final QueueChecker checker;
    /** The session that received the last item. */
    private long session;

    QueueConsumer(SharedQueue sharedQueue) {
        this.sharedQueue = sharedQueue;
        this.context = sharedQueue.context();
        this.checker = sharedQueue.checker();
    }

    @Override
    public void begin(ProgramRun run) {
        CompletableFuture<Boolean> made = run.client()
                .async()
                .create(EFFECTS, new byte[0], CreateOptions.PERSISTENT.withParents())
                .thenApply(created -> true);
        Failures.ifRefused(made, ErrorCode.NODE_EXISTS, true).whenComplete((there, failure) -> {
            if (failure == null) {
                consume(run, sharedQueue.queue(run));
            } else {
                run.after(100, () -> begin(run)); // without it, no acknowledgement would succeed
            }
        });
    }

    private void consume(ProgramRun run, WorkQueue<String> queue) {
        queue.takeAsync().whenComplete((delivery, failure) -> {
            if (delivery == null) {
                run.after(100, () -> consume(run, queue));
            } else {
                handle(run, queue, delivery);
            }
        });
    }

    private void handle(ProgramRun run, WorkQueue<String> queue, Delivery<String> delivery) {
        long present = run.client().session().id();
        if (session != present) {
            session = present;
            checker.sessionLost();
        }
        checker.delivered(delivery.item(), run.holder(), delivery.isHeld() ? delivery.count() : 0);
        sharedQueue.gained(run, delivery, false);
        StoredDelays delays = sharedQueue.delays();
        if (delays != null) {
            delays.delivered(run, delivery);
        }
        if (sharedQueue.isStrict() || RandomCrash.survived(run)) {
            run.within("rest", 20, () -> finishDelivery(run, queue, delivery));
        }
    }

    private void finishDelivery(ProgramRun run, WorkQueue<String> queue, Delivery<String> delivery) {
        context.holders().poll();
        StoredDelays delays = sharedQueue.delays();
        if (delays != null && !run.isCalm() && run.oneIn("stores", 4)) {
            boolean postpones = run.oneIn("postpones", 2);
            if (postpones) {
                checker.postponing(delivery.item(), delivery.count());
            }
            delays.giveBack(run, delivery, postpones);
            run.within("rest", 20, () -> consume(run, queue));
            RandomCrash.survived(run);
            return;
        }
        switch (run.below("end", run.isCalm() ? 12 : 13)) {
            case 0 -> next(run, queue, delivery);
            case 1 -> {
                delivery.nack(Duration.ofMillis(run.below("nack", 200)));
                next(run, queue, delivery);
            }
            case 12 -> reject(run, queue, delivery);
            default -> acknowledge(run, queue, delivery);
        }
    }

    private void reject(ProgramRun run, WorkQueue<String> queue, Delivery<String> delivery) {
        sharedQueue.settling(delivery);
        checker.rejecting(delivery.item());
        CompletableFuture<Void> end =
                context.has(Mistake.THROWN_AWAY) ? delivery.ackAsync() : delivery.rejectAsync("on purpose");
        end.whenComplete((nothing, failure) -> next(run, queue, delivery));
        if (!sharedQueue.isStrict()) {
            RandomCrash.survived(run);
        }
    }

    /** Deletes its own record, so that the tree stays small; the invariants still see it. */
    private static List<Op> effects(String item) {
        String path = EFFECTS + '/' + item;
        byte[] token = (GUARDED + item).getBytes(StandardCharsets.UTF_8);
        return List.of(Op.create(path, token, CreateMode.PERSISTENT), Op.delete(path));
    }

    private void acknowledge(ProgramRun run, WorkQueue<String> queue, Delivery<String> delivery) {
        String item = delivery.item();
        sharedQueue.settling(delivery);
        checker.ackBegun(item);
        CompletableFuture<Void> ack;
        if (context.has(Mistake.EFFECT_APART)) {
            ack = run.client().async().multi(effects(item)).thenCompose(done -> delivery.ackAsync());
        } else {
            ack = delivery.ackAsync(effects(item).toArray(new Op[0]));
        }
        ack.whenComplete((nothing, failure) -> {
            Outcome outcome = Outcome.of(failure);
            checker.ackEnded(item, run.holder(), outcome);
            if (outcome == Outcome.DONE) {
                SimEvent.CreationReported claimed =
                        new SimEvent.CreationReported(sharedQueue.environment().nowNanos(), GUARDED + item, true);
                sharedQueue.environment().report(claimed);
            }
            next(run, queue, delivery);
        });
        if (!sharedQueue.isStrict()) {
            RandomCrash.survived(run);
        }
    }

    private void next(ProgramRun run, WorkQueue<String> queue, Delivery<String> delivery) {
        delivery.closeAsync().whenComplete((nothing, failure) -> run.within("rest", 20, () -> consume(run, queue)));
    }
}
