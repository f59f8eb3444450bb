package io.pinfold.testing.junit;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Lets the tests that share an ensemble run one at a time, because the end of a test removes all faults and closes all
 * clients. JUnit runs all callbacks of one test in the same thread, so a turn belongs to a thread. Thread-safe.
 */
final class Turn {
    /** The turn that this thread has taken for a test that has not begun yet. */
    private static final ThreadLocal<Turn> IN_SET_UP = new ThreadLocal<>();

    /**
     * Ends the turn of a test whose instance could not be created. For a test factory or a nested class, JUnit reports that
     * to no extension, but only to the listeners that its launcher finds as services.
     */
    public static final class FailedSetUpListener implements TestExecutionListener {
        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            Turn abandoned = IN_SET_UP.get();
            if (abandoned != null) {
                abandoned.end();
            }
        }
    }

    private final ReentrantLock lock = new ReentrantLock();

    /** Like {@link #take}, before the instance of a test is created. The test calls {@link #take} when it begins. */
    void takeForSetUp() {
        take();
        IN_SET_UP.set(this);
    }

    /** Waits until the calling thread has the turn. JUnit's pool adds a thread meanwhile, so other classes keep running. */
    void take() {
        IN_SET_UP.remove();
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
        IN_SET_UP.remove();
        if (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
    }
}
