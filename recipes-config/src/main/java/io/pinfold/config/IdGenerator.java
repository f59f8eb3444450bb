package io.pinfold.config;

import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.Futures;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Generates numbers that no other process gets. It reserves them on the server in blocks.
 *
 * <pre>{@code
 * IdGenerator ids = IdGenerator.blocksOf(1_000, client, "/ids/order");
 * long id = ids.next();
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each number is returned once, whichever process asks. The numbers of one object increase. There
 * are gaps: the rest of a block is lost when its process ends, and so is a block whose reservation had an unknown
 * outcome. If somebody lowers the counter, numbers repeat: a generator that notices this logs {@code
 * id-counter-went-back}, and continues from there. For a start value, use {@link DistributedCounter#raiseTo}.
 *
 * <p><b>A lost counter.</b> If the counter's version has fallen together with its value, the znode was lost, deleted or
 * restored. The generator then reserves nothing until the value has reached the end of its last block again. A generator
 * that has reserved no block yet cannot notice that.
 *
 * <p><b>Cost.</b> One transaction for each block. The next block is fetched when half of the current one is used, so
 * callers only wait if a block is used up within a round trip.
 *
 * <p><b>Layout.</b> A {@link DistributedCounter} counts the ids. Apache Curator's {@code CachedAtomicLong} takes its
 * blocks from the same path.
 *
 * <p>Thread-safe: the blocks are guarded by a lock, which is held only briefly.
 */
public final class IdGenerator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IdGenerator.class);

    private final AtomicValue<Long> counter;
    private final int blockSize;

    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    private long next;
    private long end;
    private long reserved = Long.MIN_VALUE;
    private long reservedEnd = Long.MIN_VALUE;
    private boolean fetching;

    /** The counter after the latest reservation; null before the first. Only one reservation is in flight at a time. */
    private volatile @Nullable Versioned<Long> lastReservation;
    /** Whether the counter was lost since then. Other writers can raise its version again before its value is safe. */
    private volatile boolean isCounterLost;

    private IdGenerator(AtomicValue<Long> counter, int blockSize) {
        this.counter = counter;
        this.blockSize = blockSize;
    }

    /**
     * {@return a generator of increasing ids, beginning with 0}
     *
     * @param blockSize the number of ids to reserve at once
     * @param client the client to use
     * @param path the znode of the counter
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     * @throws IllegalArgumentException if the block size is not positive
     */
    public static IdGenerator blocksOf(int blockSize, RecipeClient client, String path) {
        if (blockSize < 1) {
            throw new IllegalArgumentException("The block size must be positive, not " + blockSize);
        }
        return new IdGenerator(AtomicValue.at(client, path, Codec.LONG, 0L), blockSize);
    }

    /** {@return the path of the counter's znode} */
    public String path() {
        return counter.path();
    }

    /**
     * {@return an id that no other caller gets} Waits for the server only if the block is used up.
     *
     * @throws io.pinfold.PinfoldException if a new block is needed and cannot be reserved
     * @throws IllegalStateException if the counter was lost, deleted or restored, and has not been raised since
     */
    public long next() {
        return Waiting.forChange(this::nextAsync, path());
    }

    /** {@return a future that completes like {@link #next()}, at once or on the client's callback executor} */
    public CompletableFuture<Long> nextAsync() {
        CompletableFuture<Long> id;
        boolean fetch;
        lock.lock();
        try {
            @Nullable Long taken = waiting.isEmpty() ? take() : null;
            if (taken == null) {
                id = new CompletableFuture<>();
                waiting.add(id);
            } else {
                id = CompletableFuture.completedFuture(taken);
            }
            fetch = !fetching && reserved == reservedEnd && end - next <= blockSize / 2;
            fetching |= fetch;
        } finally {
            lock.unlock();
        }
        if (fetch) {
            fetch();
        }
        return id;
    }

    /** Deletes this object's own znode in the background. The generator still hands out the rest of its block, but reserves no new one. */
    @Override
    public void close() {
        counter.close();
    }

    @Override
    public String toString() {
        return "IdGenerator[" + path() + ", " + blockSize + ']';
    }

    private void fetch() {
        Failures.unwrapped(counter.computeVersionedAsync(this::reserve)).whenComplete((after, failure) -> {
            Deque<Runnable> answers = new ArrayDeque<>();
            boolean more;
            lock.lock();
            try {
                if (after != null) {
                    lastReservation = after;
                    isCounterLost = false;
                    long blockEnd = after.value();
                    long previousEnd = reservedEnd;
                    answers.add(() -> warnIfLowered(previousEnd, blockEnd - blockSize));
                    reserved = blockEnd - blockSize;
                    reservedEnd = blockEnd;
                }
                serve(failure, answers);
                more = !waiting.isEmpty();
                fetching = more;
            } finally {
                lock.unlock();
            }
            answers.forEach(Runnable::run);
            if (more) {
                fetch();
            }
        });
    }

    /** {@return the end of the next block} Each write raises the version, so a deliberate reset never lowers it. */
    private long reserve(Versioned<Long> now) {
        Versioned<Long> last = lastReservation;
        if (last != null && now.value() < last.value()) {
            if (now.version() - last.version() < 0) { // versions wrap around
                isCounterLost = true;
            }
            if (isCounterLost) {
                throw new IllegalStateException(
                        "The counter " + path() + " was lost, deleted or restored: it has fallen from "
                                + last.value() + " to " + now.value()
                                + ", so IDs would repeat. Raise it above every ID that any"
                                + " process has issued, with DistributedCounter.raiseTo");
            }
        }
        return Math.addExact(now.value(), blockSize);
    }

    private void warnIfLowered(long previousEnd, long blockStart) {
        if (blockStart < previousEnd) {
            LOG.warn(
                    "id-counter-went-back path={} from={} to={} reason=the counter was lowered, deleted or restored, so"
                            + " IDs may repeat. For a start value, use DistributedCounter.raiseTo instead of set",
                    path(),
                    previousEnd,
                    blockStart);
        }
    }

    /** Answers the waiting callers with ids or with the failure. Guarded by the lock. */
    private void serve(@Nullable Throwable failure, Deque<Runnable> answers) {
        while (!waiting.isEmpty()) {
            @Nullable Long taken = take();
            if (taken == null && failure == null) {
                return;
            }
            CompletableFuture<Long> id = waiting.remove();
            answers.add(() -> Futures.complete(id, taken, taken == null ? failure : null));
        }
    }

    /** Guarded by the lock. */
    private @Nullable Long take() {
        if (next == end && reserved < reservedEnd) {
            next = reserved;
            end = reservedEnd;
            reserved = reservedEnd;
        }
        return next == end ? null : next++;
    }
}
