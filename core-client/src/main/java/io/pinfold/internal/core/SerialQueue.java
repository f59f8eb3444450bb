package io.pinfold.internal.core;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs tasks one at a time and in order, on the threads of another executor. Thread-safe: the thread that raises
 * {@code pending} from zero has the tasks run until it is zero again.
 *
 * <p>An {@link OutOfMemoryError} may cost a task, but the queue continues, at the latest when the next one is submitted.
 */
public final class SerialQueue implements Executor {
    private final Executor executor;
    private final int tasksPerTurn;
    private final Consumer<Runnable> runner;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();
    /** Whether a turn waits for a thread. It runs only once, even if it was submitted to the executor twice. */
    private final AtomicBoolean isTurnDue = new AtomicBoolean();
    /** Whether the executor has thrown an error, so that it may or may not run the turn. */
    private volatile boolean mayHaveLostTurn;
    /** The number of tasks that turns have finished. Only the running turn writes it. */
    private volatile long finished;

    /** What the queue submits to its executor. It runs several tasks. */
    public final class Turn implements Runnable {
        private Turn() {}

        /** {@return a number that grows with each task that returns} */
        public long finishedTasks() {
            return finished;
        }

        @Override
        public void run() {
            if (isTurnDue.getAndSet(false) && runTurn()) {
                beginTurn();
            }
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param executor provides the threads; if it has been shut down, the tasks run in the submitting thread
     * @param tasksPerTurn the number of tasks after which a thread returns to the executor, which may have other work
     * @param runner runs one task; must not throw
     */
    public SerialQueue(Executor executor, int tasksPerTurn, Consumer<Runnable> runner) {
        this.executor = executor;
        this.tasksPerTurn = tasksPerTurn;
        this.runner = runner;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (pending.getAndIncrement() == 0) {
            beginTurn();
        } else if (mayHaveLostTurn) {
            mayHaveLostTurn = false;
            submitTurn();
        }
    }

    /**
     * Runs a task in the calling thread if the queue is idle, and otherwise queues it.
     *
     * @param task the task
     */
    public void executeInline(Runnable task) {
        if (pending.compareAndSet(0, 1)) {
            run(task);
            if (pending.decrementAndGet() != 0) {
                beginTurn();
            }
        } else {
            execute(task);
        }
    }

    /** {@return whether a task is waiting to start} */
    public boolean hasWaitingTasks() {
        return !tasks.isEmpty();
    }

    /** {@return whether a turn is due, and no thread has begun it} */
    public boolean isWaitingForThread() {
        return isTurnDue.get();
    }

    private void run(Runnable task) {
        try {
            runner.accept(task);
        } catch (OutOfMemoryError e) {
            // The runner had no memory to log the failure, and later tasks must still run.
        }
    }

    private void beginTurn() {
        isTurnDue.set(true);
        submitTurn();
    }

    private void submitTurn() {
        try {
            executor.execute(new Turn());
        } catch (OutOfMemoryError e) {
            mayHaveLostTurn = true;
            throw e;
        } catch (RejectedExecutionException shutDown) {
            boolean hasMore = isTurnDue.getAndSet(false);
            while (hasMore) {
                hasMore = runTurn();
            }
        }
    }

    /** Returns whether tasks are left. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // turns never overlap
    private boolean runTurn() {
        boolean interrupted = Thread.interrupted(); // meant for the owner of the thread, not for a task
        boolean hasMore = true;
        for (int done = 0; hasMore && done < tasksPerTurn; done++) {
            run(tasks.remove());
            finished = finished + 1;
            interrupted |= Thread.interrupted(); // the next task may belong to another caller
            hasMore = pending.decrementAndGet() != 0;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return hasMore;
    }
}
