package io.pinfold.server.tree;

import io.pinfold.Acl;
import io.pinfold.Stat;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.ReplyBodyCodec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode of the committed tree. Only the {@link DataTree} changes it. Confined to the owner of the tree.
 *
 * <p>There may be tens of millions, so it takes little memory: it knows its name only, and finds the path through its parents; and
 * what only some znodes need is in {@link ChildList} and in subclasses. {@code ZnodesByPathTest} counts the bytes.
 */
public sealed class Znode implements NodeView, ReplyBodyCodec.StatSource permits EphemeralZnode, TtlZnode {
    private static final NodeKind[] KINDS = NodeKind.values();

    final long czxid;
    final long ctime;
    long mzxid;
    long mtime;
    /** Tells siblings that one transaction made apart: the place of the creation within it. */
    final int ordinal;

    int version;
    int aversion;
    /** The last capture that has this znode, or does not want it because it is younger than the capture. */
    short capture;

    private final byte kindOrdinal;
    private boolean hasData;
    private final int nameLength;
    /** The name in UTF-8, then the data: one array takes less memory than two. */
    private byte[] nameAndData;

    List<Acl> acl;

    /** The parent; a deleted znode keeps it, and so its path. */
    @Nullable
    Znode parent;

    @Nullable
    Znode nextSibling;

    @Nullable
    Znode previousSibling;

    private @Nullable ChildList children;

    Znode(String path, byte @Nullable [] data, List<Acl> acl, NodeKind kind, long czxid, long ctime, int ordinal) {
        byte[] encoded = path.getBytes(StandardCharsets.UTF_8);
        int nameStart = encoded.length;
        while (nameStart > 0 && encoded[nameStart - 1] != '/') {
            nameStart--;
        }
        nameLength = encoded.length - nameStart;
        nameAndData = join(encoded, nameStart, nameLength, data);
        hasData = data != null;
        this.acl = acl;
        kindOrdinal = (byte) kind.ordinal();
        this.czxid = czxid;
        this.ctime = ctime;
        this.ordinal = ordinal;
        mzxid = czxid;
        mtime = ctime;
    }

    /** Creates a znode of any kind, which does not belong to the tree yet. */
    static Znode of(
            String path,
            byte @Nullable [] data,
            List<Acl> acl,
            NodeKind kind,
            long ephemeralOwner,
            long ttlMillis,
            long czxid,
            long ctime,
            int ordinal) {
        return switch (kind) {
            case EPHEMERAL -> new EphemeralZnode(path, data, acl, ephemeralOwner, czxid, ctime, ordinal);
            case TTL -> new TtlZnode(path, data, acl, ttlMillis, czxid, ctime, ordinal);
            case PERSISTENT, CONTAINER -> new Znode(path, data, acl, kind, czxid, ctime, ordinal);
        };
    }

    private static byte[] join(byte[] name, int nameStart, int nameLength, byte @Nullable [] data) {
        int dataLength = data == null ? 0 : data.length;
        byte[] joined = new byte[Math.addExact(nameLength, dataLength)];
        System.arraycopy(name, nameStart, joined, 0, nameLength);
        if (data != null) {
            System.arraycopy(data, 0, joined, nameLength, dataLength);
        }
        return joined;
    }

    /** {@return the full path, put together from the names of this znode and all above it} */
    public String path() {
        return new String(encodedPath(), StandardCharsets.UTF_8);
    }

    byte[] encodedPath() {
        int length = 0;
        for (Znode node = this; node.parent != null; node = node.parent) {
            length += node.nameLength + 1;
        }
        byte[] path = new byte[Math.max(1, length)];
        path[0] = '/';
        int end = length;
        for (Znode node = this; node.parent != null; node = node.parent) {
            end -= node.nameLength;
            System.arraycopy(node.nameAndData, 0, path, end, node.nameLength);
            path[--end] = '/';
        }
        return path;
    }

    boolean isAt(byte[] path) {
        int end = path.length;
        for (Znode node = this; node.parent != null; node = node.parent) {
            int start = end - node.nameLength;
            if (start < 1
                    || path[start - 1] != '/'
                    || !Arrays.equals(node.nameAndData, 0, node.nameLength, path, start, end)) {
                return false;
            }
            end = start - 1;
        }
        return end == (parent == null ? 1 : 0);
    }

