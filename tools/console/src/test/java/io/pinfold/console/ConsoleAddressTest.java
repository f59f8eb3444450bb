package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.PinfoldServer;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

@Tag("slow")
class ConsoleAddressTest {
    @ParameterizedTest
    @EnumSource(names = {"OFF", "READ"})
    void logAndErrorPageNameTheConsoleIfItIsEnabled(ConsoleMode mode) throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(PinfoldServer.class);
        Level level = log.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>(); // the servers of other tests log here too
        lines.start();
        log.setLevel(Level.INFO);
        log.addAppender(lines);
        try (PinfoldServer server = LoginTest.start(LoginTest.config().withConsole(mode))) {
            String url = "url=http://127.0.0.1:" + server.adminAddress().getPort() + "/console/";
            String page = new RawHttp(server.adminAddress()).get("/").body();

            assertEquals(
                    mode != ConsoleMode.OFF,
                    lines.list.stream()
                            .anyMatch(line -> line.getFormattedMessage().endsWith(url)));
            assertEquals(mode != ConsoleMode.OFF, page.contains("/console/"), page);
        } finally {
            log.detachAppender(lines);
            log.setLevel(level);
        }
    }
}
