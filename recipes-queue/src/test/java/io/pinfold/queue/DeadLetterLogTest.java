package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads the log")
class DeadLetterLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(DeadLetterLog.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final List<String> observed = new ArrayList<>();

    @BeforeEach
    void readLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopReadingLog() {
        logger.detachAppender(log);
    }

    @SimulatedTest(members = 1)
    void everyKindOfDeadLetterIsLoggedWithItsReason(SimulatedEnsemble ensemble, PinfoldClient producer)
            throws Exception {
        WorkQueue.at(producer, "/queue", Codec.TEXT).putAll(List.of("unreadable", "1", "2"));

        WorkQueue.builder(consumer(ensemble), "/queue", Codec.INT_TEXT)
                .maxDeliveries(1)
                .build()
                .consume(1, delivery -> {
                    if (delivery.item() == 2) {
                        throw new IllegalStateException("no database");
                    }
                    var _ = delivery.rejectAsync("two\n lines");
                });

        ensemble.until(() -> observed.size() == 3);
        assertEquals(3, lines().size());
        for (String reason : List.of("The codec cannot read the item", "reason=two lines", "no database")) {
            assertTrue(
                    lines().stream()
                            .anyMatch(
                                    line -> line.startsWith("queue-dead-letter path=/queue ") && line.contains(reason)),
                    reason + " in " + lines());
        }
    }

    @SimulatedTest(members = 1)
    void bothEventsHaveTheKeyAsText(SimulatedEnsemble ensemble, PinfoldClient producer) throws Exception {
        Logger handlers = (Logger) LoggerFactory.getLogger(Consumption.class);
        handlers.addAppender(log);
        try {
            WorkQueue.at(producer, "/keyed", Codec.TEXT).put("item", PutOptions.DEFAULT.withKey("c:7 x=\"\n"));
            WorkQueue.builder(consumer(ensemble), "/keyed", Codec.TEXT)
                    .maxDeliveries(1)
                    .build()
                    .consume(1, delivery -> {
                        throw new IllegalStateException("no database");
                    });
            ensemble.until(() -> observed.size() == 1);
        } finally {
            handlers.detachAppender(log);
        }

        assertEquals(
                List.of("queue-handler-failed", "queue-dead-letter"),
                log.list.stream()
                        .map(ILoggingEvent::getFormattedMessage)
                        .filter(line -> line.contains(" key=\"c:7 x=\\u0022\\u000a\" "))
                        .map(line -> line.split(" ", 2)[0])
                        .toList());
    }

    @SimulatedTest(members = 1)
    void floodIsCountedButNotLogged(SimulatedEnsemble ensemble, PinfoldClient producer) throws Exception {
        WorkQueue<String> texts = WorkQueue.at(producer, "/queue", Codec.TEXT);
        texts.putAll(Collections.nCopies(25, "unreadable"));
        WorkQueue.at(consumer(ensemble), "/queue", Codec.INT_TEXT).consume(1, delivery -> {});

        ensemble.until(() -> observed.size() == 25);
        assertEquals(10, lines().size());
        assertTrue(lines().get(9).endsWith("not logged for up to a minute)"), lines().get(9));

        ensemble.advance(Duration.ofMinutes(1));
        texts.put("unreadable");
        ensemble.until(() -> observed.size() == 26);
        assertTrue(lines().get(10).contains(" suppressed=15 "), lines().get(10));
    }

    private PinfoldClient consumer(SimulatedEnsemble ensemble) {
        return ensemble.client(
                "consumer",
                builder -> builder.observer(new ClientObserver() {
                    @Override
                    public void deadLettered(String queue, String item) {
                        observed.add(item);
                    }
                }));
    }

    private List<String> lines() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
