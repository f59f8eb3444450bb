package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.UnimplementedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.Blocking;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Failures;
import io.pinfold.server.tree.ZnodeState;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Creates the znodes of a backup in a running ensemble. Each transaction compares what exists first, so a restore that broke off continues
 * when it is run again. Confined to one thread.
 */
final class SubtreeRestore {
    private static final int BATCH_OPS = 1_000;
    private static final int BATCH_BYTES = 400 << 10;

    private static final int ATTEMPTS = 20;
    private static final Duration LONGEST_OUTAGE = Duration.ofSeconds(60);
    /** Others may create and delete the same znodes meanwhile. */
    static final Set<ErrorCode> RACES = EnumSet.of(ErrorCode.NODE_EXISTS, ErrorCode.NO_NODE, ErrorCode.BAD_VERSION);

    private final PinfoldClient client;
    private final Selection selection;
    private final ExistingPolicy policy;
    private final RestoreSurvey survey;
    private final LongConsumer progress;
    private final List<ZnodeState> batch = new ArrayList<>();
    /** Znodes with an {@link InterimAcl}, which get their own list after the other changes. */
    private final List<ZnodeState> interim = new ArrayList<>();

    private final NarrowedZnodes narrowed;
    private Consumer<String> notices = notice -> {};
    private boolean isIdentified;
    /** Whether the servers did not set a counter of the current batch in one step. */
    private boolean isJumpRefused;

    private int batchOps;
    private long batchBytes;
    private long done;
    private long created;
    private long overwritten;
    /** The last znode of the last complete batch. */
    private String reached = "";

    private Path backup = Path.of("");

    /** @param progress is told how many znodes are done */
    SubtreeRestore(
            PinfoldClient client,
            Selection selection,
            ExistingPolicy policy,
            RestoreSurvey survey,
            LongConsumer progress) {
        this.client = client;
        this.narrowed = new NarrowedZnodes(client);
        this.selection = selection;
        this.policy = policy;
        this.survey = survey;
        this.progress = progress;
    }

    /** Says who is told of steps that take long. */
    void reportTo(Consumer<String> listener) {
        notices = listener;
    }

