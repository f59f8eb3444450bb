package io.pinfold.server.migration;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pinfold.evidence.Verdict;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.move.DirectoryMarker;
import io.pinfold.server.recovery.Recovery;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskQueue;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.LostLog;
import io.pinfold.server.storage.Metadata;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.SnapshotReader;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.SnapshotCapture;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * Converts the data directory of a stopped server from ZooKeeper's format to Pinfold's, and back. Znodes keep their data, ACLs, versions,
 * zxids and times. Sessions are converted too, so their ephemeral znodes stay until they expire. Their passwords are not, so clients open
 * new sessions. Stateless.
 */
public final class DirectoryConverter {
    private static final int NODES_AT_ONCE = 1000;

    /**
     * What was converted.
     *
     * @param digests the number of digests in ZooKeeper's files that were compared with the tree
     * @param dataBytes the size of the tree, as the data limit counts it
     * @param warnings sentences for an operator about what may be incomplete, or what the other server will delete
     */
    public record Result(long zxid, int znodes, int sessions, long digests, long dataBytes, List<String> warnings) {}

    private DirectoryConverter() {}

    /** Makes one data directory for each member, or one for a server of its own if there are no members. */
    public static Result importInto(
            Path dataDir,
            Path logDir,
            List<ClusterMember> members,
            Path target,
            boolean isLossAccepted,
            LongConsumer progress)
            throws IOException {
        ZooKeeperState state = ZooKeeperDirectory.at(dataDir, logDir).read(progress);
        Verdict completeness = state.completeness();
        if (!completeness.isGood() && !isLossAccepted) {
            throw new IOException("nothing was imported, because changes may be missing: " + completeness.reason());
        }
        List<Path> directories = members.isEmpty()
                ? List.of(target)
                : members.stream()
                        .map(member -> target.resolve("member-" + member.id()))
                        .toList();
        List<Storage> storages = new ArrayList<>();
        long dataBytes;
        try {
            for (int i = 0; i < directories.size(); i++) {
                storages.add(create(
                        directories.get(i),
                        members.isEmpty() ? 1 : members.get(i).id()));
            }
            Metadata cluster = storages.get(0).metadata();
            byte[] membership = members.isEmpty() ? new byte[0] : membership(members, storages);
            DataTree tree = state.toDataTree(membership);
            dataBytes = tree.dataSize();
            for (Storage storage : storages) {
                Metadata own = members.isEmpty()
                        ? storage.metadata()
                        : storage.metadata().joined(cluster.clusterId(), cluster.sessionKey(), true);
                storage.saveMetadata(own.vote(state.zxid() >>> 32, 0));
                store(tree, storage);
            }
        } catch (MalformedFrameException e) {
            throw new IOException("ZooKeeper's data is inconsistent: " + e.getMessage(), e);
        } finally {
            for (Storage storage : storages) {
                storage.close();
            }
        }
        for (int i = 0; i < members.size(); i++) {
            Path myId = directories.get(i).resolve("myid");
            Files.writeString(myId, members.get(i).id() + "\n", CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
        }
        for (Path directory : directories) {
            DirectoryMarker.IMPORT_UNFINISHED.delete(directory);
        }
        List<String> warnings = new ArrayList<>(state.warnings());
        completeness.reasons().forEach(reason -> warnings.add("changes may be missing: " + reason));
        return new Result(
                state.zxid(), state.znodes(), state.sessions(), state.digests(), dataBytes, List.copyOf(warnings));
    }

    private static Storage create(Path dir, int memberId) throws IOException {
        FileDisk disk = new FileDisk(dir);
        if (Storage.isOn(disk)) {
            throw new IOException(
                    dir + " already contains data; specify a directory that does not exist yet, or delete this"
                            + " one if an import was interrupted");
        }
        DirectoryMarker.IMPORT_UNFINISHED.create(dir);
        return Storage.open(disk, StorageOptions.defaults().memberId(memberId));
    }

    private static byte[] membership(List<ClusterMember> members, List<Storage> storages) {
        List<ClusterMember> all = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            all.add(members.get(i).withIncarnation(storages.get(i).identity().incarnation()));
        }
        return ClusterMembership.of(all).toPayload();
    }

    /** As a member stores a snapshot that its leader sends. */
    public static void store(DataTree tree, Storage storage) throws IOException {
        DiskQueue disk = new DiskQueue(storage, result -> {});
        SnapshotCapture capture = tree.beginCapture();
        JuteWriter out = new JuteWriter();
        boolean more = true;
        for (int index = 0; more; index++) {
            more = capture.step(NODES_AT_ONCE, out);
            disk.add(new DiskCommand.StoreSnapshot(tree.lastZxid(), 0, index, out.toByteArray(), !more));
            out.reset();
            disk.begin();
            disk.finish();
        }
        disk.close();
    }

    /**
     * Makes a data directory of ZooKeeper. The whole log counts as committed, so use a member that was in the quorum until all stopped.
     *
     * @param begin gets the approximate number of bytes, and returns the listener for the progress
     */
    public static Result exportFrom(Path dataDir, Path target, LongFunction<LongConsumer> begin) throws IOException {
        FileDisk disk = new FileDisk(dataDir);
        if (!Storage.isOn(disk)) {
            throw new IOException(dataDir + " is not a Pinfold data directory");
        }
        Optional<LostLog> loss = LostLog.accepted(dataDir);
        if (loss.isPresent()) {
            return exportSnapshot(loss.get(), target, begin);
        }
        StorageOptions options =
                StorageOptions.defaults().memberId(ReadOnlyStorage.open(dataDir).memberId());
        try (Storage storage = Storage.open(disk, options)) {
            if (storage.lastZxid() == 0 || storage.lostRange() != null) {
                throw new IOException(
                        "the server of " + dataDir + " does not have all data yet; export another member");
            }
            DataTree tree = Recovery.wholeTree(storage);
            return exported(tree, ZooKeeperDirectory.write(tree, target, begin));
        }
    }

    private static Result exportSnapshot(LostLog loss, Path target, LongFunction<LongConsumer> begin)
            throws IOException {
        DataTree tree;
        try (SnapshotReader snapshot = loss.snapshot()) {
            tree = Recovery.restore(snapshot);
        }
        List<String> warnings = new ArrayList<>(List.of(loss.describe()));
        warnings.addAll(ZooKeeperDirectory.write(tree, target, begin));
        loss.forgetAcceptance();
        return exported(tree, warnings);
    }

    private static Result exported(DataTree tree, List<String> warnings) {
        return new Result(
                tree.lastZxid(), tree.nodeCount(), tree.sessions().size(), 0, tree.dataSize(), List.copyOf(warnings));
    }
}
