package io.pinfold.client;

import io.pinfold.internal.core.LogThrottle;
import io.pinfold.internal.shutdown.Shutdown;
import io.pinfold.mistakes.MistakeLog;
import java.time.Duration;
import java.util.List;

/**
 * Logs the callbacks of a client that do not return. Nothing can be taken from such code, because it may still act.
 * Confined to the client's loop.
 */
final class BlockedCallbackLog {
    private static final MistakeLog LOG = new MistakeLog(PinfoldClient.class);
    /** A watcher or a future's stage that waits for a later one, as with {@code allOf(...)}, is reported this early. */
    private static final Duration MAX_DELAY_OF_OTHERS = Duration.ofSeconds(4);

    private final String client;
    private final DefaultClientRuntime runtime;
    private final Shutdown shutdown;
    private final SerialCallbackExecutor ordered;
    /** Reading the stacks and leases of thousands of blocked threads would keep the loop from sending heartbeats. */
    private final LogThrottle throttle;

    /** Creates the log; {@code ordered} runs the client's watchers and completes its futures. */
    BlockedCallbackLog(String client, DefaultClientRuntime runtime, Shutdown shutdown, SerialCallbackExecutor ordered) {
        this.client = client;
        this.runtime = runtime;
        this.shutdown = shutdown;
        this.ordered = ordered;
        this.throttle = new LogThrottle(runtime::nanoTime);
    }

    /** Looks for blocked callbacks; to be called every few seconds. */
    void check() {
        long now = runtime.nanoTime();
        Thread delaying = ordered.blocked(now, MAX_DELAY_OF_OTHERS.toNanos());
        runtime.callbackExecutor()
                .findBlocked(
                        now,
                        delaying,
                        thread -> throttle.log((suppressed, isLast) -> {
                            if (thread.equals(delaying)) {
                                logDelaying(thread);
                            } else {
                                logOverdue(thread, suppressed);
                            }
                        }));
    }

    private void logDelaying(Thread thread) {
        LOG.warn(
                "callback-blocked client={} reason=a callback is blocking all later ones, perhaps because it"
                        + " waits for one of them. Move slow work to your own thread",
                client,
                stackOf(thread));
    }

    private void logOverdue(Thread thread, long suppressed) {
        List<String> leases = shutdown.leasesOf(thread);
        LOG.warn(
                "callback-blocked client={} lease={} suppressed={} reason=a callback has not returned for {} s. Its"
                        + " recipe may be waiting for it, and keeps its leases. Move slow work to your own thread",
                client,
                leases.isEmpty() ? "none" : String.join(",", leases),
                suppressed,
                WatchedExecutor.MAX_TASK_TIME.toSeconds(),
                stackOf(thread));
    }

    private static Throwable stackOf(Thread blocked) {
        Throwable where = new Throwable("The callback is blocked here");
        where.setStackTrace(blocked.getStackTrace());
        return where;
    }
}
