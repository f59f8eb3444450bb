package io.pinfold.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.status.NopStatusListener;

/**
 * Configures logback, unless the user has a configuration. A file in the jar would do the same, but to read XML takes a quarter of
 * the start of a server. Confined to the thread that makes the first logger.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_TOP_PRIORITY)
public final class LoggingConfigurator extends DefaultJoranConfigurator {
    /** For logback. */
    public LoggingConfigurator() {}

    @Override
    public ExecutionStatus configure(LoggerContext logging) {
        if (super.configure(logging) == ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY) {
            return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY; // there is a file of the user
        }
        logging.getStatusManager().add(new NopStatusListener());
        Layout<ILoggingEvent> line = Logging.isDated() ? new DatedLayout() : new LogLine();
        line.setContext(logging);
        line.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(logging);
        encoder.setLayout(line);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(logging);
        appender.setName("stderr");
        appender.setTarget("System.err"); // standard output belongs to the commands
        appender.setEncoder(encoder);
        appender.start();
        Logger root = logging.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        root.setLevel(Logging.level());
        logging.getLogger("io.netty").setLevel(Level.WARN);
        if (!Logging.isErrorsOnly()) {
            // Its own settings say what it has, not how much is logged.
            logging.getLogger("io.pinfold.audit").setLevel(Level.INFO);
        }
        if (root.getLevel().equals(Level.ERROR)) {
            // Without this warning, nothing would explain why "pinfold elect" waits.
            logging.getLogger("io.pinfold.election.SelectorCheck").setLevel(Level.WARN);
        }
        String missing = System.getProperty("logback.configurationFile");
        if (missing != null) {
            root.warn("-Dlogback.configurationFile={} names no file; logging to standard error", missing);
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
