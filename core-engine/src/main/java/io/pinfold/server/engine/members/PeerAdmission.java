package io.pinfold.server.engine.members;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.PeerHello;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a peer gets a link. Both ends of a connection call {@link #decide} with the other's greeting. It is a pure function,
 * so the server, the simulator and the model checker run the same rules. Stateless.
 */
public final class PeerAdmission {
    /** Why two members of different clusters have no link. */
    public static final String FOREIGN =
            "it belongs to another cluster; one of the two has a wrong address or data directory";
    /** Why a process with a copied data directory has no links. */
    public static final String COPIED = "another server, which has run for longer, has a copy of this data directory:"
            + " stop one of them, and never start it with that directory again";

    private static final String CROSSED =
            "one of the two is new, and their configurations do not show that they belong to the same"
                    + " ensemble; if this persists, compare their server.N lines";
    private static final int MAX_ID = 254;

    /**
     * What this member knows. {@link #decide} does not change it.
     *
     * @param leader the leader of this member; 0 if it has none
     * @param isCopy whether members have said that an older process has this member's data directory
     * @param foundProcess the process that this member found at its own address for the peer; 0 for none
     * @param rival another process with the peer's server ID, if one is linked and still heard
     */
    public record Local(
            KnownMembers known,
            KnownMembers.Peer self,
            int leader,
            boolean isCopy,
            long foundProcess,
            @Nullable Rival rival) {}

    /**
     * A linked process whose server ID the peer claims.
     *
     * @param incarnation its data directory
     * @param isYounger whether it started after the peer
     */
    public record Rival(long incarnation, boolean isYounger, String host) {}

    /**
     * What the peer says.
     *
     * @param to the member that it means to speak with
     * @param process a random number of its process
     */
    public record Greeting(KnownMembers.Peer sender, int to, long process, PeerAddresses addresses) {}

    /**
     * What the peer has proved about its host.
     *
     * @param what the means of the proof
     * @param names whether the proof covers a host
     * @param signedHost the host for which a member of this cluster has signed the peer's server ID, if any
     */
    public record Proof(
            String what, Predicate<String> names, @Nullable String signedHost) {}

    /** Why a peer is refused. */
    public enum Reason {
        /** This member runs with a copy of another process's data directory. */
        COPIED_DIRECTORY,
        /** One of the two is not the member that the other expects. */
        WRONG_ID,
        /** The two belong to different clusters. */
        FOREIGN_CLUSTER,
        /** The peer is not a member. */
        UNKNOWN_MEMBER,
        /** The peer's certificate or principal does not name its host. */
        UNPROVEN_HOST,
        /** The caller may have reached this member through a wrong address. This member should call it back. */
        CROSSED_ADDRESS,
        /** Another process with the peer's server ID stays linked. */
        DUPLICATE_ID
    }

    /** The decision. */
    public sealed interface Result {
        /** {@return whether a member of an ensemble called that this one does not know, which its engine has to be told} */
        boolean isUnknownCaller();
    }

    /** The peer gets a link. */
    public record Accepted(boolean isUnknownCaller) implements Result {}

    /**
     * The peer gets no link.
     *
     * @param message one sentence for the operators of both
     * @param isPeerCopy whether the peer has to be told that a linked process has its data directory
     * @param isPeerUnlisted whether the peer, which has no cluster, has to be told that this member's ensemble does not know it
     */
    public record Refused(
            Reason reason, String message, boolean isUnknownCaller, boolean isPeerCopy, boolean isPeerUnlisted)
            implements Result {}

    private record Objection(Reason reason, String message) {}

    private PeerAdmission() {}

    /**
     * {@return whether the peer gets a link}
     *
     * @param dialled the member that this one connected to; 0 if the peer connected
     * @param proof null if the peer did not have to prove its host
     */
    public static Result decide(Local local, Greeting peer, int dialled, @Nullable Proof proof) {
        PeerHello own = local.self.state();
        PeerHello theirs = peer.sender.state();
        boolean isMember = local.known.isMember(peer.sender.id(), local.leader);
        Objection objection = checkIdentities(local, peer, dialled);
        boolean isUnknownCaller =
                objection == null && dialled == 0 && theirs.joined() && (isForeign(own, theirs) || !isMember);
        if (objection == null) {
            objection = checkMembership(local, peer, dialled, proof);
        }
        if (objection == null) {
            return new Accepted(isUnknownCaller);
        }
        boolean isPeerCopy = local.rival != null && local.rival.incarnation == theirs.incarnation();
        boolean isPeerUnlisted = own.joined() && !theirs.joined() && peer.to == local.self.id() && !isMember;
        return new Refused(objection.reason, objection.message, isUnknownCaller, isPeerCopy, isPeerUnlisted);
    }

    /** {@return whether two members belong to different clusters} This can become true after their link was accepted. */
    public static boolean isForeign(PeerHello one, PeerHello other) {
        return one.joined() && other.joined() && !one.cluster().equals(other.cluster());
    }

    private static @Nullable Objection checkIdentities(Local local, Greeting peer, int dialled) {
        int self = local.self.id();
        int from = peer.sender.id();
        if (local.isCopy) {
            return new Objection(Reason.COPIED_DIRECTORY, COPIED);
        }
        if (peer.to != self) {
            return new Objection(Reason.WRONG_ID, "it looks for member " + peer.to + ", but this is member " + self);
        }
        if (from < 1 || from > MAX_ID || from == self) {
            return new Objection(Reason.WRONG_ID, "it says that it is member " + from + ", and so is this one");
        }
        if (dialled != 0 && from != dialled) {
            return new Objection(
                    Reason.WRONG_ID, "it was expected to be member " + dialled + ", but is member " + from);
        }
        return null;
    }

    private static @Nullable Objection checkMembership(Local local, Greeting peer, int dialled, @Nullable Proof proof) {
        int from = peer.sender.id();
        if (isForeign(local.self.state(), peer.sender.state())) {
            return new Objection(Reason.FOREIGN_CLUSTER, FOREIGN);
        }
        if (!local.known.admits(peer.sender, local.self, local.leader)) {
            return new Objection(Reason.UNKNOWN_MEMBER, local.known.refusal(peer.sender));
        }
        if (proof != null && hostsOf(local, peer, proof).stream().noneMatch(proof.names)) {
            String hint = local.known.isMember(from, local.leader)
                    ? ""
                    : "; if that is a new member, list it in the configuration file";
            return new Objection(Reason.UNPROVEN_HOST, "its " + proof.what + " is not one of member " + from + hint);
        }
        if (dialled == 0 && isCrossed(local, peer)) {
            return new Objection(Reason.CROSSED_ADDRESS, CROSSED);
        }
        Rival rival = local.rival;
        if (rival != null && !displaces(local, peer, rival)) {
            return new Objection(
                    Reason.DUPLICATE_ID,
                    "member " + from + " is connected already, from " + rival.host
                            + ": two servers have this number; if one is an old host that came back after the member moved,"
                            + " stop it and delete its data directory; otherwise correct the file myid of the one that is new");
        }
        return null;
    }

    /** {@return the hosts on which a peer may run} A cluster ID is no secret, so a host that is unknown here needs a signature. */
    private static List<String> hostsOf(Local local, Greeting peer, Proof proof) {
        List<String> hosts = new ArrayList<>();
        local.known.addresses(peer.sender.id()).forEach(member -> hosts.add(member.host()));
        local.known.reported(peer.sender.id(), local.leader).forEach(member -> hosts.add(member.host()));
        if (proof.signedHost != null && local.known.mayKnowMore(peer.sender, local.self, local.leader)) {
            hosts.add(proof.signedHost);
        }
        return hosts;
    }

    /**
     * Configurations may spell one address in different ways, so a caller is also accepted if this member has found the same process at
     * the address in its own configuration.
     */
    private static boolean isCrossed(Local local, Greeting caller) {
        boolean joined = local.self.state().joined();
        boolean isFound = caller.process != 0 && local.foundProcess == caller.process;
        return !(joined && caller.sender.state().joined())
                && !isFound
                && PeerAddresses.of(local.known).doubts(caller, joined);
    }

    /** Of two copies of a directory, the older process stays. Of different directories, the one on which the members agreed stays. */
    private static boolean displaces(Local local, Greeting peer, Rival rival) {
        long incarnation = peer.sender.state().incarnation();
        if (rival.incarnation == incarnation) {
            return rival.isYounger;
        }
        ClusterMember member = local.known.agreed().find(peer.sender.id());
        return incarnation == (member == null ? 0 : member.incarnation());
    }
}
