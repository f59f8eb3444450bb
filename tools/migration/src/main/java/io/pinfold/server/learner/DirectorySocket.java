package io.pinfold.server.learner;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The socket {@code move.socket} in a data directory. The operating system allows about 100 bytes for its path, so a short link stands
 * for the directory while a longer one is used. Stateless.
 */
final class DirectorySocket {
    private static final String NAME = "move.socket";
    private static final int MOST_BYTES = 100;

    /** Binds or connects. */
    interface Use {
        void with(UnixDomainSocketAddress address) throws IOException;
    }

    private DirectorySocket() {}

    static Path file(Path dataDir) {
        return dataDir.resolve(NAME);
    }

    static void use(Path dataDir, Use use) throws IOException {
        Path file = file(dataDir);
        if (file.toString().getBytes().length <= MOST_BYTES) {
            use.with(UnixDomainSocketAddress.of(file));
            return;
        }
        Path own = Files.createTempDirectory("pinfold"); // nobody else may write there
        Path link = own.resolve("data");
        try {
            Files.createSymbolicLink(link, dataDir.toAbsolutePath());
            use.with(UnixDomainSocketAddress.of(file(link)));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(own);
        }
    }
}