    /** {@return how many znodes were created, replaced, or are there already; those above the subtree count} */
    long run(Path file) throws IOException, InterruptedException {
        backup = file;
        try (BackupReader reader = new BackupReader(file)) {
            probe(reader.header());
            for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                if (selection.needs(node.path())) {
                    add(node, reader.lastBytes());
                }
            }
            finishBatch();
        } catch (TransactionFailedException e) {
            throw TrialTransaction.rejection("the servers rejected", e);
        }
        return done;
    }

    /** {@return what a restore that has stopped leaves behind, in sentences} */
    String result() {
        String complete = done == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        " The first %,d of %,d znodes of the backup are in place, up to %s.",
                        done,
                        survey.compared(),
                        reached);
        return String.format(
                Locale.ROOT,
                "The restore stopped after it created %,d znodes and overwrote %,d.%s If a reply was lost, the next %,d may be in"
                        + " place too.",
                created,
                overwritten,
                complete,
                batch.size());
    }

    /** Fails early if the ensemble cannot take the backup. A fencing token is the zxid of a creation, so an
     * ensemble that began anew with a wrong clock would grant old ones again. */
    private void probe(BackupHeader header) throws IOException {
        String path = survey.firstMissing();
        if (path == null) {
            return;
        }
        // Not the znode itself: pinfold undo would take this for its last deletion.
        String parent = ZnodePath.parent(path);
        List<OpResult> results = null;
        for (int attempt = 1; results == null; attempt++) {
            try {
                String probe = ZnodePath.child(parent, SequenceCounter.COUNTED);
                List<Op> ops = new ArrayList<>(List.of(Op.create(probe, new byte[0]), Op.delete(probe)));
                if (survey.lacksTimeToLive()) {
                    ops.add(new Op.Create(probe, null, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL, 1));
                    ops.add(Op.delete(probe));
                }
                results = client.multi(ops);
            } catch (PinfoldException e) {
                if (e.code() == ErrorCode.UNIMPLEMENTED) {
                    throw lacksTimeToLive(e);
                }
                boolean isRace = RACES.contains(e.code()) && !parent.equals(ZnodePath.ROOT);
                if (attempt == ATTEMPTS || !(isRace || isPassing(e))) {
                    throw e;
                }
                parent = isRace ? ZnodePath.parent(parent) : parent; // somebody deleted it
                client.awaitConnected(LONGEST_OUTAGE);
            }
        }
        if (results.get(0) instanceof OpResult.Created created
                && created.stat() != null
                && created.stat().czxid() <= header.zxid()) {
            throw givesOldTokens(created.stat().czxid(), header);
        }
    }

    static IOException lacksTimeToLive(PinfoldException cause) {
        return new IOException(
                "nothing was restored: znodes with a time to live need extendedTypesEnabled=true on the servers",
                cause);
    }

    static IOException givesOldTokens(long zxid, BackupHeader header) {
        return new IOException(String.format(
                "nothing was restored: this ensemble is at zxid 0x%x, before 0x%x of the backup, so locks would issue"
                        + " old fencing tokens again; restart its leader, whose zxids depend on the time of its election. If that"
                        + " does not help, correct the clocks of the servers, and start them with empty directories",
                zxid, header.zxid()));
    }

    private void add(ZnodeState node, int bytes) throws IOException, InterruptedException {
        long steps = isCountedAlone(node) ? 0 : stepsOf(node);
        int ops = 1 + 2 * (int) steps;
        long needed = bytes + steps * SequenceCounter.bytesOfStep(node.path());
        if (batchOps + ops > BATCH_OPS || batchBytes + needed > BATCH_BYTES) {
            finishBatch();
        }
        batch.add(node);
        batchOps += ops;
        batchBytes += needed;
        if (isCountedAlone(node)) {
            finishBatch();
        }
    }

    private long stepsOf(ZnodeState node) {
        return selection.contains(node.path()) ? Math.max(0, survey.childrenToCount(node)) : 0;
    }

    /** {@return whether the counter needs a jump, or else transactions of its own, during which others must not create sequential znodes} */
    private boolean isCountedAlone(ZnodeState node) {
        return stepsOf(node) > SequenceCounter.mostAtOnce(node.path());
    }

    private void finishBatch() throws IOException, InterruptedException {
        if (!batch.isEmpty()) {
            applyBatch();
            complete(batch.get(batch.size() - 1));
            done += batch.size();
            reached = batch.get(batch.size() - 1).path();
            progress.accept(done);
        }
        batch.clear();
        batchOps = 0;
        batchBytes = 0;
        isJumpRefused = false;
    }

    private void applyBatch() throws IOException, InterruptedException {
        boolean isApplied = false;
        try {
            for (int attempt = 1; !apply(attempt); attempt++) {
                client.awaitConnected(LONGEST_OUTAGE);
                createLostContainers();
            }
            isApplied = true;
        } finally {
            if (!isApplied) {
                narrowed.giveBack(batch);
            }
            narrowed.clear();
        }
    }

    /** Does what cannot be in the transaction that created the last znode. */
    private void complete(ZnodeState last) throws InterruptedException {
        try {
            if (isCountedAlone(last) && isJumpRefused) {
                SequenceCounter.advance(client, last.path(), stepsOf(last), System::nanoTime, notices);
            }
            setOwnAcls();
        } finally {
            if (!interim.isEmpty()) {
                leaveAccessible();
            }
        }
    }

    /** The restore breaks off. The znodes have their data, so they get their own lists even if a counter is still too low. */
    private void leaveAccessible() {
        boolean wasInterrupted = Thread.interrupted();
        try {
            await(interim.stream().map(this::setOwnAcl).toList());
        } catch (PinfoldException e) {
            notices.accept(
                    interim.get(0).path() + " keeps a temporary ACL until the restore is run again: " + e.getMessage());
        } catch (InterruptedException e) {
            wasInterrupted = true;
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void setOwnAcls() throws InterruptedException {
        for (int attempt = 1; !interim.isEmpty(); attempt++) {
            try {
                await(interim.stream().map(this::setOwnAcl).toList());
                interim.clear();
            } catch (PinfoldException e) {
                awaitRetry(client, e, attempt);
            }
        }
    }

    /** The server deletes an empty container or znode with a time to live, perhaps before its children are restored. */
    private void createLostContainers() throws IOException, InterruptedException {
        Set<String> above = new HashSet<>();
        for (ZnodeState node : batch) {
            String path = ZnodePath.parent(node.path());
            while (!path.equals(ZnodePath.ROOT) && above.add(path)) {
                path = ZnodePath.parent(path);
            }
        }
        batch.forEach(node -> above.remove(node.path()));
        try {
            above.removeIf(path -> client.exists(path).isPresent());
            if (above.isEmpty()) {
                return;
            }
            try (BackupReader reader = new BackupReader(backup)) {
                for (ZnodeState node = reader.next(); node != null; node = reader.next()) {
                    if (node.kind().isRemovable() && above.contains(node.path())) {
                        List<Op> ops = new ArrayList<>();
                        add(node, ExistingZnode.MISSING, ops);
                        commit(ops);
                        complete(node);
                    }
                }
            }
        } catch (PinfoldException e) {
            if (!(RACES.contains(e.code()) || isPassing(e))) {
                throw e;
            }
        }
    }

    /** {@return whether the batch is done, and not to be compared again} */
    private boolean apply(int attempt) throws IOException, InterruptedException {
        try {
            List<ExistingZnode> existing = attempt == 1 ? survey.existing(batch) : ExistingZnode.compare(client, batch);
            List<Op> ops = new ArrayList<>();
            List<ZnodeState> relisted = new ArrayList<>();
            List<CompletableFuture<Stat>> changes = new ArrayList<>();
            interim.clear();
            for (int i = 0; i < batch.size(); i++) {
                ZnodeState node = batch.get(i);
                Stat stat = existing.get(i).stat();
                List<Acl> present = existing.get(i).acl();
                if (add(node, existing.get(i), ops) && stat != null && !present.equals(node.acl())) {
                    identify();
                    changes.add(narrowed.narrow(node, stat, present));
                    relisted.add(node);
                }
            }
            // Before the data, which the present list may show to everybody, and before new children, whose names it
            // may show.
            await(changes);
            if (!ops.isEmpty()) {
                commit(ops);
            }
            created += existing.stream().filter(one -> one.stat() == null).count();
            overwritten += ops.stream().filter(Op.SetData.class::isInstance).count();
            interim.addAll(relisted);
            return true;
        } catch (PinfoldException e) {
            if (attempt == ATTEMPTS || !(RACES.contains(e.code()) || isPassing(e))) {
                throw e;
            }
            return false;
        }
    }

    /**
     * A refused jump looks like a race, so the caller tries again, and then advances the counter step by step. An interrupt does not end
     * the wait, because the outcome decides which ACLs the znodes must get.
     */
    private void commit(List<Op> ops) {
        try {
            client.async().multi(ops).join();
        } catch (CompletionException e) {
            isJumpRefused |= Failures.causeOf(e) instanceof TransactionFailedException failed
                    && failed.code() == ErrorCode.NO_NODE
                    && ops.get(failed.failedOp()) instanceof Op.Delete; // only the steps of counters delete anything
            throw Failures.causeOf(e);
        }
    }

    private CompletableFuture<Boolean> setOwnAcl(ZnodeState node) {
        CompletableFuture<Stat> change = client.async().setAcl(node.path(), node.acl(), -1);
        // Somebody may have deleted it meanwhile.
        return Failures.ifRefused(change.thenApply(stat -> true), ErrorCode.NO_NODE, false);
    }

    static void await(List<? extends CompletableFuture<?>> changes) throws InterruptedException {
        for (CompletableFuture<?> change : changes) {
            try {
                Blocking.get(change);
            } catch (ExecutionException e) {
                throw Failures.rethrown(e);
            }
        }
    }

    /** Interim lists let in only this client, which may not have logged in. */
    private void identify() {
        if (!isIdentified && !isLoggedIn()) {
            byte[] secret = new byte[20];
            new SecureRandom().nextBytes(secret);
            String login = SequenceCounter.COUNTED + ":" + HexFormat.of().formatHex(secret);
            client.addAuth("digest", login.getBytes(UTF_8));
        }
        isIdentified = true;
    }

    private boolean isLoggedIn() {
        try {
            return client.whoAmI().stream()
                    .anyMatch(who -> !who.scheme().equals("ip") && !who.scheme().equals("super"));
        } catch (UnimplementedException e) {
            return false; // ZooKeeper before 3.7
        }
    }

    private static boolean isPassing(PinfoldException e) {
        return e instanceof OutcomeUnknownException || Failures.mayPass(e);
    }

    /** Rethrows a failure unless it is transient and attempts are left; then waits for a connection. */
    static void awaitRetry(PinfoldClient client, PinfoldException failure, int attempt) {
        if (attempt == ATTEMPTS || !isPassing(failure)) {
            throw failure;
        }
        client.awaitConnected(LONGEST_OUTAGE);
    }

    /** Adds what one znode needs; {@return whether it is replaced} */
    private boolean add(ZnodeState node, ExistingZnode existing, List<Op> ops) throws IOException {
        boolean isReplaced = false;
        Stat stat = existing.stat();
        if (stat == null) {
            ops.add(creation(node));
        } else if (selection.isAbove(node.path())) {
            return false;
        } else if (existing.likeness() != ExistingZnode.Likeness.EQUAL) {
            isReplaced = existing.likeness() == ExistingZnode.Likeness.REPLACEABLE || isToBeReplaced(node.path(), stat);
            if (isReplaced) {
                ops.add(new Op.SetData(node.path(), node.data(), stat.version()));
            }
        }
        if (!isCountedAlone(node)) {
            SequenceCounter.add(node.path(), stepsOf(node) - existing.childrenCreated(), ops);
        } else if (!isJumpRefused && existing.childrenCreated() < stepsOf(node)) {
            SequenceCounter.jump(node.path(), stepsOf(node), ops);
        }
        return isReplaced;
    }

    private boolean isToBeReplaced(String path, Stat stat) throws IOException {
        if (policy == ExistingPolicy.KEEP && !survey.isMissing(path)) {
            return false;
        }
        if (stat.isEphemeral()) {
            throw new IOException("there is an ephemeral znode at " + path + "; stop the client that created it");
        }
        if (policy == ExistingPolicy.REFUSE || survey.isMissing(path)) {
            throw new IOException("somebody else created or changed " + path
                    + " during the restore, which is not complete; run it again with --keep or --replace");
        }
        return true;
    }

    private Op creation(ZnodeState node) {
        if (!isCountedAlone(node) || !isJumpRefused) {
            return creation(node, node.acl());
        }
        identify();
        interim.add(node);
        return creation(node, InterimAcl.whileCounted(node.acl()));
    }

    static Op creation(ZnodeState node, List<Acl> acl) {
        CreateMode mode = switch (node.kind()) {
            case CONTAINER -> CreateMode.CONTAINER;
            case TTL -> CreateMode.PERSISTENT_WITH_TTL;
            default -> CreateMode.PERSISTENT;
        };
        return new Op.Create(node.path(), node.data(), acl, mode, mode.hasTtl() ? node.ttlMillis() : -1);
    }
}
