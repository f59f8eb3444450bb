package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ReadIndexTrackerTest {
    @Test
    void peerIsAskedOnceInEachRound() {
        SmallCluster cluster = SmallCluster.ledByFirst(3);
        Replica leader = cluster.member(1).replica();
        leader.readIndex(7);
        for (int turn = 0; turn < 100; turn++) {
            leader.endOfTurn();
        }
        assertEquals(2, cluster.takeTold().size());
    }
}
