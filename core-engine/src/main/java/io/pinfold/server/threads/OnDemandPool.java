package io.pinfold.server.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A thread pool that has no threads while it is idle. Thread-safe. */
public final class OnDemandPool implements Executor {
    private final ThreadPoolExecutor pool;

    /** Starts no thread before the first task. */
    public OnDemandPool(int maxThreads, int idleSeconds, ThreadFactory factory) {
        pool = new ThreadPoolExecutor(
                maxThreads, maxThreads, idleSeconds, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
    }

    /** Rejects the task with a {@link ThreadShortageException} if a thread cannot be started. */
    @Override
    public void execute(Runnable task) {
        ThreadShortage.startOrThrow(() -> pool.execute(task));
    }

    /** Rejects further tasks, and ends the threads once the accepted tasks have run. */
    public void shutdown() {
        pool.shutdown();
    }
}
