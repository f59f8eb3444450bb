package io.pinfold.server.migration;

import io.pinfold.evidence.Finding;
import io.pinfold.server.storage.DiskFile;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.tree.DataTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The data directory of an Apache ZooKeeper server that does not run. Immutable; the files are not changed. */
public record ZooKeeperDirectory(Path snapshots, Path logs) {
    private static final String VERSIONED = "version-2";
    private static final String EPOCH = "currentEpoch";
    /** ZooKeeper does not start with a log and no snapshot. Without this file, it would begin with no data after an export that broke off. */
    private static final String UNFINISHED = "log.1";

    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.([0-9a-f]{1,16})(\\.gz|\\.snappy)?");
    private static final Pattern LOG = Pattern.compile("log\\.([0-9a-f]{1,16})");

    /** A file and the zxid in its name. */
    private record Numbered(Path file, long zxid) {}

    /**
     * {@return the directory}
     *
     * @param dataDir what {@code dataDir} of the server is, or the directory {@code version-2} in it
     * @param logDir what {@code dataLogDir} is; the same, unless the server has one
     */
    public static ZooKeeperDirectory at(Path dataDir, Path logDir) {
        return new ZooKeeperDirectory(versioned(dataDir), versioned(logDir));
    }

    private static Path versioned(Path dir) {
        Path inside = dir.resolve(VERSIONED);
        return Files.isDirectory(inside) ? inside : dir;
    }

    /** {@return which server this is: the number in its file {@code myid}, without leading zeros; empty if the directory lacks that} */
    public String server() throws IOException {
        Path number = snapshots.resolveSibling("myid");
        return Files.exists(number) ? Files.readString(number).strip().replaceFirst("^0+(?=[0-9])", "") : "";
    }

    /** {@return whether a server of an ensemble worked with it: only such a server has epochs} An export has one, but no log. */
    public boolean isOfEnsemble() throws IOException {
        List<Numbered> all = list(logs, LOG);
        return !all.isEmpty() && (last(all).zxid >>> 32 > 0 || Files.exists(snapshots.resolve(EPOCH)));
    }

    /** {@return the last change in the log, or why it is unknown} */
    public Finding<Long> lastChange() throws IOException {
        String writer = LogWriterSearch.in(logs);
        if (!writer.isEmpty()) {
            return Finding.unknown(writer);
        }
        List<Numbered> all = list(logs, LOG);
        long[] last = {0};
        for (int i = all.size() - 1; i >= 0 && last[0] == 0; i--) {
            Path log = all.get(i).file;
            if (!ZooKeeperLog.read(
                    log, moved -> {}, logged -> last[0] = logged.txn().zxid())) {
                return Finding.unknown(log + " breaks off");
            }
        }
        return last[0] == 0
                ? Finding.unknown("there is no transaction log in " + logs + "; specify the dataLogDir of that server")
                : Finding.known(last[0], Instant.now());
    }

    /** {@return about how many bytes have to be read} */
    public long bytes() throws IOException {
        List<Numbered> found = list(snapshots, SNAPSHOT);
        long from = found.isEmpty() ? 0 : last(found).zxid;
        long bytes = found.isEmpty() ? 0 : Files.size(last(found).file);
        for (Numbered log : needed(list(logs, LOG), from)) {
            bytes += Files.size(log.file);
        }
        return bytes;
    }

    /**
     * {@return what the newest readable snapshot and the log behind it say}
     *
     * @param progress is told of what was read
     * @throws IOException if there is no data, or if something is damaged; the message is one sentence for an operator
     */
    public ZooKeeperState read(LongConsumer progress) throws IOException {
        return readUntil(Long.MAX_VALUE, progress);
    }

    /**
     * {@return what they say as of a change, and how often clients changed something later}
     *
     * @param zxid the change
     * @param progress is told of what was read
     * @throws IOException as {@link #read} does
     */
    public ZooKeeperState readUntil(long zxid, LongConsumer progress) throws IOException {
        List<Numbered> found = new ArrayList<>(list(snapshots, SNAPSHOT));
        found.removeIf(snapshot -> snapshot.zxid > zxid);
        List<Numbered> allLogs = list(logs, LOG);
        if (found.isEmpty() && allLogs.isEmpty()) {
            throw new IOException("There is neither a snapshot nor a log of Apache ZooKeeper in " + snapshots
                    + "; nothing was changed");
        }
        IOException damaged = null;
        for (int i = found.size() - 1; i >= 0; i--) {
            ZooKeeperSnapshot.Read read;
            try {
                read = ZooKeeperSnapshot.read(found.get(i).file, found.get(i).zxid, progress);
            } catch (IOException e) {
                damaged = damaged == null ? e : damaged;
                continue;
            }
            if (read.digestZxid() <= zxid) {
                return replay(read, found, allLogs, zxid, progress);
            }
        }
        if (damaged != null) {
            throw damaged;
        }
        if (allLogs.get(0).zxid > 1) {
            throw new IOException("The log in " + logs + " begins with 0x" + Long.toHexString(allLogs.get(0).zxid)
                    + " and there is no snapshot of the earlier state");
        }
        ZooKeeperSnapshot.Read nothing = new ZooKeeperSnapshot.Read(ZooKeeperTree.fresh(), 0, 0, false);
        return replay(nothing, found, allLogs, zxid, progress);
    }

