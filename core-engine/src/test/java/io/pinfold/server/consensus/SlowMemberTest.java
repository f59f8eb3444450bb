package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member whose acknowledgements always arrive one write later than those of the others. */
@Tag("slow")
class SlowMemberTest {
    private final SmallCluster cluster = SmallCluster.ledByFirst(3);

    /** The third member answers each write when the next one is committed. */
    private void writeWithLateReplies(int times) {
        for (int i = 0; i < times; i++) {
            cluster.propose(1, List.of("a"));
            cluster.deliver(List.of("1>2"));
            cluster.member(1).work();
            cluster.member(2).work();
            cluster.deliver(List.of("2>1", "2>3", "3>2")); // commits
            cluster.deliver(List.of("3>1"));
            cluster.deliver(List.of("1>3"));
            cluster.member(3).work();
            cluster.pass(1, 1);
            cluster.pass(1, 2);
            cluster.pass(1, 3);
        }
    }

    @Test
    void firstFalseSuspicionDoublesTheTimeThatALeaderWaitsForItsFollowers() {
        ReplicaStatus status = cluster.member(1).replica().status();
        long before = status.silenceLimitNanos(2);

        cluster.pass(700, 1);
        cluster.pass(10, 1);
        cluster.settle();

        assertEquals(2 * before, status.silenceLimitNanos(2));
    }

    @Test
    void leaderThatWasPausedGivesItsFollowersTimeToAnswer() {
        SmallMember leader = cluster.member(1);

        leader.replica().detectPause(leader.now + 2_000_000_000L);
        cluster.pass(2_000, 1);
        cluster.pass(100, 1);
        cluster.settle();

        assertTrue(leader.replica().accepting());
    }

    /** The disks are equally slow, so it means nothing that the leader's is the last to recover. */
    @Test
    void leaderDoesNotTakeAStallOfAllDisksForOneOfItsOwn() {
        SmallMember leader = cluster.member(1);
        leader.measuredFsyncNanos = member -> 500_000_000;
        cluster.slow.addAll(List.of(1, 2, 3));
        cluster.propose(1, List.of("a"));
        cluster.run(3_000);

        cluster.slow.removeAll(List.of(2, 3));
        cluster.run(800);

        assertTrue(leader.replica().accepting());
    }

    /** The voter's disk is fast, and a slow disk needs two fsyncs of 100 ms to save a vote. */
    @ParameterizedTest
    @CsvSource({"2, 10, true", "3, 10, false", "3, 190, false", "3, 210, true"})
    void voterRefusesPreVotesUntilTheFastestMajorityCanHaveSavedItsVotes(
            int slowDisks, long millisAfterVote, boolean isGranted) {
        SmallCluster five = SmallCluster.ledByFirst(5);
        SmallMember voter = five.member(5);
        voter.measuredFsyncNanos = member -> member <= slowDisks ? 100_000_000 : 0;
        voter.measuredRoundTripNanos = 1_000_000;
        long epoch = voter.replica().epoch();
        long lastZxid = voter.replica().lastZxid();
        voter.receive(1, new Message.VoteRequest(epoch + 1, lastZxid, false, false, 0));
        voter.work();

        five.pass(millisAfterVote, 5);
        voter.receive(4, new Message.VoteRequest(epoch + 2, lastZxid, true, false, 0));

        assertEquals(isGranted, voter.replica().votes.hasPromised());
    }

    @Test
    void newLeaderStaysWhileTheFollowerThatItNeedsCatchesUpWithItsBarrier() {
        cluster.slow.addAll(List.of(1, 3));
        cluster.blocked.add("1>3");
        cluster.propose(1, Collections.nCopies(30, "a".repeat(300)));
        cluster.settle();
        cluster.crash(1);
        cluster.slow.clear();
        Replica successor = cluster.member(2).replica();
        while (cluster.member(2).ledEpoch == 0) {
            if (!cluster.step()) {
                cluster.passForAll(10);
            }
        }
        long epoch = successor.epoch();

        cluster.slow.add(3);
        int seconds = 0;
        for (; seconds < 600 && !successor.accepting(); seconds++) {
            cluster.workOnce(3);
            cluster.run(1_000);
        }

        assertTrue(seconds > 10, "the follower needed only " + seconds + " s, so the leader had no reason to give up");
        assertEquals(epoch, successor.epoch());
        assertTrue(successor.accepting());
    }

    @Test
    void leaderWhoseDiskHangsStepsDownAlthoughOneFollowerKeepsStoringEntries() {
        cluster.slow.add(1);
        cluster.blocked.addAll(List.of("1>3", "3>1"));
        long before = cluster.lastCommitted();

        for (int second = 0; second < 10; second++) {
            cluster.propose(1, List.of("a"));
            cluster.run(1_000);
        }

        assertTrue(cluster.lastCommitted() > before);
    }

    @Test
    void memberWithNewDiskGetsItsVoteBackWhileClientsWrite() {
        cluster.crash(3);
        cluster.wipe(3);
        write(3);
        cluster.start(3);
        cluster.linkAll();

        writeWithLateReplies(20_000);

        Replica leader = cluster.member(1).replica();
        SmallMember third = cluster.member(3);
        assertTrue(leader.lastZxid() - third.replica().lastZxid() <= 2, "it has everything");
        assertEquals(third.disk.incarnation, leader.membership().find(3).incarnation());
    }

    private void write(int times) {
        for (int i = 0; i < times; i++) {
            cluster.propose(1, List.of("a"));
            cluster.settle();
        }
    }
}
