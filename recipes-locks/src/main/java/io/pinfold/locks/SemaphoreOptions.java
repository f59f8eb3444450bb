package io.pinfold.locks;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import java.util.List;

/**
 * The paths and options of a semaphore, in Apache Curator's layout. Immutable.
 *
 * <pre>
 * /limits/reports                       data "8": the size; after a change "12 8", the present and the first size
 * ├── locks                             container
 * │   ├── _c_9f0e…-lock-0000000104        the head of the queue, which counts the permits and waits until enough are free
 * │   └── _c_5a7d…-one-lock-0000000105    a waiter for a single permit
 * └── leases                            container
 *     ├── _c_c1b8…-lease-0000000231       ephemeral; one for each permit that is given out
 *     └── _c_c1b8…-lease-0000000232       permits that were taken together have the same name
 * </pre>
 */
record SemaphoreOptions(String path, SemaphoreSize size, byte[] owner, List<Acl> acl) {
    static final PlaceNames QUEUE_NAMES = new PlaceNames("lock-");
    /** The waiters for a single permit. For all other readers, including Curator, they are among the {@link #QUEUE_NAMES}. */
    static final PlaceNames SINGLE_NAMES = new PlaceNames("one-lock-");

    static final PlaceNames LEASE_NAMES = new PlaceNames("lease-");

    /** {@return the directory of the waiters} */
    String locks() {
        return ZnodePath.child(path, "locks");
    }

    /** {@return the directory of the granted permits} */
    String leases() {
        return ZnodePath.child(path, "leases");
    }

    PlaceTerms queue() {
        return queue(QUEUE_NAMES);
    }

    PlaceTerms queueForSinglePermit(SinglePermitRanking ranking) {
        return queue(SINGLE_NAMES).withRanking(ranking);
    }

    private PlaceTerms queue(PlaceNames names) {
        return PlaceTerms.exclusive(locks(), names).withData(owner).withAcl(acl).unobserved();
    }
}
