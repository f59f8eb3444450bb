package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.simulator.follow.FollowedCluster;
import io.pinfold.simulator.follow.ZooKeeperBug;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.PlantedBug;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Something happens in the moment when requests wait, because three members take over from a simulated ZooKeeper ensemble. */
@Tag("slow")
class TakeoverFaultsTest {
    private static final long MILLI = 1_000_000;

    private static final int PATIENCE_MILLIS = 2_000;

    /**
     * {@return members that have just begun to hold their clients' requests, while the old servers still run}
     *
     * @param beginSeconds when the takeover begins; the copies are proven to be complete after 20 s
     */
    private static FollowedCluster takingOver(int beginSeconds) {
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
        long begin = beginSeconds * 1_000 * MILLI;
        followed.run(begin);
        followed.takeOver(1, PATIENCE_MILLIS);
        for (long now = begin; !followed.isHeld(); now += MILLI) {
            assertTrue(now < begin + 10_000 * MILLI, "The members are never held");
            followed.run(now);
        }
        return followed;
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 60})
    void clientsWaitOnlyAMomentLongerForAMemberThatIsSilent(int beginSeconds) {
        try (FollowedCluster followed = takingOver(beginSeconds)) {
            long held = followed.cluster().nowNanos();
            followed.breakLinks(2, false, false);
            followed.run(held + 200 * MILLI);
            long answers = followed.cluster().answers();

            followed.run(held + (PATIENCE_MILLIS + 1_500) * MILLI);

            assertTrue(followed.cluster().answers() > answers);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 60})
    void oldServersGoOnIfOneOfTheirClientsCameBack(int beginSeconds) {
        try (FollowedCluster followed = takingOver(beginSeconds)) {
            long held = followed.cluster().nowNanos();
            followed.ensemble().addClient();
            followed.run(held + 300 * MILLI);
            followed.ensemble().removeClients();
            for (long now = held + 300 * MILLI; now < held + 6_000 * MILLI; now += 50 * MILLI) {
                followed.run(now);
                assertFalse(followed.ensemble().isStopped());
            }
        }
    }
}
