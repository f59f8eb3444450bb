package io.pinfold.cli;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The log of a server process: each appender gets a {@link NonBlockingAppender} in front of it, also those of the user's configuration.
 * What is still unwritten when the process ends goes into a file. Thread-safe: guarded by a lock.
 */
final class BackgroundLog {
    private static final long MAX_BYTES = 1 << 20;
    private static final int AUDIT_HEAP_DIVISOR = 32;

    private final List<NonBlockingAppender> appenders;
    private final @Nullable Path directory;
    private final Duration timeout;
    private final ReentrantLock lock = new ReentrantLock();
    private boolean isSaved;

    private BackgroundLog(List<NonBlockingAppender> appenders, @Nullable Path directory, Duration timeout) {
        this.appenders = appenders;
        this.directory = directory;
        this.timeout = timeout;
    }

    /** {@return a log that leaves all appenders as they are} */
    static BackgroundLog none() {
        return new BackgroundLog(List.of(), null, Duration.ZERO);
    }

    /**
     * Replaces the appenders. No other thread may log meanwhile.
     *
     * @param directory where unwritten lines are saved; the directory for temporary files is the second choice
     * @param timeout how long {@link #finish} waits for each appender
     */
    static BackgroundLog start(LoggerContext logging, @Nullable Path directory, Duration timeout) {
        long maxAuditBytes = Runtime.getRuntime().maxMemory() / AUDIT_HEAP_DIVISOR;
        IdentityHashMap<Appender<ILoggingEvent>, NonBlockingAppender> replaced = new IdentityHashMap<>();
        for (Logger logger : logging.getLoggerList()) {
            List<Appender<ILoggingEvent>> targets = new ArrayList<>();
            logger.iteratorForAppenders().forEachRemaining(targets::add);
            for (Appender<ILoggingEvent> target : targets) {
                logger.detachAppender(target);
                logger.addAppender(replaced.computeIfAbsent(
                        target, first -> new NonBlockingAppender(first, logging, MAX_BYTES, maxAuditBytes)));
            }
        }
        replaced.values().forEach(NonBlockingAppender::start);
        return new BackgroundLog(List.copyOf(replaced.values()), directory, timeout);
    }

    /** Waits for the appenders before the process ends, and saves what they do not take. {@return whether they took everything} */
    boolean finish() {
        return finish("");
    }

    /** @param failure the last line of the process, which is saved if the log has stalled; empty for none */
    boolean finish(String failure) {
        lock.lock();
        try {
            if (isSaved) {
                return false;
            }
            List<ILoggingEvent> unwritten = new ArrayList<>();
            for (NonBlockingAppender appender : appenders) {
                if (!appender.flush(timeout)) {
                    unwritten.addAll(appender.unwritten());
                }
            }
            if (unwritten.isEmpty()) {
                return true;
            }
            isSaved = (directory != null && save(directory, unwritten, failure))
                    || save(Path.of(System.getProperty("java.io.tmpdir")), unwritten, failure);
            return false;
        } finally {
            lock.unlock();
        }
    }

    private static boolean save(Path into, List<ILoggingEvent> events, String failure) {
        DatedLayout layout = new DatedLayout();
        try (Writer out = Files.newBufferedWriter(Files.createTempFile(into, "pinfold-unwritten-", ".txt"))) {
            for (ILoggingEvent event : events) {
                out.write(layout.doLayout(event));
            }
            out.write(failure.isEmpty() ? "" : failure + System.lineSeparator());
            return true;
        } catch (IOException e) {
            return false; // there is no log in which to report this
        }
    }
}
