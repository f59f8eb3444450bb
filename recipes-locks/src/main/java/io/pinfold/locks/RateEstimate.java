package io.pinfold.locks;

import io.pinfold.locks.format.RateLog;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows of one name: the latest log that it has seen, and the leader's time. It decides only when the
 * client writes or refuses, never what is granted. Other clients can only add permits, so an old log never makes a
 * caller wait for too long. Local times are milliseconds of the client's monotonic clock. Immutable.
 *
 * @param path the znode of the log
 * @param version the version of that znode
 * @param log its content
 * @param clock null until the client has written, because a read does not show how old the log is
 * @param jitter how long this client leaves scarce permits to others, so that the fastest does not get them all
 */
record RateEstimate(
        String path, int version, RateLog log, @Nullable LeaderClock clock, long jitter) {
    /** The times of both clocks are rounded down to milliseconds. */
    private static final long ROUNDING_MILLIS = 2;

    /**
     * The leader's clock, as the client's last write has shown it.
     *
     * @param sentAt the local time at which that write was sent
     * @param offset the leader's time minus the local time; too large by the time that the write took to arrive
     */
    record LeaderClock(long sentAt, long offset) {
        /** {@return this clock, set forward if the leader has been seen at a later time than the estimated one} */
        LeaderClock notBefore(long leaderTime, long now) {
            return new LeaderClock(sentAt, Math.max(offset, leaderTime - now));
        }
    }

    /** {@return a lower bound of the time until any client can get the permits} */
    long minMillisUntilFree(int permits, int limit, long now) {
        return millisUntilFree(permits, limit, now + ROUNDING_MILLIS);
    }

    /** {@return the estimated time until the permits are free; zero if only a write can tell} */
    long millisUntilFree(int permits, int limit, long now) {
        long afterWrite = log.millisUntilFree(permits, limit);
        return clock == null || afterWrite == 0 ? 0 : Math.max(0, log.time() + afterWrite - clock.offset() - now);
    }
}
