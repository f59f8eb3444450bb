package io.pinfold.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.KnownMembers;
import io.pinfold.server.engine.Limits;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

/**
 * What a member knows about its ensemble, as sent in the handshake. The receiver needs it when its own membership cannot identify the
 * sender: either that membership is outdated, or one of the two has no cluster ID yet. Immutable.
 *
 * @param lastZxid the last entry of the sender's log
 * @param addresses the peer addresses that the sender knows, including its own
 * @param host the sender's host
 * @param signature a MAC of the sender's server ID and host, which only a member of the cluster can compute
 * @param dataLimit the data limit of the sender in bytes
 */
record PeerView(long lastZxid, List<Address> addresses, String host, String signature, long dataLimit) {
    /** The view of an earlier version, which sends none. */
    static final PeerView UNKNOWN = new PeerView(KnownMembers.UNKNOWN_ZXID, List.of(), "", "", Limits.UNLIMITED);

    /** Keeps the handshake below the frame limit of all versions. */
    private static final int MAX_ADDRESSES = 255;

    /** A checksum of the host and peer port of a member. */
    record Address(int id, int checksum) {
        static Address of(ClusterMember member) {
            CRC32C checksum = new CRC32C();
            checksum.update((member.host().toLowerCase(Locale.ROOT) + ":" + member.peerPort()).getBytes(UTF_8));
            return new Address(member.id(), (int) checksum.getValue());
        }
    }

    /** {@return the view of this member} */
    static PeerView of(int self, long lastZxid, KnownMembers known, byte[] clusterKey, long dataLimit) {
        List<Address> addresses = known.entries().stream()
                .filter(member -> !ClusterMember.isWildcard(member.host()))
                .map(Address::of)
                .distinct()
                .limit(MAX_ADDRESSES)
                .toList();
        String host = known.addresses(self).stream()
                .map(ClusterMember::host)
                .findFirst()
                .orElse("");
        return new PeerView(lastZxid, addresses, host, sign(clusterKey, self, host), dataLimit);
    }

    private static String sign(byte[] clusterKey, int id, String host) {
        return clusterKey.length == 0
                ? ""
                : HexFormat.of()
                        .formatHex(PeerLinkKeys.hmac(clusterKey, ("member " + id + " at " + host).getBytes(UTF_8)));
    }

    /** {@return whether a member of the cluster with this key stated that the server ID belongs to the host} */
    boolean isSigned(int id, byte[] clusterKey) {
        return !signature.isEmpty()
                && MessageDigest.isEqual(sign(clusterKey, id, host).getBytes(UTF_8), signature.getBytes(UTF_8));
    }

    /**
     * {@return whether the addresses leave doubt that a caller belongs to the same ensemble as this member} The callee's own address is
     * no evidence, because a wrong line in the caller's configuration has it too.
     *
     * <p>The two may differ in the address of a new caller, which lists its private one if it is behind NAT. A caller with data could
     * hide a second ensemble that way. A callee that has a cluster tolerates more: the caller may replace a member at a new address.
     */
    boolean doubts(PeerHandshakeFrame.Hello caller, boolean joined) {
        PeerView other = caller.view();
        boolean agrees = addresses.stream().anyMatch(at -> at.id() != caller.to() && other.addresses.contains(at));
        boolean hasData = caller.state().history();
        return joined
                ? !agrees && disagrees(other, id -> id != caller.to() && id != caller.from())
                : !agrees || disagrees(other, id -> hasData || id != caller.from());
    }

    /** {@return whether both views have addresses for one of these members, but none in common} */
    private boolean disagrees(PeerView other, IntPredicate members) {
        return addresses.stream()
                .mapToInt(Address::id)
                .filter(members)
                .filter(id -> other.addresses.stream().anyMatch(at -> at.id() == id))
                .anyMatch(id -> addresses.stream().noneMatch(at -> at.id() == id && other.addresses.contains(at)));
    }

    void write(JuteWriter out) {
        out.writeLong(lastZxid);
        out.writeByte(addresses.size());
        for (Address address : addresses) {
            out.writeByte(address.id());
            out.writeInt(address.checksum());
        }
        out.writeString(host);
        out.writeString(signature);
        out.writeLong(dataLimit); // earlier versions read no further
    }

    static PeerView read(JuteReader in) throws MalformedFrameException {
        long lastZxid = in.readLong();
        List<Address> addresses = new ArrayList<>();
        for (int count = in.readByte() & 0xff; count > 0; count--) {
            addresses.add(new Address(in.readByte() & 0xff, in.readInt()));
        }
        return new PeerView(
                lastZxid,
                List.copyOf(addresses),
                in.readText(),
                in.readText(),
                in.remaining() > 0 ? in.readLong() : Limits.UNLIMITED);
    }
}
