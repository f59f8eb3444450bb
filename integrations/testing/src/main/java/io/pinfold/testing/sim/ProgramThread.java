package io.pinfold.testing.sim;

import io.pinfold.client.net.SimulatedThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a program in a simulation. Only one thread runs at a time; while a program waits, the simulation
 * continues. Its fields are handed over together with the turn.
 */
public final class ProgramThread extends Thread implements SimulatedThread {
    private static final int STUCK_AFTER_SECONDS = 60;

    /** Ends a program that is still waiting at the end of the simulation. */
    private static final class WorldEnded extends Error {
        private static final long serialVersionUID = 1L;

        WorldEnded() {
            super("The simulation is over");
        }
    }

    private final Programs programs;
    private final Consumer<Runnable> process;
    private final Programs.Code body;
    private final Semaphore turn = new Semaphore(0);
    private final Semaphore back = new Semaphore(0);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private @Nullable Throwable failure;
    private boolean over;
    private boolean waiting;
    private boolean waitingForEver;
    private long waits;
    private boolean isInterruptedLater;
    /** Whether the simulation goes on in this thread, or in one that got its turn from this thread. */
    private volatile boolean isDriving;

    /**
     * Creates a thread that has not started.
     *
     * @param name the thread's name
     * @param programs all programs of the simulation
     * @param process runs its turns; may drop or delay them
     * @param body the program's code
     */
    ProgramThread(String name, Programs programs, Consumer<Runnable> process, Programs.Code body) {
        super(name);
        setDaemon(true);
        this.programs = programs;
        this.process = process;
        this.body = body;
    }

    // ---- called by the simulation ----

    /** Schedules the first turn. */
    void begin() {
        start();
        process.accept(this::takeTurn);
    }

    /** {@return completes when the program has ended} */
    public CompletableFuture<Boolean> ended() {
        return ended;
    }

    boolean isOver() {
        return over;
    }

    boolean isWaitingForEver() {
        return waiting && waitingForEver;
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    /** Lets the thread run until it waits or ends. */
    private void takeTurn() {
        if (over) {
            return;
        }
        if (isDriving) {
            programs.giveBackTo(this);
            return;
        }
        programs.handTo(this);
        turn.release();
        try {
            for (int stuck = 0;
                    !back.tryAcquire(1, TimeUnit.SECONDS);
                    stuck = isDriving || getState() == State.RUNNABLE ? 0 : stuck + 1) {
                if (stuck >= STUCK_AFTER_SECONDS) {
                    throw stuck();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while " + getName() + " had its turn", e);
        }
        programs.takeBack(this);
    }

    private IllegalStateException stuck() {
        Throwable where = new Throwable("here");
        where.setStackTrace(getStackTrace());
        return new IllegalStateException(
                getName() + " waits for an event outside the simulation, so simulated time cannot advance."
                        + " Use the methods of SimulatedEnsemble to wait",
                where);
    }

    /** The simulation has ended: ends the program. */
    void unwind() throws InterruptedException {
        turn.release();
        join(TimeUnit.SECONDS.toMillis(5));
    }

    // ---- called by the thread itself ----

    @Override
    public void run() {
        turn.acquireUninterruptibly();
        try {
            if (!programs.areOver()) {
                body.run();
            }
        } catch (WorldEnded e) {
            // the simulation has ended, so no result is needed
        } catch (Throwable e) { // code of the test may throw anything
            failure = e;
        }
        over = true;
        if (!programs.areOver()) {
            ended.complete(true);
        }
        back.release();
    }

    @Override
    public boolean await(CompletableFuture<?> event, long nanos) throws InterruptedException {
        requireWorld();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (event.isDone() || nanos <= 0) {
            return event.isDone();
        }
        long wait = ++waits;
        waiting = true;
        waitingForEver = nanos == Long.MAX_VALUE;
        event.whenComplete((result, problem) -> wake(wait));
        if (!waitingForEver) {
            programs.later(nanos, () -> wake(wait));
        }
        isDriving = true;
        boolean isMyTurn = programs.drive(this);
        isDriving = false;
        if (!isMyTurn) {
            back.release();
            turn.acquireUninterruptibly();
        }
        requireWorld();
        if (Thread.interrupted() || isInterruptedLater) {
            isInterruptedLater = false;
            throw new InterruptedException();
        }
        return event.isDone();
    }

    private void requireWorld() {
        if (programs.areOver()) {
            throw new WorldEnded();
        }
    }

    private void wake(long wait) {
        if (programs.isTurnOfCaller() && waiting && wait == waits) {
            waiting = false;
            process.accept(this::takeTurn);
        }
    }

    /** Called by another program, or by the simulation. */
    @Override
    public void interrupt() {
        if (isDriving) {
            isInterruptedLater = true; // the simulation must not notice
        } else {
            super.interrupt();
        }
        wake(waits);
    }
}
