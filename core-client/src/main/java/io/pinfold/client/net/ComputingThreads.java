package io.pinfold.client.net;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;

/** Creates the threads of one pool, and tells how many of them compete for the CPUs. Thread-safe. */
final class ComputingThreads implements ThreadFactory {
    private final ThreadFactory factory;
    private final Set<Thread> threads = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    ComputingThreads(ThreadFactory factory) {
        this.factory = factory;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = factory.newThread(task);
        threads.add(thread);
        return thread;
    }

    /**
     * {@return whether at least this many threads compute} A thread that waits for a socket or a
     * file is runnable too, but it is in native code.
     */
    boolean areAtLeast(int count) {
        long[] runnable = Arrays.stream(threads.toArray(new Thread[0]))
                .filter(thread -> thread.getState() == Thread.State.RUNNABLE)
                .mapToLong(Thread::threadId)
                .toArray();
        if (runnable.length < count) {
            return false; // this spares most processes the loading of the management classes
        }
        long computing = Arrays.stream(ManagementFactory.getThreadMXBean().getThreadInfo(runnable, 0))
                .filter(info -> info != null && !info.isInNative())
                .count();
        return computing >= count;
    }
}
