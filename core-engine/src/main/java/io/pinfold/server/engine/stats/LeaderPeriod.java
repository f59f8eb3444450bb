package io.pinfold.server.engine.stats;

import io.pinfold.server.consensus.ReplicaStatus.Succession;

/**
 * A period with one leader, or without any, as this member knows it. Immutable.
 *
 * @param sinceNanos since when, on the engine's clock
 * @param leader the member; 0 while there is no leader
 * @param epoch the epoch
 * @param reason why there is no leader; empty if there is one
 * @param succession how the leader was elected
 */
public record LeaderPeriod(long sinceNanos, int leader, long epoch, String reason, Succession succession) {}
