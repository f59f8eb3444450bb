package io.pinfold.wire;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.Stat;
import io.pinfold.WatchEvent;
import java.util.List;

/**
 * Encodes and decodes the parts of replies; {@link ReplyBodyCodec} combines them. Never writes a null string or list,
 * because clients fail on them. Stateless.
 */
public final class ReplyFieldCodec {
    /** The encoded {@link Acl#OPEN}; nearly all lists equal it. */
    private static final byte[] OPEN = encode(Acl.OPEN);
    /** Permissions and two lengths. */
    private static final int SMALLEST_ACL = 12;

    private ReplyFieldCodec() {}

    /**
     * Appends a reply's header.
     *
     * @param out the destination
     * @param xid the number of the request
     * @param zxid the last transaction that the reply reflects
     * @param err the error code, 0 for success
     */
    public static void writeHeader(JuteWriter out, int xid, long zxid, int err) {
        out.ensure(FrameLimits.REPLY_HEADER_BYTES);
        out.writeInt(xid);
        out.writeLong(zxid);
        out.writeInt(err);
    }

    /**
     * Appends a whole watch event: length, header and record.
     *
     * @param out the destination
     * @param type the type of the event
     * @param path the znode
     * @param zxid the zxid of the change, or −1
     */
    public static void writeEventFrame(JuteWriter out, WatchEvent.Type type, String path, long zxid) {
        int frame = out.beginFrame();
        writeHeader(out, Xid.EVENT, zxid, 0);
        out.writeInt(type.number());
        out.writeInt(WatcherEvent.CONNECTED);
        out.writeString(path);
        out.endFrame(frame);
    }

    /**
     * Appends metadata.
     *
     * @param out the destination
     * @param stat the metadata
     */
    public static void writeStat(JuteWriter out, Stat stat) {
        out.ensure(FrameLimits.STAT_BYTES);
        out.writeLong(stat.czxid());
        out.writeLong(stat.mzxid());
        out.writeLong(stat.ctime());
        out.writeLong(stat.mtime());
        out.writeInt(stat.version());
        out.writeInt(stat.cversion());
        out.writeInt(stat.aversion());
        out.writeLong(stat.ephemeralOwner());
        out.writeInt(stat.dataLength());
        out.writeInt(stat.numChildren());
        out.writeLong(stat.pzxid());
    }

    /**
     * {@return the next metadata}
     *
     * @param in the source
     * @throws MalformedFrameException if there are not enough bytes
     */
    public static Stat readStat(JuteReader in) throws MalformedFrameException {
        return new Stat(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readLong());
    }

    /**
     * Appends an access control list.
     *
     * @param out the destination
     * @param acls the list
     */
    public static void writeAcls(JuteWriter out, List<Acl> acls) {
        if (acls == Acl.OPEN) {
            out.writeRaw(OPEN, 0, OPEN.length);
        } else {
            writeEach(out, acls);
        }
    }

    private static void writeEach(JuteWriter out, List<Acl> acls) {
        out.writeInt(acls.size());
        for (Acl acl : acls) {
            out.writeInt(acl.permissions());
            out.writeString(acl.scheme());
            out.writeString(acl.id());
        }
    }

    /**
     * {@return the next access control list; {@link Acl#OPEN} itself if it equals that, empty if it is null}
     *
     * @param in the source
     * @throws MalformedFrameException if the bytes are not such a list
     */
    public static List<Acl> readAcls(JuteReader in) throws MalformedFrameException {
        if (in.accept(OPEN)) {
            return Acl.OPEN;
        }
        Acl[] acls = new Acl[in.readCount(SMALLEST_ACL)];
        for (int i = 0; i < acls.length; i++) {
            acls[i] = new Acl(in.readInt(), in.readText(), in.readText());
        }
        return List.of(acls);
    }

    private static byte[] encode(List<Acl> acls) {
        JuteWriter out = new JuteWriter(64);
        writeEach(out, acls);
        return out.toByteArray();
    }

    /**
     * Appends a list of strings.
     *
     * @param out the destination
     * @param texts the list
     */
    public static void writeStrings(JuteWriter out, List<String> texts) {
        out.writeInt(texts.size());
        for (String text : texts) {
            out.writeString(text);
        }
    }

    /**
     * {@return the next list of strings, empty if it is null}
     *
     * @param in the source
     * @throws MalformedFrameException if the bytes are not such a list, or one of the strings is null
     */
    public static List<String> readStrings(JuteReader in) throws MalformedFrameException {
        String[] texts = new String[in.readCount(FrameLimits.LENGTH_BYTES)];
        for (int i = 0; i < texts.length; i++) {
            texts[i] = in.readPath();
        }
        return List.of(texts);
    }

    /**
     * Appends a list of identities.
     *
     * @param out the destination
     * @param ids the list
     */
    public static void writeAuthIds(JuteWriter out, List<AuthId> ids) {
        out.writeInt(ids.size());
        for (AuthId id : ids) {
            out.writeString(id.scheme());
            out.writeString(id.id());
        }
    }

    /**
     * {@return the next list of identities, empty if it is null}
     *
     * @param in the source
     * @throws MalformedFrameException if the bytes are not such a list
     */
    public static List<AuthId> readAuthIds(JuteReader in) throws MalformedFrameException {
        AuthId[] ids = new AuthId[in.readCount(2 * FrameLimits.LENGTH_BYTES)];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = new AuthId(in.readText(), in.readText());
        }
        return List.of(ids);
    }
}
