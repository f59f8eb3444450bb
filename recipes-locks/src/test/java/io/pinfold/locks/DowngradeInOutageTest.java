package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;

/** A writer becomes a reader during an outage that lasts longer than the operation timeout. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DowngradeInOutageTest {
    @SimulatedTest
    void downgradeWaitsForTheConnection(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = impatientClient(ensemble);
        CompletableFuture<Lease> reading = downgradeWithoutConnection(ensemble, client);

        ensemble.advance(Duration.ofSeconds(5));
        assertFalse(reading.isDone());
        ensemble.faults().restore(client);

        assertTrue(ensemble.await(reading).isHeld());
    }

    @SimulatedTest
    void downgradeEndsWithTheLease(SimulatedEnsemble ensemble) throws Exception {
        CompletableFuture<Lease> reading = downgradeWithoutConnection(ensemble, impatientClient(ensemble));

        assertInstanceOf(LeaseLostException.class, ensemble.await(reading.handle((lease, failure) -> failure)));
    }

    private static PinfoldClient impatientClient(SimulatedEnsemble ensemble) {
        return ensemble.client(
                "writer",
                builder -> builder.sessionTimeout(Duration.ofSeconds(20)).operationTimeout(Duration.ofSeconds(2)));
    }

    private static CompletableFuture<Lease> downgradeWithoutConnection(SimulatedEnsemble ensemble, PinfoldClient client)
            throws InterruptedException {
        WriteLease writing =
                DistributedReadWriteLock.at(client, "/lock").write().acquire();
        ensemble.faults().isolate(client);
        ensemble.until(() -> !writing.isHeld());
        return writing.downgradeAsync();
    }
}
