package io.pinfold.testing.junit;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets the tests that share an ensemble run one at a time, because the end of a test removes all faults and closes all
 * clients. JUnit runs all callbacks of one test in the same thread, so a turn belongs to a thread. Thread-safe.
 */
final class Turn {
    private final ReentrantLock lock = new ReentrantLock();

    /** Waits until the calling thread has the turn. JUnit's pool adds a thread meanwhile, so other classes keep running. */
    void take() {
        try {
            ForkJoinPool.managedBlock(new ForkJoinPool.ManagedBlocker() {
                @Override
                public boolean isReleasable() {
                    return lock.isHeldByCurrentThread() || lock.tryLock();
                }

                @Override
                public boolean block() throws InterruptedException {
                    lock.lockInterruptibly();
                    return true;
                }
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while another test was using the ensemble", e);
        }
    }

    /** Has no effect unless the calling thread has the turn. */
    void end() {
        if (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
    }
}
