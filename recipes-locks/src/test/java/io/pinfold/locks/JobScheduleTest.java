package io.pinfold.locks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.Stat;
import io.pinfold.client.Node;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class JobScheduleTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Instant NIGHT = Instant.parse("2026-11-21T01:59:59Z");
    private static final Instant MORNING = Instant.parse("2026-11-21T02:00:00Z");
    private static final JobSlots DAILY_AT_TWO = new JobSlots.Fixed(DAY, Duration.ofHours(2));

    @Test
    void slotBeginsWithTheOffset() {
        long before = DAILY_AT_TWO.slotAt(NIGHT);

        assertEquals(before + 1, DAILY_AT_TWO.slotAt(MORNING));
        assertEquals(MORNING, DAILY_AT_TWO.beginOf(before + 1));
        assertEquals(-1, DAILY_AT_TWO.slotAt(Instant.EPOCH));
    }

    @Test
    void currentSlotIsDueUnlessItOrALaterOneIsDone() {
        JobSchedule schedule = new JobSchedule(DAILY_AT_TWO, 0);
        long current = DAILY_AT_TWO.slotAt(MORNING);

        assertEquals(OptionalLong.of(current), schedule.due(Optional.empty(), MORNING));
        assertEquals(OptionalLong.of(current), schedule.due(done(DAILY_AT_TWO, current - 7, MORNING), MORNING));
        assertEquals(OptionalLong.empty(), schedule.due(done(DAILY_AT_TWO, current, MORNING), MORNING));
        assertEquals(OptionalLong.empty(), schedule.due(done(DAILY_AT_TWO, current + 1, MORNING), MORNING));
    }

    @Test
    void missedSlotsAreMadeUpForUpToALimit() {
        JobSchedule catching = new JobSchedule(DAILY_AT_TWO, 2);
        long current = DAILY_AT_TWO.slotAt(MORNING);

        assertEquals(OptionalLong.of(current - 2), catching.due(done(DAILY_AT_TWO, current - 9, MORNING), MORNING));
        assertEquals(OptionalLong.of(current - 1), catching.due(done(DAILY_AT_TWO, current - 2, MORNING), MORNING));
        assertEquals(OptionalLong.of(current), catching.due(Optional.empty(), MORNING));
    }

    @Test
    void recordOfAClockThatWasAYearAheadDoesNotBlockTheJob() {
        JobSchedule schedule = new JobSchedule(DAILY_AT_TWO, 0);
        long current = DAILY_AT_TWO.slotAt(MORNING);

        assertEquals(OptionalLong.of(current), schedule.due(done(DAILY_AT_TWO, current + 365, MORNING), MORNING));
    }

    @Test
    void processWhoseClockIsAYearBehindRunsNothing() {
        JobSchedule schedule = new JobSchedule(DAILY_AT_TWO, 0);
        long current = DAILY_AT_TWO.slotAt(MORNING);

        assertEquals(
                OptionalLong.empty(),
                schedule.due(done(DAILY_AT_TWO, current, MORNING), MORNING.minus(Duration.ofDays(365))));
    }

    @Test
    void changedPeriodContinuesWithTheNextSlot() {
        JobSlots hourly = new JobSlots.Fixed(Duration.ofHours(1), Duration.ZERO);
        JobSlots daily = new JobSlots.Fixed(DAY, Duration.ZERO);
        Optional<JobRecord> hour = done(hourly, hourly.slotAt(MORNING), MORNING);
        Optional<JobRecord> day = done(daily, daily.slotAt(MORNING), MORNING);

        assertEquals(OptionalLong.empty(), new JobSchedule(daily, 0).due(hour, MORNING));
        assertEquals(
                OptionalLong.of(daily.slotAt(MORNING) + 1), new JobSchedule(daily, 0).due(hour, MORNING.plus(DAY)));
        assertEquals(OptionalLong.of(hourly.slotAt(MORNING)), new JobSchedule(hourly, 0).due(day, MORNING));
    }

    @Test
    void recordOfTheFirstVersionDoesNotBlockAJobWithALongerPeriod() {
        JobSlots hourly = new JobSlots.Fixed(Duration.ofHours(1), Duration.ZERO);
        JobSlots daily = new JobSlots.Fixed(DAY, Duration.ZERO);
        Optional<JobRecord> hour = read(hourly.slotAt(MORNING) + " 77 host/1", MORNING);

        assertEquals(Optional.empty(), hour.orElseThrow().begin());
        assertEquals("host/1", hour.orElseThrow().owner());
        assertEquals(OptionalLong.of(daily.slotAt(MORNING)), new JobSchedule(daily, 0).due(hour, MORNING));
        assertEquals(OptionalLong.empty(), new JobSchedule(hourly, 0).due(hour, MORNING));
    }

    @Test
    void everyDayOfAYearHasOneSlotInATimeZoneWithSummerTime() {
        ZoneId zone = ZoneId.of("Europe/Berlin");
        LocalDate first = LocalDate.of(2026, 1, 1);
        JobSlots nightly =
                new JobSlots.Calendar(Period.ofDays(1), first.atTime(2, 30).atZone(zone));

        for (int day = 0; day < 365; day++) {
            ZonedDateTime shifted = first.plusDays(day).atTime(2, 30).atZone(zone);
            ZonedDateTime run = shifted.getHour() == 2 ? shifted : shifted.withMinute(0); // 03:00 after the gap
            assertEquals(day, nightly.slotAt(run.toInstant()), run.toString());
            assertEquals(day - 1, nightly.slotAt(run.toInstant().minusMillis(1)), run.toString());
            assertEquals(run.toInstant(), nightly.beginOf(day));
        }
    }

    @Test
    void recordOfASlotThatBeginsInAGapHasTheTimeThatEarlierReleasesExpect() {
        JobSlots nightly =
                new JobSlots.Calendar(Period.ofDays(1), ZonedDateTime.parse("2026-03-28T02:30+01:00[Europe/Berlin]"));
        Instant endOfGap = Instant.parse("2026-03-29T01:00:00Z");
        JobSchedule schedule = new JobSchedule(nightly, 0);

        assertEquals(OptionalLong.of(1), schedule.due(read("0 7 host/1\n2026-03-28T01:30:00Z", NIGHT), endOfGap));
        assertEquals(Instant.parse("2026-03-29T01:30:00Z"), nightly.recordedBeginOf(1));
        assertEquals(OptionalLong.empty(), schedule.due(read("1 8 host/1\n2026-03-29T01:30:00Z", endOfGap), endOfGap));
    }

    @Test
    void monthsOfDifferentLengthsHaveOneSlotEach() {
        ZonedDateTime first = ZonedDateTime.parse("2026-01-31T00:00:00Z[UTC]");
        JobSlots monthly = new JobSlots.Calendar(Period.ofMonths(1), first);

        assertEquals(Instant.parse("2026-02-28T00:00:00Z"), monthly.beginOf(1));
        for (int month = -30; month < 300; month++) {
            assertEquals(month, monthly.slotAt(monthly.beginOf(month)));
            assertEquals(month - 1, monthly.slotAt(monthly.beginOf(month).minusMillis(1)));
        }
    }

    @Test
    void periodMayHaveTheMaximumDuration() {
        JobSlots once = new JobSlots.Fixed(ChronoUnit.FOREVER.getDuration(), Duration.ZERO);

        assertEquals(0, once.slotAt(MORNING));
    }

    @Test
    void invalidScheduleIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> new JobSlots.Fixed(Duration.ofNanos(1), Duration.ZERO));
        assertThrows(
                IllegalArgumentException.class,
                () -> new JobSlots.Calendar(Period.ZERO, ZonedDateTime.parse("2026-01-31T00:00:00Z")));
        assertThrows(IllegalArgumentException.class, () -> new JobSchedule(DAILY_AT_TWO, -1));
    }

    @Test
    void recordSurvivesEncodingAndDecoding() {
        String owner = "host/1 and\nmore";
        JobRecord record = new JobRecord(-3, Long.MAX_VALUE, owner, Optional.of(MORNING), NIGHT);

        assertEquals(Optional.of(record), read(new String(record.write(), UTF_8), NIGHT));
        assertEquals(Optional.empty(), read("", NIGHT));
        assertThrows(IllegalStateException.class, () -> read("?", NIGHT));
    }

    private static Optional<JobRecord> done(JobSlots slots, long slot, Instant written) {
        return Optional.of(new JobRecord(slot, 1, "host/1", Optional.of(slots.beginOf(slot)), written));
    }

    private static Optional<JobRecord> read(String text, Instant written) {
        Stat stat = new Stat(1, 1, 0, written.toEpochMilli(), 0, 0, 0, 0, 0, 0, 0);
        return JobRecord.read(new Node("/job", text.getBytes(UTF_8), stat));
    }
}
