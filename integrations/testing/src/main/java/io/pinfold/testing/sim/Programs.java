package io.pinfold.testing.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The programs of a simulation. Either one of them or the simulation itself runs at a time. Handed from thread to
 * thread with the turn; other threads only read {@code turnOf}, {@code over} and {@code failure}.
 */
public final class Programs {
    /** What a program does. */
    @FunctionalInterface
    public interface Code {
        /**
         * Runs until the program ends.
         *
         * @throws Exception fails the simulation
         */
        void run() throws Exception;
    }

    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);
    private static final long STEP_NANOS = 1_000_000_000;

    private final SimCluster cluster;
    private final List<ProgramThread> threads = new ArrayList<>();
    private volatile Thread turnOf = Thread.currentThread();
    private volatile boolean over;
    private volatile @Nullable Throwable failure;
    /** Until when the simulation may go on in the thread of a program that waits; negative for not at all. */
    private long drivenUntilNanos = -1;
    /** Why the simulation cannot go on. */
    private @Nullable Throwable violation;
    /** The program whose turn it is, while the thread still has to finish something that got its turn from it. */
    private @Nullable ProgramThread next;

    /**
     * Creates no program yet.
     *
     * @param cluster the simulation
     */
    public Programs(SimCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Runs a program from beginning to end, and the simulation meanwhile. Blocks.
     *
     * @param name the name of its thread
     * @param body the program
     * @throws Exception if a program failed
     */
    public void run(String name, Code body) throws Exception {
        failure = null;
        try {
            new LoopThread(() -> loop(name, body), problem -> failure = failure == null ? problem : failure)
                    .runAndWait();
        } finally {
            turnOf = Thread.currentThread();
        }
        rethrow(failure);
    }

    private void loop(String name, Code body) throws InterruptedException {
        turnOf = Thread.currentThread();
        ProgramThread main = begin(name, task -> cluster.after(0, task), body);
        long waitsSince = cluster.nowNanos();
        while (!main.isOver() && failure == null) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            cluster.step(cluster.nowNanos() + STEP_NANOS);
            if (!main.isWaitingForEver()) {
                waitsSince = cluster.nowNanos();
            } else if (cluster.nowNanos() - waitsSince > LONGEST_WAIT.toNanos()) {
                throw waitsInVain(main);
            }
        }
    }

    private static AssertionError waitsInVain(ProgramThread main) {
        AssertionError error =
                new AssertionError(main.getName() + " got no answer within " + LONGEST_WAIT + " of simulated time");
        error.setStackTrace(main.getStackTrace());
        return error;
    }

    private static void rethrow(@Nullable Throwable failure) throws Exception {
        if (failure instanceof Error error) {
            throw error;
        } else if (failure instanceof Exception exception) {
            throw exception;
        }
    }

    /**
     * Starts a program whose turns run in a process.
     *
     * @param name the name of its thread
     * @param process runs the turns; may drop or delay them
     * @param body the program
     */
    public ProgramThread begin(String name, Consumer<Runnable> process, Code body) {
        ProgramThread thread = new ProgramThread(name, this, process, body);
        threads.add(thread);
        thread.begin();
        return thread;
    }

    /**
     * Runs the simulation up to a time. It goes on in the thread of a program that waits, because changing threads takes longer than
     * most events. So whatever gives a program its turn must do nothing after that.
     *
     * @param untilNanos the time
     */
    public void runUntil(long untilNanos) {
        drivenUntilNanos = untilNanos;
        while (cluster.step(untilNanos)) {
            requireNoFailure();
        }
    }

    /** Runs the simulation while a program waits. {@return whether it is the program's turn; if not, that comes later} */
    boolean drive(ProgramThread waiting) {
        try {
            while (next == null && failure == null && violation == null && cluster.step(drivenUntilNanos)) {
                // this was an event
            }
        } catch (RuntimeException | AssertionError e) { // for the thread that began the simulation
            violation = e;
        }
        boolean isItsTurn = next == waiting && violation == null;
        if (isItsTurn) {
            next = null;
        }
        return isItsTurn;
    }

    /** It is the turn of a program whose thread runs the simulation, or waits for one that does. */
    void giveBackTo(ProgramThread program) {
        next = program;
    }

    /** Ends all programs that still wait. Blocks until they have ended. */
    public void end() {
        over = true;
        try {
            for (ProgramThread thread : threads) {
                thread.unwind();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.clear();
    }

    /** Throws an exception if a program failed. */
    void requireNoFailure() {
        if (failure != null) {
            throw new IllegalStateException("A program of the simulation failed", failure);
        }
    }

    // ---- turns ----

    boolean areOver() {
        return over;
    }

    boolean isTurnOfCaller() {
        if (Thread.currentThread() == turnOf) {
            return true;
        }
        if (!over) {
            failure = new IllegalStateException(
                    "The thread " + Thread.currentThread().getName()
                            + " does not belong to the simulation and must not use its clients. Start it with"
                            + " SimulatedEnsemble.start()");
        }
        return false;
    }

    /** Throws an exception if the calling thread does not belong to the simulation. */
    public void requireTurn() {
        if (!isTurnOfCaller()) {
            throw new IllegalStateException(
                    "The thread does not belong to this simulation, or the simulation has ended");
        }
    }

    void later(long nanos, Runnable task) {
        requireTurn();
        cluster.after(nanos, task);
    }

    void handTo(ProgramThread thread) {
        turnOf = thread;
    }

    void takeBack(ProgramThread thread) {
        turnOf = Thread.currentThread();
        Throwable problem = thread.failure();
        if (thread.isOver()) {
            threads.remove(thread); // a long simulation has many
            failure = failure == null ? problem : failure;
        }
        if (violation instanceof RuntimeException e) {
            throw e;
        } else if (violation instanceof Error e) {
            throw e;
        }
    }
}
