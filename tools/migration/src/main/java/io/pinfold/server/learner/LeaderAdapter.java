package io.pinfold.server.learner;

import io.pinfold.server.consensus.Message;
import io.pinfold.server.consensus.MessageCodec;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.consensus.ReplicatedLog;
import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.Engine;
import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.engine.PeerLink;
import io.pinfold.server.migration.TreeDigest;
import io.pinfold.server.migration.ZooKeeperTxn;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.SnapshotCapture;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Plays the leader towards the engine: passes on what a ZooKeeper ensemble committed, in the messages that members of ours use. So the
 * engine is a follower like any other, with its own log and snapshots. Compares the digest of the tree after each change.
 *
 * <p>Confined to the node loop.
 */
final class LeaderAdapter {
    private static final int NODES_AT_ONCE = 2_000;
    private static final int CHANGES_AT_ONCE = 500;
    private static final long BYTES_AT_ONCE = 1 << 20;
    /** Changes that may wait for this member's disk. */
    private static final long MOST_UNFORCED_BYTES = 8 << 20;

    private final int leaderId;
    private final DataTree tree;
    private final ReplicatedLog log;
    private final ReceivedChanges received;
    private final FollowStatus status;
    private final Consumer<Difference> onDifference;
    private final Runnable wake;

    private final ClientRequests clients;
    private @Nullable Link link;
    private long epoch;
    private long durableZxid;
    private long unforcedBytes;
    /** The digest of the tree; null until the log is applied. */
    private @Nullable Long digest;
    /** Whether the tree differs from the leader's, so that only a snapshot helps. */
    private boolean isDifferent;
    /**
     * The last change, if its digest was another one. ZooKeeper itself sends a wrong one for a change of the root while znodes are
     * created there, so the next digest decides. Null if there is no doubt.
     */
    private @Nullable Difference doubt;

    private @Nullable ReceivedSnapshot installing;
    private @Nullable SnapshotCapture capture;
    private int nextBlock;
    private boolean isBlockWanted;

    private long holdZxid = Long.MAX_VALUE;
    private CompletableFuture<Long> held = new CompletableFuture<>();
    /** The session whose change is the last one that is applied during a takeover; 0 for none. */
    private long lastSession;
    /** Whether this member took over, so that there is nobody to play any more. */
    private boolean isOver;

    /**
     * Prepares to continue the recovered log.
     *
     * @param leaderId the server ID under which the engine knows the ensemble
     * @param onDifference is told when the tree differs from the leader's; nothing more is applied before the next snapshot
     * @param wake has {@link #advance} follow in another turn, because there is more to do
     */
    LeaderAdapter(
            int leaderId, EngineStart start, FollowStatus status, Consumer<Difference> onDifference, Runnable wake) {
        this.leaderId = leaderId;
        this.tree = start.tree();
        this.log = start.replica().log();
        this.received = status.received;
        this.status = status;
        this.onDifference = onDifference;
        this.wake = wake;
        this.clients = new ClientRequests(tree);
        this.durableZxid = log.lastZxid();
    }

    /** Does what can be done now. Also keeps the engine from looking for another leader, if it is called now and then. */
    void advance(Engine engine, long leaderEpoch) {
        if (isOver) {
            return;
        }
        epoch = Math.max(Math.max(epoch, leaderEpoch), engine.status().epoch());
        if (link == null) {
            link(engine);
        }
        if (installing != null && tree.lastZxid() == installing.tree().lastZxid()) {
            digest = installing.digest();
            durableZxid = tree.lastZxid();
            isDifferent = false;
            doubt = null;
            installing = null;
            status.zxid = tree.lastZxid();
        }
        if (installing != null) {
            if (isBlockWanted) {
                sendBlock(engine);
            }
            return;
        }
        send(engine, append(List.of(), log.lastZxid()));
        clients.flush(frame -> send(engine, frame));
        if (tree.lastZxid() == log.lastZxid()) { // at the start, a part of the log may still have to be read
            applyReceived(engine);
        }
    }

