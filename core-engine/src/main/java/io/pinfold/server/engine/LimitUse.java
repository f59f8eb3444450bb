package io.pinfold.server.engine;

import io.pinfold.server.tree.Limit;

/**
 * How close a member is to one limit, and how often it has rejected a request or a client there. Immutable.
 *
 * <p>The estimate of a failover fails if this member's share of the failed member's connections and watches would not
 * fit, assuming that it gets the clients with the most watches. It also fails if all watches of the failed member would
 * take all the memory that the data leaves free, so that writes that grow the data would be rejected.
 *
 * @param used the current amount; 0 for a limit that applies to each request, connection or path
 * @param maximum the limit; 0 in the same case
 * @param survivesFailover whether the clients of a failed member would still fit, if that member has the same load
 * @param rejections the number of rejections since the start; only the leader rejects writes
 * @param lastRejectionNanos the time of the last rejection on the engine's clock, if there was one
 */
public record LimitUse(
        Limit limit, long used, long maximum, boolean survivesFailover, long rejections, long lastRejectionNanos) {}
