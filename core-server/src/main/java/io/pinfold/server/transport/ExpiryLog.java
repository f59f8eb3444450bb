package io.pinfold.server.transport;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the sessions that expire. Of a mass expiry, it logs only the first ones and the number of the others. Sessions with ephemeral
 * znodes have an allowance of their own, because their end is what moves a lock. Confined to the node loop.
 */
final class ExpiryLog {
    static final int LINES_PER_PERIOD = 20;
    static final long PERIOD_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(ExpiryLog.class);

    private final Consumer<Runnable> afterPeriod;
    private int withEphemerals;
    private int withoutEphemerals;

    /** @param afterPeriod runs a task on the node loop after {@link #PERIOD_SECONDS} */
    ExpiryLog(Consumer<Runnable> afterPeriod) {
        this.afterPeriod = afterPeriod;
    }

    void expired(long sessionId, long timeoutMillis, int ephemerals, String firstPath) {
        if (withEphemerals + withoutEphemerals == 0) {
            afterPeriod.accept(this::endPeriod);
        }
        int count = ephemerals > 0 ? ++withEphemerals : ++withoutEphemerals;
        if (count <= LINES_PER_PERIOD) {
            LOG.info(
                    "session-timed-out session=0x{} timeout={} ephemerals={} first={}",
                    Long.toHexString(sessionId),
                    timeoutMillis,
                    ephemerals,
                    ephemerals > 0 ? firstPath : "none");
        }
    }

    private void endPeriod() {
        int omitted =
                Math.max(0, withEphemerals - LINES_PER_PERIOD) + Math.max(0, withoutEphemerals - LINES_PER_PERIOD);
        withEphemerals = 0;
        withoutEphemerals = 0;
        if (omitted > 0) {
            LOG.warn("many-sessions-timed-out unlisted={} seconds={}", omitted, PERIOD_SECONDS);
        }
    }
}
