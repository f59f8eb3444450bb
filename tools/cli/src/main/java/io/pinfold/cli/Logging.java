package io.pinfold.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** How much is logged to standard error. Must be told before the first logger is made; see {@link LoggingConfigurator}.
 * Confined to the thread that runs the command. */
final class Logging {
    private static final String BACKGROUND = "pinfold.log.background";
    private static final String DATED = "pinfold.log.dated";
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private Logging() {}

    /** The process does nothing but run a server, so the server may rearrange its appenders. */
    static void allowBackground() {
        System.setProperty(BACKGROUND, "true");
    }

    /**
     * {@return the log of a server, which blocks no thread from now on if that is allowed}
     *
     * @param directory where lines are saved that cannot be written before the process ends
     */
    static BackgroundLog inBackground(@Nullable Path directory) {
        return Boolean.getBoolean(BACKGROUND) && LoggerFactory.getILoggerFactory() instanceof LoggerContext logging
                ? BackgroundLog.start(logging, directory, EXIT_TIMEOUT)
                : BackgroundLog.none();
    }

    /** {@return the level that the user chose with {@code PINFOLD_LOG}, or else the command} */
    static Level level() {
        String chosen = System.getenv("PINFOLD_LOG");
        String level = chosen == null || chosen.isEmpty() ? System.getProperty("pinfold.log", "WARN") : chosen;
        return Level.toLevel(level);
    }

    /** For servers: one line for each change of state. */
    static void info() {
        System.setProperty("slf4j.provider", LogbackServiceProvider.class.getName()); // a search takes some time
        System.setProperty("slf4j.internal.verbosity", "WARN"); // it would tell that it has a provider
        System.setProperty("pinfold.log", "INFO");
    }

    /** For {@code pinfold server}, whose log is read days later. */
    static void forServer() {
        info();
        System.setProperty(DATED, "true");
    }

    /** {@return whether the log states its date; see {@link DatedLayout}} */
    static boolean isDated() {
        return Boolean.getBoolean(DATED);
    }

    /** For stories in which things break on purpose. */
    static void errorsOnly() {
        System.setProperty("pinfold.log", "ERROR");
    }

    /** {@return whether the command wants only errors} Its servers, if it has any, are only there to be shown. */
    static boolean isErrorsOnly() {
        return "ERROR".equals(System.getProperty("pinfold.log"));
    }

    /**
     * For short commands: nothing is logged, and no time is spent on that, unless {@code PINFOLD_LOG} is set. Netty would otherwise
     * start another framework.
     */
    static void onDemand() {
        if (System.getenv("PINFOLD_LOG") == null) {
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "ERROR");
            InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
        }
    }
}
