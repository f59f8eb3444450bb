package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ConfigException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobPeriodsTest {
    private static final Instant WINTER = Instant.parse("2027-01-09T12:00:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            15m |                   | 2027-01-09T12:14:29Z      | 2027-01-09T12:14:29Z
            15m |                   | 2027-01-09T12:14:30Z      | 2027-01-09T12:15:00Z
            15m |                   | 2027-01-09T12:15:00Z      | 2027-01-09T12:15:00Z
            1h  | Europe/Berlin     | 2027-01-09T12:59:58Z      | 2027-01-09T14:00:00+01:00
            1d  | Europe/London     | 2025-03-30T23:59:58+01:00 | 2025-03-31T00:00:00+01:00
            24h | Europe/London     | 2025-10-26T23:59:58Z      | 2025-10-27T00:00:00Z
            1d  | Europe/London     | 2025-10-26T22:59:58Z      | 2025-10-26T22:59:58Z
            1d  | America/Santiago  | 2025-09-06T23:59:58-04:00 | 2025-09-07T01:00:00-03:00
            7d  | UTC               | 2027-01-09T23:59:58Z      | 2027-01-09T23:59:58Z
            7d  | UTC               | 2027-01-10T23:59:58Z      | 2027-01-11T00:00:00Z
            3mo | Asia/Kolkata      | 2027-02-28T23:59:58+05:30 | 2027-02-28T23:59:58+05:30
            3mo | Asia/Kolkata      | 2027-03-31T23:59:58+05:30 | 2027-04-01T00:00:00+05:30
            """)
    void onlyACallInTheLastThirtySecondsCountsForTheNextPeriod(
            String every, @Nullable String zone, String now, String counted) {
        JobPeriods periods = JobPeriods.parse(every, zone, WINTER);

        assertEquals(counted, periods.format(periods.timeOfCall(Instant.parse(now))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1d      |               | needs --zone
            1mo     |               | needs --zone
            24h     |               | needs --zone
            1440m   |               | needs --zone
            1d      | Berlin        | not a valid time zone
            1d      | ''            | not a valid time zone
            6h      | Europe/London | count from midnight in UTC
            1h      | Asia/Kolkata  | count from midnight in UTC
            0m      |               | not a valid period
            30s     |               | not a valid period
            1M      | UTC           | not a valid period
            P1D     | UTC           | not a valid period
            99999h  |               | not a valid period
            """)
    void periodThatWouldNeedAGuessIsRefused(String every, @Nullable String zone, String reason) {
        ConfigException refusal = assertThrows(ConfigException.class, () -> JobPeriods.parse(every, zone, WINTER));

        assertTrue(refusal.getMessage().contains(reason), refusal::getMessage);
    }

    @Test
    void dayWithTwentyFiveHoursIsOnePeriod() {
        JobPeriods days = JobPeriods.parse("1d", "Europe/Berlin", WINTER);
        Instant start = Instant.parse("2026-10-25T00:00:00+02:00");

        assertFalse(days.hasPassedBetween(start, Instant.parse("2026-10-26T00:00:00+01:00")));
        assertTrue(days.hasPassedBetween(start, Instant.parse("2026-10-26T00:00:01+01:00")));
    }
}
