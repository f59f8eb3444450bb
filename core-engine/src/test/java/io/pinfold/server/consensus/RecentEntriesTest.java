package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader has the committed entries that a linked peer lacks in memory, and few others. */
@Tag("slow")
class RecentEntriesTest {
    private static final int ENTRIES = 30;
    private static final String PAYLOAD = "p".repeat(100 << 10);

    private final SmallCluster cluster = new SmallCluster();

    @BeforeEach
    void ledByFirst() {
        cluster.configure(List.of(1, 2, 3), List.of());
        cluster.keepInMemory(32 << 20);
        cluster.settleLedByFirst();
    }

    @Test
    void leaderKeepsFewEntriesThatAllPeersHave() {
        write();
        cluster.run(60);
        write();

        assertTrue(kept(1) < ENTRIES / 2, () -> kept(1) + " entries");
        assertTrue(kept(2) < ENTRIES / 2, () -> kept(2) + " entries");
    }

    @Test
    void leaderKeepsWhatASlowPeerLacks() {
        cluster.blocked.add("1>3");
        write();
        write();

        assertTrue(kept(1) >= 2 * ENTRIES, () -> kept(1) + " entries");
        assertEquals(
                cluster.member(1).replica().lastZxid(),
                cluster.member(2).replica().commitZxid());
    }

    private void write() {
        for (int i = 0; i < ENTRIES; i++) {
            cluster.propose(1, List.of(PAYLOAD));
            cluster.settle();
        }
    }

    private long kept(int member) {
        ReplicatedLog log = cluster.member(member).replica().log;
        return log.inMemory().size();
    }
}
