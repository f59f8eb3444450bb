package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a peer that is behind gets the entries that it lacks. */
class LogReplicatorTest {
    private static final int HEARTBEAT = 50;

    private final SmallCluster cluster = new SmallCluster();

    @BeforeEach
    void peerComesBackFarBehind() {
        cluster.configure(List.of(1, 2, 3), List.of());
        cluster.keepInMemory(0);
        cluster.settleLedByFirst();
        cluster.crash(3);
        for (int i = 0; i < 30; i++) {
            write();
        }
        cluster.start(3);
        connect();
    }

    private void connect() {
        cluster.link(1, 3);
        cluster.deliver(List.of("1>3"));
        cluster.deliver(List.of("3>1")); // the leader knows where to go on, and reads that
    }

    @Test
    void slowPeerCatchesUpWhileOthersWrite() {
        cluster.blocked.add("3>1");

        for (int i = 0; i < 40; i++) {
            cluster.pass(HEARTBEAT, 1);
            cluster.member(1).work();
            cluster.blocked.remove("3>1"); // each reply arrives after the next heartbeat
            cluster.deliver(List.of("3>1"));
            cluster.blocked.add("3>1");
            write();
        }

        long lacking = cluster.member(1).replica().lastZxid()
                - cluster.member(3).replica().lastZxid();
        assertTrue(lacking < 20, () -> lacking + " entries behind");
    }

    @Test
    void peerThatReconnectsCatchesUpWhileClientsRead() {
        cluster.unlink(1, 3, false);
        connect(); // the disk still reads for the first connection

        Replica leader = cluster.member(1).replica();
        for (int i = 0; i < 200; i++) {
            long question = i;
            cluster.member(1).turn(() -> leader.readIndex(question));
            cluster.settle();
            cluster.pass(HEARTBEAT / 5, 1);
        }

        assertEquals(leader.lastZxid(), cluster.member(3).replica().lastZxid());
    }

    /** The timeout only ends a turn that would never end. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void peerThatReconnectsWaitsForTheReadOfReleasedEntries() {
        cluster.running().forEach(cluster::crash);
        cluster.start(1);
        cluster.start(3);
        Replica leader = cluster.member(1).replica();
        leader.log.release(0); // as after a start with more log than memory
        cluster.link(1, 3);
        cluster.pass(300, 1);
        for (int i = 0; i < 10 && leader.role() != Role.LEADER; i++) {
            cluster.member(1).work();
            cluster.member(3).work();
            cluster.deliver(List.of());
        }
        assertEquals(Role.LEADER, leader.role());
        deliverWhileDisksRest();

        cluster.unlink(1, 3, false);
        cluster.link(1, 3);
        deliverWhileDisksRest(); // the disk still reads for the first connection
        cluster.run(2 * HEARTBEAT);

        assertEquals(leader.lastZxid(), cluster.member(3).replica().commitZxid());
    }

    private void deliverWhileDisksRest() {
        while (cluster.deliver(List.of())) {
            // each message may cause another one
        }
    }

    @Test
    void peerIsSyncedWhenItHasTheOldEntries() {
        Replica leader = cluster.member(1).replica();
        cluster.member(1).work();
        cluster.deliver(List.of("1>3"));
        cluster.member(3).work();
        cluster.deliver(List.of("3>1"));
        cluster.blocked.add("3>1");
        for (int i = 0; i < 10; i++) { // until as much is under way as may be
            cluster.member(1).work();
        }
        assertFalse(leader.isSynced(3));

        cluster.blocked.remove("3>1");
        cluster.settle();

        assertTrue(leader.isSynced(3));
    }

    private void write() {
        cluster.propose(1, List.of("a", "b", "c"));
        cluster.settle();
    }
}
