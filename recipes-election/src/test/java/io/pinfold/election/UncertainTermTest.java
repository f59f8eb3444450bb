package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;

class UncertainTermTest {
    @SimulatedTest
    void lossIsReportedAlthoughTheSessionRecovers(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Leadership leadership = LeaderElection.builder(client, "/election")
                .revokeOn(LeaseState.UNCERTAIN)
                .build()
                .campaign();

        ensemble.faults().disconnect(client);

        assertEquals(
                TermEnd.Reason.UNCERTAIN, ensemble.await(leadership.ended()).reason());
        ensemble.advance(Duration.ofSeconds(1));
        assertTrue(leadership.lost().isDone());
    }
}
