package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The timeout only ends a test whose thread is blocked by the log. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BackgroundLogTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String DROPPED = " reason=the log was not read or stored as fast as it was written";

    private final LoggerContext logging = new LoggerContext();
    private final Logger log = logging.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger audit = logging.getLogger("io.pinfold.audit");
    private final StalledPipe pipe = new StalledPipe();

    @TempDir
    private Path dir;

    /** Blocks until it is opened. */
    private static final class StalledPipe extends UnsynchronizedAppenderBase<ILoggingEvent> {
        final CompletableFuture<Boolean> opened = new CompletableFuture<>();
        final List<String> lines = new CopyOnWriteArrayList<>();

        @Override
        protected void append(ILoggingEvent event) {
            opened.join();
            lines.add(event.getFormattedMessage());
        }
    }

    @BeforeEach
    void start() {
        logging.setMDCAdapter(new LogbackMDCAdapter());
        pipe.start();
    }

    @AfterEach
    void stop() {
        pipe.opened.complete(true);
        logging.reset();
    }

    /** {@return an appender with room for two short lines of each kind} */
    private NonBlockingAppender smallQueue() {
        NonBlockingAppender appender = new NonBlockingAppender(pipe, logging, 700, 700);
        appender.start();
        log.addAppender(appender);
        return appender;
    }

    private List<String> linesAfterTheStall(NonBlockingAppender appender) {
        pipe.opened.complete(true);
        assertTrue(appender.flush(LONG));
        return pipe.lines;
    }

    @Test
    void floodOfOrdinaryLinesIsCountedAndDisplacesNoOtherKind() {
        NonBlockingAppender appender = smallQueue();
        for (int i = 0; i < 10; i++) {
            log.info("line {}", i);
        }
        audit.info("record");
        log.error("error");

        assertEquals(
                List.of("line 0", "log-lines-dropped kind=other count=8" + DROPPED, "line 1", "record", "error"),
                linesAfterTheStall(appender));
    }

    @Test
    void droppedAuditRecordsAreReported() {
        NonBlockingAppender appender = smallQueue();
        for (int i = 0; i < 5; i++) {
            audit.info("record {}", i);
        }

        assertEquals(
                List.of("record 0", "log-lines-dropped kind=audit count=3" + DROPPED, "record 1"),
                linesAfterTheStall(appender));
    }

    @Test
    void lastErrorIsNeverDropped() {
        NonBlockingAppender appender = smallQueue();
        for (int i = 0; i < 5; i++) {
            log.error("error {}", i);
        }

        assertEquals(
                List.of("error 0", "log-lines-dropped kind=error count=3" + DROPPED, "error 4"),
                linesAfterTheStall(appender));
    }

    @Test
    void endOfTheProcessWaitsForTheLog() throws IOException {
        log.addAppender(pipe);
        BackgroundLog background = BackgroundLog.start(logging, dir, LONG);
        log.error("error");
        pipe.opened.complete(true);

        assertTrue(background.finish("pinfold: it failed"));

        assertEquals(List.of("error"), pipe.lines);
        assertEquals(List.of(), files());
    }

    @Test
    void whatAStalledLogDoesNotTakeIsSavedOnce() throws IOException {
        log.addAppender(pipe);
        BackgroundLog background = BackgroundLog.start(logging, dir, Duration.ZERO);
        audit.info("record");
        log.error("error");

        assertFalse(background.finish("pinfold: it failed"));
        assertFalse(background.finish());

        assertEquals(1, files().size());
        assertEquals(
                List.of("log-date", "record", "error", "pinfold: it failed"),
                Files.readAllLines(files().get(0)).stream()
                        .map(line -> line.replaceAll(".* - | date=.*", ""))
                        .distinct() // at midnight, there are two dates
                        .toList());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.toList();
        }
    }
}
