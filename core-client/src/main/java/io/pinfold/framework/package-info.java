/**
 * The building blocks for recipes: leases, contenders, owned znodes, watched trees and ordered callbacks.
 *
 * <p>A lock, a semaphore or an election asks {@link io.pinfold.framework.Contention} for a place in a queue of ephemeral sequential
 * znodes. The state machine {@code Contender} decides each step, and {@code ContenderCalls} sends its requests and passes the replies back.
 * The caller waits in {@link io.pinfold.framework.PendingAcquire}, which hands it the lease.
 */
@NullMarked
package io.pinfold.framework;

import org.jspecify.annotations.NullMarked;
