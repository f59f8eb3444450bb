package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Members that come back with less than they had, while others remember. */
class LostLogTailTest {
    private static final UUID CLUSTER = new UUID(1, 1);

    @Test
    void leaderRemindsAFollowerOfAcknowledgedEntries() {
        SmallCluster cluster = SmallCluster.ledByFirst(3);
        cluster.keep(2);
        cluster.propose(1, List.of("a", "b"));
        cluster.settle();
        cluster.crash(2);
        cluster.putBack(2); // an older copy: the disk knows nothing of the entries
        cluster.start(2);
        cluster.link(1, 2);
        for (String wire : List.of("1>2", "2>1", "1>2")) {
            cluster.deliver(List.of(wire));
        }

        ReplicatedLog log = cluster.member(2).replica().log;
        assertEquals(cluster.lastCommitted(), log.lostZxid());
        cluster.run(1000);
        assertFalse(log.hasLostTail());
    }

    @Test
    void damagedMemberVotesOnlyForCandidatesThatHaveItsLostEntries() {
        List<String> answers = new ArrayList<>();
        Replica damaged = replica(answers, 5);
        assertFalse(damaged.mayLead());
        ask(damaged, 2, 4);
        ask(damaged, 3, 5);
        assertEquals(List.of("2 false", "3 true"), answers);
    }

    @Test
    void damagedMemberIsNeverACandidateAndSaysWhy() {
        List<String> said = new ArrayList<>();
        Replica damaged = replica(said, 5);
        for (int second = 1; second < 20; second++) {
            damaged.advance(second * 1_000_000_000L, 0);
            damaged.endOfTurn();
            assertEquals(Role.FOLLOWER, damaged.role());
        }
        assertEquals(1, said.size(), said.toString());
        assertTrue(said.get(0).contains("what was durable here up to 0x5"), said.toString());
    }

    private static void ask(Replica replica, int candidate, long lastZxid) {
        replica.onMessage(candidate, new Message.VoteRequest(4 + candidate, lastZxid, false, false, 0));
        replica.onDisk(new DiskResult.VoteSaved(4 + candidate));
        replica.endOfTurn();
    }

    /** Member 1 of three with the entries 1 and 2, which once had more. */
    private static Replica replica(List<String> said, long durableOnce) {
        List<ClusterMember> members = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            members.add(new ClusterMember(id, id, false, "m" + id, 1, 2, ""));
        }
        ReplicatedLog log = new ReplicatedLog(0, 0);
        log.recover(new LogEntry(1, new byte[] {1}), Long.MAX_VALUE);
        log.recover(new LogEntry(2, new byte[] {1}), Long.MAX_VALUE);
        RecoveredReplica recovered = new RecoveredReplica(
                CLUSTER,
                true,
                true,
                Vote.NONE,
                ClusterMembership.of(members),
                true,
                log,
                durableOnce,
                ClusterMembership.of(List.of()),
                false);
        Replica replica = new Replica(ReplicaOptions.defaults(1, 1, () -> 0), new Heard(said), recovered, 0);
        for (int peer = 2; peer <= 3; peer++) {
            replica.onPeerUp(peer, new PeerHello(CLUSTER, peer, true, true));
        }
        return replica;
    }

    /** Notes votes and notices. */
    private record Heard(List<String> said) implements ReplicaEffects {
        @Override
        public void send(int peer, Message message) {
            if (message instanceof Message.VoteReply reply) {
                said.add(peer + " " + reply.granted());
            }
        }

        @Override
        public void disk(DiskCommand command) {}

        @Override
        public void joinCluster(int from, UUID cluster, boolean admitted) {}

        @Override
        public void relink(int peer) {}

        @Override
        public void committed(LogEntry entry) {}

        @Override
        public void leadershipChanged() {}

        @Override
        public void membershipChanged(ClusterMembership membership) {}

        @Override
        public void readIndexConfirmed(long token) {}

        @Override
        public void readIndexLost(long token) {}

        @Override
        public long roundTripNanos(int peer) {
            return 0;
        }

        @Override
        public long idleRoundTripNanos(int peer) {
            return 0;
        }

        @Override
        public long fsyncNanos(int member) {
            return 0;
        }

        @Override
        public boolean hasRoom(int peer) {
            return true;
        }

        @Override
        public boolean mayApply() {
            return true;
        }

        @Override
        public void notice(ClusterWarning kind, String what) {
            said.add(what);
        }

        @Override
        public void broken(String what) {
            throw new AssertionError(what);
        }
    }
}
