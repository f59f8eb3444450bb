package io.pinfold.internal;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.PinfoldClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why the leases of one client are lost, at a limited rate, because they are usually all lost at once. Stateless. */
public final class LostLeaseLog {
    /** The reason if a lease has a time limit of its own. */
    public static final String HELD_TOO_LONG = "it was held for longer than its time limit";

    private static final Logger LOG = LoggerFactory.getLogger(PinfoldClient.class);

    private LostLeaseLog() {}

    /**
     * Logs the loss of a lease.
     *
     * @param runtime the runtime of the holder's client
     * @param path the lease's znode
     * @param fencingToken the lease's token
     * @param reason the reason, as the end of a sentence
     */
    public static void report(ClientRuntime runtime, String path, long fencingToken, String reason) {
        Internals.of(runtime)
                .throttle("lease-lost")
                .log((suppressed, isLast) -> LOG.warn(
                        "lease-lost path={} token={} suppressed={} reason={}{}",
                        path,
                        fencingToken,
                        suppressed,
                        reason,
                        isLast ? " (further lost leases are not logged for up to a minute)" : ""));
    }
}
