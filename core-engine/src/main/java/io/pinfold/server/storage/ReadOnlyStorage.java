package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The snapshots and the log of a data directory that a server may be writing meanwhile. It neither locks nor repairs anything. The log
 * ends where it ended when this was opened. The server may delete old files at any time; reading fails with a
 * {@link java.nio.file.NoSuchFileException} then. Confined to one thread.
 */
public final class ReadOnlyStorage {
    private final Directory directory;
    private final Identity identity;
    private final SegmentFiles files;
    private final List<SegmentHeader> headers = new ArrayList<>();
    private final List<Long> bases = new ArrayList<>();
    private final long lastZxid;

    private ReadOnlyStorage(Directory directory) throws IOException {
        List<String> names = directory.disk.list();
        this.directory = directory;
        this.identity = IdentityFiles.read(directory);
        this.files = new SegmentFiles(directory, StorageOptions.defaults(), identity);
        for (long sequence : FileNames.numbers(names, FileNames.LOG)) {
            headers.add(files.header(sequence));
        }
        if (headers.isEmpty()) {
            throw LostLog.refusal(directory, "the log files are missing from " + directory.location());
        }
        this.lastZxid = lastZxid(headers.get(headers.size() - 1));
        findBases(names);
    }

    /**
     * Opens a data directory.
     *
     * @throws IOException if it is none, or damaged; the message is one sentence for an operator
     */
    public static ReadOnlyStorage open(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new StorageException("there is no directory " + directory);
        }
        SplitDisk.check(directory, null);
        Directory readOnly = new Directory(FileDisk.readOnly(directory), false);
        if (!IdentityFiles.exist(readOnly)) {
            throw new StorageException(directory + " is not a Pinfold data directory");
        }
        return new ReadOnlyStorage(readOnly);
    }

    /** The server writes on while the file is read, so what seems to be missing may have come a moment later. */
    private long lastZxid(SegmentHeader newest) throws IOException {
        SegmentScan scan = files.scan(newest);
        // The server may have begun a file since this was opened, and even deleted it again.
        if (scan.rolled() && directory.numbers(FileNames.LOG).stream().noneMatch(later -> later > newest.sequence())) {
            throw new StorageException(files.describeMissing(newest.sequence() + 1) + " although it was in use");
        }
        SegmentScan again = scan.isRotten() ? files.scan(newest) : scan;
        if (again.lastZxid() < scan.forcedZxid()) {
            throw new StorageException(files.describeDamage(again.records));
        }
        return again.lastZxid();
    }

    private void findBases(List<String> names) throws IOException {
        long floor = SegmentHeader.floorZxid(headers);
        if (floor == 0) {
            bases.add(0L);
        }
        for (long zxid : FileNames.numbers(names, FileNames.SNAPSHOT)) {
            if (zxid >= floor && zxid <= lastZxid) {
                try (SnapshotReader snapshot = snapshot(zxid)) {
                    if (snapshot.isReceived()) {
                        if (!LogCursor.chainAt(files, headers, zxid).equals(OptionalLong.of(snapshot.chain()))) {
                            continue; // a crash interrupted its installation, and the log is still the old one
                        }
                        bases.clear(); // the log has a gap before it
                    }
                    bases.add(zxid);
                } catch (StorageException e) {
                    // an older one and the log will do
                }
            }
        }
    }

    /** Fails if the server knows that it has to get data from another member first, or if that cannot be found out. */
    public void requireComplete() throws IOException {
        LostRange lost = MetadataFiles.lostRangeOf(directory);
        if (lastZxid == 0 || lost != null && lastZxid < lost.neededZxid()) {
            throw new StorageException("the server of " + directory.location()
                    + " does not have all data yet; use another member, or wait until its leader has sent them");
        }
    }

    /** {@return the zxids of the states from which the log leads to its end, ascending: snapshots, and 0 for the empty tree} */
    public List<Long> bases() {
        return List.copyOf(bases);
    }

    /** {@return the number of the member whose files these are} */
    public long memberId() {
        return identity.memberId();
    }

    /** {@return the number of the data directory, which a member that lost its disk does not have any more} */
    public long incarnation() {
        return identity.incarnation();
    }

    /** {@return whether a server has started with the directory, so that others may have its data} */
    public boolean isJoined() throws IOException {
        MetadataFiles.Copy copy = MetadataFiles.peek(directory);
        return copy == null || copy.metadata().joined();
    }

    /** {@return whether a server uses the directory now} */
    public boolean isInUse() throws IOException {
        return DirectoryLock.isHeld(Path.of(directory.location()));
    }

    /** {@return the last entry of the log} */
    public long lastZxid() {
        return lastZxid;
    }

    /** {@return the snapshot of a base, which the caller closes} */
    public SnapshotReader snapshot(long zxid) throws IOException {
        return SnapshotReader.open(directory.disk, zxid, identity);
    }

    /** {@return what follows a base, also what the server has yet to write; the caller closes it} */
    public LogTail tail(long base) throws IOException {
        return new LogTail(files, headers, base);
    }

    /**
     * Hands over the entries after a base.
     *
     * @param base one of {@link #bases}
     * @param upTo the zxid of the last entry to hand over
     */
    public void replay(long base, long upTo, EntryConsumer consumer) throws IOException {
        SegmentFiles.Damage damage = files.replay(headers, base, Math.min(upTo, lastZxid), consumer);
        if (damage != null) {
            throw new StorageException(files.describeDamage(damage.reader()));
        }
    }
}
