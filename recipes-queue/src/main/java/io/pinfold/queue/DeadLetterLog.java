package io.pinfold.queue;

import io.pinfold.client.ClientRuntime;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the items that a consumer has turned into dead letters. The client's observers get all of them, and the log
 * gets a limited number, because one incompatible producer can cause thousands in a second. Thread-safe.
 */
final class DeadLetterLog {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterLog.class);
    private static final int MAX_LINES_PER_MINUTE = 10;

    private final ClientRuntime runtime;
    private final String queue;
    // Guarded by this.
    private long minuteStartNanos;
    private int linesInMinute;
    private long suppressed;

    DeadLetterLog(ClientRuntime runtime, String queue) {
        this.runtime = runtime;
        this.queue = queue;
    }

    void report(String item, String reason) {
        log(item, reason);
        runtime.observer().deadLettered(queue, item);
    }

    private synchronized void log(String item, String reason) {
        long now = runtime.nanoTime();
        if (linesInMinute == 0 || now - minuteStartNanos >= TimeUnit.MINUTES.toNanos(1)) {
            minuteStartNanos = now;
            linesInMinute = 0;
        }
        if (linesInMinute == MAX_LINES_PER_MINUTE) {
            suppressed++;
            return;
        }
        linesInMinute++;
        LOG.warn(
                "queue-dead-letter path={} item={} suppressed={} reason={}{}",
                queue,
                item,
                suppressed,
                reason.replaceAll("\\s*\\R\\s*", " "),
                linesInMinute == MAX_LINES_PER_MINUTE
                        ? " (further dead letters are not logged for up to a minute)"
                        : "");
        suppressed = 0;
    }
}
