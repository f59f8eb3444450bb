package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.spring.LeaderOnly;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.ArrayList;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Scheduled;

/** Methods that look as if they would lose work stop the start, unless the application allows them. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class KnownLossesTest {
    private static final String WARNING = "unprotected reason=";

    static class WithoutKey {
        @OncePer("P1D")
        public void run(String tenant) {}
    }

    static class AnonymousCaller {
        public Runnable task() {
            return new Runnable() {
                @Override
                public void run() {
                    AnonymousCaller.this.run();
                }
            };
        }

        @WithLock("stock")
        public void run() {}
    }

    static class DirectCaller {
        @LeaderOnly
        public void runAll() {
            run("north");
        }

        @LeaderOnly
        public void run(String region) {}
    }

    static class SkippedNight {
        @Scheduled(cron = "0 0 1 * * *", zone = "Europe/Berlin")
        @OncePer("P1D")
        public void run() {}
    }

    static class SkippedMonth {
        @Scheduled(cron = "@monthly", zone = "Europe/London")
        @OncePer("P1M")
        public void run() {}
    }

    static class SkippedWeek {
        @Scheduled(cron = "0 30 1 * * MON", zone = "Europe/Berlin")
        @OncePer("P7D")
        public void run() {}
    }

    static class SkippedByPlaceholders {
        @Scheduled(cron = "${cron:0 0 1 * * *}", zone = "${zone:Europe/Berlin}")
        @OncePer(value = "${period:p1d}", zone = "${period-zone:UTC}")
        public void run() {}
    }

    static class SkippedByAnExpression {
        @Scheduled(cron = "#{'0 0 1 * * *'}", zone = "Europe/Berlin")
        @OncePer("P1D")
        public void run() {}
    }

    static class SkippedByAllSchedules {
        @Scheduled(cron = "0 0 1 * * *", zone = "Europe/Berlin")
        @Scheduled(cron = "0 15 1 * * *", zone = "Europe/Berlin")
        @Scheduled(cron = "${late:-}")
        @OncePer("P1D")
        public void run() {}
    }

    static class InTheZoneOfTheHost {
        @Scheduled(cron = "@daily")
        @OncePer("P1D")
        public void run() {}
    }

    static class NoSkippedPeriod {
        @Scheduled(cron = "0 0 1 * * *", zone = "Europe/Berlin")
        @OncePer(value = "P1D", zone = "Europe/Berlin")
        public void sameZone() {}

        @Scheduled(cron = "0 0 3 * * *", zone = "Europe/Berlin")
        @OncePer("P1D")
        public void atThree() {}

        @Scheduled(cron = "0 0 1 * * *", zone = "Europe/Berlin")
        @Scheduled(cron = "0 0 4 * * *", zone = "Europe/Berlin")
        @OncePer("P1D")
        public void twoSchedules() {}

        @Scheduled(cron = "0 0 1 * * *", zone = "Europe/Berlin")
        @Scheduled(fixedRate = 60_000)
        @OncePer("P1D")
        public void alsoEachMinute() {}

        @Scheduled(cron = "0 0 1 * * *", zone = "Europe/Berlin")
        @OncePer("PT24H")
        public void hours() {}
    }

    @Test
    void refusalOfASkippedNightNamesTheZoneToSet() {
        Stack.checked(SkippedNight.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("SkippedNight.run", "zone = \"Europe/Berlin\""));
    }

    @Test
    void jobWithASecondScheduleOrAPeriodOfHoursOnlyGetsAWarning(CapturedOutput log) {
        Stack.checked(NoSkippedPeriod.class).run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll())
                .contains("job-zones-differ", ".twoSchedules ", ".hours ")
                .doesNotContain(WARNING);
    }

    @ParameterizedTest
    @CsvSource({"Europe/London, false", "Asia/Tokyo, true"})
    void nightThatIsSkippedInTheZoneOfTheHostStopsTheStart(String zone, boolean starts) {
        TimeZone usual = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try {
            Stack.checked(InTheZoneOfTheHost.class).run(context -> {
                if (starts) {
                    assertThat(context).hasNotFailed();
                } else {
                    assertThat(context).getFailure().rootCause().hasMessageContaining("zone = \"" + zone + '"');
                }
            });
        } finally {
            TimeZone.setDefault(usual);
        }
    }

    @Test
    void refusalOfAJobWithoutAKeyFirstAdvisesToIgnoreItsArguments() {
        Stack.checked(WithoutKey.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .message()
                        .containsSubsequence("IGNORE_ARGUMENTS", "#tenantId")
                        .doesNotContain("#p0"));
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                WithoutKey.class,
                AnonymousCaller.class,
                DirectCaller.class,
                SkippedNight.class,
                SkippedMonth.class,
                SkippedWeek.class,
                SkippedByPlaceholders.class,
                SkippedByAnExpression.class,
                SkippedByAllSchedules.class
            })
    void refusalNamesTheSettingThatAllowsTheMethod(Class<?> bean, CapturedOutput log) {
        String setting = "pinfold.allow-methods=" + bean.getCanonicalName() + ".run";

        Stack.checked(bean)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageEndingWith(setting));
        Stack.checked(bean)
                .withPropertyValues(setting)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(log.getAll()).doesNotContain(WARNING);
    }

    @ParameterizedTest
    @CsvSource({
        "WithoutKey.run, true",
        "'Other.run, io.pinfold.stack.KnownLossesTest$WithoutKey.run', true",
        "Key.run, false",
        "run, false",
        "WithoutKey.stop, false"
    })
    void settingNeedsTheClassAndTheMethod(String allowed, boolean starts) {
        Stack.checked(WithoutKey.class)
                .withPropertyValues("pinfold.allow-methods=" + allowed)
                .run(context -> assertThat(context.getStartupFailure() == null).isEqualTo(starts));
    }

    @ParameterizedTest
    @ValueSource(classes = {WithoutKey.class, AnonymousCaller.class, DirectCaller.class})
    void beanThatIsCreatedAfterTheStartIsLoggedOnce(Class<?> bean, CapturedOutput log) {
        Stack.checked().run(context -> {
            context.getAutowireCapableBeanFactory().createBean(bean);
            context.getAutowireCapableBeanFactory().createBean(bean);
        });

        assertThat(log.getAll()).containsOnlyOnce(WARNING);
    }

    static class Export {
        @OncePer("P1D")
        public void run() {}
    }

    @Test
    void twoBeansThatShareAJobAreRefused() {
        Stack.checked()
                .withBean("north", Export.class)
                .withBean("south", Export.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("north and south", "Export.run", "#root.target.region"));
    }

    static class SecondName {
        @Bean
        Export sameExport(Export export) {
            return export;
        }
    }

    @Test
    void secondNameOfABeanAndPrototypesAreNotSecondBeans(CapturedOutput log) {
        Stack.checked()
                .withBean("export", Export.class)
                .withBean("fresh", Export.class, Export::new, definition -> definition.setScope("prototype"))
                .withUserConfiguration(SecondName.class)
                .run(context -> assertThat(context.getBean("fresh")).isNotNull());

        assertThat(log.getAll()).doesNotContain(WARNING);
    }

    static class RegionalExport {
        private final String region;

        RegionalExport(String region) {
            this.region = region;
        }

        public String getRegion() {
            return region;
        }

        @OncePer(value = "P100Y", key = "#root.target.region")
        public void run(List<String> exported) {
            exported.add(region);
        }
    }

    @Test
    void advisedKeyGivesEachBeanItsJob() {
        List<String> exported = new ArrayList<>();
        ApplicationContextRunner application = Stack.checked()
                .withBean("north", RegionalExport.class, "north")
                .withBean("south", RegionalExport.class, "south");

        application.run(context ->
                context.getBeansOfType(RegionalExport.class).values().forEach(export -> export.run(exported)));

        assertThat(exported).containsExactly("north", "south");
    }
}
