package io.pinfold.queue;

import io.pinfold.framework.Waiting;
import io.pinfold.internal.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Moves the dead letters of a queue back into it, in batches. Confined to the caller's thread. */
final class DeadLetterRetry<T> {
    private static final int BATCH_SIZE = 64;

    private final ClaimDispatcher<T> deadLetters;
    private final Function<Claim, CompletableFuture<Boolean>> move;
    private final Set<String> retried = new HashSet<>();
    /** Items that became dead letters again during the retry. They stay claimed, so that each item is retried only once. */
    private final List<ClaimDelivery<T>> failedAgain = new ArrayList<>();

    /**
     * Prepares the retry.
     *
     * @param move moves an item, and returns false if the queue is full
     */
    DeadLetterRetry(ClaimDispatcher<T> deadLetters, Function<Claim, CompletableFuture<Boolean>> move) {
        this.deadLetters = deadLetters;
        this.move = move;
    }

    /** {@return the number of items that were moved} The limit ends the retry even if new dead letters keep arriving. */
    int run(int limit) throws InterruptedException {
        int moved = 0;
        try {
            while (moved < limit && moved == retried.size()) {
                List<ClaimDelivery<T>> batch =
                        new BatchTake<>(deadLetters, Math.min(BATCH_SIZE, limit - moved)).claim(Duration.ZERO);
                if (batch.isEmpty()) {
                    break;
                }
                moved += moveAll(batch);
            }
            return moved;
        } finally {
            failedAgain.forEach(ClaimDelivery::returnUnseen);
        }
    }

    private int moveAll(List<ClaimDelivery<T>> batch) throws InterruptedException {
        List<ClaimDelivery<T>> letters = new ArrayList<>();
        batch.forEach(letter -> (retried.add(letter.id()) ? letters : failedAgain).add(letter));
        try {
            return Waiting.forever(Futures.filter(letters, letter -> move.apply(letter.claim())))
                    .size();
        } finally {
            letters.forEach(ClaimDelivery::returnUnseen); // those that were not moved
        }
    }
}
