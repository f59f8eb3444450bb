package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.spring.OncePer;
import io.pinfold.spring.OncePerRun;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;

/** The nightly job that the page for ShedLock's users shows. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class NightlyJobTest {
    interface Printer {
        void print();
    }

    static class Reports {
        @Autowired
        Printer printer;

        @Scheduled(cron = "0 */5 2-4 * * *", zone = "Europe/Berlin")
        @OncePer(value = "P1D", zone = "Europe/Berlin", name = "report")
        public void writeReport() {
            printer.print();
        }
    }

    /** The last two days are those on which the clocks change. */
    @ParameterizedTest
    @CsvSource({"2027-01-15, 02:00, 36", "2027-03-28, 03:00, 24", "2027-10-31, 02:00, 48"})
    void eachNightHasCallsEveryFiveMinutes(LocalDate day, LocalTime first, int count) throws NoSuchMethodException {
        Scheduled schedule = Reports.class.getMethod("writeReport").getAnnotation(Scheduled.class);
        CronExpression cron = CronExpression.parse(schedule.cron());

        Stream<LocalTime> calls = Stream.iterate(
                        cron.next(day.atStartOfDay(ZoneId.of(schedule.zone()))),
                        call -> call.toLocalDate().equals(day),
                        cron::next)
                .map(ZonedDateTime::toLocalTime);

        assertThat(calls).startsWith(first).endsWith(LocalTime.of(4, 55)).hasSize(count);
    }

    @Test
    void failedRunIsRepeatedAndACompletedOneIsNot() {
        List<Long> days = new ArrayList<>();
        Printer failsOnce = () -> {
            days.add(OncePerRun.current().orElseThrow().slot());
            if (days.size() == 1) {
                throw new IllegalStateException("out of paper");
            }
        };

        Stack.checked(Reports.class).withBean(Printer.class, () -> failsOnce).run(context -> {
            Reports reports = context.getBean(Reports.class);
            assertThatThrownBy(reports::writeReport).hasMessage("out of paper");
            reports.writeReport();
            assertThat(days).hasSize(2);
            reports.writeReport();
        });

        assertThat(days.subList(1, days.size())).doesNotHaveDuplicates(); // midnight may have passed
    }
}
