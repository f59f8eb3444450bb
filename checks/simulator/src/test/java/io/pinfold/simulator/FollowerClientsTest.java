package io.pinfold.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.simulator.follow.FollowedCluster;
import io.pinfold.simulator.follow.ZooKeeperBug;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.oracle.Violation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients with special habits, on a member that follows a simulated ZooKeeper ensemble. The invariants check all answers. */
class FollowerClientsTest {
    private static final long SECOND = 1_000_000_000;

    private static void run(ClientBehavior behavior, ZooKeeperBug bug) {
        try (FollowedCluster followed = new FollowedCluster(1, EnsembleSetup.of(1), PlantedBug.NONE, bug)) {
            for (int i = 0; i < 4; i++) {
                new RawClient(followed.cluster(), "client" + i, behavior).start();
            }
            followed.run(3 * SECOND);
        }
    }

    /** Some clients number their requests from 1 on each connection, and ZooKeeper names a request by session and number. */
    @Test
    @Tag("slow")
    void decisionForAFormerConnectionIsNotTakenForThatOfARequestWithTheSameNumber() {
        ClientBehavior numbersAgain = new ClientBehavior(
                5_000,
                10_000,
                3,
                1_000_000,
                true,
                2,
                0,
                0,
                0,
                0,
                List.of(RequestGenerator.Kind.CREATE, RequestGenerator.Kind.DELETE, RequestGenerator.Kind.SET_DATA));

        run(numbersAgain, ZooKeeperBug.NONE);

        ZooKeeperBug bug = ZooKeeperBug.ZOOKEEPER_SYNC_EARLY;
        assertThrows(Violation.class, () -> run(numbersAgain, bug), "the wait for the former requests has no effect");
    }

    /** ZooKeeper's own servers notice after {@code syncLimit} ticks, usually 10 seconds, that their leader is out of reach. */
    @Test
    @Tag("slow")
    void memberLeavesASilentLeaderAsSoonAsServersOfZooKeeperDo() {
        try (FollowedCluster followed =
                new FollowedCluster(1, EnsembleSetup.of(1), PlantedBug.NONE, ZooKeeperBug.NONE)) {
            followed.ensemble().addClient();
            followed.run(5 * SECOND);
            followed.breakLinks(1, false, true);
            followed.run(8 * SECOND);
            assertNotEquals("", followed.behind(1));

            followed.run(19 * SECOND);

            assertEquals("", followed.behind(1));
        }
    }

    /** Sessions of clients end if their server does not follow soon after each of several elections. */
    @Test
    void memberFollowsAgainInSecondsHoweverOftenItLostTheLeader() {
        try (FollowedCluster followed =
                new FollowedCluster(1, EnsembleSetup.of(1), PlantedBug.NONE, ZooKeeperBug.NONE)) {
            for (int loss = 1; loss <= 6; loss++) {
                followed.run(3 * loss * SECOND);
                assertEquals("", followed.behind(1), "before loss " + loss);
                followed.breakLinks(1, true, true);
            }
        }
    }
}
