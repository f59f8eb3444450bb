package io.pinfold.spring;

import io.pinfold.locks.JobGuard;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * The period of a method with {@link OncePer}. Immutable.
 *
 * @param time its fixed length; zero for a calendar period
 * @param days its length in the calendar; zero for a fixed length
 * @param zone the time zone in which periods begin
 */
record JobPeriod(Duration time, Period days, ZoneId zone) {
    /** Slot 0 of a period of the calendar begins here: a Monday, the first day of a month and of a year. */
    private static final LocalDate FIRST_DAY = LocalDate.of(2001, 1, 1);

    /**
     * {@return the period of a job} Throws an {@link IllegalStateException} if it is malformed or not positive.
     *
     * @param placeholders resolves the placeholders in an attribute
     */
    static JobPeriod of(OncePer job, Method method, UnaryOperator<String> placeholders) {
        String text = placeholders.apply(job.value()).toUpperCase(Locale.ROOT);
        JobPeriod period;
        try {
            period = text.startsWith("PT")
                    ? new JobPeriod(Duration.parse(text), Period.ZERO, ZoneId.of("UTC"))
                    : new JobPeriod(Duration.ZERO, Period.parse(text), ZoneId.of(placeholders.apply(job.zone())));
        } catch (DateTimeParseException e) {
            throw new IllegalStateException(
                    "@OncePer(\"" + job.value() + "\") of " + method
                            + " is not a valid period, such as PT1H, PT15M or P1D",
                    e);
        }
        if (period.time.isNegative() || period.days.isNegative() || (period.time.isZero() && period.days.isZero())) {
            throw new IllegalStateException("The period of @OncePer must be positive");
        }
        return period;
    }

    void apply(JobGuard.Builder builder) {
        if (days.isZero()) {
            builder.period(time);
        } else {
            builder.period(days, FIRST_DAY.atStartOfDay(zone));
        }
    }

    /** {@return the beginning of the period that contains a time} */
    Instant startOf(Instant moment) {
        if (days.isZero()) {
            return moment.minusMillis(Math.floorMod(moment.toEpochMilli(), Math.max(1, time.toMillis())));
        }
        ZonedDateTime first = FIRST_DAY.atStartOfDay(zone);
        long maxDays = 366L * days.getYears() + 31L * days.getMonths() + days.getDays();
        int slot = (int) (ChronoUnit.DAYS.between(first, moment.atZone(zone)) / maxDays); // a lower bound
        while (!first.plus(days.multipliedBy(slot + 1)).toInstant().isAfter(moment)) {
            slot++;
        }
        return first.plus(days.multipliedBy(slot)).toInstant();
    }

    /** {@return whether a clock on the wall advances by at least one period between two times} */
    boolean fitsBetween(LocalDateTime earlier, LocalDateTime later) {
        return !earlier.plus(days).plus(time).isAfter(later);
    }
}
