package io.pinfold.backup;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.pinfold.CreateMode;
import io.pinfold.NodeExistsException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Znode;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Creates the znodes and quotas of a snapshot in the ensemble of the member in whose process it runs. Confined to one thread. */
final class SnapshotImport {
    /** An ephemeral znode that keeps out restores at other members. */
    static final String LOCK = Selection.SYSTEM + "/pinfold-restore";

    private static final Selection ALL = new Selection(ZnodePath.ROOT);
    private static final int ASKED_AT_ONCE = 500;

    private final LocalMember member;
    private final PinfoldClient client;
    private final ExistingPolicy policy;
    private final Path backup;

    /**
     * @param client has a session at this member, with the rights of the super user; the lock ends when the caller closes it
     * @param policy {@link ExistingPolicy#REFUSE} also refuses znodes that the snapshot does not have
     * @param scratch a directory for temporary files
     */
    SnapshotImport(LocalMember member, PinfoldClient client, ExistingPolicy policy, Path scratch) {
        this.member = member;
        this.client = client;
        this.policy = policy;
        this.backup = scratch.resolve("backup");
    }

    /** Restores a snapshot, and deletes its file. {@return its zxid} */
    long run(Path snapshot) throws IOException, InterruptedException {
        long zxid = verify(snapshot);
        RequestLimit limit = RequestLimit.of(member.host().maxRequestBytes());
        SystemZnodes system = new SystemZnodes(client, limit, policy, Snapshots.toBackup(snapshot, zxid, backup));
        Files.delete(snapshot); // makes room for the files of the tables
        long holder = lock();
        try (RestoreSurvey survey = RestoreSurvey.of(backup, client, ALL)) {
            restore(survey, system, limit);
        }
        if (client.exists(LOCK).map(Stat::ephemeralOwner).orElse(0L) != holder) {
            throw new IOException("the session of the restore expired, so another restore may have run beside it");
        }
        return zxid;
    }

    private void restore(RestoreSurvey survey, SystemZnodes system, RequestLimit limit)
            throws IOException, InterruptedException {
        if (policy == ExistingPolicy.REFUSE) {
            requireNothingElse(survey, system);
        }
        if (policy != ExistingPolicy.KEEP) {
            requireSameKinds();
        }
        RestoreBudget budget = new RestoreBudget(
                client,
                limit,
                member.ask(view -> view.dataLimit() - view.dataSize()),
                member.ask(EngineView::enforcesQuotas));
        new RestoreRehearsal(client, ALL, policy, survey, budget).run(backup);
        system.requireFit();
        system.protect();
        SubtreeRestore restore = new SubtreeRestore(client, ALL, policy, survey, limit, done -> {});
        long placed;
        try {
            placed = restore.run(backup);
        } catch (IOException | PinfoldException e) {
            throw new IOException(restore.result() + " The cause: " + e.getMessage(), e);
        }
        if (placed != survey.compared()) {
            throw new IOException(String.format(Locale.ROOT, "%,d of %,d znodes are there", placed, survey.compared()));
        }
        system.complete();
    }

    private static long verify(Path snapshot) throws CommandFailure {
        try {
            return Snapshots.verify(snapshot);
        } catch (IOException e) {
            throw new CommandFailure(HttpResponseStatus.BAD_REQUEST, e.getMessage() + "; nothing was changed");
        }
    }

    /** {@return the session that holds the lock} As after any write, this member then has all earlier changes. */
    private long lock() throws CommandFailure {
        try {
            client.create(LOCK, null, CreateMode.EPHEMERAL);
            return client.session().id();
        } catch (NodeExistsException e) {
            throw new CommandFailure(
                    HttpResponseStatus.TOO_MANY_REQUESTS,
                    "another restore holds " + LOCK + "; if its server died, that ends within a minute");
        }
    }

    /** ZooKeeper would drop what the ensemble has. Here its clients may still rely on that. */
    private void requireNothingElse(RestoreSurvey survey, SystemZnodes system) throws CommandFailure {
        long different = survey.different() + system.conflicts();
        // The root is in the survey, and the top of the server's znodes is not.
        long others = client.countDescendants(ZnodePath.ROOT)
                - client.countDescendants(Selection.SYSTEM)
                - survey.equal()
                - survey.different();
        if (different > 0 || others > 0) {
            throw conflict(String.format(
                    Locale.ROOT,
                    "the ensemble has %,d znodes with different content, and %,d that are not in the snapshot; start all members"
                            + " with empty directories, or add existing=keep or existing=replace, which delete no znodes. %s",
                    different,
                    others,
                    RestoreOptions.KEEP_WARNING));
        }
    }

    /** Clients cannot see whether the server will delete a znode by itself, and nothing can change that. */
    private void requireSameKinds() throws IOException, InterruptedException {
        Map<String, NodeKind> kinds = new LinkedHashMap<>();
        try (BackupReader reader = new BackupReader(backup)) {
            for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                kinds.put(node.path(), node.kind());
                if (kinds.size() == ASKED_AT_ONCE) {
                    requireKinds(kinds);
                    kinds = new LinkedHashMap<>();
                }
            }
        }
        requireKinds(kinds);
    }

    private void requireKinds(Map<String, NodeKind> kinds) throws IOException, InterruptedException {
        Optional<String> other = member.ask(view -> kinds.keySet().stream()
                .filter(path -> {
                    Znode existing = view.znode(path);
                    return existing != null && existing.kind() != kinds.get(path);
                })
                .findFirst());
        if (other.isPresent()) {
            throw conflict(other.get() + " exists as another kind of znode; delete it, or add existing=keep. "
                    + RestoreOptions.KEEP_WARNING);
        }
    }

    private static CommandFailure conflict(String reason) {
        return new CommandFailure(HttpResponseStatus.CONFLICT, "nothing was changed, because " + reason);
    }
}
