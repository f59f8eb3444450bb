package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.spring.OncePer;
import io.pinfold.spring.OncePerRun;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The scheduled job that the README shows. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class ReadmeJobTest {
    interface Reminders {
        void sendAll();
    }

    @EnableScheduling
    static class Shop {
        @Autowired
        Reminders reminders;

        @Scheduled(fixedRate = 60_000)
        @OncePer("PT1H")
        void sendReminders() {
            reminders.sendAll();
        }
    }

    @Test
    void twoInstancesSendTheRemindersOncePerHour() {
        List<Long> hours = new CopyOnWriteArrayList<>();
        Reminders reminders = () -> hours.add(OncePerRun.current().orElseThrow().slot());
        ApplicationContextRunner instance = Stack.checked(Shop.class).withBean(Reminders.class, () -> reminders);

        instance.run(first -> {
            await().until(() -> !hours.isEmpty());
            instance.run(second -> second.getBean(Shop.class).sendReminders());
        });

        assertThat(hours).doesNotHaveDuplicates();
    }
}