    private void link(Engine engine) {
        Link fresh = new Link();
        link = fresh;
        engine.onPeerUp(
                leaderId,
                new PeerHello(engine.hello().cluster(), ZooKeeperFollower.LEADER_INCARNATION, true, true),
                engine.sessionKey(),
                fresh);
    }

    private Message append(List<LogEntry> entries, long commitZxid) {
        return new Message.Append(epoch, log.lastZxid(), log.lastChain(), entries, commitZxid, 0);
    }

    private void send(Engine engine, Message message) {
        JuteWriter frame = new JuteWriter(256);
        MessageCodec.write(frame, message);
        send(engine, frame);
    }

    private void send(Engine engine, JuteWriter frame) {
        if (link != null) {
            engine.onPeerFrame(leaderId, link, frame.array(), 0, frame.size());
        }
    }

    // ---- clients ----

    /**
     * Everything is applied that was committed before the connection to the leader. The first zxid of its epoch stands for no change,
     * but clients may have seen it.
     *
     * @param requests where requests of clients go; null if none are served
     */
    void online(Engine engine, long leaderEpoch, @Nullable LeaderRequests requests) {
        resume(engine); // another leader ends the attempt to take over
        long first = leaderEpoch << 32;
        if (tree.lastZxid() < first && !isDifferent) {
            send(engine, append(List.of(new LogEntry(first, new byte[0])), first));
            status.zxid = tree.lastZxid();
        }
        if (requests != null && !isDifferent) {
            clients.open(requests);
        }
    }

    /** The connection to the leader is lost. Clients reconnect, because nobody knows what became of their requests. */
    void offline(Engine engine) {
        clients.close();
        if (clients.isHeld()) {
            return; // nothing is undecided, so they need not notice if this member takes over
        }
        Link former = link;
        if (former != null) {
            List<Long> sessions = engine.inspect().connections().stream()
                    .map(Connection::sessionId)
                    .toList();
            sessions.forEach(engine::dropConnection);
            engine.onPeerDown(leaderId, former, false);
            link(engine);
        }
    }

    ClientRequests clients() {
        return clients;
    }

    // ---- taking over ----

    /** Everything goes on as before {@link ClientRequests#hold}. */
    void resume(Engine engine) {
        Link current = link;
        if (clients.isHeld() && current != null) {
            List<byte[]> requests = clients.release();
            if (clients.isOpen()) {
                requests.forEach(frame -> current.send(frame, frame.length));
            } else {
                offline(engine);
            }
            lastSession = 0;
            if (holdZxid == 0) {
                release();
            }
        }
    }

    /** Applies nothing more after the next change by this session. */
    void stopAfter(long session) {
        lastSession = session;
    }

    /** Applies nothing more. */
    void stopNow() {
        hold(0);
    }

    /** {@return where this member stands still; null if it does not, or has not stored everything} */
    TakeoverParticipant.@Nullable Position position() {
        boolean isComplete = clients.isHeld()
                && holdZxid == 0
                && !isDifferent
                && doubt == null
                && installing == null
                && tree.lastZxid() == log.lastZxid()
                && durableZxid >= tree.lastZxid();
        if (!isComplete) {
            wake.run();
            return null;
        }
        return new TakeoverParticipant.Position(tree.lastZxid(), digest == null ? TreeDigest.of(tree) : digest);
    }

    /** {@return whether a client changed something in the old ensemble since this member stands still} */
    boolean isLeftBehind() {
        return received.anyChange(LeaderAdapter::isOfClient);
    }

    /** Sessions that end, and containers that vanish, do so here, too. */
    private static boolean isOfClient(byte[] change) {
        try {
            Txn txn = ZooKeeperTxn.read(new JuteReader(change)).txn();
            return txn.sessionId() != 0 && !(txn.body() instanceof Txn.CloseSession) && !isNothing(txn.body());
        } catch (MalformedFrameException e) {
            return true; // rather look again than miss a change
        }
    }

