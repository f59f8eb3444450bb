package io.pinfold.cli;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static java.time.temporal.ChronoUnit.MONTHS;
import static java.time.temporal.ChronoUnit.SECONDS;

import io.pinfold.locks.JobGuard;
import io.pinfold.server.ConfigException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The periods of {@code pinfold job}. They are those of {@code @OncePer}, so that both can share a path. Immutable.
 *
 * @param count the length of a period in its unit
 * @param unit minutes for periods of a fixed length, which count from the epoch; otherwise days or months of the calendar
 * @param zone the time zone of the calendar, and of the times that are printed
 */
record JobPeriods(int count, ChronoUnit unit, ZoneId zone) {
    private static final Pattern TEXT = Pattern.compile("([1-9]\\d{0,3})(m|h|d|mo)");
    private static final int MINUTES_PER_DAY = 24 * 60;
    /** Period 0 of the calendar begins on a Monday that is also the first day of a year. */
    private static final LocalDate FIRST_DAY = LocalDate.of(2001, 1, 1);
    /** Schedulers fire at whole minutes, so no regular call is near this distance from the start of a period. */
    private static final Duration EARLY = Duration.ofSeconds(30);

    /** {@return the periods that the options {@code --every} and {@code --zone} name} */
    static JobPeriods parse(String every, @Nullable String zone, Instant now) {
        Matcher text = TEXT.matcher(every);
        if (!text.matches()) {
            throw new ConfigException(
                    "'" + every + "' is not a valid period; use a value such as 15m, 1h, 1d, 7d or 1mo");
        }
        int count = Integer.parseInt(text.group(1));
        return switch (text.group(2)) {
            case "m" -> ofMinutes(count, zone, now);
            case "h" -> ofMinutes(60 * count, zone, now);
            case "d" -> ofCalendar(count, DAYS, zone);
            default -> ofCalendar(count, MONTHS, zone);
        };
    }

    /** A period of 24 hours would skip the same nights as a day in the wrong zone, so it counts as a day. */
    private static JobPeriods ofMinutes(int minutes, @Nullable String zoneName, Instant now) {
        if (minutes % MINUTES_PER_DAY == 0) {
            return ofCalendar(minutes / MINUTES_PER_DAY, DAYS, zoneName);
        }
        ZoneId zone = zoneName == null ? ZoneOffset.UTC : zoneOf(zoneName);
        boolean agreesWithUtc = Stream.iterate(now, day -> day.plus(1, DAYS))
                .limit(366)
                .allMatch(day -> zone.getRules().getOffset(day).getTotalSeconds() % (60 * minutes) == 0);
        if (!agreesWithUtc) {
            throw new ConfigException(
                    "periods of minutes and hours count from midnight in UTC, so these would not follow"
                            + " the clocks of " + zone + ". Remove --zone, or use a period of days");
        }
        return new JobPeriods(minutes, MINUTES, zone);
    }

    private static JobPeriods ofCalendar(int count, ChronoUnit unit, @Nullable String zone) {
        if (zone == null) {
            throw new ConfigException(
                    "a period of days or months needs --zone. Name the scheduler's time zone, and the same"
                            + " one on all hosts; this host has --zone " + ZoneId.systemDefault());
        }
        return new JobPeriods(count, unit, zoneOf(zone));
    }

    private static ZoneId zoneOf(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw new ConfigException(
                    "'" + name + "' is not a valid time zone; use a name such as Europe/Berlin or UTC");
        }
    }

    JobGuard.Builder applyTo(JobGuard.Builder builder) {
        return unit == MINUTES
                ? builder.period(Duration.ofMinutes(count))
                : builder.period(
                        unit == DAYS ? Period.ofDays(count) : Period.ofMonths(count), FIRST_DAY.atStartOfDay(zone));
    }

    /**
     * {@return the time for which a call counts} That is the start of the next period if it is near, because a scheduler with another
     * clock, as in Kubernetes, can fire just before the period that it means.
     */
    Instant timeOfCall(Instant now) {
        Instant next = nextStart(now);
        return now.plus(EARLY).isBefore(next) ? now : next;
    }

    private Instant nextStart(Instant now) {
        if (unit == MINUTES) {
            return Instant.EPOCH.plus(nextMultiple(MINUTES.between(Instant.EPOCH, now)), MINUTES);
        }
        long passed = unit.between(FIRST_DAY, LocalDate.ofInstant(now, zone));
        return FIRST_DAY.plus(nextMultiple(passed), unit).atStartOfDay(zone).toInstant();
    }

    private long nextMultiple(long units) {
        return (Math.floorDiv(units, count) + 1) * count;
    }

    /** {@return whether more than the length of a period lies between two times} */
    boolean hasPassedBetween(Instant earlier, Instant later) {
        return earlier.atZone(zone).plus(count, unit).toInstant().isBefore(later);
    }

    /** {@return a time such as {@code 2027-03-28T00:00:00+01:00}} */
    String format(Instant time) {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                time.truncatedTo(SECONDS).atZone(zone));
    }
}
