package io.pinfold.simulator;

import io.pinfold.testing.sim.SimContext;

/** Programs that use the simulated ensemble. Confined to the simulation thread. */
public interface Workload {
    /** Starts the programs. */
    void start();

    /** Ends the creation of new requests; sessions stay open. */
    void calm();

    /** Fails with an {@link AssertionError} if work is unfinished long after {@link #calm}. */
    void requireDone();

    /** Ends the programs' threads after the run, also if it has failed. */
    default void end() {}

    /** Creates the programs of a simulation. */
    @FunctionalInterface
    interface Maker {
        /**
         * {@return programs that have not started}
         *
         * @param context the simulation
         */
        Workload in(SimContext context);
    }
}
