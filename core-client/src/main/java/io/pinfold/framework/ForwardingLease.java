package io.pinfold.framework;

import io.pinfold.Op;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Base class of leases that add behaviour to another lease. Thread-safe like the other one. */
public abstract class ForwardingLease implements Lease {
    private final Lease lease;

    /**
     * Creates a lease that behaves like another one.
     *
     * @param lease gets all calls that the subclass does not override
     */
    protected ForwardingLease(Lease lease) {
        this.lease = lease;
    }

    /** {@return the other lease} */
    protected final Lease inner() {
        return lease;
    }

    @Override
    public long fencingToken() {
        return lease.fencingToken();
    }

    @Override
    public String path() {
        return lease.path();
    }

    @Override
    public LeaseState state() {
        return lease.state();
    }

    @Override
    public Duration remaining() {
        return lease.remaining();
    }

    @Override
    public CompletableFuture<LeaseLost> lost() {
        return lease.lost();
    }

    @Override
    public Op checkOp() {
        return lease.checkOp();
    }

    @Override
    public void close() {
        lease.close();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return lease.closeAsync();
    }

    @Override
    public String toString() {
        return lease.toString();
    }
}
