package io.pinfold.benchmarks;

import java.util.OptionalLong;

/** One operation, as one library performs it on one server, with connected clients. Used by one thread. */
@FunctionalInterface
interface Trial extends AutoCloseable {
    /** Does what must come before {@link #run}, in the same thread. Neither the time limit nor the CPU time includes it. */
    default void setUp(Round round) throws Exception {}

    /** Runs the operation several times, and records the duration of each. */
    void run(Round round) throws Exception;

    /** {@return the bytes of heap that the clients keep after {@link #run}, if the trial measures them} */
    default OptionalLong retainedHeap() {
        return OptionalLong.empty();
    }

    /** Closes the clients. */
    @Override
    default void close() {}

    /** Opens a trial. */
    @FunctionalInterface
    interface Opening {
        /**
         * {@return a trial on a server}
         *
         * @param servers the server's address
         * @param path an unused path
         */
        Trial on(String servers, String path) throws Exception;
    }
}
