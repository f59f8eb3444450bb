package io.pinfold.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.members.KnownMembers;
import io.pinfold.server.engine.members.PeerAddresses;
import io.pinfold.server.engine.members.PeerAddresses.Address;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * What a member knows about its ensemble, as sent in the handshake. The receiver needs it when its own membership cannot identify the
 * sender: either that membership is outdated, or one of the two has no cluster ID yet. Immutable.
 *
 * @param lastZxid the last entry of the sender's log
 * @param addresses the peer addresses that the sender knows, including its own
 * @param host the sender's host
 * @param signature a MAC of the sender's server ID and host, which only a member of the cluster can compute
 * @param dataLimit the data limit of the sender in bytes, less what it has lent to its clients
 */
record PeerView(long lastZxid, PeerAddresses addresses, String host, String signature, long dataLimit) {
    /** {@return the view of this member} */
    static PeerView of(int self, long lastZxid, KnownMembers known, byte[] clusterKey, long dataLimit) {
        String host = known.addresses(self).stream()
                .map(ClusterMember::host)
                .findFirst()
                .orElse("");
        return new PeerView(lastZxid, PeerAddresses.of(known), host, sign(clusterKey, self, host), dataLimit);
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

    void write(JuteWriter out) {
        out.writeLong(lastZxid);
        out.writeByte(addresses.all().size());
        for (Address address : addresses.all()) {
            out.writeByte(address.id());
            out.writeInt(address.checksum());
        }
        out.writeString(host);
        out.writeString(signature);
        out.writeLong(dataLimit);
    }

    static PeerView read(JuteReader in) throws MalformedFrameException {
        long lastZxid = in.readLong();
        List<Address> addresses = new ArrayList<>();
        for (int count = in.readByte() & 0xff; count > 0; count--) {
            addresses.add(new Address(in.readByte() & 0xff, in.readInt()));
        }
        return new PeerView(
                lastZxid, new PeerAddresses(List.copyOf(addresses)), in.readText(), in.readText(), in.readLong());
    }
}
