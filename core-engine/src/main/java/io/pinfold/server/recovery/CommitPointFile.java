package io.pinfold.server.recovery;

import io.pinfold.server.consensus.CommitPoint;
import io.pinfold.server.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code commit-point} in a data directory: the last entry that the member knew to be committed. After a restart without
 * a leader, read-only mode serves the state up to there. The file may be old or missing. Used by one thread at a time.
 */
public final class CommitPointFile {
    private static final Logger LOG = LoggerFactory.getLogger(CommitPointFile.class);
    private static final String NAME = "commit-point";

    private final Path file;
    private @Nullable CommitPoint written;

    public CommitPointFile(Path dataDir) {
        this.file = dataDir.resolve(NAME);
    }

    /** {@return the content of the file; null if it is missing or invalid} Blocks. */
    @Nullable
    public CommitPoint read() {
        try {
            String[] words = Files.readString(file).trim().split(" ");
            return words.length == 2
                    ? new CommitPoint(HexFormat.fromHexDigitsToLong(words[0]), HexFormat.fromHexDigitsToLong(words[1]))
                    : null;
        } catch (NoSuchFileException e) {
            return null; // the data directories of early releases have none
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("commit-point-unreadable file={} reason={}", file, e.toString());
            return null;
        }
    }

    /** Writes the file if its content has changed. Blocks. */
    public void write(CommitPoint point) {
        if (point.equals(written)) {
            return;
        }
        HexFormat hex = HexFormat.of();
        Path staged = file.resolveSibling(NAME + ".new");
        try {
            PrivateFiles.write(staged, hex.toHexDigits(point.zxid()) + " " + hex.toHexDigits(point.chain()) + "\n");
            Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            written = point;
        } catch (IOException e) {
            LOG.debug("commit-point-unwritten file={} reason={}", file, e.toString());
        }
    }
}
