package io.pinfold.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.junit.SimulatedTest;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads the log")
class MinimumHoldTest {
    @SimulatedTest(members = 1)
    void timeFromAClockThatWasAheadIsLoggedOnceAndAppliesUntilItIsDeleted(PinfoldClient client) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(MinimumHold.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (Lease lease = DistributedLock.at(client, "/lock").acquire()) {
            MinimumHold hold = new MinimumHold(client, "/until", lease);
            assertThat(hold.tryBegin(startingIn(Duration.ofHours(2)))).isTrue();

            assertThat(hold.tryBegin(startingIn(Duration.ZERO))).isFalse();
            assertThat(hold.tryBegin(startingIn(Duration.ZERO))).isFalse();
            client.delete("/until");
            assertThat(hold.tryBegin(startingIn(Duration.ZERO))).isTrue();

            MinimumHold ordinary = new MinimumHold(client, "/ordinary", lease);
            assertThat(ordinary.tryBegin(startingIn(Duration.ofSeconds(30)))).isTrue();
            assertThat(ordinary.tryBegin(startingIn(Duration.ZERO))).isFalse();
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .startsWith("lock-at-least-far-ahead path=/until ");
    }

    /** The text is that of the stored sample of 0.3.0. */
    @SimulatedTest(members = 1)
    void timeThatAnEarlierReleaseStoredApplies(PinfoldClient client) throws Exception {
        client.create("/until", "2126-12-12T09:54:41.410945054Z".getBytes(UTF_8));
        try (Lease lease = DistributedLock.at(client, "/lock").acquire()) {
            assertThat(new MinimumHold(client, "/until", lease).tryBegin(startingIn(Duration.ZERO)))
                    .isFalse();
        }
    }

    private static LockConfiguration startingIn(Duration time) {
        return new LockConfiguration(Instant.now().plus(time), "job", Duration.ofDays(1), Duration.ofHours(1));
    }
}
