package io.pinfold.client.session;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The batches of watches that the latest connection has not set again: those under way, and those that the server
 * refused at its limit of watches. The latter are sent again unchanged, so that the server still reports what the client missed.
 * Confined to the client's loop.
 */
final class WatchRenewals {
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private final ArrayDeque<WatchBatch> sent = new ArrayDeque<>();
    private final ArrayDeque<WatchBatch> refused = new ArrayDeque<>();
    private long retryAtNanos;
    /** The client's latest zxid when it last had all its watches; the events that it missed are newer. */
    private long sinceZxid;

    /**
     * Begins with a new connection. If the last one left batches, its replies say nothing about the events of those.
     *
     * @param lastZxid the latest zxid that the client has seen
     * @return the zxid after which the server must look for missed events
     */
    long begin(long lastZxid) {
        if (sent.isEmpty() && refused.isEmpty()) {
            sinceZxid = lastZxid;
        }
        clear();
        return sinceZxid;
    }

    void sent(WatchBatch batch) {
        sent.add(batch);
    }

    /** {@return the batch to which the next reply belongs, or {@code null} if none is under way} */
    @Nullable
    WatchBatch answered() {
        return sent.poll();
    }

    /** The server refused a batch, because it is at its limit of watches. */
    void retry(WatchBatch batch, long nowNanos) {
        refused.add(batch);
        retryAtNanos = nowNanos + PAUSE_NANOS;
    }

    /** {@return the batches to send again now} */
    List<WatchBatch> takeDue(long nowNanos) {
        if (refused.isEmpty() || nowNanos - retryAtNanos < 0) {
            return List.of();
        }
        List<WatchBatch> due = List.copyOf(refused);
        refused.clear();
        return due;
    }

    /** {@return the time at which batches are sent again, or {@link Heartbeat#NEVER}} */
    long nextDueNanos() {
        return refused.isEmpty() ? Heartbeat.NEVER : retryAtNanos;
    }

    /** Forgets the batches, as when the session has ended, and its one-shot watches with it. */
    void clear() {
        sent.clear();
        refused.clear();
    }
}
