package io.pinfold.server.tree;

import io.pinfold.Acl;
import java.util.List;

/**
 * The logical size of znodes: an estimate of their heap that depends only on their state. It is therefore the same on all members
 * and after a restart, and it falls as soon as a znode is deleted, whatever the garbage collector does.
 *
 * <ul>
 *   <li>A znode counts as its name and data, plus 120 bytes.
 *   <li>Data of 500,000 bytes or more counts a second time, because G1 gives large arrays whole regions of the heap.
 *   <li>A znode with children adds 48 bytes, an ephemeral znode 96 bytes, and a container or TTL znode its path and 96 bytes.
 *   <li>Each entry of a distinct ACL counts as its scheme and ID plus 128 bytes, however many znodes have that ACL. The open ACL is free.
 * </ul>
 *
 * <p>Snapshots repeat an ACL for each znode. These repetitions count towards the data limit, but not towards the metric, once they exceed
 * eight times that limit.
 */
public final class DataSize {
    /** The additional bytes of a znode that has children. */
    public static final int CHILD_LIST = 48;

    private static final int ZNODE = 120;
    /** An entry in the index of ephemeral znodes, or in that of containers and znodes with a time to live. */
    private static final int INDEX_ENTRY = 96;

    private static final int ACL_ENTRY = 128;

    /** G1 gives an array of half a region or more whole regions of its own, and its smallest regions have 1 MiB. */
    private static final int HUMONGOUS = 500_000;

    private DataSize() {}

    static long ofData(int length) {
        return length < HUMONGOUS ? length : 2L * length;
    }

    static long of(String path, NodeView node) {
        return of(path, node.dataLength(), node.kind());
    }

    /** {@return the size of a znode without its children and its access control list} */
    public static long of(String path, int dataLength, NodeKind kind) {
        long size = (long) ZNODE + ofData(dataLength);
        for (int i = path.length() - 1; i >= 0 && path.charAt(i) != '/'; i--) {
            char c = path.charAt(i);
            size += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        }
        if (kind != NodeKind.PERSISTENT) {
            size += INDEX_ENTRY + (kind.isRemovable() ? path.length() : 0);
        }
        return size;
    }

    /** {@return the size of an access control list, which counts once however many znodes have it} */
    public static long of(List<Acl> acl) {
        long size = 0;
        if (!acl.equals(Acl.OPEN)) {
            for (Acl entry : acl) {
                size += (long) ACL_ENTRY + entry.scheme().length() + entry.id().length();
            }
        }
        return size;
    }
}
