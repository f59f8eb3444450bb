package io.pinfold.server.learner;

import io.pinfold.server.engine.Engine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What was received from the leader and is not applied yet. The leader keeps what an observer does not read, without a limit; so it
 * is read at once and waits here. Thread-safe.
 */
final class ReceivedChanges {
    /**
     * A change, a snapshot that replaces everything before it, or something else that comes between two changes. Immutable.
     *
     * @param change as the leader sent it; null for anything else
     * @param snapshot completes when it is converted; null for anything else
     * @param step what has to be done; null for anything else
     * @param nanos when it was received
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    record Item(
            byte @Nullable [] change,
            @Nullable CompletableFuture<ReceivedSnapshot> snapshot,
            @Nullable Consumer<Engine> step,
            long nanos) {}

    private static final int OVERHEAD = 64;

    private final ConcurrentLinkedQueue<Item> items = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final LongSupplier nanoTime;

    /** @param nanoTime the clock */
    ReceivedChanges(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void add(byte[] change) {
        bytes.addAndGet(change.length + OVERHEAD);
        items.add(new Item(change, null, null, nanoTime.getAsLong()));
    }

    void add(CompletableFuture<ReceivedSnapshot> snapshot) {
        items.add(new Item(null, snapshot, null, nanoTime.getAsLong()));
    }

    void add(Consumer<Engine> step) {
        items.add(new Item(null, null, step, nanoTime.getAsLong()));
    }

    /** {@return the oldest one, which stays; null if there is none} */
    @Nullable
    Item first() {
        return items.peek();
    }

    void removeFirst() {
        Item removed = items.poll();
        if (removed != null && removed.change != null) {
            bytes.addAndGet(-removed.change.length - OVERHEAD);
        }
    }

    /** {@return whether one of them matches} */
    boolean anyChange(Predicate<byte[]> condition) {
        return items.stream().anyMatch(item -> item.change != null && condition.test(item.change));
    }

    /** {@return about how much memory they take} */
    long bytes() {
        return bytes.get();
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    /** {@return how long the oldest one has been waiting} */
    long waitingMillis() {
        Item first = items.peek();
        return first == null ? 0 : TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - first.nanos);
    }
}
