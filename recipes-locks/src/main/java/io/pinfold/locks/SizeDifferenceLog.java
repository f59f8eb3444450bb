package io.pinfold.locks;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs once for each client that a resized semaphore ignores a configured size. Thread-safe. */
final class SizeDifferenceLog {
    private static final Logger LOG = LoggerFactory.getLogger(DistributedSemaphore.class);
    /** Limits the memory and the log of a client that has a semaphore for each entity. */
    private static final int MAX_REPORTS = 1_000;

    private record Setting(String path, int configured) {}

    private final Set<Setting> reported = ConcurrentHashMap.newKeySet();

    void report(String path, int stored, int configured) {
        if (reported.size() < MAX_REPORTS && reported.add(new Setting(path, configured))) {
            LOG.warn(
                    "semaphore-size-differs path={} stored={} configured={} reason=the semaphore has been resized, so"
                            + " the stored size applies. Call resize to change it",
                    path,
                    stored,
                    configured);
        }
    }
}
