package io.pinfold.embedded;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Interrupts the thread that made it when the JVM shuts down, for example on SIGTERM, and lets the JVM wait until the thread has
 * closed it. Otherwise the JVM would end in the middle of a start, and nothing of it would be taken back.
 */
final class StartGuard {
    private static final Logger LOG = LoggerFactory.getLogger(StartGuard.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread hook;

    StartGuard() throws InterruptedException {
        Thread starting = Thread.currentThread();
        hook = new Thread(() -> stop(starting), "pinfold-embedded-shutdown");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException e) {
            throw new InterruptedException("the JVM is shutting down");
        }
    }

    private void stop(Thread starting) {
        starting.interrupt();
        try {
            if (!closed.await(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("start-not-ended reason=it did not react to the JVM shutdown within {}", PATIENCE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The start has ended, and what it did is taken back if it failed. */
    void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            LOG.debug("start-ended reason=the JVM is shutting down");
        }
    }
}
