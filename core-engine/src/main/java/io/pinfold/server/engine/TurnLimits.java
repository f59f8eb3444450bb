package io.pinfold.server.engine;

/**
 * How much work of one kind a turn may do. A leader sends nothing until its turn ends, and its followers take a long silence for its
 * failure. Only tests use other limits than the {@link #DEFAULT}. Immutable.
 *
 * @param ephemerals the ephemeral znodes that one transaction deletes when their session ends
 * @param sessions the sessions that one turn checks for their expiry
 * @param events the events after which further transactions wait for the next turn
 * @param eventsPerConnection raises that limit to this many for each connection that the turn sends to, because one send costs as much as
 *     dozens of events
 */
public record TurnLimits(int ephemerals, int sessions, int events, int eventsPerConnection) {
    /** Each of these takes about ten milliseconds or less. */
    public static final TurnLimits DEFAULT = new TurnLimits(2_000, 1_000, 100_000, 100);
}
