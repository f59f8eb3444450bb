package io.pinfold.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;

class ShedLockInOutageTest {
    @SimulatedTest
    void eachCallWaitsForTheOperationTimeout(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("application");
        client.awaitConnected(Duration.ofMinutes(1));
        var provider = new PinfoldLockProvider(client, new RecipePaths("/shop"));
        var nightly = new LockConfiguration(Instant.EPOCH, "nightly", Duration.ofHours(1), Duration.ZERO);
        ensemble.faults().isolate(client);
        ensemble.advance(Duration.ofMinutes(2)); // the end of the session would cut one wait short

        for (int call = 0; call < 4; call++) {
            long start = client.runtime().nanoTime();

            assertThatThrownBy(() -> provider.lock(nightly)).isInstanceOf(PinfoldException.class);

            assertThat(Duration.ofNanos(client.runtime().nanoTime() - start))
                    .isGreaterThanOrEqualTo(client.runtime().operationTimeout());
        }
    }
}
