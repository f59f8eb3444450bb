package io.pinfold.server.consensus;

import io.pinfold.server.engine.members.KnownMembers;
import io.pinfold.server.engine.members.PeerAddresses;
import io.pinfold.server.engine.members.PeerAdmission;
import java.util.List;

/** Asks {@link PeerAdmission} and {@link KnownMembers}, as the transport of one member does, which links it opens, accepts and keeps. */
final class Admission {
    private static final long PROCESS = 1;

    private final MemberView own;
    private final KnownMembers known;

    /** @param peers the members that are linked, and report their memberships */
    Admission(MemberView own, List<MemberView> peers) {
        this.own = own;
        this.known = new KnownMembers(own.file());
        known.agree(own.membership());
        peers.forEach(peer -> known.report(peer.id(), peer.membership()));
    }

    boolean dials(int id) {
        return known.isListed(id);
    }

    boolean keeps(int id) {
        return known.isMember(id, own.leader());
    }

    /** {@return the answer of this member to a caller} */
    PeerAdmission.Result answer(Admission caller) {
        return decide(caller, 0);
    }

    /** {@return whether this member dials the other one, and each accepts the other} */
    boolean connects(Admission callee) {
        return dials(callee.own.id())
                && callee.answer(this) instanceof PeerAdmission.Accepted
                && decide(callee, callee.own.id()) instanceof PeerAdmission.Accepted;
    }

    /** A member that lists the peer calls it back after a crossed address, and then has found its process. */
    private PeerAdmission.Result decide(Admission peer, int dialled) {
        int id = peer.own.id();
        KnownMembers.Peer sender = asPeer(peer.own);
        return PeerAdmission.decide(
                new PeerAdmission.Local(
                        known,
                        new KnownMembers.Peer(own.id(), own.hello(), own.lastZxid()),
                        own.leader(),
                        false,
                        dials(id) ? PROCESS : 0,
                        null),
                new PeerAdmission.Greeting(sender, own.id(), PROCESS, PeerAddresses.of(peer.known)),
                dialled,
                null);
    }

    private static KnownMembers.Peer asPeer(MemberView member) {
        return new KnownMembers.Peer(member.id(), member.hello(), member.lastZxid());
    }
}
