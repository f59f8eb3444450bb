package io.pinfold.config;

import io.pinfold.framework.Freshness;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the last known configuration, for a start without a server. Each version is written to a new file that
 * replaces the old one. A checksum protects against damage.
 *
 * <p>Thread-safe: the given threads write one configuration at a time, and skip all but the latest.
 */
final class LastGoodFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigTree.class);
    /** The files of the configurations of this process that are open. */
    private static final Set<LastGoodFile> OPEN = ConcurrentHashMap.newKeySet();

    private static final int MAGIC = 0x50464332; // "PFC2"

    /** No write takes this long, so an older new file is that of a process that ended during its write. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    private final Path file;
    private final KeyPaths keys;
    private final UnaryOperator<List<ConfigEntry>> good;
    private final Executor disk;
    /** Held while a configuration is being written, so that an older one never replaces it. */
    private final ReentrantLock writing = new ReentrantLock();

    /** Guarded by {@code writing}. */
    private boolean hasDeletedAbandonedFiles;

    /** When the configuration that was loaded was written. Others, and this process, may have replaced the file since. */
    private volatile @Nullable Instant loaded;

    /** The modification time of the file that this object loaded or wrote last. */
    private volatile @Nullable Instant own;

    /**
     * A configuration to save. Immutable.
     *
     * @param snapshot the configuration
     * @param staleSince since when it may have missed changes; null if it is live
     */
    private record Pending(
            ConfigSnapshot snapshot, @Nullable Instant staleSince) {}

    private final AtomicReference<Optional<Pending>> newest = new AtomicReference<>(Optional.empty());

    /** Creates the store; {@code good} returns the entries to save for those of a snapshot. */
    LastGoodFile(Path file, KeyPaths keys, Executor disk, UnaryOperator<List<ConfigEntry>> good) {
        this.disk = disk;
        this.file = file.toAbsolutePath().normalize();
        this.keys = keys;
        this.good = good;
    }

    /**
     * Reserves the file for configurations with this root.
     *
     * @throws IllegalArgumentException if this process saves another configuration in it
     */
    void open() {
        OPEN.add(this);
        for (LastGoodFile other : OPEN) {
            if (other.file.equals(file) && !other.keys.root().equals(keys.root())) {
                OPEN.remove(this);
                throw new IllegalArgumentException("The configuration of " + keys.root() + " cannot be saved in " + file
                        + ", which belongs to " + other.keys.root() + ". Give each configuration a file of its own");
            }
        }
    }

    /** Another configuration may use the file. */
    void close() {
        OPEN.remove(this);
    }

    /** {@return the saved configuration, or empty if there is no valid one} */
    Optional<ConfigSnapshot> load() {
        try {
            Instant written = Files.getLastModifiedTime(file).toInstant(); // before others replace it
            ConfigSnapshot saved = decode(Files.readAllBytes(file));
            loaded = written;
            own = written;
            return Optional.of(saved);
        } catch (NoSuchFileException e) {
            return Optional.empty(); // nothing was saved yet
        } catch (IOException e) {
            LOG.warn("last-good-unreadable file={} reason={}", file, e.getMessage());
            return Optional.empty();
        }
    }

    /** {@return how old the configuration is that was {@linkplain #load loaded}} */
    Freshness freshness() {
        Instant written = loaded;
        if (written == null) {
            return Freshness.UNKNOWN; // there is no configuration at all
        }
        Duration age = Duration.between(written, Instant.now());
        return age.isNegative() ? Freshness.UNKNOWN : Freshness.stale(age); // a clock was set
    }

    /**
     * Saves a configuration unless a newer one arrives first. An inexact one never replaces an exact one, because it may
     * have half of a transaction. One with an unreadable key is saved anyway, because it may stay inexact indefinitely. The
     * modification time of the file records its age. Does not block.
     */
    void save(ConfigSnapshot snapshot, Freshness age) {
        Instant now = Instant.now();
        Instant since = age.isWithin(Duration.between(Instant.EPOCH, now)) ? now.minus(age.staleFor()) : Instant.EPOCH;
        Optional<Pending> next = Optional.of(new Pending(snapshot, age.live() ? null : since));
        Optional<Pending> scheduled = newest.getAndUpdate(unsaved -> snapshot.isTorn()
                        && unsaved.isPresent()
                        && unsaved.get().snapshot().exact()
                ? unsaved
                : next);
        if (scheduled.isEmpty()) {
            disk.execute(this::flush);
        }
    }

    /**
     * Writes the latest configuration in the calling thread, if it is not saved yet. After closing a configuration, a
     * program may close the client and with it the threads.
     */
    void flush() {
        writing.lock();
        try {
            newest.getAndSet(Optional.empty()).ifPresent(this::write);
        } finally {
            writing.unlock();
        }
    }

    /** {@return whether another configuration has saved a later state since a stale one lost its server} */
    private boolean isOvertaken(ConfigSnapshot snapshot, Instant staleSince) {
        try {
            Instant written = Files.getLastModifiedTime(file).toInstant();
            return !written.equals(own)
                    && written.isAfter(staleSince)
                    && decode(Files.readAllBytes(file)).zxid() > snapshot.zxid();
        } catch (IOException e) {
            return false; // missing or damaged
        }
    }

    private boolean isExact() {
        try {
            return decode(Files.readAllBytes(file)).exact();
        } catch (IOException e) {
            return false; // missing or damaged
        }
    }

    private void write(Pending pending) {
        ConfigSnapshot snapshot = pending.snapshot();
        Instant staleSince = pending.staleSince();
        if ((staleSince != null && isOvertaken(snapshot, staleSince)) || (snapshot.isTorn() && isExact())) {
            return;
        }
        if (!hasDeletedAbandonedFiles) {
            hasDeletedAbandonedFiles = true;
            deleteAbandonedFiles();
        }
        // Other configurations and processes may save the same one at this moment.
        Path beside = file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ".new");
        try {
            try {
                PosixFileAttributes access = access();
                if (beside.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.createFile(
                            beside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                } else {
                    Files.createFile(beside);
                }
                // On the disk before it replaces the old one: after a power failure the file must not be empty.
                Files.write(beside, encode(snapshot), StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
                if (access != null) {
                    grant(beside, access);
                }
                if (staleSince != null) {
                    Files.setLastModifiedTime(beside, FileTime.from(staleSince));
                }
                Instant written = Files.getLastModifiedTime(beside).toInstant();
                Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                own = written;
            } finally {
                Files.deleteIfExists(beside);
            }
        } catch (IOException e) {
            LOG.warn("last-good-unwritable file={} reason={}", file, e.toString());
        }
    }

    private void deleteAbandonedFiles() {
        Pattern names = Pattern.compile(Pattern.quote(file.getFileName().toString()) + "\\.[-0-9a-f]{36}\\.new");
        Instant limit = Instant.now().minus(ABANDONED_AFTER);
        try (DirectoryStream<Path> newFiles = Files.newDirectoryStream(
                file.resolveSibling("."),
                other -> names.matcher(other.getFileName().toString()).matches())) {
            for (Path other : newFiles) {
                if (Files.getLastModifiedTime(other).toInstant().isBefore(limit)) {
                    Files.deleteIfExists(other);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Saving does not depend on this, and the next start tries again.
        }
    }

    /** {@return who may use the present file; null if there is none, or it has no POSIX permissions} */
    private @Nullable PosixFileAttributes access() throws IOException {
        try {
            return Files.readAttributes(file, PosixFileAttributes.class);
        } catch (NoSuchFileException | UnsupportedOperationException e) {
            return null; // there are no permissions to keep
        }
    }

    /** Some file systems refuse these changes; the configuration must be saved there too. */
    private void grant(Path beside, PosixFileAttributes access) {
        PosixFileAttributeView view = Files.getFileAttributeView(beside, PosixFileAttributeView.class);
        try {
            view.setPermissions(access.permissions());
            view.setGroup(access.group());
        } catch (IOException e) {
            LOG.warn("last-good-access-not-kept file={} reason={}", file, e.toString());
        }
    }

    private byte[] encode(ConfigSnapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeUTF(snapshot.root());
            out.writeLong(snapshot.zxid());
            out.writeBoolean(snapshot.exact());
            for (ConfigEntry entry : good.apply(snapshot.entries())) {
                out.writeBoolean(true);
                out.writeUTF(entry.key());
                out.writeInt(entry.version());
                out.writeLong(entry.createdAt());
                out.writeLong(entry.changedAt());
                out.writeInt(entry.data().length);
                out.write(entry.data());
            }
            out.writeBoolean(false);
            out.writeLong(checksum(bytes.toByteArray(), bytes.size()));
        }
        return bytes.toByteArray();
    }

    private ConfigSnapshot decode(byte[] bytes) throws IOException {
        int length = bytes.length - Long.BYTES;
        if (length < 0 || checksum(bytes, length) != ByteBuffer.wrap(bytes).getLong(length)) {
            throw new IOException("it is damaged, or not a saved configuration");
        }
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 0, length))) {
            int magic = in.readInt();
            String root = in.readUTF();
            if (magic != MAGIC || !root.equals(keys.root())) {
                throw new IOException("it has the configuration of " + root + ", not of " + keys.root());
            }
            long zxid = in.readLong();
            boolean exact = in.readBoolean();
            SortedMap<String, ConfigEntry> entries = new TreeMap<>();
            while (in.readBoolean()) {
                String key = in.readUTF();
                int version = in.readInt();
                long createdAt = in.readLong();
                long changedAt = in.readLong();
                byte[] data = in.readNBytes(in.readInt());
                entries.put(key, new ConfigEntry(key, data, version, createdAt, changedAt));
            }
            return new ConfigSnapshot(keys, zxid, exact, entries);
        }
    }

    private static long checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return crc.getValue();
    }
}
