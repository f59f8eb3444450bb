package io.pinfold.server.consensus;

import io.pinfold.server.engine.KnownMembers;
import java.util.List;

/** Asks {@link KnownMembers}, as the transport of one member does, which links it opens, accepts and keeps. */
final class Admission {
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

    boolean isForeign(MemberView peer) {
        return own.hello().joined()
                && peer.hello().joined()
                && !own.hello().cluster().equals(peer.hello().cluster());
    }

    boolean admits(MemberView caller) {
        return !isForeign(caller)
                && (own.isReleased() ? keeps(caller.id()) : known.admits(asPeer(caller), asPeer(own), own.leader()));
    }

    /** {@return whether this member dials the other one, and is admitted there} */
    boolean connects(Admission callee) {
        return dials(callee.own.id()) && callee.admits(own);
    }

    private static KnownMembers.Peer asPeer(MemberView member) {
        return new KnownMembers.Peer(
                member.id(), member.hello(), member.isReleased() ? KnownMembers.UNKNOWN_ZXID : member.lastZxid());
    }
}
