package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.storage.LogEntry;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a follower does about messages that no leader would send. */
class FollowerStateTest {
    private static final long EPOCH_2 = 2L << 32;

    private final SmallCluster cluster = SmallCluster.ledByFirst(3);

    @BeforeEach
    void followTheFirst() {
        cluster.propose(1, List.of("a", "b"));
        cluster.settle();
        cluster.run(60);
        cluster.takeTold();
    }

    @Test
    void followerStopsWhenTheLeaderLacksCommittedEntries() {
        receive(append(commitZxid() - 2, new LogEntry(EPOCH_2, new byte[0])));

        assertStopped("the leader lacks entries before");
    }

    @Test
    void followerStopsWhenTheLeaderHasAnotherCommittedEntry() {
        receive(new Message.Append(2, 1, 0, List.of(), 0, 0));

        assertStopped("the leader's log has 0x1, which is not among what is committed here");
    }

    @Test
    void followerStopsWhenTwoMembersLeadOneEpoch() {
        cluster.member(2)
                .turn(() -> cluster.member(2)
                        .replica()
                        .onMessage(3, new Message.Append(1, commitZxid(), 0, List.of(), 0, 0)));

        assertStopped("members 1 and 3 both lead epoch 1");
    }

    @Test
    void followerStopsWhenAnEntryHasTwoHistories() {
        receive(new Message.Append(2, commitZxid(), 4711, List.of(), 0, 0));

        assertStopped("the log differs from the leader's");
    }

    @Test
    void followerAppendsARepeatedEntryOnce() {
        List<LogEntry> entries = cluster.member(2).replica().log.inMemory();
        LogEntry last = entries.get(entries.size() - 1);
        receive(append(commitZxid() - 1, last));

        assertEquals(
                List.of(),
                cluster.takeTold().stream()
                        .filter(line -> line.contains("disk"))
                        .toList());
    }

    @Test
    void followerCommitsOnlyEntriesThatAgreeWithTheLeader() {
        long committed = commitZxid();
        cluster.propose(1, List.of("c"));
        cluster.deliver(List.of("1>2"));
        Replica replica = cluster.member(2).replica();
        assertEquals(committed + 1, replica.lastZxid());

        cluster.member(2).turn(() -> replica.onMessage(3, new Message.Committed(2, committed + 1)));

        assertEquals(3, replica.leader());
        assertEquals(committed, commitZxid());
    }

    @Test
    void membersElectALeaderSoonAfterTheMajorityIsBack() {
        SmallCluster five = SmallCluster.ledByFirst(5);
        List.of(3, 4, 5).forEach(five::crash);
        while (five.member(1).replica().role() == Role.LEADER) {
            five.run(10);
        }

        five.start(3);
        five.linkAll();
        five.run(150);

        assertTrue(five.member(1).replica().serving());
        long timeout =
                five.member(2).replica().electionTimeout.nanos(five.member(2).replica().options);
        assertEquals(300_000_000, timeout, "member 2 suspected a leader that had stepped down");
    }

    @Test
    void anotherLinkDuringAnElectionBeginsNoSecondOne() {
        SmallCluster five = SmallCluster.ledByFirst(5);
        five.slow.add(2);
        five.crash(1);
        five.pass(1, 2);
        five.settle(); // member 2 has all votes except its own, which its disk still writes
        assertEquals(Role.CANDIDATE, five.member(2).replica().role());

        five.unlink(4, 5, false);
        five.link(4, 5);
        five.pass(200, 4);

        assertEquals(Role.FOLLOWER, five.member(4).replica().role());
    }

    private long commitZxid() {
        return cluster.member(2).replica().commitZxid();
    }

    private Message.Append append(long prevZxid, LogEntry entry) {
        ReplicatedLog log = cluster.member(2).replica().log;
        return new Message.Append(2, prevZxid, log.chainAt(prevZxid), List.of(entry), 0, 0);
    }

    private void receive(Message message) {
        cluster.member(2).turn(() -> cluster.member(2).replica().onMessage(1, message));
    }

    private void assertStopped(String reason) {
        List<String> told = cluster.takeTold();
        assertTrue(told.stream().anyMatch(line -> line.startsWith("2 stops: " + reason)), told::toString);
    }
}
