package io.pinfold.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.LayoutBase;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes a line with the date before the first line of a log, and whenever the date or the offset from UTC changes. A {@link LogLine} has
 * only the time of day, and log shippers rely on its format. Thread-safe, but the order of the lines is exact only with one writer, which
 * {@link BackgroundLog} provides.
 */
final class DatedLayout extends LayoutBase<ILoggingEvent> {
    private record Day(LocalDate date, ZoneOffset offset) {
        /** The generated {@code equals} would slow down the start of a server. */
        boolean isSameAs(@Nullable Day other) {
            return other != null && date.equals(other.date) && offset.equals(other.offset);
        }
    }

    private final LogLine lines = new LogLine();
    private final AtomicReference<@Nullable Day> lastDay = new AtomicReference<>();

    @Override
    public String doLayout(ILoggingEvent event) {
        ZonedDateTime time = Instant.ofEpochMilli(event.getTimeStamp()).atZone(ZoneId.systemDefault());
        Day day = new Day(time.toLocalDate(), time.getOffset());
        String line = lines.doLayout(event);
        return day.isSameAs(lastDay.getAndSet(day)) ? line : lines.doLayout(dateOf(event, time)) + line;
    }

    private static ILoggingEvent dateOf(ILoggingEvent next, ZonedDateTime time) {
        LoggingEvent event = new LoggingEvent();
        event.setTimeStamp(next.getTimeStamp());
        event.setLevel(Level.INFO);
        event.setThreadName(next.getThreadName());
        event.setLoggerName(DatedLayout.class.getName());
        event.setMessage("log-date date={} zone={} offset={}");
        event.setArgumentArray(new Object[] {time.toLocalDate(), time.getZone(), time.getOffset()});
        return event;
    }
}
