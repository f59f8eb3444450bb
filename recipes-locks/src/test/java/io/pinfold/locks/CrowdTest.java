package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.framework.Lease;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Acquisitions that one client begins together share their listings, which may show only the end of the queue. */
class CrowdTest {
    @SimulatedTest(seeds = 3)
    void crowdsGetTheLockOneAtATime(SimulatedEnsemble ensemble) throws Exception {
        for (int each = 4; each <= 9; each++) {
            List<CompletableFuture<Lease>> waiting = new ArrayList<>();
            for (int i = 0; i < 3 * each; i++) {
                waiting.add(DistributedLock.at(ensemble.client("client" + i % 3), "/lock")
                        .acquireAsync());
            }
            while (!waiting.isEmpty()) {
                ensemble.until(() -> waiting.stream().anyMatch(CompletableFuture::isDone));
                ensemble.advance(Duration.ofMillis(50));
                var granted = waiting.stream().filter(CompletableFuture::isDone).toList();
                assertEquals(1, granted.size(), "holders");
                waiting.removeIf(CompletableFuture::isDone);
                granted.get(0).join().close();
            }
        }
    }
}