    /** {@return the parent; null for the root} */
    public @Nullable Znode parent() {
        return parent;
    }

    /** {@return the last element of the path} */
    public String name() {
        return new String(nameAndData, 0, nameLength, StandardCharsets.UTF_8);
    }

    /** {@return the bytes of the name in UTF-8} */
    public int nameLength() {
        return nameLength;
    }

    /** {@return a copy of the data} */
    public byte @Nullable [] data() {
        return hasData ? Arrays.copyOfRange(nameAndData, nameLength, nameAndData.length) : null;
    }

    /** Appends the data and their length. */
    public void writeData(JuteWriter out) {
        out.writeInt(hasData ? dataLength() : -1);
        out.writeRaw(nameAndData, nameLength, dataLength());
    }

    void data(byte @Nullable [] newData) {
        int lengthBefore = dataLength();
        nameAndData = join(nameAndData, 0, nameLength, newData);
        hasData = newData != null;
        countAbove(0, dataLength() - lengthBefore);
    }

    /** {@return an object that is another one after each change of the data} */
    Object dataIdentity() {
        return nameAndData;
    }

    /** Keeps the sums of all znodes above this one. */
    private void countAbove(int nodes, long bytes) {
        if (nodes == 0 && bytes == 0) {
            return;
        }
        for (Znode at = parent; at != null; at = at.parent) {
            ChildList list = at.children();
            list.descendants += nodes;
            list.bytes += bytes;
        }
    }

    /** {@return how many znodes there are below this one, at any depth} */
    public int descendants() {
        return children == null ? 0 : children.descendants;
    }

    /** {@return what the data of this one and of all below it take} */
    public long subtreeBytes() {
        return dataLength() + (children == null ? 0 : children.bytes);
    }

    @Override
    public int dataLength() {
        return nameAndData.length - nameLength;
    }

    @Override
    public List<Acl> acl() {
        return acl;
    }

    @Override
    public NodeKind kind() {
        return KINDS[kindOrdinal];
    }

    @Override
    public long ephemeralOwner() {
        return 0;
    }

    /** {@return after how many milliseconds without children and new data the server may delete it; 0 for never} */
    public long ttlMillis() {
        return 0;
    }

    /**
     * {@return whether the server should delete this znode by itself: a container that had children and has none, or a znode
     * whose time to live is over} A container with data that were written later is kept, because their writer may not have known
     * that it is a container.
     *
     * @param idleMillis the time since the last write to it
     * @param neverUsedMillis how old a container becomes that never had children; 0 for any age
     */
    public boolean isDue(long idleMillis, long neverUsedMillis) {
        if (childCount() > 0 || !kind().isRemovable()) {
            return false;
        }
        if (kind() == NodeKind.TTL) {
            return idleMillis > ttlMillis();
        }
        if (dataLength() > 0 && version != 0) {
            return false;
        }
        return childrenCreated() > 0 || neverUsedMillis > 0 && idleMillis > neverUsedMillis;
    }

    public long czxid() {
        return czxid;
    }

    public long mzxid() {
        return mzxid;
    }

    public long mtime() {
        return mtime;
    }

