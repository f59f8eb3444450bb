package io.pinfold.locks;

import io.pinfold.framework.ForwardingLease;
import io.pinfold.framework.Lease;

/** Permits as one lease for all their znodes. Thread-safe like the lease. */
final class HeldPermits extends ForwardingLease implements Permits {
    private final int count;

    HeldPermits(Lease lease, int count) {
        super(lease);
        this.count = count;
    }

    @Override
    public int count() {
        return count;
    }
}
