package io.pinfold.queue;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The puts of an {@link ItemProducer} that are not over, in the order of their submission. There may be 100,000, so no
 * step of the producer may visit them all: their sizes are summed as they come and go, and each reports its own end.
 *
 * <p>Confined to the queue's executor.
 */
final class WaitingPuts {
    private final Executor executor;
    private final Set<PendingPut> all = new LinkedHashSet<>();

    /** Those that end when a check finds the queue full. */
    private final Set<PendingPut> offers = new LinkedHashSet<>();

    /** Those that are over, but have not been removed yet. Any thread adds to it, also during an iteration. */
    private final Queue<PendingPut> ended = new ConcurrentLinkedQueue<>();

    private long items;
    private long bytes;

    WaitingPuts(Executor executor) {
        this.executor = executor;
    }

    void add(PendingPut put) {
        all.add(put);
        items += put.size();
        bytes += put.bytes();
        if (!put.waits) {
            offers.add(put);
        }
        var _ = put.done.handle((receipt, failure) -> {
            ended.add(put);
            if (failure != null) {
                executor.execute(this::removeEnded); // the producer's step can last as long as an outage
            }
            return null;
        });
    }

    /** A put no longer waits for room. */
    void expired(PendingPut put) {
        if (all.contains(put)) {
            offers.add(put);
        }
    }

    /** Tells the puts that do not wait for room that the queue is full. */
    void refuseOffers() {
        offers.forEach(put -> put.done.complete(null));
        removeEnded();
    }

    Optional<PendingPut> first() {
        return stream().findFirst();
    }

    /** {@return a lazy view, whose puts may be completed while it is read} */
    Stream<PendingPut> stream() {
        removeEnded();
        return all.stream().filter(put -> !put.isOver());
    }

    boolean contains(PendingPut put) {
        return all.contains(put) && !put.isOver();
    }

    long items() {
        removeEnded();
        return items;
    }

    long bytes() {
        removeEnded();
        return bytes;
    }

    private void removeEnded() {
        for (PendingPut put = ended.poll(); put != null; put = ended.poll()) {
            all.remove(put);
            offers.remove(put);
            items -= put.size();
            bytes -= put.bytes();
        }
    }
}
