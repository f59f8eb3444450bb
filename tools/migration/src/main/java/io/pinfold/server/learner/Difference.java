package io.pinfold.server.learner;

import io.pinfold.server.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * A change after which the copy was not identical. Immutable.
 *
 * @param zxid the last change that was applied
 * @param change as the leader sent it
 * @param reason what was different
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
record Difference(long zxid, byte[] change, String reason) {
    private static final String PREFIX = "zookeeper-difference-";

    /** Writes a report for the developers. {@return the file} */
    Path write(Path dataDir) throws IOException {
        Path file = dataDir.resolve(PREFIX + Long.toHexString(zxid) + ".txt");
        PrivateFiles.write(
                file,
                "zxid 0x" + Long.toHexString(zxid) + "\nreason " + reason + "\nchange "
                        + HexFormat.of().formatHex(change) + "\n");
        return file;
    }

    /** {@return the reports of a data directory, by name} */
    static List<String> reports(Path dataDir) throws IOException {
        if (!Files.isDirectory(dataDir)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(dataDir)) {
            return files.filter(file -> file.getFileName().toString().startsWith(PREFIX))
                    .sorted()
                    .map(Path::toString)
                    .toList();
        }
    }
}
