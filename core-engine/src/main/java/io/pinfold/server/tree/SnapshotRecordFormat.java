package io.pinfold.server.tree;

import io.pinfold.Acl;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.ReplyFieldCodec;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * The records of a snapshot: each an int length, a byte that tells its kind, and fields. Their order carries no meaning,
 * except that nothing follows the end record. Stateless.
 *
 * <pre>
 * header   int formatVersion, long zxid
 * session  long id, int timeoutMillis: the least number if the session is over and its znodes are being deleted
 * members  the last entry that changed the membership
 * node     path, data, acl, byte kind, long ephemeralOwner, czxid, mzxid, pzxid, ctime, mtime, childrenCreated,
 *          int version, aversion, ordinal, [long ttlMillis if the kind is TTL]
 * end      int sessions, int nodes
 * </pre>
 */
final class SnapshotRecordFormat {
    static final int VERSION = 1;
    static final byte HEADER = 1;
    static final byte SESSION = 2;
    static final byte NODE = 3;
    static final byte END = 4;
    static final byte MEMBERSHIP = 5;

    private SnapshotRecordFormat() {}

    static void writeHeader(JuteWriter out, long zxid) {
        int mark = out.beginFrame();
        out.writeByte(HEADER);
        out.writeInt(VERSION);
        out.writeLong(zxid);
        out.endFrame(mark);
    }

    static void writeSession(JuteWriter out, long sessionId, int timeoutMillis) {
        int mark = out.beginFrame();
        out.writeByte(SESSION);
        out.writeLong(sessionId);
        out.writeInt(timeoutMillis);
        out.endFrame(mark);
    }

    static void writeMembership(JuteWriter out, byte[] entry) {
        int mark = out.beginFrame();
        out.writeByte(MEMBERSHIP);
        out.writeBuffer(entry);
        out.endFrame(mark);
    }

    static void writeNode(JuteWriter out, Znode node) {
        int mark = out.beginFrame();
        out.writeByte(NODE);
        out.writeBuffer(node.encodedPath());
        node.writeData(out);
        ReplyFieldCodec.writeAcls(out, node.acl);
        out.writeByte((byte) node.kind().number());
        out.writeLong(node.ephemeralOwner());
        out.writeLong(node.czxid);
        out.writeLong(node.mzxid);
        out.writeLong(node.pzxid());
        out.writeLong(node.ctime);
        out.writeLong(node.mtime);
        out.writeLong(node.childrenCreated());
        out.writeInt(node.version);
        out.writeInt(node.aversion);
        out.writeInt(node.ordinal);
        if (node.kind() == NodeKind.TTL) {
            out.writeLong(node.ttlMillis());
        }
        out.endFrame(mark);
    }

    static void writeEnd(JuteWriter out, int sessions, int nodes) {
        int mark = out.beginFrame();
        out.writeByte(END);
        out.writeInt(sessions);
        out.writeInt(nodes);
        out.endFrame(mark);
    }

    /** Hands over a znode and its {@link Znode#ordinal}. */
    static void readNode(JuteReader in, ObjIntConsumer<ZnodeState> consumer) throws MalformedFrameException {
        String path = TxnCodec.readPath(in);
        byte[] data = in.readBuffer();
        List<Acl> acl = ReplyFieldCodec.readAcls(in);
        NodeKind kind = TxnCodec.readKind(in);
        long owner = in.readLong();
        if (kind == NodeKind.EPHEMERAL != (owner != 0)) {
            throw new MalformedFrameException("The znode " + path + " is " + kind + " and has the owner " + owner);
        }
        long czxid = in.readLong();
        long mzxid = in.readLong();
        long pzxid = in.readLong();
        long ctime = in.readLong();
        long mtime = in.readLong();
        long childrenCreated = in.readLong();
        int version = in.readInt();
        int aversion = in.readInt();
        int ordinal = in.readInt();
        long ttlMillis = kind == NodeKind.TTL ? in.readLong() : 0;
        ZnodeState state = new ZnodeState(
                path,
                data,
                acl,
                kind,
                owner,
                ttlMillis,
                czxid,
                mzxid,
                pzxid,
                ctime,
                mtime,
                childrenCreated,
                version,
                aversion);
        consumer.accept(state, ordinal);
    }
}
