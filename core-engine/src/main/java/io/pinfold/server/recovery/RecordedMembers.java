package io.pinfold.server.recovery;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.SnapshotReader;
import io.pinfold.server.storage.StorageException;
import io.pinfold.server.tree.SnapshotRestore;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.util.List;

/** The members of the cluster, as the files of one of them have them. Stateless. */
public final class RecordedMembers {
    private RecordedMembers() {}

    /** {@return the members at the end of the log; without members if the files do not tell} */
    public static ClusterMembership of(ReadOnlyStorage storage) throws IOException {
        List<Long> bases = storage.bases();
        if (bases.isEmpty()) {
            throw new StorageException("no snapshot of this server can be read, and the start of its log is missing");
        }
        long base = bases.get(bases.size() - 1);
        byte[][] last = {base == 0 ? new byte[0] : inSnapshot(storage, base)};
        storage.replay(base, storage.lastZxid(), entry -> {
            last[0] = ClusterMembership.isMembership(entry.payload()) ? entry.payload() : last[0];
        });
        try {
            return last[0].length == 0 ? ClusterMembership.of(List.of()) : ClusterMembership.fromPayload(last[0]);
        } catch (MalformedFrameException e) {
            throw new StorageException("the members in the log are not readable by this version: " + e.getMessage());
        }
    }

    /** {@return whether the files belong to a server of its own, so that nobody else can have later changes} */
    public static boolean isAlone(ReadOnlyStorage storage) throws IOException {
        int members = of(storage).members().size();
        return members == 1 || members == 0 && !storage.isJoined(); // imported, and not started yet
    }

    /** They are in front of the znodes, so the rest need not be read. */
    private static byte[] inSnapshot(ReadOnlyStorage storage, long base) throws IOException {
        int[] znodes = {0};
        try (SnapshotReader snapshot = storage.snapshot(base)) {
            SnapshotRestore restore = new SnapshotRestore(znode -> znodes[0]++);
            byte[] block = snapshot.nextBlock();
            while (block != null && znodes[0] == 0) {
                restore.add(block, 0, block.length);
                block = snapshot.nextBlock();
            }
            return restore.membership();
        } catch (MalformedFrameException e) {
            throw new StorageException("the snapshot is intact but not readable by this version: " + e.getMessage());
        }
    }
}
