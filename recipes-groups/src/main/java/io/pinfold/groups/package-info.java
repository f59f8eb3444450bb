/**
 * Groups of processes, services with their instances, barriers and latches.
 *
 * <h2>Reading the implementation</h2>
 *
 * <dl>
 *   <dt>Groups: begin with {@code Group}
 *   <dd>{@code Joining} creates a {@code Membership}. Services and partitions build on groups.
 *   <dt>Services: begin with {@code ServiceRegistry}
 *   <dd>{@code InstanceJson} and {@code PayloadJson} are Apache Curator's formats. {@code ServicePool} chooses an instance for each
 *       request, by a {@code Strategy}.
 *   <dt>Partitions: begin with {@code Partitioner}
 *   <dd>{@code PartitionShare} decides which resources a member should own, from {@code StableMembers} and by {@code Rendezvous} or
 *       {@code BalancedShares}. A {@code PartitionClaim} acquires and runs one resource.
 *   <dt>Barriers and latches: begin with {@code DistributedBarrier}, the simplest
 *   <dd>{@code CyclicBarrierAttempt} and {@code LatchWait} are the waits of the cyclic barrier and the latch. The barriers share
 *       {@code RetryingCalls} and {@code RepeatableWait}.
 * </dl>
 */
@NullMarked
package io.pinfold.groups;

import org.jspecify.annotations.NullMarked;