    public long pzxid() {
        return children == null ? czxid : children.pzxid;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public int aversion() {
        return aversion;
    }

    @Override
    public int childCount() {
        return children == null ? 0 : children.size;
    }

    @Override
    public long childrenCreated() {
        return children == null ? 0 : children.created;
    }

    /** One step per creation and one per deletion of a child, which is twice the creations less what is still there. */
    private int cversion() {
        return (int) (2 * childrenCreated() - childCount());
    }

    /** {@return the metadata as of now} */
    public Stat stat() {
        return new Stat(
                czxid,
                mzxid,
                ctime,
                mtime,
                version,
                cversion(),
                aversion,
                ephemeralOwner(),
                dataLength(),
                childCount(),
                pzxid());
    }

    /** Appends the metadata as of now, 68 bytes. */
    @Override
    public void writeStat(JuteWriter out) {
        out.ensure(68);
        out.writeLong(czxid);
        out.writeLong(mzxid);
        out.writeLong(ctime);
        out.writeLong(mtime);
        out.writeInt(version);
        out.writeInt(cversion());
        out.writeInt(aversion);
        out.writeLong(ephemeralOwner());
        out.writeInt(dataLength());
        out.writeInt(childCount());
        out.writeLong(pzxid());
    }

    /** Appends the number of children and their names, the oldest first. */
    public void writeChildNames(JuteWriter out) {
        writeNames(out, firstChild(), childCount());
    }

    /**
     * Appends the number and the names of consecutive children, the oldest first.
     *
     * @param last the child at which they end; null for none
     * @param limit their maximum number, at least 1
     */
    public void writeChildNames(JuteWriter out, @Nullable Znode last, int limit) {
        Znode first = last;
        int count = last == null ? 0 : 1;
        while (first != null && first != firstChild() && count < limit) {
            first = first.previousSibling;
            count++;
        }
        writeNames(out, first, count);
    }

    private static void writeNames(JuteWriter out, @Nullable Znode first, int count) {
        out.writeInt(count);
        Znode child = first;
        for (int i = 0; i < count && child != null; i++, child = child.nextSibling) {
            out.writeInt(child.nameLength);
            out.writeRaw(child.nameAndData, 0, child.nameLength);
        }
    }

    /** {@return the youngest child; null if there is none} */
    public @Nullable Znode lastChild() {
        return children == null ? null : children.last();
    }

    /** {@return the oldest children, the oldest first} */
    public List<Znode> oldestChildren(int most) {
        List<Znode> oldest = new ArrayList<>();
        for (Znode child = firstChild(); child != null && oldest.size() < most; child = child.nextSibling) {
            oldest.add(child);
        }
        return oldest;
    }

    /**
     * {@return the oldest child that is younger than another one; null if there is none} Lets a reader pause between two children.
     *
     * @param older a child, which may have been deleted meanwhile; null for the oldest child
     */
    public @Nullable Znode childAfter(@Nullable Znode older) {
        if (older != null && older.parent == this) {
            Znode kept = older;
            while (kept != null && kept.nextSibling == kept) {
                kept = kept.previousSibling;
            }
            return kept == null ? firstChild() : kept.nextSibling;
        }
        // This znode was created again since, or a snapshot has replaced the tree.
        Znode child = firstChild();
        while (older != null
                && child != null
                && (child.czxid < older.czxid || child.czxid == older.czxid && child.ordinal <= older.ordinal)) {
            child = child.nextSibling;
        }
        return child;
    }

    /** {@return how many bytes the names of all children take in a reply, with a length for each name} */
    public long nameBytes() {
        long bytes = (long) Integer.BYTES * childCount();
        // Each step is a cache miss. By walking from both ends, the processor waits for two of them at once.
        Znode older = firstChild();
        Znode younger = lastChild();
        for (int left = childCount(); left > 0 && older != null && younger != null; left -= 2) {
            bytes += left == 1 ? older.nameLength : older.nameLength + younger.nameLength;
            older = older.nextSibling;
            younger = younger.previousSibling;
        }
        return bytes;
    }

    ChildList children() {
        if (children == null) {
            children = new ChildList(czxid);
        }
        return children;
    }

    void append(Znode child) {
        child.parent = this;
        children().append(child);
        child.countAbove(1 + child.descendants(), child.subtreeBytes());
    }

    void remove(Znode child) {
        children().remove(child);
        child.countAbove(-1 - child.descendants(), -child.subtreeBytes());
    }

    /** Forgets all other znodes except the parent, because the whole tree is discarded. */
    void detach() {
        children = null;
        nextSibling = null;
        previousSibling = null;
    }

    @Nullable
    Znode firstChild() {
        return children == null ? null : children.first;
    }

    /** The znode that follows in the order parent, then children from the oldest to the youngest; null behind the last. */
    @Nullable
    Znode nextInPreOrder() {
        Znode first = firstChild();
        return first != null ? first : nextOutside();
    }

    /** The znode that follows this one's whole subtree in the same order. */
    @Nullable
    Znode nextOutside() {
        for (Znode node = this; node != null; node = node.parent) {
            if (node.nextSibling != null) {
                return node.nextSibling;
            }
        }
        return null;
    }

    @Override
    public String toString() {
        return "Znode[" + path() + "]";
    }
}
