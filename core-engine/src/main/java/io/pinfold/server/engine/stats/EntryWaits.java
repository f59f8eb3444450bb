package io.pinfold.server.engine.stats;

import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/** Measures how long batches of log entries wait, for the disk or for a quorum. Confined to the node loop. */
public final class EntryWaits {
    private record Batch(long lastZxid, long sinceNanos) {}

    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();

    /** Creates an empty queue. */
    public EntryWaits() {}

    /** The entries up to a zxid begin to wait. */
    public void begin(long lastZxid, long nowNanos) {
        waiting.add(new Batch(lastZxid, nowNanos));
    }

    /** The entries up to a zxid wait no longer. Reports the duration for each complete batch. */
    public void end(long zxid, long atNanos, LongConsumer waited) {
        while (!waiting.isEmpty() && waiting.element().lastZxid() <= zxid) {
            waited.accept(atNanos - waiting.remove().sinceNanos());
        }
    }

    /** Forgets all batches, because other entries may get their zxids. */
    public void clear() {
        waiting.clear();
    }
}
