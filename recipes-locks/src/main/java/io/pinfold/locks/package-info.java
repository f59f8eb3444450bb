/** Distributed locks, semaphores and periodic jobs, with fencing tokens and reports of lost leases; and rate limiters. */
@NullMarked
package io.pinfold.locks;

import org.jspecify.annotations.NullMarked;
