package io.pinfold.spring;

import io.pinfold.spring.KnownLosses.Loss;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/**
 * Finds a job whose cron expression and whose periods use different time zones, if that will cost it a run. Stateless.
 *
 * <p>For example, 01:30 in Berlin is 00:30 UTC on 29 March 2026. Summer time begins that night, so the next call is at
 * 23:30 UTC on the same day. A job that counts its days in UTC skips that call. The same job at 03:30 loses nothing.
 */
final class CronZoneCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CronZoneCheck.class);
    /** Five years of summer time, because the day on which it begins moves against periods of several days. */
    private static final int TRANSITIONS = 10;

    private CronZoneCheck() {}

    /**
     * {@return the loss of a run, unless another schedule of the method may make up for the skipped call} A period of hours has
     * no zone that could be corrected, and loses none of its own periods, so it only gets the warning.
     *
     * @param placeholders resolves the placeholders in an attribute
     */
    static Optional<Loss> certainLoss(Method method, OncePer job, UnaryOperator<String> placeholders) {
        JobPeriod period;
        try {
            period = JobPeriod.of(job, method, placeholders);
        } catch (IllegalStateException | IllegalArgumentException | BeansException | DateTimeException _) {
            return Optional.empty(); // OncePerMethods reports the mistake
        }
        List<Optional<ZonedDateTime>> skips = schedulesOf(method).stream()
                .filter(schedule -> !isDisabled(schedule, placeholders))
                .map(schedule -> skippedCall(schedule, period, placeholders))
                .toList();
        long periods = skips.stream()
                .map(skip -> skip.map(call -> period.startOf(call.toInstant())))
                .distinct()
                .count();
        if (period.days().isZero() || periods != 1) {
            return Optional.empty();
        }
        String name = AnnotatedBean.fullNameOf(method);
        return skips.getFirst()
                .map(call -> new Loss(
                        name,
                        "The method " + name + " is scheduled in the time zone " + call.getZone()
                                + ", but its periods begin in the zone " + period.zone() + ", so its call at "
                                + call.toLocalDateTime() + " would be skipped when the clocks change.",
                        "Set zone = \"" + call.getZone() + "\" in @OncePer."));
    }

    private static boolean isDisabled(Scheduled schedule, UnaryOperator<String> placeholders) {
        try {
            return placeholders.apply(schedule.cron()).equals(Scheduled.CRON_DISABLED);
        } catch (IllegalArgumentException | BeansException _) {
            return false; // Spring reports that it cannot be resolved
        }
    }

    private static Set<Scheduled> schedulesOf(Method method) {
        return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
    }

    /**
     * Logs each schedule of a method that loses a run.
     *
     * @param placeholders resolves the placeholders in an attribute
     */
    static void warnOfSkippedRuns(Class<?> type, Method method, JobPeriod period, UnaryOperator<String> placeholders) {
        for (Scheduled schedule : schedulesOf(method)) {
            skippedCall(schedule, period, placeholders)
                    .ifPresent(call -> LOG.warn(
                            "job-zones-differ method={} reason=its cron expression uses the time zone {}, but its periods"
                                    + " begin in the zone {}. When the clocks change, two calls fall into one period, so"
                                    + " the call at {} will be skipped. Use the same zone in @Scheduled and @OncePer,"
                                    + " whose zone applies only to calendar periods such as P1D",
                            type.getName() + '.' + method.getName(),
                            call.getZone(),
                            period.zone(),
                            call.toLocalDateTime()));
        }
    }

    private static Optional<ZonedDateTime> skippedCall(
            Scheduled schedule, JobPeriod period, UnaryOperator<String> placeholders) {
        try {
            String zone = placeholders.apply(schedule.zone());
            return skippedCall(
                    CronExpression.parse(placeholders.apply(schedule.cron())),
                    zone.isBlank()
                            ? ZoneId.systemDefault()
                            : StringUtils.parseTimeZoneString(zone).toZoneId(),
                    period,
                    Instant.now());
        } catch (IllegalArgumentException | BeansException | DateTimeException | ArithmeticException e) {
            return Optional.empty(); // there is no cron expression, or Spring will report that it is not valid
        }
    }

    /** {@return the next call that is a whole period after its predecessor in local time, but shares its period} */
    static Optional<ZonedDateTime> skippedCall(CronExpression cron, ZoneId zone, JobPeriod period, Instant now) {
        return Stream.concat(transitions(zone, now), transitions(period.zone(), now))
                .sorted()
                .flatMap(transition -> skippedCallIn(period.startOf(transition), cron, zone, period).stream())
                .findFirst();
    }

    private static Optional<ZonedDateTime> skippedCallIn(
            Instant start, CronExpression cron, ZoneId zone, JobPeriod period) {
        ZonedDateTime first = cron.next(start.minusNanos(1).atZone(zone));
        if (first == null) {
            return Optional.empty();
        }
        return Optional.ofNullable(cron.next(first))
                .filter(second -> period.startOf(second.toInstant()).equals(start))
                .filter(second -> period.fitsBetween(first.toLocalDateTime(), second.toLocalDateTime()));
    }

    /** {@return the next times at which the offset of a zone changes} */
    private static Stream<Instant> transitions(ZoneId zone, Instant now) {
        return Stream.iterate(
                        zone.getRules().nextTransition(now),
                        Objects::nonNull,
                        transition -> zone.getRules().nextTransition(transition.getInstant()))
                .limit(TRANSITIONS)
                .map(ZoneOffsetTransition::getInstant);
    }
}
