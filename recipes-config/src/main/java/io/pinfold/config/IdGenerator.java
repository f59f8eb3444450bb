package io.pinfold.config;

import io.pinfold.client.RecipeClient;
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
 * outcome. If somebody lowers or deletes the counter, numbers repeat: a generator that notices this logs {@code
 * id-counter-went-back}, and continues from there. For a start value, use {@link DistributedCounter#raiseTo}.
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

    private final DistributedCounter counter;
    private final int blockSize;

    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<CompletableFuture<Long>> waiting = new ArrayDeque<>();
    private long next;
    private long end;
    private long reserved = Long.MIN_VALUE;
    private long reservedEnd = Long.MIN_VALUE;
    private boolean fetching;

    private IdGenerator(DistributedCounter counter, int blockSize) {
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
        return new IdGenerator(DistributedCounter.at(client, path), blockSize);
    }

    /** {@return the path of the counter's znode} */
    public String path() {
        return counter.path();
    }

    /**
     * {@return an id that no other caller gets} Waits for the server only if the block is used up.
     *
     * @throws io.pinfold.PinfoldException if a new block is needed and cannot be reserved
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
        counter.addAsync(blockSize).whenComplete((blockEnd, failure) -> {
            Deque<Runnable> answers = new ArrayDeque<>();
            boolean more;
            lock.lock();
            try {
                if (blockEnd != null) {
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
