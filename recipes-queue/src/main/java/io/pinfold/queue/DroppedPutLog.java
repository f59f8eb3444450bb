package io.pinfold.queue;

import io.pinfold.ClientClosedException;
import io.pinfold.PinfoldException;
import io.pinfold.internal.core.LogThrottle;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of asynchronous puts that closing has dropped, because a program that is ending rarely reads their futures. Thread-safe. */
final class DroppedPutLog {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedPutLog.class);

    private final String queue;
    /** A program that continues to put after closing causes a failure for each item. */
    private final LogThrottle throttle;

    DroppedPutLog(QueueContext context) {
        this.queue = context.layout().root();
        this.throttle = new LogThrottle(context::now);
    }

    /** These puts are about to fail together. */
    void report(List<PendingPut> puts, PinfoldException cause) {
        int items = puts.stream()
                .filter(put -> put.isAsync && !put.isAcceptedMove())
                .mapToInt(PendingPut::size)
                .sum();
        if (items > 0 && cause instanceof ClientClosedException) {
            throttle.log((suppressed, isLast) -> LOG.warn(
                    "queue-puts-dropped path={} items={} reason=the queue or its client was closed, and they could not"
                            + " be sent: the queue was full, no server answered in time, or they came too late",
                    queue,
                    items));
        }
    }
}
