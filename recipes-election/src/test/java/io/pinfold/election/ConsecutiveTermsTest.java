package io.pinfold.election;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

class ConsecutiveTermsTest {
    private static final Duration REPORT_TIME = Duration.ofMillis(200);

    @SimulatedTest(members = 1)
    void onlyTheFirstOfManyShortTermsIsFollowedByAWaitForALateInterrupt(
            SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<Duration> begins = new CopyOnWriteArrayList<>();
        LeaderElection election = LeaderElection.at(client, "/leader");
        ensemble.start(client, "leader", () -> election.run(leadership -> begins.add(ensemble.elapsed())));

        ensemble.until(() -> begins.size() >= 3);
        election.close();

        assertTrue(begins.get(1).minus(begins.get(0)).compareTo(REPORT_TIME) >= 0, begins::toString);
        assertTrue(begins.get(2).minus(begins.get(1)).compareTo(REPORT_TIME) < 0, begins::toString);
    }
}