    /**
     * Gives the new members the votes, and ends. Their leader decides what was held.
     *
     * @param first the change that does this, in an epoch far above those of the ensemble
     */
    void takeOver(Engine engine, LogEntry first) {
        Link former = Objects.requireNonNull(link);
        epoch = first.zxid() >>> 32;
        send(engine, append(List.of(first), first.zxid()));
        isOver = true;
        clients.release(); // the engine has them, too
        engine.onPeerDown(leaderId, former, true);
    }

    // ---- changes ----

    /** Goes on without waiting for the disk of this member, unless that falls behind: the ensemble has the changes. */
    private void applyReceived(Engine engine) {
        if (digest == null) {
            digest = TreeDigest.of(tree);
        }
        if (durableZxid >= tree.lastZxid()) {
            unforcedBytes = 0;
        }
        if (unforcedBytes > MOST_UNFORCED_BYTES) {
            return;
        }
        long bytes = 0;
        for (int i = 0; i < CHANGES_AT_ONCE && bytes < BYTES_AT_ONCE; i++) {
            ReceivedChanges.Item first = received.first();
            if (first == null || isHeld()) {
                return;
            }
            Consumer<Engine> step = first.step();
            if (step != null) {
                received.removeFirst();
                step.accept(engine);
                clients.flush(frame -> send(engine, frame));
                continue;
            }
            byte[] change = first.change();
            if (change == null) {
                begin(engine, first.snapshot());
                return;
            }
            received.removeFirst();
            bytes += change.length;
            unforcedBytes += change.length;
            if (!isDifferent) {
                apply(engine, change);
                if (isDifferent && clients.isOpen()) {
                    offline(engine);
                }
            }
        }
        wake.run();
    }

    private void apply(Engine engine, byte[] change) {
        ZooKeeperTxn logged;
        try {
            logged = ZooKeeperTxn.read(new JuteReader(change));
        } catch (MalformedFrameException e) {
            differs(new Difference(tree.lastZxid(), change, "it cannot be read: " + e.getMessage()));
            return;
        }
        Txn txn = fitted(logged.txn());
        if (txn.zxid() <= tree.lastZxid()) {
            return;
        }
        if (!isKnown(txn.body(), txn.sessionId())) {
            differs(new Difference(tree.lastZxid(), change, "it creates an ephemeral znode of an unknown session"));
            return;
        }
        boolean isSessionKnown = txn.sessionId() == 0
                || txn.body() instanceof Txn.CreateSession
                || isNothing(txn.body())
                || tree.sessions().contains(txn.sessionId());
        Set<String> changed = TreeDigest.changed(txn.body());
        long before = TreeDigest.of(tree, changed);
        clients.committed(logged);
        clients.flush(frame -> send(engine, frame));
        send(engine, append(List.of(new LogEntry(txn.zxid(), TxnCodec.encode(txn))), txn.zxid()));
        if (tree.lastZxid() != txn.zxid()) {
            throw new IllegalStateException("the change 0x" + Long.toHexString(txn.zxid()) + " was not applied");
        }
        long now = (digest == null ? 0 : digest) + TreeDigest.of(tree, changed) - before;
        digest = now;
        if (lastSession != 0 && txn.sessionId() == lastSession) {
            stopNow();
        }
        Long expected = logged.digest();
        Difference former = doubt;
        if (expected == null || expected == now) {
            if (former != null && expected != null) {
                doubt = null;
                status.onWrongDigest(former);
            }
            status.onApplied(txn, expected != null, isSessionKnown);
            return;
        }
        status.zxid = txn.zxid();
        if (former != null) {
            differs(former);
            return;
        }
        doubt = new Difference(
                txn.zxid(),
                change,
                "the digest is " + Long.toHexString(now) + " instead of " + Long.toHexString(expected) + " after "
                        + changed);
    }

    private void differs(Difference difference) {
        isDifferent = true;
        onDifference.accept(difference);
    }

    private boolean isKnown(Txn.Body body, long session) {
        return body instanceof Txn.Multi multi
                ? multi.ops().stream().allMatch(op -> isKnown(op, session))
                : !(body instanceof Txn.Create create)
                        || create.kind() != NodeKind.EPHEMERAL
                        || tree.sessions().contains(session);
    }

