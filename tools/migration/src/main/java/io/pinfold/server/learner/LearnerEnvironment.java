package io.pinfold.server.learner;

import io.pinfold.server.engine.Engine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What a follower needs from its process: the engine, threads, time, randomness and connections. Its threads wait
 * only here and for connections, so that they also run in simulated time. Thread-safe.
 */
public interface LearnerEnvironment extends Sockets {
    /** Gives the engine an input when its loop comes to it. */
    void inputLater(Consumer<Engine> input);

    /** Runs something on the loop of the engine, and waits for its result. */
    <T> T call(Function<Engine, T> work);

    /** Does something that blocks, but waits for nobody, on a thread of its own. */
    void beside(Runnable task);

    /** Starts a thread. */
    Thread start(String name, Runnable task);

    /** Returns when a thread has ended. An interrupt is kept for later. */
    void join(Thread thread);

    /** Waits for an event. {@return whether it happened in time} */
    boolean await(CompletableFuture<?> event, long nanos) throws InterruptedException;

    /** {@return a thread that runs tasks in order, and ignores them once it is shut down} */
    ExecutorService worker(String name);

    /** {@return the time of a clock that never goes back} */
    long nanoTime();

    /** {@return a number that nobody can foresee} */
    long random();
}
