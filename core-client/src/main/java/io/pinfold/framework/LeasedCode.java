package io.pinfold.framework;

import java.util.Optional;

/**
 * Starts users' code that needs a lease. Between the grant and the start, the code may have waited for a thread, and the
 * process may have stood still. So all recipes check the lease here, in the thread that runs the code, right before it
 * begins. Stateless.
 *
 * <p><b>This class is not for applications.</b> It is public only because Pinfold's own recipes use it.
 *
 * @hidden
 */
public final class LeasedCode {
    private LeasedCode() {}

    /**
     * Users' code.
     *
     * @param <T> the type of its result
     * @param <E> the type of its exceptions
     */
    @FunctionalInterface
    public interface Code<T, E extends Exception> {
        /**
         * Runs the code.
         *
         * @return the result
         * @throws E if the code fails
         */
        T call() throws E;
    }

    /**
     * Runs code in the calling thread, unless the lease is over.
     *
     * @param lease the lease that the code needs
     * @param code the user's code
     * @param <T> the type of its result
     * @param <E> the type of its exceptions
     * @return the result; empty if the lease is lost or released, so that the code did not begin
     * @throws E if the code fails
     */
    public static <T, E extends Exception> Optional<T> call(Lease lease, Code<T, E> code) throws E {
        return lease.isOver() ? Optional.empty() : Optional.of(code.call());
    }

    /**
     * Checks a lease right before a future completes with it, which starts the code that depends on the future.
     *
     * @param lease the lease for the code
     * @param <L> the type of the lease
     * @return the same lease
     * @throws io.pinfold.LeaseLostException if the lease is over
     */
    public static <L extends Lease> L checked(L lease) {
        lease.ensureHeld();
        return lease;
    }
}
