package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A ZooKeeper server that is cut off from the others serves its clients for {@code syncLimit} ticks. */
@Tag("long")
@Timeout(180)
class CutOffZooKeeperTest {
    /** These ticks take 12 s, which is longer than the holder's session lasts. */
    private static final String LIMITS = "syncLimit=24\ninitLimit=24\n";
    /** These ticks outlast a slow election as well. */
    private static final String LONG_LIMITS = "syncLimit=160\ninitLimit=24\n";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holderLosesItsLockBeforeTheNextOneGetsIt(boolean isLeaderCutOff) throws Exception {
        try (QuorumLinks links = new QuorumLinks();
                ApacheEnsemble ensemble = ApacheEnsemble.start(dir, List.of(), LIMITS, links)) {
            ApacheZooKeeper leader = ensemble.leader();
            List<ApacheZooKeeper> followers =
                    ensemble.servers().stream().filter(each -> each != leader).toList();
            ApacheZooKeeper cutOff = isLeaderCutOff ? leader : followers.get(0);
            try (PinfoldClient waiter = PinfoldClient.connect(followers.get(1).connectString());
                    PinfoldClient holder = PinfoldClient.builder(cutOff.connectString())
                            .sessionTimeout(Duration.ofSeconds(9))
                            .build()) {
                waiter.awaitConnected(Duration.ofMinutes(1));
                Lease lease = DistributedLock.at(holder, "/lock").acquire();
                CompletableFuture<LeaseState> stateAtTakeover =
                        DistributedLock.at(waiter, "/lock").acquireAsync().thenApply(next -> lease.state());
                assertFalse(lease.isOver());

                links.cutOff(ensemble.servers().indexOf(cutOff) + 1);

                lease.lost().get();
                cutOff.kill(); // it could win the next election, whose port has no relay
                assertEquals(LeaseState.LOST, stateAtTakeover.get());
            }
        }
    }

    /** The followers elect another leader at once, while the old one still answers pings and {@code sync}. */
    @Test
    @Tag("safety")
    void holderLosesItsLockInTimeIfOnlyTheFollowersNoticeTheCut() throws Exception {
        try (QuorumLinks links = new QuorumLinks();
                ApacheEnsemble ensemble = ApacheEnsemble.start(dir, List.of(), LONG_LIMITS, links)) {
            assertLostBeforeTakeover(ensemble, links, ensemble.leader().connectString());
        }
    }

    @Test
    void soDoesAHolderAtAMemberThatFollowsTheOldLeaderInAMigration() throws Exception {
        try (QuorumLinks links = new QuorumLinks();
                ApacheEnsemble ensemble = ApacheEnsemble.start(dir, List.of(), LONG_LIMITS, links);
                PinfoldServer member = PinfoldServer.start(ServerConfig.standalone()
                        .withDataDir(dir.resolve("copy"))
                        .withTickTime(Duration.ofMillis(500))
                        .withFollowedEnsemble(ensemble.config())
                        .withClientsWhileFollowing(true))) {
            assertTrue(member.awaitReady(Duration.ofMinutes(1)), member::notReadyReason);

            assertLostBeforeTakeover(ensemble, links, member.connectString());
        }
    }

    private static void assertLostBeforeTakeover(ApacheEnsemble ensemble, QuorumLinks links, String holdersServer)
            throws Exception {
        ApacheZooKeeper leader = ensemble.leader();
        int leaderIndex = ensemble.servers().indexOf(leader);
        ApacheZooKeeper follower = ensemble.servers().get((leaderIndex + 1) % 3);
        try (PinfoldClient waiter = PinfoldClient.connect(follower.connectString());
                PinfoldClient holder = PinfoldClient.builder(holdersServer)
                        .sessionTimeout(Duration.ofSeconds(9))
                        .build()) {
            waiter.awaitConnected(Duration.ofMinutes(1));
            Lease lease = DistributedLock.at(holder, "/lock").acquire();
            CompletableFuture<LeaseState> stateAtTakeover =
                    DistributedLock.at(waiter, "/lock").acquireAsync().thenApply(_ -> lease.state());
            await().until(() -> waiter.children("/lock").size() == 2);
            Duration left = lease.remaining();
            long begin = System.nanoTime();
            await("a confirmed heartbeat")
                    .until(() -> lease.remaining()
                                            .plusNanos(System.nanoTime() - begin)
                                            .compareTo(left.plusSeconds(1))
                                    > 0
                            && !lease.isOver());

            links.rejectFollowersOf(leaderIndex + 1);

            CompletableFuture.anyOf(lease.lost(), stateAtTakeover).get();
            leader.kill(); // it could win the next election, whose port has no relay
            assertEquals(LeaseState.LOST, stateAtTakeover.get());
        }
    }
}
