package io.pinfold.server.learner;

import io.pinfold.AuthId;
import io.pinfold.server.migration.ZooKeeperTxn;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.ReplyFieldCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a leader of Apache ZooKeeper and the servers that learn from it send to each other. Immutable.
 *
 * @param type what it is
 * @param zxid a change, or an epoch in the upper half
 * @param data depends on the type
 * @param identities of the client whose request this is
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares packets
public record QuorumPacket(int type, long zxid, byte @Nullable [] data, List<AuthId> identities) {
    public static final int REQUEST = 1;
    public static final int PROPOSAL = 2;
    public static final int ACK = 3;
    public static final int COMMIT = 4;
    public static final int PING = 5;
    public static final int REVALIDATE = 6;
    public static final int SYNC = 7;
    public static final int INFORM = 8;
    public static final int COMMIT_AND_ACTIVATE = 9;
    public static final int NEW_LEADER = 10;
    public static final int UP_TO_DATE = 12;
    public static final int DIFF = 13;
    public static final int TRUNC = 14;
    public static final int SNAP = 15;
    public static final int OBSERVER_INFO = 16;
    public static final int LEADER_INFO = 17;
    public static final int ACK_EPOCH = 18;
    public static final int INFORM_AND_ACTIVATE = 19;

    /** Makes a packet without identities. */
    public QuorumPacket(int type, long zxid, byte @Nullable [] data) {
        this(type, zxid, data, List.of());
    }

    /** Reads the next packet, without its identities. */
    public static QuorumPacket read(DataInputStream in) throws IOException {
        int type = in.readInt();
        long zxid = in.readLong();
        byte[] data = readBuffer(in);
        for (int identities = in.readInt(); identities > 0; identities--) {
            readBuffer(in);
            readBuffer(in);
        }
        return new QuorumPacket(type, zxid, data);
    }

    /** {@return the bytes behind their length; null for a length of -1} */
    static byte @Nullable [] readBuffer(DataInputStream in) throws IOException {
        return ZooKeeperTxn.readBuffer(in, "this is not the protocol of Apache ZooKeeper's servers, or it uses TLS");
    }

    /** Sends the packet at once. */
    public void write(DataOutputStream out) throws IOException {
        JuteWriter packet = new JuteWriter();
        packet.writeInt(type);
        packet.writeLong(zxid);
        packet.writeBuffer(data);
        if (identities.isEmpty()) {
            packet.writeInt(-1);
        } else {
            ReplyFieldCodec.writeAuthIds(packet, identities);
        }
        out.write(packet.array(), 0, packet.size());
        out.flush();
    }
}
