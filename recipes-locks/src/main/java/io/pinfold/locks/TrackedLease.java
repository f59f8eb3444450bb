package io.pinfold.locks;

import io.pinfold.framework.ForwardingLease;
import io.pinfold.framework.Lease;
import io.pinfold.framework.SharedFuture;
import io.pinfold.mistakes.LeaseTracker;
import io.pinfold.mistakes.LeaseTracker.Caller;
import java.lang.ref.Reference;
import java.util.concurrent.CompletableFuture;

/**
 * A lease to which only the application refers, so that the garbage collector finds out if it is forgotten. The recipe's timers and
 * watches refer to the lease inside it. Thread-safe.
 */
final class TrackedLease extends ForwardingLease {
    private final LeaseTracker.Entry entry;

    TrackedLease(Lease lease, LeaseTracker tracker, String path, Caller caller) {
        super(lease);
        LeaseTracker.Entry tracked = tracker.held(this, path, caller);
        this.entry = tracked;
        SharedFuture.beforeCallers(lease.lost(), why -> tracked.end()); // must not refer to this object
    }

    @Override
    public void close() {
        entry.end();
        Reference.reachabilityFence(this);
        super.close();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        close();
        return super.closeAsync();
    }
}
