package io.pinfold.queue;

import static java.util.Objects.requireNonNull;

import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.mistakes.MistakeLog;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Warns of a handler that waits for room in the queue from which its item came. If all handlers do that, nobody makes
 * room. Consumers in other processes may still do so, which is why the health checks are not told. Thread-safe.
 */
final class BlockedHandlerLog {
    /** How long a handler's put waits before each call of {@link #warnIfFull}. */
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    private static final MistakeLog LOG = new MistakeLog(BlockedHandlerLog.class);
    private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();
    /** A producer checks a full queue several times a second, so an older result means that no server answers. */
    private static final long RECENT_NANOS = Duration.ofSeconds(5).toNanos();

    private final QueueContext context;
    private final ItemProducer producer;
    private final AtomicReference<OptionalLong> warnedNanos = new AtomicReference<>(OptionalLong.empty());

    BlockedHandlerLog(QueueContext context, ItemProducer producer) {
        this.context = context;
        this.producer = producer;
    }

    void warnIfFull(PendingPut put) {
        long now = context.now();
        OptionalLong warned = requireNonNull(warnedNanos.get());
        if ((warned.isEmpty() || now - warned.getAsLong() >= QUIET_NANOS)
                && producer.wasFullSince(now - RECENT_NANOS)
                && warnedNanos.compareAndSet(warned, OptionalLong.of(now))) {
            LOG.warn(
                    "queue-handler-blocked path={} reason=a handler has waited for {} s to put an item into its own queue,"
                            + " which is full. If all handlers wait, the queue is deadlocked. Put follow-up items through"
                            + " a second WorkQueue for this path with maxItems(0) and no maxBytes, or into another queue",
                    context.layout().root(),
                    Duration.ofNanos(now - put.since).toSeconds());
        }
    }

    /** {@return whether the calling thread is handling an item of this queue, even if it has lost the claim} */
    boolean isCalledByOwnHandler() {
        Layout layout = context.layout();
        String claims = (layout.isFlat() ? layout.claims() : layout.items()) + '/';
        return LeaseRunner.activeWork(context.runtime()).current().stream()
                .flatMap(work -> work.paths().stream())
                .anyMatch(path -> path.startsWith(claims));
    }
}
