package io.pinfold.runner;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Collects what the JVM logs during a test. Other tests may run meanwhile, so a test selects its events by a unique text. */
final class RecordedLog extends AppenderBase<ILoggingEvent> implements BeforeEachCallback, AfterEachCallback {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();

    @Override
    public void beforeEach(ExtensionContext context) {
        start();
        root.addAppender(this);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        root.detachAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        events.add(event);
    }

    /** {@return the events with this name whose message contains a text} */
    List<ILoggingEvent> events(String name, String text) {
        return events.stream()
                .filter(event -> event.getFormattedMessage().startsWith(name + ' '))
                .filter(event -> event.getFormattedMessage().contains(text))
                .toList();
    }
}
