package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.server.tree.DataSize;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.ZnodeState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What transactions did to one znode; the rest is as in the snapshot before them. Confined to one thread. */
final class ZnodeChange {
    /** The approximate size of a change and its map entry, without paths, data and ACLs. */
    private static final int BASE_BYTES = 400;

    /** Collectors that divide the heap into regions, such as G1, can need twice the size of a larger array. */
    private static final int LARGE_VALUE_BYTES = 64 << 10;

    /** Whether the snapshot may have a znode with this path. */
    final boolean isInSnapshot;

    private final @Nullable ZnodeState created;
    private Txn.@Nullable SetData data;
    private long mzxid;
    private long mtime;
    private Txn.@Nullable SetAcl acl;
    private long childrenCreated = -1;
    boolean isDeleted;

    /** A znode that is in the snapshot. */
    ZnodeChange() {
        this.isInSnapshot = true;
        this.created = null;
    }

    ZnodeChange(Txn.Create create, Txn txn, boolean isInSnapshot) {
        this.isInSnapshot = isInSnapshot;
        boolean isEphemeral = create.kind() == NodeKind.EPHEMERAL;
        this.created = new ZnodeState(
                create.path(),
                isEphemeral ? null : create.data(),
                create.acl(),
                create.kind(),
                isEphemeral ? txn.sessionId() : 0,
                create.ttlMillis(),
                txn.zxid(),
                txn.zxid(),
                txn.zxid(),
                txn.timeMillis(),
                txn.timeMillis(),
                0,
                0,
                0);
    }

    void set(Txn.SetData set, Txn txn) {
        data = set;
        mzxid = txn.zxid();
        mtime = txn.timeMillis();
    }

    void set(Txn.SetAcl set) {
        acl = set;
    }

    void childCreated(long count) {
        childrenCreated = count;
    }

    /** {@return the znode as it was created, or null if it is the one of the snapshot} */
    @Nullable
    ZnodeState created() {
        return created;
    }

    /** {@return an estimate of the heap that this change takes under its path} */
    long heapBytes(String path) {
        long pathBytes = 2L * path.length();
        long bytes = BASE_BYTES + pathBytes;
        if (created != null) {
            bytes += valueBytes(created.data()) + DataSize.of(created.acl());
        }
        if (data != null) {
            bytes += pathBytes + valueBytes(data.data());
        }
        return acl == null ? bytes : bytes + pathBytes + DataSize.of(acl.acl());
    }

    private static long valueBytes(byte @Nullable [] value) {
        long length = ExistingZnode.bytes(value).length;
        return length > LARGE_VALUE_BYTES ? 2 * length : length;
    }

    ZnodeState applyTo(ZnodeState old) {
        byte @Nullable [] newData = data == null ? old.data() : data.data();
        List<Acl> newAcl = acl == null ? old.acl() : acl.acl();
        return new ZnodeState(
                old.path(),
                newData,
                newAcl,
                old.kind(),
                old.ephemeralOwner(),
                old.ttlMillis(),
                old.czxid(),
                data == null ? old.mzxid() : mzxid,
                old.pzxid(),
                old.ctime(),
                data == null ? old.mtime() : mtime,
                childrenCreated < 0 ? old.childrenCreated() : childrenCreated,
                data == null ? old.version() : data.version(),
                acl == null ? old.aversion() : acl.aversion());
    }
}
