package io.pinfold.runner;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** An executor of a client whose timing a test controls. Thread-safe. */
final class CallbackGate implements Executor {
    private final Executor threads;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    private volatile boolean isClosed;
    private volatile boolean outrunsLeaseThreads;

    CallbackGate(Executor threads) {
        this.threads = threads;
    }

    static boolean isLeaseThread(Thread thread) {
        return thread.getName().startsWith("pinfold-client-lease");
    }

    /** From now on, tasks wait as if they were behind an endless backlog. */
    void close() {
        isClosed = true;
    }

    void open() {
        isClosed = false;
        for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
            start(task);
        }
    }

    /** From now on, a task that a lease thread submits ends first. That thread then runs any stage that it attaches to the task. */
    void outrunLeaseThreads() {
        outrunsLeaseThreads = true;
    }

    boolean isIdle() {
        return unfinished.get() == 0;
    }

    @Override
    public void execute(Runnable task) {
        if (isClosed) {
            waiting.add(task);
            if (!isClosed) {
                open();
            }
        } else if (outrunsLeaseThreads && isLeaseThread(Thread.currentThread())) {
            CompletableFuture.runAsync(task, threads).join();
        } else {
            start(task);
        }
    }

    private void start(Runnable task) {
        unfinished.incrementAndGet();
        threads.execute(() -> {
            try {
                task.run();
            } finally {
                unfinished.decrementAndGet();
            }
        });
    }
}
