package io.pinfold.server.threads;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a thread that cannot be started into a transient failure. The JVM reports it as an {@link OutOfMemoryError}, but does not exit
 * for it even with {@code -XX:+ExitOnOutOfMemoryError}. The shortage concerns the whole process, so it is logged once a minute for all
 * of its members. Thread-safe.
 *
 * <p>Background work, such as reloading certificates or stopping after a disk failure, continues when threads are
 * available again.
 */
public final class ThreadShortage {
    /** How long work that must not be lost waits for the next attempt. */
    public static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(ThreadShortage.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final AtomicLong NEXT_LOG_NANOS = new AtomicLong(System.nanoTime());

    private ThreadShortage() {}

    /**
     * Runs an action that may start a thread.
     *
     * @return false if the thread could not be started
     */
    public static boolean tryStart(Runnable action) {
        try {
            action.run();
            return true;
        } catch (OutOfMemoryError e) {
            long now = System.nanoTime();
            long due = NEXT_LOG_NANOS.get();
            if (now - due >= 0 && NEXT_LOG_NANOS.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
                LOG.warn(
                        "thread-shortage reason={}; background work waits, and TLS handshakes, Kerberos logins and admin"
                                + " requests may fail. Check the limits on processes and memory",
                        e.getMessage());
            }
            return false;
        }
    }

    /**
     * Runs an action that may start a thread.
     *
     * @throws ThreadShortageException if the thread could not be started
     */
    public static void startOrThrow(Runnable action) {
        if (!tryStart(action)) {
            throw new ThreadShortageException();
        }
    }
}
