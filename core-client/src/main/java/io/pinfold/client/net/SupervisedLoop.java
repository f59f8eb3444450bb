package io.pinfold.client.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import io.pinfold.client.net.ClientEnvironment.Supervised;
import io.pinfold.netty.EventLoops;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that takes its clients through a full heap, as a best effort.
 *
 * <p>Netty drops a task that throws an error, so the clients restore their timers once per second. If Netty cannot even
 * log the error, the loop dies. Its thread then waits for memory and stops the clients, because their work would
 * otherwise continue after their sessions have expired.
 *
 * <p>Thread-safe: a client of a dead loop is stopped by the thread that removes it from {@code clients}.
 */
final class SupervisedLoop {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A client is stopped only when this much memory is free, so that stopping is unlikely to fail halfway. */
    private static final int HEADROOM_BYTES = 2 << 20;

    private final Set<Supervised> clients = ConcurrentHashMap.newKeySet();
    private final EventLoopGroup group;
    private volatile boolean isShutDown;
    private volatile @Nullable Error causeOfDeath;

    @SuppressWarnings("UnusedVariable") // keeps the JIT compiler from removing the allocation
    private volatile byte @Nullable [] headroom;

    SupervisedLoop(ThreadFactory threads) {
        group = EventLoops.newLoop(loop -> threads.newThread(() -> run(loop)));
        // Netty reuses the object of a periodic task, so it needs no memory to schedule the next run.
        var _ = group.scheduleWithFixedDelay(
                this::recoverClients, INTERVAL_NANOS, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    EventLoop eventLoop() {
        return group.next();
    }

    /** {@return whether the loop has ended, or is about to end, although it was not shut down} */
    boolean isDead() {
        return (causeOfDeath != null || group.isShuttingDown()) && !isShutDown;
    }

    void add(Supervised client) {
        clients.add(client);
        Error cause = causeOfDeath;
        if (cause != null && clients.remove(client)) {
            client.loopDied(cause);
        }
    }

    void remove(Supervised client) {
        clients.remove(client);
    }

    /** Ends the loop without stopping its clients. */
    Future<?> shutDown(int timeoutSeconds) {
        isShutDown = true;
        return group.shutdownGracefully(0, timeoutSeconds, TimeUnit.SECONDS);
    }

    private void recoverClients() {
        try {
            for (Supervised client : clients) {
                client.recover();
            }
        } catch (RuntimeException | Error stillFailing) {
            // Logging could fail too, and Netty does not repeat a task that has thrown.
        }
    }

    private void run(Runnable loop) {
        // Both lines need memory, the first to link the class. Netty often does not pass on the error that ends its
        // loop.
        LockSupport.parkNanos(0);
        Error cause = new InternalError("Netty's event loop has ended, probably because the heap was full");
        try {
            loop.run();
        } catch (Error e) {
            cause = e;
            throw e;
        } finally {
            if (!isShutDown) {
                causeOfDeath = cause;
                stopClients(cause);
            }
        }
    }

    private void stopClients(Error cause) {
        Supervised stopping = null;
        while (true) {
            try {
                headroom = new byte[HEADROOM_BYTES];
                headroom = null;
                stopping = stopping == null ? takeClient() : stopping;
                if (stopping == null) {
                    return;
                }
                stopping.loopDied(cause);
                stopping = null;
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(INTERVAL_NANOS);
            }
        }
    }

    private @Nullable Supervised takeClient() {
        for (Supervised client : List.copyOf(clients)) {
            if (clients.remove(client)) {
                return client;
            }
        }
        return null;
    }
}
