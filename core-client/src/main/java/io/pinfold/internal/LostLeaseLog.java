package io.pinfold.framework;

import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why the leases of one client are lost, at a limited rate, because they are usually all lost at once. Thread-safe. */
final class LostLeaseLog {
    private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

    private final LogThrottle throttle;

    private LostLeaseLog(ClientRuntime runtime) {
        this.throttle = new LogThrottle(runtime::nanoTime);
    }

    /** Closing the client is the application's own decision, and is not logged. */
    static void report(ClientRuntime runtime, LeaseLost loss) {
        String reason = switch (loss.reason()) {
            case TIME_RAN_OUT -> "no server confirmed its session in time";
            case SESSION_EXPIRED -> "its session expired";
            case NODE_DELETED -> "its znode was deleted";
            case CLIENT_CLOSED -> null;
        };
        if (reason != null) {
            runtime.shared(LostLeaseLog.class, () -> new LostLeaseLog(runtime)).log(loss, reason);
        }
    }

    private void log(LeaseLost loss, String reason) {
        throttle.log((suppressed, isLast) -> LOG.warn(
                "lease-lost path={} token={} suppressed={} reason={}{}",
                loss.path(),
                loss.fencingToken(),
                suppressed,
                reason,
                isLast ? " (further lost leases are not logged for up to a minute)" : ""));
    }
}
