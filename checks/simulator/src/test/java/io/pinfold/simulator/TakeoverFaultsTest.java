package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.simulator.follow.FollowedCluster;
import io.pinfold.simulator.follow.ZooKeeperBug;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.PlantedBug;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Something happens in the moment when requests wait, because three members take over from a simulated ZooKeeper ensemble. */
@Tag("slow")
class TakeoverFaultsTest {
    private static final long MILLI = 1_000_000;
    /** The copies are proven to be complete by then. */
    private static final long BEGIN = 20_000 * MILLI;
    /** The members stand still, and the old servers run. */
    private static final long HELD = BEGIN + 40 * MILLI;

    private static final int PATIENCE_MILLIS = 2_000;

    private static FollowedCluster takingOver() {
        FollowedCluster followed = new FollowedCluster(1, EnsembleSetup.of(3), PlantedBug.NONE, ZooKeeperBug.NONE);
        ClientBehavior writes = new ClientBehavior(
                20_000,
                1_000_000,
                1,
                20 * MILLI,
                false,
                0,
                0,
                0,
                0,
                0,
                List.of(RequestGenerator.Kind.CREATE, RequestGenerator.Kind.DELETE, RequestGenerator.Kind.SET_DATA));
        for (int i = 0; i < 6; i++) {
            new RawClient(followed.cluster(), "client" + i, writes).start();
        }
        followed.run(BEGIN);
        followed.takeOver(1, PATIENCE_MILLIS);
        followed.run(HELD);
        return followed;
    }

    @Test
    void clientsWaitOnlyAMomentLongerForAMemberThatIsSilent() {
        try (FollowedCluster followed = takingOver()) {
            followed.breakLinks(2, false, false);
            followed.run(HELD + 200 * MILLI);
            long answers = followed.cluster().answers();

            followed.run(HELD + (PATIENCE_MILLIS + 1_500) * MILLI);

            assertTrue(followed.cluster().answers() > answers);
        }
    }

    @Test
    void oldServersGoOnIfOneOfTheirClientsCameBack() {
        try (FollowedCluster followed = takingOver()) {
            followed.ensemble().addClient();
            followed.run(HELD + 300 * MILLI);
            followed.ensemble().removeClients();
            for (long now = HELD + 300 * MILLI; now < HELD + 6_000 * MILLI; now += 50 * MILLI) {
                followed.run(now);
                assertFalse(followed.ensemble().isStopped());
            }
        }
    }
}
