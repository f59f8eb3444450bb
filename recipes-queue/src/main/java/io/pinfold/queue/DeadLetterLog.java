package io.pinfold.queue;

import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.core.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the items that a consumer has turned into dead letters. The client's observers get all of them, and the log
 * gets a limited number, because one incompatible producer can cause thousands in a second. Thread-safe.
 *
 * <p>A {@link WorkQueue} logs at most ten dead letters per minute, and its next line has the number of the omitted ones
 * as {@code suppressed}.
 */
final class DeadLetterLog {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterLog.class);

    private final ClientRuntime runtime;
    private final String queue;
    private final LogThrottle throttle;
    private final LogThrottle droppedReasons;

    DeadLetterLog(ClientRuntime runtime, String queue) {
        this.runtime = runtime;
        this.queue = queue;
        this.throttle = new LogThrottle(runtime::nanoTime);
        this.droppedReasons = new LogThrottle(runtime::nanoTime);
    }

    void report(String item, @Nullable String key, String reason) {
        throttle.log((suppressed, isLast) -> LOG.warn(
                "queue-dead-letter path={} item={}{} suppressed={} reason={}{}",
                queue,
                item,
                LoggedKey.field(key),
                suppressed,
                reason.replaceAll("\\s*\\R\\s*", " "),
                isLast ? " (further dead letters are not logged for up to a minute)" : ""));
        runtime.observer().deadLettered(queue, item);
    }

    void reasonDropped(String item) {
        droppedReasons.log((suppressed, isLast) -> LOG.warn(
                "queue-reason-not-stored path={} item={} suppressed={} reason=the server is at its data limit, so the"
                        + " item becomes a dead letter without its reason",
                queue,
                item,
                suppressed));
    }
}
