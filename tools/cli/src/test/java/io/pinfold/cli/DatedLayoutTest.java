package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.time.Instant;
import java.util.List;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class DatedLayoutTest {
    private final TimeZone usual = TimeZone.getDefault();
    private final DatedLayout layout = new DatedLayout();

    @BeforeEach
    void setZone() {
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(usual);
    }

    @Test
    void datePrecedesTheFirstLineOfTheLogAndOfEachLocalDay() {
        assertEquals(
                List.of(
                        "23:00:00.000 INFO  main DatedLayout - log-date date=2026-01-05 zone=Europe/Berlin offset=+01:00",
                        "23:00:00.000 WARN  main Engine - waiting",
                        "23:59:59.999 WARN  main Engine - waiting",
                        "00:00:00.000 INFO  main DatedLayout - log-date date=2026-01-06 zone=Europe/Berlin offset=+01:00",
                        "00:00:00.000 WARN  main Engine - waiting",
                        "01:00:00.000 WARN  main Engine - waiting"),
                write(
                        "2026-01-05T22:00:00Z",
                        "2026-01-05T22:59:59.999Z",
                        "2026-01-05T23:00:00Z",
                        "2026-01-06T00:00:00Z"));
    }

    @Test
    void hourThatOccursTwiceIsUnambiguous() {
        assertEquals(
                List.of(
                        "02:30:00.000 INFO  main DatedLayout - log-date date=2026-10-25 zone=Europe/Berlin offset=+02:00",
                        "02:30:00.000 WARN  main Engine - waiting",
                        "02:30:00.000 INFO  main DatedLayout - log-date date=2026-10-25 zone=Europe/Berlin offset=+01:00",
                        "02:30:00.000 WARN  main Engine - waiting"),
                write("2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"));
    }

    /** {@return the log of one event at each of these times, without the padding of the thread's name} */
    private List<String> write(String... times) {
        return Stream.of(times)
                .flatMap(time -> layout.doLayout(eventAt(time)).lines())
                .map(line -> line.replaceFirst("main +", "main "))
                .toList();
    }

    private static LoggingEvent eventAt(String time) {
        LoggingEvent event = new LoggingEvent();
        event.setInstant(Instant.parse(time));
        event.setLevel(Level.WARN);
        event.setThreadName("main");
        event.setLoggerName("io.pinfold.server.Engine");
        event.setMessage("waiting");
        return event;
    }
}
