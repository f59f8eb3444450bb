package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

class StandbyListenerTest {
    @SimulatedTest
    void onlyACandidateBehindAnotherOneIsTold(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws InterruptedException {
        List<String> told = new ArrayList<>();
        LeaderElection first = LeaderElection.builder(a, "/leader")
                .onStandby(() -> told.add("first"))
                .build();
        LeaderElection second = LeaderElection.builder(b, "/leader")
                .onStandby(() -> told.add("second"))
                .build();

        var _ = first.start();
        ensemble.until(first::hasLeadership);
        var unusedToo = second.start();
        ensemble.until(() -> !told.isEmpty());
        first.close();
        ensemble.until(second::hasLeadership);
        ensemble.advance(Duration.ofSeconds(10));

        assertEquals(List.of("second"), told);
    }
}
