package io.pinfold.server.admin;

import io.pinfold.Acl;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.ZnodeState;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.ReplyFieldCodec;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The bytes of a backup, which {@code pinfold backup} and the console write. Numbers are big-endian, checks are CRC-32C. Stateless.
 *
 * <pre>
 * file:    magic 8 | format 4 | block with the header | blocks with znodes | end
 * block:   length 4 | check of its bytes 4 | bytes
 * header:  path of the root, long zxid, long timeMillis
 * znode:   path, data, acl, byte kind, long ttlMillis, czxid, mzxid, pzxid, ctime, mtime, childrenCreated, int version, aversion
 * end:     -1 4 | znodes 8 | check of the file so far 4
 * </pre>
 */
public final class BackupFormat {
    public static final long MAGIC = 0x50494e4642414b55L; // "PINFBAKU"
    public static final int VERSION = 1;
    public static final int END = -1;
    /** A block ends behind the znode that exceeds this. */
    static final int BLOCK_BYTES = 256 << 10;
    /** No znode is longer than a transaction of the log. */
    public static final int MAX_BLOCK_BYTES = 257 << 20;

    private BackupFormat() {}

    /** {@return the checksum of a block} */
    public static int check(byte[] bytes, int length) {
        CRC32C check = new CRC32C();
        check.update(bytes, 0, length);
        return (int) check.getValue();
    }

    static void write(JuteWriter out, BackupHeader header) {
        out.writeString(header.top());
        out.writeLong(header.zxid());
        out.writeLong(header.timeMillis());
    }

    /** {@return the header in the first block} */
    public static BackupHeader readHeader(JuteReader in) throws MalformedFrameException {
        return new BackupHeader(in.readPath(), in.readLong(), in.readLong());
    }

    static void write(JuteWriter out, ZnodeState node) {
        out.writeString(node.path());
        out.writeBuffer(node.data());
        ReplyFieldCodec.writeAcls(out, node.acl());
        out.writeByte(number(node.kind()));
        out.writeLong(node.ttlMillis());
        out.writeLong(node.czxid());
        out.writeLong(node.mzxid());
        out.writeLong(node.pzxid());
        out.writeLong(node.ctime());
        out.writeLong(node.mtime());
        out.writeLong(node.childrenCreated());
        out.writeInt(node.version());
        out.writeInt(node.aversion());
    }

    /** {@return the next znode of a block} */
    public static ZnodeState readZnode(JuteReader in) throws MalformedFrameException {
        String path = in.readPath();
        byte[] data = in.readBuffer();
        List<Acl> acl = ReplyFieldCodec.readAcls(in);
        NodeKind kind = kind(in.readByte());
        long ttlMillis = in.readLong();
        return new ZnodeState(
                path,
                data,
                acl,
                kind,
                0,
                ttlMillis,
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt());
    }

    private static int number(NodeKind kind) {
        return switch (kind) {
            case PERSISTENT -> 0;
            case CONTAINER -> 1;
            case TTL -> 2;
            case EPHEMERAL -> throw new IllegalArgumentException("A backup has no ephemeral znodes");
        };
    }

    private static NodeKind kind(byte number) throws MalformedFrameException {
        return switch (number) {
            case 0 -> NodeKind.PERSISTENT;
            case 1 -> NodeKind.CONTAINER;
            case 2 -> NodeKind.TTL;
            default -> throw new MalformedFrameException("There is a znode of the unknown kind " + number);
        };
    }
}
