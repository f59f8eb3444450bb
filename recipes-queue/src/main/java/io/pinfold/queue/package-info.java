/** A work queue with exactly-once puts and claims by leases, which also works with Apache Curator's queues. */
@NullMarked
package io.pinfold.queue;

import org.jspecify.annotations.NullMarked;
