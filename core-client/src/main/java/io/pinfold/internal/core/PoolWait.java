package io.pinfold.internal.core;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;

/**
 * A wait for a future in a thread of a {@link ForkJoinPool}.
 *
 * <p>In such a thread, {@link CompletableFuture#get()} runs queued tasks on top of the waiting one, although they may need a lock that the
 * waiting task holds or awaits. It also fails once the pool has no spare thread left. This class waits on a latch instead. It still asks
 * the pool for a spare thread, because the future may depend on a task of the same pool. Confined to the waiting thread.
 */
public final class PoolWait implements ForkJoinPool.ManagedBlocker {
    private final CountDownLatch done = new CountDownLatch(1);
    private final long begunNanos = System.nanoTime();
    private final long timeoutNanos;
    private boolean hasBlocked;

    private PoolWait(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Waits for a future if the calling thread belongs to a pool, and otherwise returns immediately. The caller then gets the result from
     * the future itself.
     *
     * @param future the future; the wait leaves no dependent on it
     * @param timeoutNanos the timeout, or {@link Long#MAX_VALUE} for none
     * @return the timeout for the future's own {@code get}, which is zero if this method has waited
     * @throws InterruptedException if the thread is interrupted
     */
    public static long await(CompletableFuture<?> future, long timeoutNanos) throws InterruptedException {
        if (!isNeeded(future) || timeoutNanos <= 0) {
            return timeoutNanos;
        }
        PoolWait wait = new PoolWait(timeoutNanos);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        var _ = CompletableFuture.anyOf(future, ended).whenComplete((_, _) -> wait.done.countDown());
        try {
            wait.blockInPool();
        } finally {
            ended.complete(null); // removes the dependent from a future that outlives this wait
        }
        return 0;
    }

    /** Like {@link #await} without a timeout. An interrupt does not end the wait; the thread's flag is set again afterwards. */
    static void awaitUninterruptibly(CompletableFuture<?> future) {
        boolean interrupted = false;
        while (isNeeded(future)) {
            try {
                await(future, Long.MAX_VALUE);
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isNeeded(CompletableFuture<?> future) {
        return ForkJoinTask.inForkJoinPool() && !future.isDone();
    }

    /**
     * Waits without a spare thread if the pool refuses one. It does so at its limit, if it cannot start a thread, and after {@code
     * shutdownNow()}, when it throws an {@code InterruptedException} although the thread is not interrupted.
     */
    private void blockInPool() throws InterruptedException {
        try {
            ForkJoinPool.managedBlock(this);
        } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
            if (hasBlocked) {
                throw e;
            }
            block();
        }
    }

    @Override
    public boolean isReleasable() {
        return done.getCount() == 0;
    }

    @Override
    public boolean block() throws InterruptedException {
        hasBlocked = true;
        var _ = done.await(timeoutNanos - (System.nanoTime() - begunNanos), TimeUnit.NANOSECONDS);
        return true;
    }
}
