package io.pinfold.server.engine.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.server.consensus.ClusterMember;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

/**
 * The peer addresses that a member knows, including its own. Until two members have a cluster ID, only these can tell whether they
 * belong to the same ensemble. Immutable.
 */
public record PeerAddresses(List<Address> all) {
    /** Keeps the handshake below the frame limit of all versions. */
    private static final int MAX_ADDRESSES = 255;

    /** A checksum of the host and peer port of a member. */
    public record Address(int id, int checksum) {
        private static Address of(ClusterMember member) {
            CRC32C checksum = new CRC32C();
            checksum.update((member.host().toLowerCase(Locale.ROOT) + ":" + member.peerPort()).getBytes(UTF_8));
            return new Address(member.id(), (int) checksum.getValue());
        }
    }

    /** {@return the addresses of these members} */
    public static PeerAddresses of(KnownMembers known) {
        return new PeerAddresses(known.entries().stream()
                .filter(member -> !ClusterMember.isWildcard(member.host()))
                .map(Address::of)
                .distinct()
                .limit(MAX_ADDRESSES)
                .toList());
    }

    /**
     * {@return whether the addresses leave doubt that a caller belongs to the same ensemble as this member} The callee's own address is
     * no evidence, because a wrong line in the caller's configuration has it too.
     *
     * <p>The two may differ in the address of a new caller, which lists its private one if it is behind NAT. A caller with data could
     * hide a second ensemble that way. A callee that has a cluster tolerates more: the caller may replace a member at a new address.
     *
     * @param joined whether this member has a cluster
     */
    public boolean doubts(PeerAdmission.Greeting caller, boolean joined) {
        List<Address> other = caller.addresses().all;
        int from = caller.sender().id();
        boolean agrees = all.stream().anyMatch(at -> at.id() != caller.to() && other.contains(at));
        boolean hasData = caller.sender().state().history();
        return joined
                ? (!agrees && disagrees(other, id -> id != caller.to() && id != from))
                : !agrees || disagrees(other, id -> hasData || id != from);
    }

    /** {@return whether both have addresses for one of these members, but none in common} */
    private boolean disagrees(List<Address> other, IntPredicate members) {
        return all.stream()
                .mapToInt(Address::id)
                .filter(members)
                .filter(id -> other.stream().anyMatch(at -> at.id() == id))
                .anyMatch(id -> all.stream().noneMatch(at -> at.id() == id && other.contains(at)));
    }
}
