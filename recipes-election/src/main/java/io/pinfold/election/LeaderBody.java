package io.pinfold.election;

import io.pinfold.framework.Failures;

/** The work of a leader. */
@FunctionalInterface
public interface LeaderBody {
    /**
     * Does the work of one term. It is called again for each term, but never twice at the same time. The leader resigns
     * when this method returns.
     *
     * @param leadership the leadership of this term; needs no closing
     * @throws InterruptedException if the thread is interrupted, which happens when the leadership is lost or the
     *     election is closed. The body must then return soon, because the candidate waits for it
     */
    void lead(Leadership leadership) throws InterruptedException;

    /**
     * A body that may throw checked exceptions.
     */
    @FunctionalInterface
    interface Throwing extends LeaderBody {
        /**
         * Like {@link #lead}.
         *
         * @param leadership the leadership of this term
         * @throws Exception if the code fails, with the same effect as an unchecked exception
         */
        void leadOrThrow(Leadership leadership) throws Exception;

        @Override
        default void lead(Leadership leadership) {
            try {
                leadOrThrow(leadership);
            } catch (Exception e) {
                throw Failures.rethrown(e);
            }
        }
    }
}
