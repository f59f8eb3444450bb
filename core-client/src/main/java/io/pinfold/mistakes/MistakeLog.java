package io.pinfold.mistakes;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;

/**
 * A logger for lines that explain why a program hangs or does nothing. First programs have no provider for SLF4J, so their first warnings
 * and errors go to standard error. Formats and arguments are those of SLF4J. Thread-safe.
 */
public final class MistakeLog {
    /** Less than a pipe holds: if nobody reads standard error, a write to a full one would stop the client for good. */
    private static final AtomicInteger CHARACTERS_LEFT = new AtomicInteger(32_000);

    private final Logger logger;

    /**
     * Creates a log.
     *
     * @param source the class that names the logger
     */
    public MistakeLog(Class<?> source) {
        this.logger = LoggerFactory.getLogger(source);
    }

    /**
     * Logs a line that nobody needs without a provider.
     *
     * @param format the line
     * @param arguments its values
     */
    public void info(String format, @Nullable Object... arguments) {
        logger.info(format, arguments);
    }

    /**
     * Logs a warning.
     *
     * @param format the line
     * @param arguments its values, and perhaps an exception at the end
     */
    public void warn(String format, @Nullable Object... arguments) {
        logger.warn(format, arguments);
        printIfDropped(format, arguments);
    }

    /**
     * Logs an error.
     *
     * @param format the line
     * @param arguments its values, and perhaps an exception at the end
     */
    public void error(String format, @Nullable Object... arguments) {
        logger.error(format, arguments);
        printIfDropped(format, arguments);
    }

    private void printIfDropped(String format, @Nullable Object[] arguments) {
        if (logger instanceof NOPLogger && CHARACTERS_LEFT.get() > 0 && !isSilenceChosen()) {
            FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
            StringWriter text = new StringWriter();
            PrintWriter writer = new PrintWriter(text);
            writer.println("Pinfold: " + line.getMessage());
            if (line.getThrowable() != null) {
                line.getThrowable().printStackTrace(writer);
            }
            print(text.toString());
        }
    }

    private static void print(String text) {
        int left = CHARACTERS_LEFT.getAndUpdate(before -> Math.max(0, before - text.length()));
        if (left > text.length()) {
            System.err.print(text); // at once, so that the lines of several threads do not mix
        } else if (left > 0) {
            System.err.println("Pinfold: further warnings are suppressed. Add an SLF4J provider to see all of them");
        }
    }

    /** {@return whether the application has named a provider, or has that of slf4j-nop} */
    private static boolean isSilenceChosen() {
        return System.getProperty("slf4j.provider") != null
                || Logger.class.getResource("/org/slf4j/nop/NOPServiceProvider.class") != null;
    }
}
