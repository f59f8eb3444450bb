package io.pinfold.server.engine.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.engine.members.KnownMembers.Peer;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KnownMembersTest {
    private static final int NO_LEADER = 0;
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final Peer OWN = withLog(2, 10);

    private final KnownMembers known = new KnownMembers(members(1, 2, 3));

    @Test
    void unknownNumberIsNoMember() {
        assertFalse(known.admits(empty(4), OWN, NO_LEADER));
        assertTrue(known.refusal(empty(4)).startsWith("the ensemble has no member 4 yet"));
        assertTrue(known.admits(empty(3), OWN, NO_LEADER));
    }

    @Test
    void agreedMemberNeedsNoConfiguration() {
        known.agree(members(1, 2, 3, 4));

        assertTrue(known.admits(empty(4), OWN, 1));
        assertEquals(List.of(1, 2, 3, 4), known.listed());
    }

    @Test
    void removedMemberStaysOutAlthoughItIsConfigured() {
        known.agree(new ClusterMembership(members(1, 2).members(), List.of(1, 2), List.of(), List.of(3)));

        assertFalse(known.admits(withLog(3, 11), OWN, 1));
        assertFalse(known.admits(withLog(3, 10), OWN, NO_LEADER));
        assertTrue(known.refusal(withLog(3, 10)).startsWith("member 3 was removed from the ensemble"));
        assertEquals(List.of(1, 2), known.listed());
    }

    @Test
    void reportOfALinkedMemberCountsWhileThereIsNoLeader() {
        known.report(2, members(2, 4));

        assertTrue(known.isMember(4, NO_LEADER));
        assertFalse(known.isMember(4, 1), "the leader would have said so");
        known.forgetReport(2);
        assertFalse(known.isMember(4, NO_LEADER));
    }

    @Test
    void leaderMayBeNewHere() {
        assertTrue(known.isMember(4, 4));
    }

    @Test
    void memberWithoutALeaderAdmitsAnUnknownMemberThatIsAhead() {
        assertTrue(known.admits(withLog(4, 11), OWN, NO_LEADER));
        assertFalse(known.admits(withLog(4, 10), OWN, NO_LEADER), "it knows nothing newer");
        assertFalse(known.admits(withLog(4, 11), OWN, 1), "the leader sends the change");
        assertTrue(known.refusal(withLog(4, 11)).startsWith("member 4 has data"));
    }

    @Test
    void longerLogOfAnotherClusterAdmitsNobody() {
        Peer foreign = new Peer(4, new PeerHello(new UUID(2, 2), 4, true, true), 11);

        assertFalse(known.admits(foreign, OWN, NO_LEADER));
        assertFalse(known.admits(withLog(4, 11), empty(2), NO_LEADER));
    }

    @Test
    void removedMemberThatIsAheadMayHaveBeenAddedAgain() {
        known.agree(new ClusterMembership(members(1, 2).members(), List.of(1, 2), List.of(), List.of(3)));

        assertTrue(known.admits(withLog(3, 11), OWN, NO_LEADER));
    }

    private static Peer withLog(int id, long lastZxid) {
        return new Peer(id, new PeerHello(CLUSTER, id, true, true), lastZxid);
    }

    private static Peer empty(int id) {
        return new Peer(id, new PeerHello(CLUSTER, id, false, false), 0);
    }

    private static ClusterMembership members(int... ids) {
        return ClusterMembership.of(IntStream.of(ids)
                .mapToObj(id -> new ClusterMember(id, 0, false, "host-" + id, 2888, 3888, ""))
                .toList());
    }
}
