package io.pinfold.server;

import io.pinfold.server.admin.DataDirectoryScanner;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.transport.NodeLoop;
import java.util.concurrent.CompletableFuture;

/** Connects a {@link FileRewriter} to the parts of a server. The alarm {@code files-missing} uses the results of the same scans. */
record ScannedDirectory(NodeLoop node, Storage storage, DataDirectoryScanner scanner)
        implements FileRewriter.DataDirectory {
    /** The operator writes this file, and the server never does. */
    static final String ID_FILE = "myid";

    @Override
    public boolean scan() {
        scanner.scan();
        return !scanner.last().missingFiles().stream().allMatch(ID_FILE::equals);
    }

    @Override
    public boolean hasRemainingFiles() {
        return storage.hasRemainingFiles();
    }

    /** A server that follows ZooKeeper writes nothing: it has only a copy, and could not start from the new files. */
    @Override
    public CompletableFuture<Boolean> rewrite() {
        return node.ask(engine -> {
            boolean isCopy = engine.inspect().followsZooKeeper();
            if (!isCopy) {
                engine.rewriteFiles();
            }
            return !isCopy;
        });
    }
}
