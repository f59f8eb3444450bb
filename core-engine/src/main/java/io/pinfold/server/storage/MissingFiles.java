package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the files that the next start needs, but that were deleted while the server runs. Changes nothing, and opens no file. Any thread
 * may scan, but only one at a time.
 *
 * <p>The server creates and deletes files during a scan, so a file counts as missing only if two scans in a row lack it. Once
 * files are missing, a single scan is enough, so that an empty result always means that the directory is complete again.
 */
public final class MissingFiles {
    private final Disk disk;
    private final WriteAheadLog log;
    private final List<String> otherFiles;

    /**
     * The files of the log that have been reported. A file that appears under such a name is not the one that the server has written to, so
     * it may lack later entries.
     */
    private final Set<String> lostLogFiles = new HashSet<>();

    private List<String> lackedByLastScan = List.of();
    private boolean isReporting;

    MissingFiles(Disk disk, WriteAheadLog log, List<String> otherFiles) {
        this.disk = disk;
        this.log = log;
        this.otherFiles = List.copyOf(otherFiles);
    }

    /**
     * {@return the names of the needed files that both this scan and the previous one lack} Blocks on the disk.
     *
     * @throws IOException if the directory exists, but cannot be read
     */
    public List<String> scan() throws IOException {
        // The server deletes a log file only after it has stored the snapshot that covers it, so the log is examined
        // first.
        List<SegmentHeader> headers = log.headers();
        long snapshotZxid = newestSnapshotZxid();
        List<String> lacking = missingLogFiles(headers, snapshotZxid);
        if (SegmentHeader.floorZxid(headers) > snapshotZxid) {
            lacking.add(FileNames.SNAPSHOT + "*");
        }
        for (List<String> copies : List.of(FileNames.IDENTITY_COPIES, FileNames.METADATA_COPIES)) {
            if (!disk.exists(copies.get(0)) && !disk.exists(copies.get(1))) {
                lacking.addAll(copies);
            }
        }
        for (String name : otherFiles) {
            if (!disk.exists(name)) {
                lacking.add(name);
            }
        }
        lacking.addAll(disk.missingMarkers());

        List<String> confirmed =
                lacking.stream().filter(lackedByLastScan::contains).toList();
        List<String> missing = confirmed.isEmpty() && isReporting ? List.copyOf(lacking) : confirmed;
        lackedByLastScan = lacking;
        isReporting = !missing.isEmpty();
        lostLogFiles.addAll(confirmed);
        lostLogFiles.retainAll(headers.stream().map(MissingFiles::nameOf).toList());
        return missing;
    }

    /** A start needs the log files that the snapshot does not cover, and refuses a gap between any others. */
    private List<String> missingLogFiles(List<SegmentHeader> headers, long snapshotZxid) throws IOException {
        List<String> missing = new ArrayList<>();
        // The server forgets an old file before it deletes it.
        boolean hasOlderFile = disk.exists(FileNames.log(headers.get(0).sequence() - 1));
        for (int i = 0; i < headers.size(); i++) {
            String name = nameOf(headers.get(i));
            boolean exists = disk.exists(name);
            boolean isCovered = SegmentHeader.limit(headers, i) <= snapshotZxid;
            boolean isMissing = isCovered ? hasOlderFile && !exists : !exists || lostLogFiles.contains(name);
            if (isMissing) {
                missing.add(name);
            }
            hasOlderFile |= exists;
        }
        return missing;
    }

    /** {@return the zxid of the newest snapshot, or 0 if there is none} */
    private long newestSnapshotZxid() throws IOException {
        try {
            List<Long> zxids = FileNames.numbers(disk.list(), FileNames.SNAPSHOT);
            return zxids.isEmpty() ? 0 : zxids.get(zxids.size() - 1);
        } catch (NoSuchFileException e) {
            return 0; // The directory itself was deleted.
        }
    }

    private static String nameOf(SegmentHeader header) {
        return FileNames.log(header.sequence());
    }
}
