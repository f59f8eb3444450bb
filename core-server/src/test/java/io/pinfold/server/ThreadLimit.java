package io.pinfold.server;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Imitates a limit on processes for the threads that descend from the one that creates it. Its tests must be isolated. A new thread
 * asks this variable for its value, and gets the JVM's error instead.
 */
public final class ThreadLimit extends InheritableThreadLocal<Boolean> implements AutoCloseable {
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger allowed = new AtomicInteger();
    private volatile boolean isReached;

    public ThreadLimit() {
        set(true);
    }

    public void reach() {
        isReached = true;
    }

    /** Lets this many more threads start while the limit is reached. */
    public void allow(int threads) {
        allowed.set(threads);
    }

    public void lift() {
        isReached = false;
    }

    public int refusals() {
        return refusals.get();
    }

    @Override
    protected Boolean childValue(Boolean parent) {
        Thread creator = Thread.currentThread();
        // Only the product's threads are limited, because JUnit's workers descend from each other.
        if (isReached
                && creator.getName().startsWith("pinfold-")
                && allowed.getAndUpdate(left -> Math.max(0, left - 1)) == 0) {
            refusals.incrementAndGet();
            throw new OutOfMemoryError("unable to create native thread");
        }
        return parent;
    }

    @Override
    public void close() {
        lift();
        remove();
    }
}
