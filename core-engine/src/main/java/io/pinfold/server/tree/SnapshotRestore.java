package io.pinfold.server.tree;

import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Creates a {@link DataTree} from the records of a {@link SnapshotCapture}. The bytes may come in pieces of any size. Confined to
 * one owner.
 */
public final class SnapshotRestore {
    private final JuteReader in = new JuteReader();
    /** The beginning of a record whose end is in a later piece. */
    private final JuteWriter rest = new JuteWriter();

    private TreeBuilder tree = new TreeBuilder();
    private ObjIntConsumer<ZnodeState> visitor;
    private long zxid = -1;
    private byte[] membership = new byte[0];
    private int nodes;
    private int sessions;
    private boolean ended;

    /** Makes a tree. */
    public SnapshotRestore() {
        visitor = tree::node;
    }

    /**
     * Hands over each znode instead of making a tree, so that a large snapshot needs no memory.
     *
     * @param visitor takes the znodes, which have no certain order
     */
    public SnapshotRestore(Consumer<ZnodeState> visitor) {
        this.visitor = (node, ordinal) -> visitor.accept(node);
    }

    /** {@return the logical size of the tree so far} */
    public long dataSize() {
        return tree.dataSize();
    }

    /** Frees the tree. The rest of the snapshot is only checked, so {@link #finish} must not be called. */
    public void discardTree() {
        tree = new TreeBuilder();
        visitor = (node, ordinal) -> {};
    }

    /** Takes the next piece, which may be reused afterwards. */
    public void add(byte[] buffer, int offset, int length) throws MalformedFrameException {
        int end = offset + length;
        int position = offset;
        while (rest.size() > 0 && position < end) {
            int missing = missingOfRest();
            int taken = Math.min(missing, end - position);
            rest.writeRaw(buffer, position, taken);
            position += taken;
            if (rest.size() >= 4 && missingOfRest() == 0) {
                readRecord(rest.array(), 4, rest.size() - 4);
                rest.reset();
            }
        }
        while (end - position >= 4) {
            int size = recordSize(buffer, position);
            if (size > end - position - 4) {
                break;
            }
            readRecord(buffer, position + 4, size);
            position += 4 + size;
        }
        rest.writeRaw(buffer, position, end - position);
    }

    private int missingOfRest() throws MalformedFrameException {
        return rest.size() < 4 ? 4 - rest.size() : recordSize(rest.array(), 0) + 4 - rest.size();
    }

    private int recordSize(byte[] buffer, int offset) throws MalformedFrameException {
        int size = in.reset(buffer, offset, offset + 4).readInt();
        if (size < 1) {
            throw new MalformedFrameException("A record of the snapshot has the length " + size);
        }
        return size;
    }

    private void readRecord(byte[] buffer, int offset, int size) throws MalformedFrameException {
        in.reset(buffer, offset, offset + size);
        byte kind = in.readByte();
        if (ended) {
            throw new MalformedFrameException("The snapshot goes on behind its end");
        }
        switch (kind) {
            case SnapshotRecordFormat.HEADER -> readHeader();
            case SnapshotRecordFormat.SESSION -> readSession();
            case SnapshotRecordFormat.NODE -> readNode();
            case SnapshotRecordFormat.END -> readEnd();
            case SnapshotRecordFormat.MEMBERSHIP -> readMembership();
            default -> throw new MalformedFrameException("The snapshot has a record of the unknown kind " + kind);
        }
        if (in.remaining() != 0) {
            throw new MalformedFrameException("A record of the snapshot is longer than its content");
        }
    }

    private void readHeader() throws MalformedFrameException {
        int version = in.readInt();
        if (version != SnapshotRecordFormat.VERSION) {
            throw new MalformedFrameException("The snapshot has the format " + version
                    + "; this version of Pinfold reads format " + SnapshotRecordFormat.VERSION);
        }
        if (zxid != -1) {
            throw new MalformedFrameException("The snapshot has two headers");
        }
        zxid = in.readLong();
        if (zxid < 0) {
            throw new MalformedFrameException("The snapshot has the negative zxid " + zxid);
        }
    }

    private void readSession() throws MalformedFrameException {
        long id = in.readLong();
        tree.session(id, in.readInt());
        sessions++;
    }

    private void readMembership() throws MalformedFrameException {
        byte[] entry = in.readBuffer();
        if (entry == null) {
            throw new MalformedFrameException("The snapshot has an empty membership");
        }
        tree.membership(entry);
        membership = entry;
    }

    /** {@return the members of the cluster, as the payload of a log entry; empty before they were read, which is before the znodes} */
    public byte[] membership() {
        return membership;
    }

    private void readNode() throws MalformedFrameException {
        SnapshotRecordFormat.readNode(in, visitor);
        nodes++;
    }

    private void readEnd() throws MalformedFrameException {
        int sessionCount = in.readInt();
        int nodeCount = in.readInt();
        if (sessionCount != sessions || nodeCount != nodes) {
            throw new MalformedFrameException("The snapshot should hold " + nodeCount + " znodes and " + sessionCount
                    + " sessions, and holds " + nodes + " and " + sessions);
        }
        ended = true;
    }

    /**
     * {@return the tree}
     *
     * @throws MalformedFrameException if the snapshot is not complete or contradicts itself
     */
    public DataTree finish() throws MalformedFrameException {
        requireComplete();
        return tree.build(zxid);
    }

    /** Fails if the end of the snapshot has not been seen. */
    public void requireComplete() throws MalformedFrameException {
        if (!ended || zxid == -1 || rest.size() != 0) {
            throw new MalformedFrameException("The snapshot is not complete");
        }
    }
}
