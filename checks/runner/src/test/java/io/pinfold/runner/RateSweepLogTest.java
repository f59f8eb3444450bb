package io.pinfold.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.format.RatePaths;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A sweep of a rate limiter reports what it cannot delete, and overwrites nothing. */
class RateSweepLogTest {
    private static final String FAILED = "rate-sweep-failed";
    private static final Duration SECOND = Duration.ofSeconds(1);

    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    @SimulatedTest(members = 1)
    void logOfANewerFormatIsKeptAndReported(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        String directory = RatePaths.directory("/newer-limiter", 1000);
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, "/newer-limiter", 1, SECOND);
        limiter.named("idle").acquire();
        String newer = RatePaths.name(directory, "newer") + "/log";
        client.create(newer, new byte[] {2}, CreateOptions.PERSISTENT.withParents());
        ensemble.advance(Duration.ofMinutes(2));

        limiter.named("new").acquire();
        ensemble.advance(SECOND);

        assertThat(client.exists(newer)).isPresent();
        assertThat(client.exists(RatePaths.name(directory, "idle"))).isEmpty();
        assertThat(log.events(FAILED, directory)).singleElement().asString().contains("newer format 2");
    }

    @SimulatedTest(members = 1)
    void lastingFailureIsLoggedOnceAMinute(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        String directory = RatePaths.directory("/foreign-limiter", 1000);
        client.create(directory, "mine".getBytes(UTF_8), CreateOptions.PERSISTENT.withParents());

        for (int i = 0; i < 50; i++) {
            DistributedRateLimiter.at(client, "/foreign-limiter", 1, SECOND)
                    .named("name-" + i)
                    .acquire();
            ensemble.advance(SECOND.multipliedBy(2));
        }

        assertThat(client.get(directory).data()).asString(UTF_8).isEqualTo("mine");
        assertThat(log.events(FAILED, directory)).hasSize(2);
    }
}
