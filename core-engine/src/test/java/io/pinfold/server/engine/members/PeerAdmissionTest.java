package io.pinfold.server.engine.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.engine.members.PeerAdmission.Rival;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Member 1 of three decides. Unless a test says otherwise, member 2 calls it with the directory that the members agreed on. */
class PeerAdmissionTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final long PROCESS = 77;

    private int leader = 3;
    private boolean isCopy;
    private long foundProcess;
    private @Nullable Rival rival;

    private int from = 2;
    private int to = 1;
    private int dialled;
    private PeerHello hello = new PeerHello(CLUSTER, 2, true, true);
    private long lastZxid = 5;
    private String hostPrefix = "m";
    private PeerAdmission.@Nullable Proof proof;

    private static KnownMembers known(String prefix) {
        return new KnownMembers(ClusterMembership.of(IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new ClusterMember(id, id, false, prefix + id, 1, 2, ""))
                .toList()));
    }

    private String decision() {
        KnownMembers.Peer self = new KnownMembers.Peer(1, new PeerHello(CLUSTER, 1, true, true), 5);
        PeerAdmission.Result result = PeerAdmission.decide(
                new PeerAdmission.Local(known("m"), self, leader, isCopy, foundProcess, rival),
                new PeerAdmission.Greeting(
                        new KnownMembers.Peer(from, hello, lastZxid), to, PROCESS, PeerAddresses.of(known(hostPrefix))),
                dialled,
                proof);
        String caller = result.isUnknownCaller() ? ", unknown caller" : "";
        return result instanceof PeerAdmission.Refused no
                ? no.reason() + caller + (no.isPeerCopy() ? ", copy" : "") + (no.isPeerUnlisted() ? ", unlisted" : "")
                : "accepted" + caller;
    }

    @Test
    void memberIsAcceptedUnlessThisOneIsACopy() {
        assertEquals("accepted", decision());
        isCopy = true;
        assertEquals("COPIED_DIRECTORY", decision());
    }

    @Test
    void bothMustBeWhoTheOtherExpects() {
        dialled = 3;
        assertEquals("WRONG_ID", decision());
        dialled = 0;
        for (int invalid : List.of(0, 1, 255)) {
            from = invalid;
            assertEquals("WRONG_ID", decision());
        }
        from = 2;
        to = 3;
        assertEquals("WRONG_ID", decision());
    }

    @Test
    void engineIsToldOfAForeignMemberOnlyIfThatCalled() {
        hello = new PeerHello(new UUID(2, 2), 2, true, true);
        assertEquals("FOREIGN_CLUSTER, unknown caller", decision());
        dialled = 2;
        assertEquals("FOREIGN_CLUSTER", decision());
    }

    @Test
    void unlistedMemberIsAcceptedOnlyIfItIsAheadAndThereIsNoLeader() {
        from = 4;
        lastZxid = 6;
        assertEquals("UNKNOWN_MEMBER, unknown caller", decision());
        leader = 0;
        assertEquals("accepted, unknown caller", decision());
        lastZxid = 5;
        assertEquals("UNKNOWN_MEMBER, unknown caller", decision());
    }

    @Test
    void unlistedServerWithoutAClusterIsToldSo() {
        from = 4;
        hello = new PeerHello(new UUID(2, 2), 4, false, false);
        assertEquals("UNKNOWN_MEMBER, unlisted", decision());
    }

    @Test
    void newCallerWithOtherAddressesIsAcceptedAfterACallBack() {
        hello = new PeerHello(new UUID(2, 2), 9, false, false);
        hostPrefix = "other";
        assertEquals("CROSSED_ADDRESS", decision());
        foundProcess = PROCESS;
        assertEquals("accepted", decision());
    }

    @Test
    void proofMustNameAKnownHost() {
        proof = new PeerAdmission.Proof("certificate", "m2"::equals, null);
        assertEquals("accepted", decision());
        proof = new PeerAdmission.Proof("certificate", "m3"::equals, "m3");
        assertEquals("UNPROVEN_HOST", decision());
    }

    @Test
    void hostOfAnUnlistedMemberNeedsASignature() {
        from = 4;
        lastZxid = 6;
        leader = 0;
        proof = new PeerAdmission.Proof("certificate", "m4"::equals, null);
        assertEquals("UNPROVEN_HOST, unknown caller", decision());
        proof = new PeerAdmission.Proof("certificate", "m4"::equals, "m4");
        assertEquals("accepted, unknown caller", decision());
    }

    @Test
    void olderOfTwoProcessesWithOneDirectoryStays() {
        rival = new Rival(2, false, "m2");
        assertEquals("DUPLICATE_ID, copy", decision());
        rival = new Rival(2, true, "m2");
        assertEquals("accepted", decision());
    }

    @Test
    void agreedOfTwoDirectoriesWithOneIdStays() {
        rival = new Rival(8, false, "m2");
        assertEquals("accepted", decision());
        hello = new PeerHello(CLUSTER, 9, true, true);
        assertEquals("DUPLICATE_ID", decision());
    }
}
