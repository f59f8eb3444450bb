package io.pinfold.internal.lease;

import static java.util.Objects.requireNonNull;

import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelector;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices the interrupts that a thread gets from other threads, except those for the end of a lease. The interrupt flag cannot tell them
 * from the thread's own {@code Thread.currentThread().interrupt()}, and forgets them when code catches an {@link
 * InterruptedException}.
 *
 * <p>The JDK wakes the selector for which a thread waits at each interrupt by another thread; here the thread runs other
 * code instead of waiting. Code that uses an interruptible channel, such as a {@code FileChannel}, takes the place of the
 * selector; later interrupts go unnoticed.
 *
 * <p>Two simpler designs fail. Clearing every interrupt after a loss also clears the application's own, and the loss is its commonest
 * cause: {@code revoked} calls {@code shutdownNow()}, and the workers then survive beside the next leader. A separate thread for each term
 * breaks bodies that need their caller's monitor or transaction.
 *
 * <p>Thread-safe.
 */
public final class InterruptOrigin extends AbstractSelector {
    /** How long to wait for the report of an interrupt that has woken the thread already. */
    public static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A thread has room for one selector, which nested watches share. */
    private static final ThreadLocal<@Nullable InterruptOrigin> WATCHING = new ThreadLocal<>();

    private static final ThreadLocal<@Nullable Boolean> SENDING = new ThreadLocal<>();

    private final AtomicInteger noticed = new AtomicInteger();
    private final AtomicInteger watches = new AtomicInteger();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private InterruptOrigin() {
        super(null);
    }

    /**
     * Notices interrupts of the calling thread from now on; one that is pending counts as well.
     *
     * @return ends the watch, and tells whether there was an interrupt; false if that is unknown. Call it once
     */
    public static BooleanSupplier watch() {
        Thread thread = Thread.currentThread();
        InterruptOrigin existing = WATCHING.get();
        InterruptOrigin origin = existing == null ? new InterruptOrigin() : existing;
        int before = origin.noticed.get();
        if (origin.watches.getAndIncrement() == 0) {
            WATCHING.set(origin);
            origin.begin();
        }
        boolean pending = thread.isInterrupted();
        return () -> {
            if (origin.watches.decrementAndGet() == 0 && thread.equals(Thread.currentThread())) {
                WATCHING.remove();
                origin.end();
            }
            return pending || origin.noticed.get() != before;
        };
    }

    /**
     * Reports the interrupts of the calling thread from now on, and one that is pending. The JDK wakes the thread first, so a report can
     * arrive after the thread has caught the exception and ended an inner watch.
     *
     * @param listener runs in the thread that interrupts, and must not block
     * @return ends the reports; call it once
     */
    public static Runnable report(Runnable listener) {
        BooleanSupplier watch = watch();
        InterruptOrigin origin = requireNonNull(WATCHING.get());
        origin.listeners.add(listener);
        if (Thread.currentThread().isInterrupted()) {
            listener.run();
        }
        return () -> {
            origin.listeners.remove(listener);
            var _ = watch.getAsBoolean();
        };
    }

    /** Interrupts a thread because a lease has ended, which no watch notices. */
    static void interrupt(Thread thread) {
        SENDING.set(true);
        try {
            thread.interrupt();
        } finally {
            SENDING.remove();
        }
    }

    /** Called in the thread that interrupts, before its call returns. */
    @Override
    public Selector wakeup() {
        if (SENDING.get() == null) {
            noticed.incrementAndGet();
            listeners.forEach(Runnable::run);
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