    private ZooKeeperState replay(
            ZooKeeperSnapshot.Read start,
            List<Numbered> allSnapshots,
            List<Numbered> allLogs,
            long until,
            LongConsumer progress)
            throws IOException {
        ZooKeeperTree tree = start.tree();
        Digests digests = new Digests(start);
        digests.check(tree, null);
        long[] later = new long[1];
        LogCompleteness completeness = new LogCompleteness();
        String writer = LogWriterSearch.in(logs);
        boolean isWhole = true;
        for (Numbered log : needed(allLogs, tree.lastZxid())) {
            isWhole = ZooKeeperLog.read(log.file, progress, logged -> {
                completeness.add(tree.lastZxid(), logged.txn().zxid());
                if (logged.txn().zxid() > until) {
                    later[0] += logged.isChangeOfClient() ? 1 : 0;
                } else if (logged.txn().zxid() > tree.lastZxid()) {
                    tree.apply(logged.txn());
                    digests.check(tree, logged.digest());
                }
            });
        }
        writer = writer.isEmpty() ? LogWriterSearch.in(logs) : writer; // one may have started meanwhile
        if (!writer.isEmpty()) {
            completeness.endIsMissing(writer);
        }
        if (allLogs.isEmpty() && isExport(start, allSnapshots)) {
            completeness.isExport();
        } else {
            if (!isWhole) {
                completeness.endIsMissing(last(allLogs).file + " breaks off");
            }
            long snapshot = allSnapshots.isEmpty() ? 0 : last(allSnapshots).zxid;
            long log = allLogs.isEmpty() ? 0 : last(allLogs).zxid;
            long expected = Math.max(start.digestZxid(), Math.max(snapshot, log));
            completeness.end(logs, expected, digests.isLastRight());
        }
        tree.purge();
        List<String> warnings = new ArrayList<>(digests.warnings());
        warnings.addAll(tree.importWarnings());
        return new ZooKeeperState(tree, digests.checked(), List.copyOf(warnings), completeness.verdict(), later[0]);
    }

    private static Numbered last(List<Numbered> files) {
        return files.get(files.size() - 1);
    }

    /**
     * {@return whether Pinfold wrote this directory, and no server has worked with it since} ZooKeeper then begins an epoch or writes the
     * snapshot again. Earlier versions of Pinfold did not mark it, but only data of Pinfold have such numbers.
     */
    private boolean isExport(ZooKeeperSnapshot.Read snapshot, List<Numbered> all) throws IOException {
        long zxid = snapshot.tree().lastZxid();
        Path epoch = snapshots.resolve(EPOCH);
        return all.size() == 1
                && (snapshot.isExport() || LogCompleteness.isOfPinfold(zxid))
                && Files.exists(epoch)
                && Files.readString(epoch).strip().equals(Long.toString(zxid >>> 32));
    }

    /** {@return the logs that hold what follows on a zxid, in their order} */
    private static List<Numbered> needed(List<Numbered> all, long zxid) {
        int first = 0;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).zxid <= zxid + 1) {
                first = i;
            }
        }
        return all.subList(first, all.size());
    }

    private static List<Numbered> list(Path dir, Pattern names) throws IOException {
        List<Numbered> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(dir)) {
            files.forEach(file -> {
                Matcher name = names.matcher(file.getFileName().toString());
                if (name.matches()) {
                    found.add(new Numbered(file, Long.parseUnsignedLong(name.group(1), 16)));
                }
            });
        }
        found.sort(Comparator.comparingLong(Numbered::zxid));
        return found;
    }

    /**
     * Writes a tree as the data directory of a server that was never started on it; everything is durable when this returns.
     *
     * @param dir does not exist, or is empty
     * @param begin is told about how many bytes will be written, and gives who is told of each piece
     * @return sentences for an operator about what ZooKeeper deletes unless it is configured for it
     * @throws IOException if there is something in it, or it cannot be written
     */
    public static List<String> write(DataTree tree, Path dir, LongFunction<LongConsumer> begin) throws IOException {
        new FileDisk(dir); // creates it
        try (Stream<Path> files = Files.list(dir)) {
            if (files.findAny().isPresent()) {
                throw new IOException(dir + " is not empty; specify a directory that does not exist yet");
            }
        }
        Path inside = dir.resolve(VERSIONED);
        FileDisk disk = new FileDisk(inside);
        try (DiskFile log = disk.create(UNFINISHED)) {
            log.write(0, ZooKeeperLog.head());
        }
        disk.forceDirectory();
        String epoch = Long.toString(tree.lastZxid() >>> 32);
        for (String name : List.of(EPOCH, "acceptedEpoch")) {
            Files.write(
                    inside.resolve(name),
                    epoch.getBytes(StandardCharsets.US_ASCII),
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.SYNC);
        }
        ZooKeeperTree theirs = ZooKeeperTree.of(tree);
        Path snapshot = inside.resolve("snapshot." + Long.toHexString(tree.lastZxid()));
        ZooKeeperSnapshot.write(theirs, snapshot, begin.apply(ZooKeeperSnapshot.bytes(theirs)));
        disk.forceDirectory();
        disk.delete(UNFINISHED);
        disk.forceDirectory();
        return theirs.exportWarnings();
    }
}
