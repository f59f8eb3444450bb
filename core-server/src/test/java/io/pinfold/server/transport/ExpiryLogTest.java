package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads the log")
class ExpiryLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(ExpiryLog.class);
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private final List<Runnable> periodEnds = new ArrayList<>();
    private final ExpiryLog log = new ExpiryLog(periodEnds::add);

    @BeforeEach
    void readLog() {
        appender.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
    }

    @AfterEach
    void stopReadingLog() {
        logger.detachAppender(appender);
        logger.setLevel(null);
    }

    @Test
    void massExpiryIsCountedAndDoesNotHideTheHolderOfALock() {
        for (int id = 1; id <= 1_000; id++) {
            log.expired(id, 30_000, 0, "");
        }
        log.expired(0xabc, 15_000, 2, "/locks/orders/1");
        periodEnds.forEach(Runnable::run);
        log.expired(0xdef, 30_000, 0, "");

        List<String> lines =
                appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        assertEquals(
                List.of(
                        "session-timed-out session=0xabc timeout=15000 ephemerals=2 first=/locks/orders/1",
                        "many-sessions-timed-out unlisted=980 seconds=10",
                        "session-timed-out session=0xdef timeout=30000 ephemerals=0 first=none"),
                lines.subList(ExpiryLog.LINES_PER_PERIOD, lines.size()));
    }
}
