package io.pinfold.server.migration;

import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Reads and writes the znodes of a snapshot of Apache ZooKeeper one at a time, so that the tree need not fit into memory. Stateless. */
public final class SnapshotFile {
    /** Gets znodes, parents before their children. */
    public interface Sink {
        /** Takes the next znode. */
        void accept(ZnodeState node) throws IOException;
    }

    /** Hands over the same znodes each time, parents before their children. */
    public interface Source {
        /** Hands over all znodes. */
        void forEach(Sink sink) throws IOException;
    }

    private SnapshotFile() {}

    /**
     * Reads a snapshot. Its checksum is at the end, so the sink may get damaged znodes before this fails.
     *
     * @return the latest zxid in it
     */
    public static long read(Path file, Sink sink) throws IOException {
        long[] latest = {0};
        ZooKeeperSnapshot.Read read = ZooKeeperSnapshot.scan(file, node -> {
            latest[0] = Math.max(latest[0], Math.max(node.mzxid, node.pzxid));
            sink.accept(node.toState());
        });
        return Math.max(latest[0], read.digestZxid());
    }

    /** Writes a new file without sessions, which only its owner may read. */
    public static void write(long zxid, Source nodes, Path file) throws IOException {
        ZooKeeperSnapshot.write(
                zxid, Map.of(), sink -> nodes.forEach(node -> sink.accept(ZooKeeperNode.of(node))), file, moved -> {});
    }
}
