package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.support.CronExpression;

class CronZoneCheckTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource({
        "0 30 1 * * *,   Europe/Berlin,    P1D,   UTC,           2026-03-30T01:30",
        "0 30 1 * * *,   Europe/Berlin,    PT24H, UTC,           2026-03-30T01:30",
        "@daily,         Europe/London,    P1D,   UTC,           2026-03-30T00:00",
        "0 30 19 * * *,  America/New_York, P1D,   UTC,           2026-03-08T19:30",
        "0 30 1 * * MON, Europe/Berlin,    P7D,   UTC,           2026-03-30T01:30",
        "0 30 1 1 * *,   Europe/Berlin,    P1M,   UTC,           2026-04-01T01:30",
        "0 30 22 * * *,  UTC,              P1D,   Europe/Berlin, 2026-10-25T22:30"
    })
    void findsTheCallThatIsSkipped(String cron, ZoneId cronZone, String period, ZoneId jobZone, LocalDateTime call) {
        assertThat(skippedCall(cron, cronZone, period, jobZone)).contains(call.atZone(cronZone));
    }

    @ParameterizedTest
    @CsvSource({
        "0 30 1 * * *,       Europe/Berlin, P1D,  Europe/Berlin",
        "@daily,             Europe/Berlin, P1D,  Europe/Berlin",
        "0 30 3 * * *,       Europe/Berlin, P1D,  UTC",
        "0 30 1 * * MON-FRI, Europe/Berlin, P1D,  UTC",
        "* * * * * *,        Europe/Berlin, P1D,  UTC",
        "0 0 * * * *,        Europe/Berlin, PT1H, UTC",
        "0 */15 * * * *,     Europe/Berlin, PT15M, UTC",
        "0 0 9 * * *,        Asia/Tokyo,    P1D,  UTC",
        "0 0 0 30 2 *,       Europe/Berlin, P1D,  UTC"
    })
    void acceptsSchedulesThatLoseNoRun(String cron, ZoneId cronZone, String period, ZoneId jobZone) {
        assertThat(skippedCall(cron, cronZone, period, jobZone)).isEmpty();
    }

    private static Optional<ZonedDateTime> skippedCall(String cron, ZoneId cronZone, String length, ZoneId jobZone) {
        JobPeriod period = length.startsWith("PT")
                ? new JobPeriod(Duration.parse(length), Period.ZERO, jobZone)
                : new JobPeriod(Duration.ZERO, Period.parse(length), jobZone);
        return CronZoneCheck.skippedCall(CronExpression.parse(cron), cronZone, period, NOW);
    }
}
