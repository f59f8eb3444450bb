package io.pinfold.simulator.recipes;

import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.util.concurrent.CompletableFuture;

/**
 * Takes dead letters of a queue, and moves them back, deletes them or releases them. Confined to the simulation thread.
 */
final class DeadLetterProgram implements Program.Script {
    private final SharedQueue sharedQueue;
    private final QueueChecker checker;

    DeadLetterProgram(SharedQueue sharedQueue) {
        this.sharedQueue = sharedQueue;
        this.checker = sharedQueue.checker();
    }

    @Override
    public void begin(ProgramRun run) {
        take(run, sharedQueue.queue(run));
    }

    private void take(ProgramRun run, WorkQueue<String> queue) {
        queue.deadLetters().takeAsync().whenComplete((letter, failure) -> {
            if (letter == null) {
                run.after(100, () -> take(run, queue));
                return;
            }
            checker.found(letter.item(), run.holder());
            sharedQueue.gained(run, letter, true);
            if (RandomCrash.survived(run)) {
                run.within("rest", 20, () -> finishLetter(run, queue, letter));
            }
        });
    }

    private void finishLetter(ProgramRun run, WorkQueue<String> queue, Delivery<String> letter) {
        sharedQueue.context().holders().poll();
        switch (run.below("end", 8)) {
            case 0 -> next(run, queue, letter);
            case 1, 2 -> forget(run, queue, letter);
            default -> moveBack(run, queue, letter);
        }
    }

    private void forget(ProgramRun run, WorkQueue<String> queue, Delivery<String> letter) {
        sharedQueue.settling(letter);
        checker.ackBegun(letter.item());
        letter.ackAsync().whenComplete((nothing, failure) -> {
            checker.ackEnded(letter.item(), run.holder(), Outcome.of(failure));
            next(run, queue, letter);
        });
        RandomCrash.survived(run);
    }

    private void moveBack(ProgramRun run, WorkQueue<String> queue, Delivery<String> letter) {
        sharedQueue.settling(letter);
        CompletableFuture<Void> move;
        if (sharedQueue.context().has(Mistake.MOVED_IN_TWO_STEPS)) {
            PutOptions options = PutOptions.DEFAULT.withPriority(letter.priority());
            move = queue.putAsync(letter.item(), options).thenCompose(receipt -> letter.ackAsync());
        } else {
            move = letter.moveAsync(queue);
        }
        move.whenComplete((nothing, failure) -> next(run, queue, letter));
        RandomCrash.survived(run);
    }

    private void next(ProgramRun run, WorkQueue<String> queue, Delivery<String> letter) {
        letter.closeAsync().whenComplete((nothing, failure) -> run.within("rest", 20, () -> take(run, queue)));
    }
}
