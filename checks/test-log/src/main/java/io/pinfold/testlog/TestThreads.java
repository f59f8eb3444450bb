package io.pinfold.testlog;

import java.util.concurrent.Executor;

/** Threads for the tasks of tests. Stateless. */
public final class TestThreads {
    /**
     * Starts a thread for each task. A task that blocks must not run in the common pool, which has one thread on two CPUs and is shared by
     * all tests that run at the same time.
     */
    public static final Executor NEW_THREAD =
            task -> Thread.ofPlatform().daemon().start(task);

    private TestThreads() {}
}
