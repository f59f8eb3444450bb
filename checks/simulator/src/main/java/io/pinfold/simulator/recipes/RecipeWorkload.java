package io.pinfold.simulator.recipes;

/** The programs of one family in a simulation, and their checker. Confined to the simulation thread. */
interface RecipeWorkload {
    /** {@return its programs} */
    ProgramGroup programs();

    /** Starts the programs. */
    default void start() {
        programs().start();
    }

    /** Ends the creation of new work; present work is finished, and sessions stay open. */
    default void calm() {
        programs().calm();
    }

    /**
     * Fails with an {@link AssertionError} if work is unfinished or a znode is left behind, long after {@link #calm}.
     */
    void requireDone();

    /** Ends the programs' threads after the run. */
    default void end() {
        programs().end();
    }

    /** {@return the number of successful operations, so that a test can check that the recipe was used} */
    long successes();

    /** Creates the programs of a simulation. */
    @FunctionalInterface
    interface Maker {
        /**
         * {@return programs that have not started}
         *
         * @param context the environment of the programs
         */
        RecipeWorkload in(WorkloadContext context);
    }
}
