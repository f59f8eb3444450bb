package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.evidence.Verdict;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.scene.Missing;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What the health of an application says that stands in an election and reads its configuration, half a minute after something was
 * taken away. {@link StatesTest} has the states of the beans, and missing permissions.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class HealthTableTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NOTHING              | GOOD | connected",
                "ONE_OF_THREE_MEMBERS | GOOD | connected",
                "THE_QUORUM           | BAD  | expired",
                "THE_CONNECTION       | BAD  | expired",
                "ANSWERS              | BAD  | expired",
                "DISK_SPACE           | BAD  | cannot take part in the election",
                "THE_RIGHT_TIME       | GOOD | connected"
            })
    void onlyEvidenceMakesTheApplicationHealthy(Missing missing, Verdict.Result expected, String words)
            throws Exception {
        SimulatedEnsemble.run(3, 1, ensemble -> {
            PinfoldClient client = ensemble.client("application");
            client.create("/app/config", new byte[0], CreateOptions.PERSISTENT.withParents());
            Leaders leaders = new Leaders(client, new RecipePaths("/app"), InstantSource.system(), Duration.ZERO);
            try (ConfigTree config = ConfigTree.at(client, "/app/config")) {
                ensemble.await(config.ready());
                missing.from(ensemble, client);
                leaders.start();
                leaders.candidate("leader");
                ensemble.advance(Duration.ofSeconds(30));

                SessionHealth health = SessionHealth.of(client, leaders, null, config);

                assertThat(health.result()).as(health.toString()).isEqualTo(expected);
                assertThat(health.details().toString()).contains(words);
            }
        });
    }
}
