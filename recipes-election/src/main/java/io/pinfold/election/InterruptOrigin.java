package io.pinfold.election;

import io.pinfold.internal.lease.LeasedWork;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelector;
import java.util.Set;

/**
 * Notices the interrupts that a thread gets from other threads, except those for the end of a lease. The interrupt flag cannot tell them
 * from the thread's own {@code Thread.currentThread().interrupt()}, and forgets them when code catches an {@link
 * InterruptedException}.
 *
 * <p>The JDK wakes the selector for which a thread waits at each interrupt by another thread; here the thread runs other
 * code instead of waiting. Code that uses an interruptible channel, such as a {@code FileChannel}, takes the place of the
 * selector; later interrupts go unnoticed.
 *
 * <p>Thread-safe.
 */
final class InterruptOrigin extends AbstractSelector {
    private volatile boolean noticed;

    InterruptOrigin() {
        super(null);
    }

    /** Notices interrupts of the calling thread from now on; one that is pending counts as well. */
    void start() {
        noticed = false;
        begin();
    }

    /** Notices no further interrupts. {@return whether there was one since the start; false if that is unknown} */
    boolean stop() {
        end();
        return noticed;
    }

    /** Called in the thread that interrupts, before its call returns. */
    @Override
    public Selector wakeup() {
        if (!LeasedWork.isInterrupting()) {
            noticed = true;
        }
        return this;
    }

    @Override
    protected void implCloseSelector() {}

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int operations, Object attachment) {
        throw new UnsupportedOperationException(channel + " cannot be registered here");
    }

    @Override
    public Set<SelectionKey> keys() {
        return Set.of();
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return Set.of();
    }

    @Override
    public int selectNow() {
        return 0;
    }

    @Override
    public int select(long timeout) {
        return 0;
    }

    @Override
    public int select() {
        return 0;
    }
}
