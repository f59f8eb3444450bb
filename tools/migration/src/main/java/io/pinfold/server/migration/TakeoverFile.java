package io.pinfold.server.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.server.move.DirectoryMarker;
import io.pinfold.server.storage.DiskFile;
import io.pinfold.server.storage.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code took-over} in a data directory: the copy of a ZooKeeper ensemble became the data of a server of its own, or of a
 * member of a new ensemble. From the moment when it is there, that holds, also if the server did not get any further. Immutable.
 *
 * @param zxid the last change that the ensemble decided
 * @param sessions those that were open then; their clients have passwords of ZooKeeper
 * @param founding the new ensemble; null for a server of its own
 */
public record TakeoverFile(
        long zxid, Set<Long> sessions, @Nullable Founding founding) {
    /**
     * What all members of the new ensemble begin with. Immutable; the arrays must not be changed.
     *
     * @param digest of the tree after the last change of the old ensemble
     * @param cluster the id of the new one
     * @param sessionKey its secret, from which passwords of sessions are made
     * @param membership its members with their data directories, as the payload of a log entry
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares them
    public record Founding(long digest, UUID cluster, byte[] sessionKey, byte[] membership) {
        /** {@return this as one line} */
        public String toText() {
            HexFormat hex = HexFormat.of();
            return String.join(
                    " ",
                    Long.toHexString(digest),
                    cluster.toString(),
                    hex.formatHex(sessionKey),
                    hex.formatHex(membership));
        }

        /** Reads what {@link #toText} wrote; throws an {@link IllegalArgumentException} if it did not. */
        public static Founding parse(String line) {
            String[] parts = line.split(" ");
            if (parts.length != 4) {
                throw new IllegalArgumentException("a new ensemble with " + parts.length + " values");
            }
            HexFormat hex = HexFormat.of();
            return new Founding(
                    Long.parseUnsignedLong(parts[0], HEX),
                    UUID.fromString(parts[1]),
                    hex.parseHex(parts[2]),
                    hex.parseHex(parts[3]));
        }

        @Override
        public String toString() {
            return "Founding[cluster=" + cluster + "]"; // without the secret
        }
    }

    private static final String NAME = DirectoryMarker.TOOK_OVER.fileName();
    private static final String FORMAT = "format 1";
    private static final String ENSEMBLE_FORMAT = "format 2";
    private static final int HEX = 16;
    /** An old server that is started by mistake must not reach the epochs of this one. */
    private static final long EPOCHS_BETWEEN = 4_096;

    public TakeoverFile {
        sessions = Set.copyOf(sessions);
    }

    /** {@return the first change that the old ensemble did not decide} It says who votes from now on. */
    public long firstOwnZxid() {
        return (zxid >>> 32) + EPOCHS_BETWEEN << 32;
    }

    /** {@return whether the file is there} */
    public static boolean exists(Path dataDir) {
        return Files.exists(dataDir.resolve(NAME));
    }

    /** {@return the content of the file; null if there is none} */
    public static @Nullable TakeoverFile read(Path dataDir) throws IOException {
        Path file = dataDir.resolve(NAME);
        if (!Files.exists(file)) {
            return null;
        }
        List<String> lines = Files.readAllLines(file);
        try {
            boolean isEnsemble = lines.size() > 2 && lines.get(0).equals(ENSEMBLE_FORMAT);
            if (isEnsemble || lines.size() > 1 && lines.get(0).equals(FORMAT)) {
                return new TakeoverFile(
                        Long.parseUnsignedLong(lines.get(1), HEX),
                        lines.stream()
                                .skip(isEnsemble ? 3 : 2)
                                .map(line -> Long.parseUnsignedLong(line, HEX))
                                .collect(Collectors.toSet()),
                        isEnsemble ? Founding.parse(lines.get(2)) : null);
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged: " + e.getMessage(), e);
        }
        throw new IOException(file + " has a format that this version cannot read");
    }

    /** Writes the file at once and durably, or not at all. Only the owner may read it, because it may have a secret. */
    public void write(Path dataDir) throws IOException {
        Stream<String> head = founding == null
                ? Stream.of(FORMAT, Long.toHexString(zxid))
                : Stream.of(ENSEMBLE_FORMAT, Long.toHexString(zxid), founding.toText());
        String text = Stream.concat(head, sessions.stream().map(Long::toHexString))
                .collect(Collectors.joining("\n", "", "\n"));
        FileDisk disk = new FileDisk(dataDir);
        String staged = NAME + ".new";
        Files.deleteIfExists(dataDir.resolve(staged));
        try (DiskFile file = disk.create(staged)) {
            file.write(0, ByteBuffer.wrap(text.getBytes(UTF_8)));
            file.force();
        }
        disk.rename(staged, NAME);
        boolean isDurable = false;
        try {
            disk.forceDirectory();
            isDurable = true;
        } finally {
            if (!isDurable) {
                Files.deleteIfExists(dataDir.resolve(NAME));
            }
        }
    }
}
