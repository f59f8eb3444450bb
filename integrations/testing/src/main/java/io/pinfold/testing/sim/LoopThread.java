package io.pinfold.testing.sim;

import io.pinfold.client.net.SimulatedThread;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The thread that runs the events of a simulation, and with them the callbacks of its clients. Nothing else happens while a callback
 * waits, so a blocking call in this thread could never return. It fails the simulation instead.
 */
final class LoopThread extends Thread implements SimulatedThread {
    /** A wait with a timeout ends at once. This many of them mean that a callback retries until simulated time passes. */
    private static final int MAX_TIMED_WAITS = 1000;

    private final Programs.Code loop;
    private final Consumer<Throwable> onFailure;
    private int timedWaits;

    LoopThread(Programs.Code loop, Consumer<Throwable> onFailure) {
        super("simulation");
        setDaemon(true);
        this.loop = loop;
        this.onFailure = onFailure;
    }

    void runAndWait() throws InterruptedException {
        start();
        try {
            join();
        } catch (InterruptedException e) {
            interrupt();
            join();
            throw e;
        }
    }

    @Override
    public void run() {
        try {
            loop.run();
        } catch (Throwable e) {
            onFailure.accept(e);
        }
    }

    @Override
    public boolean await(CompletableFuture<?> event, long nanos) {
        if (event.isDone() || nanos <= 0 || (nanos != Long.MAX_VALUE && ++timedWaits < MAX_TIMED_WAITS)) {
            return event.isDone();
        }
        IllegalStateException problem = new IllegalStateException(
                "A callback made a blocking call, which cannot return in simulated time. Use the asynchronous call, or run the"
                        + " callback as a program, with the executor task -> ensemble.start(client, \"name\", task::run)");
        onFailure.accept(problem); // the recipe that called the callback may catch the exception
        throw problem;
    }
}
