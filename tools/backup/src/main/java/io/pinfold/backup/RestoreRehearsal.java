package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Failures;
import io.pinfold.server.tree.DataSize;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the obstacles to a restore before it changes anything. The servers check every write in {@link TrialWrites}, so their own
 * rules decide about permissions, ACLs and disk space. {@link RestoreBudget} adds up what a single transaction cannot show.
 * Confined to one thread.
 */
final class RestoreRehearsal {
    private static final int BATCH_OPS = 500;
    private static final int BATCH_BYTES = 200 << 10;

    private final PinfoldClient client;
    private final Selection selection;
    private final ExistingPolicy policy;
    private final RestoreSurvey survey;
    private final RestoreBudget budget;
    private final RequestLimit limit;
    private final TrialWrites trials;
    private final Set<List<Acl>> countedAcls = new HashSet<>();
    private final MissingParents missingParents = new MissingParents();
    /** Znodes that get another ACL. A trial would check writes to them and below them against the present one. */
    private final PathTable withNewAcl = new PathTable();

    private final List<ZnodeState> batch = new ArrayList<>();
    private long batchBytes;
    private @Nullable String firstUntried;

    RestoreRehearsal(
            PinfoldClient client,
            Selection selection,
            ExistingPolicy policy,
            RestoreSurvey survey,
            RestoreBudget budget) {
        this.client = client;
        this.selection = selection;
        this.policy = policy;
        this.survey = survey;
        this.budget = budget;
        this.limit = budget.requestLimit();
        this.trials = new TrialWrites(client, limit, budget.seesAllQuotas());
    }

    /** Fails if something stands in the way at this moment. {@return what could not be checked, each with the reason} */
    List<String> run(Path file) throws IOException, InterruptedException {
        try (missingParents;
                withNewAcl;
                BackupReader reader = new BackupReader(file)) {
            for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                if (selection.needs(node.path())) {
                    batch.add(node);
                    batchBytes += reader.lastBytes();
                    if (batch.size() == BATCH_OPS || batchBytes >= BATCH_BYTES) {
                        checkBatch();
                    }
                }
            }
            checkBatch();
        }
        trials.submit();
        budget.requireRoom();
        List<String> unchecked = new ArrayList<>(budget.unchecked());
        if (firstUntried != null) {
            unchecked.add("the permission to create znodes such as " + firstUntried
                    + ", because the path or the ACL of the parent is too long for a trial");
        }
        return unchecked;
    }

    private void checkBatch() throws IOException, InterruptedException {
        List<ExistingZnode> existing = survey.existing(batch);
        List<CompletableFuture<Boolean>> aclChanges = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            ZnodeState node = batch.get(i);
            ExistingZnode present = existing.get(i);
            Stat stat = present.stat();
            if (stat == null) {
                create(node);
            } else if (present.action(policy, selection.contains(node.path()), false)
                    == ExistingZnode.Action.OVERWRITE) {
                overwrite(node, stat, present.acl(), aclChanges);
            }
            if (survey.childrenToCount(node) > present.childrenCreated()) {
                advanceCounter(node.path());
            }
        }
        SubtreeRestore.await(aclChanges);
        batch.clear();
        batchBytes = 0;
    }

    private void create(ZnodeState node) throws IOException {
        boolean hasChildren = survey.hasChildren(node);
        budget.add(node.path(), 1, length(node), size(node) + (hasChildren ? DataSize.CHILD_LIST : 0));
        String path = node.path();
        Creation creation = Creation.of(node, List.of(), limit);
        creation.requireFit(limit);
        if (!creation.isWhole()
                || !tryChild(path, at -> List.of(WriteRequests.creation(node, at, node.data(), node.acl())))) {
            trials.tryValue(path, node.data(), 0);
            trials.tryAcl(path, node.acl());
            // The trials of its children depend on the ACL, unless that is so long that they use a stand-in.
            if (!tryChild(path, at -> List.of(WriteRequests.creation(node, at, null, node.acl())))) {
                tryChildOrNote(path, at -> List.of(WriteRequests.creation(node, at, null, Acl.OPEN)));
            }
        }
        if (node.childrenCreated() > 0 || hasChildren) {
            missingParents.add(path, trials.missing(parentOf(path), path, node.acl()));
        }
    }

    private void overwrite(ZnodeState node, Stat stat, List<Acl> acl, List<CompletableFuture<Boolean>> aclChanges)
            throws IOException {
        if (stat.isEphemeral()) {
            throw new IOException("nothing was changed, because there is an ephemeral znode at " + node.path()
                    + "; stop the client that created it");
        }
        long before = DataSize.of(node.path(), stat.dataLength(), node.kind());
        countedAcls.add(acl); // the server has it already
        budget.add(node.path(), 0, (long) length(node) - stat.dataLength(), size(node) - before);
        Op write = Op.set(node.path(), node.data());
        limit.require(node.path(), "value", RequestLimit.requestBytes(write));
        if (acl.equals(node.acl())) {
            if (!trials.add(node.path(), List.of(write))) {
                trials.tryValue(node.path(), node.data(), stat.version());
            }
        } else {
            limit.require(node.path(), "ACL", RequestLimit.requestBytes(node.path(), node.acl()));
            // A transaction cannot change an ACL. The server checks the new ACL and the permission before the version.
            withNewAcl.put(node.path(), 1);
            CompletableFuture<Boolean> change = client.async()
                    .setAcl(node.path(), node.acl(), TrialTransaction.otherThan(stat.aversion()))
                    .thenApply(changed -> true);
            aclChanges.add(Failures.ifRefused(
                    Failures.ifRefused(change, ErrorCode.BAD_VERSION, false), ErrorCode.NO_NODE, false));
        }
    }

    /** One step stands for all, because they need the same permissions. */
    private void advanceCounter(String path) throws IOException {
        String child = ZnodePath.child(path, SequenceCounter.COUNTED);
        budget.add(child, 1, 0, 0);
        budget.add(child, -1, 0, 0);
        limit.require(path, "sequence counter", RequestLimit.requestBytes(SequenceCounter.shortestStep(path)));
        tryChildOrNote(child, SequenceCounter::stepWith);
    }

    private void tryChildOrNote(String path, Function<String, List<Op>> writes) throws IOException {
        if (!tryChild(path, writes) && firstUntried == null) {
            firstUntried = path;
        }
    }

    /** {@return false if the writes do not fit into a trial} */
    private boolean tryChild(String path, Function<String, List<Op>> writes) throws IOException {
        TrialWrites.Parent parent = parentOf(path);
        return withNewAcl.get(parent.existing()) != 0 || trials.addBelow(parent, path, writes);
    }

    private TrialWrites.Parent parentOf(String path) {
        return missingParents.get(ZnodePath.parent(path));
    }

    /** The server stores equal ACLs once, so only the first znode with an ACL pays for it. */
    private long size(ZnodeState node) {
        return DataSize.of(node.path(), length(node), node.kind())
                + (countedAcls.add(node.acl()) ? DataSize.of(node.acl()) : 0);
    }

    private static int length(ZnodeState node) {
        byte[] data = node.data();
        return data == null ? 0 : data.length;
    }
}