    private static boolean isNothing(Txn.Body body) {
        return body instanceof Txn.Multi multi && multi.ops().isEmpty();
    }

    /** {@return a transaction in the form that our tree needs} The members of the other ensemble are not ours. */
    private Txn fitted(Txn txn) {
        Txn.Body body = txn.body();
        boolean isKnown = tree.sessions().contains(txn.sessionId());
        if (body instanceof Txn.CloseSession close) {
            List<String> owned = tree.ephemerals(txn.sessionId(), "");
            boolean isComplete = Set.copyOf(owned).equals(Set.copyOf(close.ephemerals()));
            // watches fire in the same order as on ZooKeeper's servers
            body = isKnown ? new Txn.CloseSession(isComplete ? close.ephemerals() : owned) : new Txn.Multi(List.of());
        } else if (body instanceof Txn.CreateSession && isKnown
                || body instanceof Txn.SetData set && set.path().equals(DataTree.SYSTEM_CONFIG)) {
            body = new Txn.Multi(List.of());
        }
        return new Txn(txn.zxid(), txn.timeMillis(), txn.sessionId(), txn.cxid(), body);
    }

    // ---- snapshots ----

    private void begin(Engine engine, @Nullable CompletableFuture<ReceivedSnapshot> converting) {
        if (converting == null || !converting.isDone()) {
            return;
        }
        received.removeFirst();
        if (converting.isCompletedExceptionally()) {
            isDifferent = true; // the changes behind it do not fit; whoever converted it joins again
            wake.run();
            return;
        }
        ReceivedSnapshot snapshot = converting.join();
        installing = snapshot;
        capture = snapshot.tree().beginCapture();
        nextBlock = 0;
        sendBlock(engine);
    }

    private void sendBlock(Engine engine) {
        isBlockWanted = false;
        SnapshotCapture writing = capture;
        if (writing != null) {
            JuteWriter block = new JuteWriter();
            boolean isLast = !writing.step(NODES_AT_ONCE, block);
            capture = isLast ? null : writing;
            send(engine, new Message.SnapshotBlock(epoch, writing.zxid(), 0, nextBlock++, block.toByteArray(), isLast));
        }
    }

    // ---- comparisons ----

    /** Applies nothing more from a change on. {@return the last change that was applied then} */
    CompletableFuture<Long> hold(long fromZxid) {
        holdZxid = fromZxid;
        held = new CompletableFuture<>();
        isHeld();
        return held;
    }

    void release() {
        holdZxid = Long.MAX_VALUE;
        wake.run();
    }

    private boolean isHeld() {
        if (tree.lastZxid() < holdZxid) {
            return false;
        }
        held.complete(tree.lastZxid());
        return true;
    }

    // ---- what the engine answers ----

    private void answered(Message message) {
        if (message instanceof Message.AppendReply reply && reply.durableZxid() > durableZxid) {
            durableZxid = reply.durableZxid();
            wake.run();
        } else if (message instanceof Message.SnapshotReply || installing != null) {
            isBlockWanted |= message instanceof Message.SnapshotReply;
            wake.run();
        }
    }

    /** One for each connection to the leader, so that the engine registers its sessions anew. */
    private final class Link implements PeerLink {
        @Override
        public void send(byte[] bytes, int length) {
            if (length == 0 || link != this) {
                return;
            }
            if (clients.keeps(bytes, length)) {
                return;
            }
            JuteReader in = new JuteReader().reset(bytes, 0, length);
            try {
                if (bytes[0] <= MessageCodec.LAST_TYPE) {
                    answered(MessageCodec.read(in));
                } else if (clients.onFrame(in)) {
                    wake.run();
                }
            } catch (MalformedFrameException e) {
                throw new IllegalStateException("the engine sent a frame that cannot be read", e);
            }
        }

        @Override
        public void close(String reason) {
            throw new IllegalStateException("the engine rejected a change that the ensemble committed: " + reason);
        }
    }
}
