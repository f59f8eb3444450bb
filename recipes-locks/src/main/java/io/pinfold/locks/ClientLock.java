package io.pinfold.locks;

import io.pinfold.ZnodePath;
import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.PlaceTerms;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What {@link LockedWork} needs to know about one of Pinfold's own locks. Public classes delegate to one instead of
 * implementing this interface, whose methods would become a part of their API.
 *
 * @param <L> the kind of lease
 */
interface ClientLock<L> extends Acquirable<L> {
    /** {@return the runtime of the client whose {@code close()} waits for work under this lock} */
    ClientRuntime runtime();

    /** {@return whether this lock cannot be granted while the lease with this znode is held} */
    boolean isBlockedBy(String lease);

    /**
     * {@return a lease if the calling thread is making a {@link NestedRead}; otherwise empty}
     *
     * @param self this lock with its wrappers
     */
    default Optional<L> acquireIfNested(ClientLock<L> self) throws InterruptedException {
        return Optional.empty();
    }

    /** {@return like {@link #acquireAsync}, for a caller that then blocks until the future is complete} */
    default CompletableFuture<L> acquireForThisThread() {
        return acquireAsync();
    }

    /** {@return whether a lease excludes the contenders with these terms} */
    static boolean excludes(String lease, PlaceTerms terms) {
        if (!ZnodePath.parent(lease).equals(terms.directory())) {
            return false;
        }
        String name = ZnodePath.name(lease);
        String wanted = terms.names().marker();
        String reader = ReadWriteQueue.READERS.marker();
        String writer = ReadWriteQueue.WRITERS.marker();
        return wanted.equals(reader)
                ? name.contains(writer)
                : name.contains(wanted) || wanted.equals(writer) && name.contains(reader);
    }
}
