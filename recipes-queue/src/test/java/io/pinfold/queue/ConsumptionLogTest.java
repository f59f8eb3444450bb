package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Operators search for the names of log events, so the names stay. */
@Isolated("reads the log")
class ConsumptionLogTest {
    @SimulatedTest(members = 1)
    void closingTheQueueIsLoggedOnceWithTheReleasedName(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(Consumption.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try {
            WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
            queue.consume(4, delivery -> {});
            queue.close();
            ensemble.advance(Duration.ofSeconds(1));
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }

        assertEquals(
                List.of("INFO queue-consumption-ended"),
                log.list.stream()
                        .map(line -> line.getLevel() + " " + line.getMessage().replaceFirst(" .*", ""))
                        .toList());
    }
}
