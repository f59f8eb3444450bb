package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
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
}
