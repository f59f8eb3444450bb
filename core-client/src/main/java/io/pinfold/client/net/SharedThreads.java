package io.pinfold.client.net;

import io.netty.channel.EventLoopGroup;
import io.pinfold.netty.EventLoops;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The threads that all clients of a JVM share: one loop, started for the first client and stopped with the last one, and
 * threads for callbacks and workers. All are daemons. Thread-safe by a lock.
 */
final class SharedThreads {
    private static final SharedThreads OF_THIS_JVM = new SharedThreads();

    private final ReentrantLock lock = new ReentrantLock();
    private final CallbackThreads callbacks = new CallbackThreads();
    private final Executor workers = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            CallbackThreads.IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DaemonThreads("pinfold-client-worker"));

    /** Guarded by the lock. */
    private @Nullable EventLoopGroup loop;
    /** Guarded by the lock. */
    private int users;

    private SharedThreads() {}

    static SharedThreads ofThisJvm() {
        return OF_THIS_JVM;
    }

    /** {@return the loop; call {@link #release} once for each call of this method} */
    EventLoopGroup acquire() {
        lock.lock();
        try {
            if (loop == null) {
                loop = EventLoops.newLoop(new DaemonThreads("pinfold-client-io"));
            }
            users++;
            return loop;
        } finally {
            lock.unlock();
        }
    }

    void release() {
        lock.lock();
        try {
            users--;
            EventLoopGroup group = loop;
            if (users == 0 && group != null) {
                loop = null;
                group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Ends the loop now, also below clients that are still in use. A JVM that exits waits 0.3 seconds for a thread that is
     * in the kernel, as a loop is that waits for the network.
     */
    void endLoop() {
        lock.lock();
        try {
            if (loop != null) {
                loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
            }
        } finally {
            lock.unlock();
        }
    }

    /** {@return the executor with a thread for each task} If the process cannot start one, the task waits for a callback thread. */
    Executor workerThreads() {
        return task -> {
            try {
                workers.execute(task);
            } catch (OutOfMemoryError noMoreThreads) {
                callbacks.execute(task);
            }
        };
    }

    /** {@return the executor for tasks that may block} */
    CallbackThreads callbackThreads() {
        return callbacks;
    }
}
