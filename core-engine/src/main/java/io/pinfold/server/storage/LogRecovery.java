package io.pinfold.server.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the end of the log after a crash, so that writing can continue. Confined to the thread that opens the storage.
 *
 * <p>A crash may lose any sectors of the last batch, but none that was forced. Each record, identifier and seal contains the zxid up
 * to which everything was forced when it was written; F is the highest one in the file.
 *
 * <ul>
 *   <li>A record up to F that cannot be read is <b>lost</b>, and it may be committed. A lone server refuses to start; a member
 *       with peers notes the loss in the {@link LostRangeStore}, and its peers replace it.
 *   <li>Records after F were not acknowledged, so the readable ones may stay, and the rest is cut. If damage hit a batch after its
 *       force and before its seal was durable, this cuts acknowledged entries, for it looks like a crash. Only a
 *       leader that remembers the acknowledgement can notice that.
 * </ul>
 *
 * <p>The old file stays as it is, so a crash during recovery changes nothing. A new file continues after F; its header says so, and
 * what the old file has after F does not count any more. The new file repeats the kept entries, because after a failed force they may
 * only be in the operating system's cache. All this assumes that a disk writes a sector of 512 bytes completely or not at all.
 *
 * <p>A file without a header cannot be used, but its records and identifiers still tell how far forcing had come. A member with peers
 * keeps the files behind it if a snapshot covers everything before those; otherwise the files before it. The others get another name,
 * for an inspection, and are deleted when the log is whole again.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final SegmentFiles files;
    private final Directory directory;
    private final LostRangeStore lostRanges;
    /** The files of the recovered log, in order, without the one that is written. */
    final List<SegmentHeader> closed = new ArrayList<>();

    LogRecovery(SegmentFiles files, LostRangeStore lostRanges) {
        this.files = files;
        this.directory = files.directory;
        this.lostRanges = lostRanges;
    }

    /**
     * {@return the file in which the log continues}
     *
     * @param snapshotZxid the newest readable snapshot, or 0: log files before it are not needed
     */
    SegmentWriter recover(long snapshotZxid, long snapshotChain) throws IOException {
        List<Long> sequences = sequences();
        List<@Nullable SegmentHeader> headers = new ArrayList<>();
        for (long sequence : sequences) {
            headers.add(lostRanges.hasPeers() ? files.readHeader(sequence) : files.header(sequence));
        }
        int firstBad = headers.indexOf(null);
        int behindBad = headers.lastIndexOf(null) + 1;
        List<SegmentHeader> behind =
                headers.stream().skip(behindBad).filter(Objects::nonNull).toList();
        if (firstBad < 0 || SegmentHeader.floorZxid(behind) <= snapshotZxid) {
            closed.addAll(behind);
            setAside(sequences.subList(0, behindBad));
            return recoverNewest(false);
        }
        headers.stream().limit(firstBad).filter(Objects::nonNull).forEach(closed::add);
        List<Long> lost = new ArrayList<>(sequences.subList(firstBad, sequences.size()));
        recordLoss(
                closed.isEmpty()
                        ? snapshotZxid
                        : files.scan(closed.get(firstBad - 1)).lastZxid(),
                lost);
        Collections.reverse(lost);
        setAside(lost);
        return closed.isEmpty()
                ? files.create(sequences.get(0), snapshotZxid, snapshotChain, 0, List.of())
                : recoverNewest(true);
    }

    /** Records up to where unusable files have traces of entries, if the log ends before that. Refuses if nothing shows where it ended. */
    private void recordLoss(long lastZxid, List<Long> unusable) throws IOException {
        long needed = 0;
        for (long sequence : unusable) {
            SegmentScan scan = files.scan(files.standIn(sequence));
            boolean isNewest = sequence == unusable.get(unusable.size() - 1);
            if (isNewest && scan.seenZxid() == 0 && files.readHeader(sequence) == null) {
                throw refusal(files.describe(sequence) + " has no readable header and no trace of its entries");
            }
            needed = Math.max(needed, Math.max(scan.forcedZxid(), scan.seenZxid()));
        }
        if (needed > lastZxid) {
            lostRanges.recordLoss(lastZxid + 1, needed, files.describe(unusable.get(0)));
        }
    }

    /** Renames files one by one, beginning at an end of the log, so that a crash never leaves a gap in the sequence. */
    private void setAside(List<Long> sequences) throws IOException {
        for (long sequence : sequences) {
            directory.rename(FileNames.log(sequence), FileNames.DAMAGED + FileNames.log(sequence));
        }
    }

    /** @param newerSetAside whether newer files were set aside just now */
    private SegmentWriter recoverNewest(boolean newerSetAside) throws IOException {
        SegmentScan scan = files.scan(closed.get(closed.size() - 1));
        boolean newerLost = newerSetAside || lostRanges.hasPeers() && lostRanges.lostRange() != null;
        if (scan.rolled() && !newerLost) {
            throw refusal(files.describeMissing(scan.header.sequence() + 1) + " although it was in use");
        }
        if (scan.isClean() && !scan.isCutShort() && !scan.rolled() && !newerSetAside) {
            closed.remove(scan.header);
            return files.resume(scan);
        }
        boolean isDamaged = scan.isRotten() || scan.isCutShort();
        boolean accepted = isDamaged && lostRanges.isAccepted(scan.damagedZxid());
        if (scan.isCutShort() && !accepted) {
            throw new StorageException(
                    files.describe(scan.header.sequence()) + " is truncated, which a crash cannot cause, so"
                            + " data may be missing after transaction " + FileNames.zxid(scan.lastZxid()) + "; "
                            + LostRangeStore.howToGoOn(scan.damagedZxid()) + orBeginAnew());
        }
        if (isDamaged && !accepted) {
            long needed = Math.max(scan.forcedZxid(), scan.seenZxid());
            lostRanges.onDamage(files.describeDamage(scan.records), scan.damagedZxid(), scan.forcedZxid(), needed);
        }
        SegmentWriter current = supersede(scan);
        if (accepted) {
            lostRanges.deleteAcceptance(scan.damagedZxid());
        }
        return current;
    }

    private StorageException refusal(String problem) {
        return new StorageException(problem + "; restore the directory from a backup" + orBeginAnew());
    }

    private String orBeginAnew() {
        return lostRanges.hasPeers() ? ", or empty it, and the member copies all data from its peers" : "";
    }

    private List<Long> sequences() throws IOException {
        List<Long> sequences = directory.numbers(FileNames.LOG);
        if (sequences.isEmpty()) {
            throw LostLog.refusal(
                    directory,
                    "the log files are missing from " + directory.location()
                            + "; restore the directory from a backup, or empty it to start afresh");
        }
        for (int i = 1; i < sequences.size(); i++) {
            if (sequences.get(i) != sequences.get(i - 1) + 1) {
                throw refusal(files.describeMissing(sequences.get(i) - 1));
            }
        }
        long newest = sequences.get(sequences.size() - 1);
        if (files.size(newest) > 0 || sequences.size() == 1) {
            return sequences;
        }
        // An empty newest file holds nothing to lose unless its predecessor says that it was in use.
        if (files.scan(files.header(newest - 1)).rolled()) {
            throw refusal(files.describe(newest) + " is empty although it was in use");
        }
        LOG.warn("log-file-removed reason={} was empty and never used", files.describe(newest));
        directory.delete(FileNames.log(newest));
        return sequences.subList(0, sequences.size() - 1);
    }

    private SegmentWriter supersede(SegmentScan scan) throws IOException {
        SegmentHeader old = scan.header;
        long from = Math.min(scan.forcedZxid(), scan.lastZxid());

        long chain = old.previousChain();
        List<LogEntry> kept = new ArrayList<>();
        try (RecordReader reader = files.reader(old)) {
            for (LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
                if (entry.zxid() <= from) {
                    chain = reader.chain();
                } else {
                    kept.add(entry);
                }
            }
        }
        if (scan.seenZxid() > scan.lastZxid() && !scan.isRotten()) {
            LOG.warn(
                    "log-torn kept={} cut={} reason=a crash left an incomplete last batch in {}",
                    FileNames.zxid(scan.lastZxid()),
                    FileNames.zxid(scan.seenZxid()),
                    files.describe(old.sequence()));
        }
        return files.create(old.sequence() + 1, from, chain, old.size(), kept);
    }
}
