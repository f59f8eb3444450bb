package io.pinfold.locks;

import io.pinfold.framework.Lease;

/**
 * Permits of a semaphore that are held, lost and released together. Thread-safe.
 *
 * <p>The fencing token is larger than those of all permits granted earlier. It does not order the holders, because
 * several hold permits at the same time. {@link #checkOp()} checks one of the znodes.
 */
public interface Permits extends Lease {
    /** {@return the number of permits} */
    int count();
}
