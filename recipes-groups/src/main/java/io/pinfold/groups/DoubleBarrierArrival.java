package io.pinfold.groups;

import io.pinfold.Stat;
import io.pinfold.client.AsyncClient;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What the metadata of a {@link DistributedDoubleBarrier} prove about a process that has just arrived. They spare all but the
 * last process the listing. They never open the barrier, because its children can include other znodes than processes.
 */
enum DoubleBarrierArrival {
    /** Processes are missing. Each of them counts after its own arrival. */
    EARLY,
    /** The number may be complete, but only with a later arrival, whose process counts. */
    FOLLOWED,
    /** This arrival may have completed the number. */
    MAYBE_LAST;

    /**
     * {@return a future that never fails}
     *
     * @param arrival the zxid that created the process's znode
     */
    static CompletableFuture<DoubleBarrierArrival> read(AsyncClient async, String barrier, int parties, long arrival) {
        return async.exists(barrier, null)
                .exceptionally(_ -> Optional.empty()) // the listing waits through an outage, and reports a refusal
                .thenApply(
                        found -> found.map(stat -> of(stat, parties, arrival)).orElse(MAYBE_LAST));
    }

    private static DoubleBarrierArrival of(Stat barrier, int parties, long arrival) {
        if (barrier.pzxid() < arrival) { // a new session has reached a lagging server
            return MAYBE_LAST;
        }
        if (barrier.numChildren() < parties) {
            return EARLY;
        }
        // If no child was ever deleted, a later change of the children was a creation.
        boolean isFollowed = barrier.pzxid() > arrival && barrier.cversion() == barrier.numChildren();
        return isFollowed && barrier.numChildren() == parties ? FOLLOWED : MAYBE_LAST;
    }
}
