package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.evidence.Verdict;
import io.pinfold.server.ServicePolicy;
import io.pinfold.testing.kit.LiveEnsemble;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class SessionHealthTest {
    /** No instance gets a lock then, so no job and no leader works. */
    @Test
    @Tag("slow")
    void instanceThatCanOnlyReadIsNotWell() throws Exception {
        try (LiveEnsemble ensemble = LiveEnsemble.start(
                        3, config -> config.withPolicy(ServicePolicy.defaults().withReadOnlyMode(true)));
                PinfoldClient client = PinfoldClient.builder(ensemble.connectString())
                        .readOnly(true)
                        .sessionTimeout(Duration.ofSeconds(3))
                        .build()) {
            Leaders leaders = new Leaders(client, new RecipePaths("/app"), InstantSource.system(), Duration.ZERO);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> SessionHealth.of(client, leaders, null, null).result() == Verdict.Result.GOOD);

            ensemble.servers().kill(2);
            ensemble.servers().kill(3);

            await().atMost(Duration.ofSeconds(30)).until(() -> client.sessionState() == SessionState.READ_ONLY);
            assertThat(SessionHealth.of(client, leaders, null, null).result()).isEqualTo(Verdict.Result.BAD);
        }
    }
}
