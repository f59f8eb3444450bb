package io.pinfold.simulator.load;

/** Participants that use a recipe for as long as the simulation runs, and report their waits to its {@link Progress}. */
@FunctionalInterface
interface Load {
    /**
     * Starts the participants.
     *
     * @param size the number of participants, or whatever else grows in this load
     */
    void start(LoadRun run, int size) throws Exception;
}
