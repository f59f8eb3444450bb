package io.pinfold.server.learner;

import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.migration.ZooKeeperCopy;
import io.pinfold.server.move.LiveMove;
import io.pinfold.server.move.TakeoverNetwork;
import io.pinfold.server.tree.DataTree;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a ZooKeeper ensemble for as long as this member runs. One thread does nothing but read what the leader sends, because the
 * leader keeps without a limit what an observer does not read. If too much waits for the engine, the thread ends the connection, and
 * joins again when the engine has caught up. Opened and closed by any thread.
 */
public final class ZooKeeperFollower implements AutoCloseable {
    /** Stands for the data of the ensemble, which are never lost as far as the engine knows. */
    public static final long LEADER_INCARNATION = 1;

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperFollower.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Reads the servers of the ensemble anew, because they may have changed. */
    public interface Ensemble {
        OldEnsemble read() throws IOException;
    }

    private final LearnerEnvironment environment;
    private final Ensemble ensemble;
    private final int memberId;
    private final @Nullable Path dataDir;
    private final byte[] membership;
    private final long maxWaitingBytes;
    private final boolean servesClients;
    private final ReceivedChanges received;
    private final FollowStatus status;
    private final LeaderAdapter adapter;
    private final RejoinDelay delay;
    private final SecondSnapshot comparison;
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** The last change that was received. Confined to the thread. */
    private long receivedZxid;
    /** Whether the last connection was there until the leader was lost. Confined to the thread. */
    private boolean wasFollowing;

    private volatile @Nullable Thread thread;
    private volatile @Nullable Cutover cutover;
    private volatile boolean isTakingOver;
    /** Whether only a snapshot helps. */
    private volatile boolean isSnapshotNeeded;

    /**
     * Prepares everything, and connects to nobody.
     *
     * @param start what the engine starts with, which is read on the node loop only
     * @param leaderId the member for which the engine takes the ensemble
     * @param membership that member and this one, as the payload of a log entry
     * @param dataDir where reports go; null for nowhere
     * @param maxWaitingBytes how much may wait for the engine
     * @param servesClients whether clients are served, whose requests the leader of the ensemble decides
     */
    public ZooKeeperFollower(
            LearnerEnvironment environment,
            EngineStart start,
            int memberId,
            int leaderId,
            byte[] membership,
            @Nullable Path dataDir,
            long maxWaitingBytes,
            boolean servesClients,
            Ensemble ensemble)
            throws IOException {
        this.environment = environment;
        this.received = new ReceivedChanges(environment::nanoTime);
        this.ensemble = ensemble;
        this.memberId = memberId;
        this.dataDir = dataDir;
        this.membership = membership;
        this.maxWaitingBytes = maxWaitingBytes;
        this.servesClients = servesClients;
        this.status = new FollowStatus(memberId, received);
        this.delay = new RejoinDelay(dataDir);
        this.receivedZxid = start.replica().log().lastZxid();
        this.adapter = new LeaderAdapter(leaderId, start, status, this::onDifference, this::wake);
        this.comparison = new SecondSnapshot(environment, adapter, start.tree(), status, this::onDifference);
        status.zxid = receivedZxid;
        if (dataDir != null) {
            status.reports = Difference.reports(dataDir);
        }
    }

    /** Begins to follow; after the node loop has its engine. */
    public void start() {
        thread = environment.start("pinfold-" + memberId + "-follower", this::run);
    }

    /**
     * Lets the owner of the data directory have this member take over, see {@link Cutover}.
     *
     * @param tree that of the engine
     * @param future what this member is afterwards
     * @param channel connects it with the other future members; null if there are none
     * @param address where they reach it; null if there are none
     * @param join makes this server a member of the new ensemble; what it is given has the engine do its part
     */
    public void openCutover(
            DataTree tree,
            Path directory,
            FutureMember future,
            @Nullable TakeoverNetwork channel,
            @Nullable InetSocketAddress address,
            Consumer<Runnable> join) {
        try {
            Cutover opened = new Cutover(participant(tree, directory, future), channel, join);
            cutover = opened;
            if (address != null) {
                opened.listen(address);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cutover-not-possible dir={} reason={}", directory, e.getMessage());
        }
    }

    /** {@return the part of this member in takeovers} There must be only one. */
    public LocalParticipant participant(DataTree tree, Path directory, FutureMember future) {
        return new LocalParticipant(this, environment, adapter, tree, directory, future);
    }

    OldEnsemble ensemble() throws IOException {
        return ensemble.read();
    }

    /** Refuses a takeover while this member may not have everything that the ensemble has. Otherwise {@link #release} must follow. */
    void prepare() throws IOException {
        List<String> blocking = status.blocking();
        if (!blocking.isEmpty()) {
            throw new IOException(String.join("; and ", blocking));
        } else if (!status.isReady()) {
            throw new IOException(
                    "this server's copy is not proven to be complete; wait until pinfold move status exits with code 0");
        } else if (!comparison.forbid()) {
            throw new IOException("this server is comparing its copy with a second snapshot; try again in a minute");
        }
    }

    /** The copy is not ready until {@link #preflight} has been called. */
    void requirePreflight() {
        status.isPreflightKnown = false;
    }

    /** Records the latest result of the {@link Preflight}. */
    void preflight(LiveMove.Differences result) {
        status.preflight = result;
        status.isPreflightKnown = true;
    }

    boolean hasTakenOver() {
        return status.tookOver != 0;
    }

    /** The takeover is over. */
    void release() {
        comparison.allow();
    }

    /** Waits, unless this member stops. {@return whether it does} */
    boolean stopsWithin(int millis) {
        try {
            return environment.await(closed, TimeUnit.MILLISECONDS.toNanos(millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** While this member tries to take over, it joins no other leader. */
    void takeOver(boolean isTried) {
        isTakingOver = isTried;
    }

    /** This member takes over, and has nobody to follow any more. */
    void tookOver(long lastZxid) {
        status.tookOver = lastZxid;
        end();
    }

    private void end() {
        closed.complete(true);
        Thread following = thread;
        if (following != null) {
            following.interrupt();
            environment.join(following);
        }
        comparison.close();
    }

    /** {@return how it goes, as one JSON object in one line} Any thread. */
    public String status() {
        return status.toJson();
    }

    /** {@return after how many changes the copy was different since the start} Any thread. */
    public long differences() {
        return status.different.sum();
    }

    private void run() {
        wake();
        pauseAfterStart();
        while (!closed.isDone()) {
            long seconds;
            try {
                OldEnsemble servers = ensemble.read();
                status.hasLocalSessions = servers.hasLocalSessions();
                delay.joining();
                try (ObserverConnection leader = join(servers)) {
                    follow(leader);
                } finally {
                    if (servesClients) {
                        received.add(adapter::offline);
                        wake();
                    }
                }
                wasFollowing = false;
                seconds = delay.afterOwnFault();
            } catch (IOException | RuntimeException e) {
                if (closed.isDone()) {
                    return;
                }
                lost(e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
                isSnapshotNeeded |= e instanceof HistoryLostException;
                seconds = secondsAfter(e);
            }
            pause(seconds);
        }
    }

    /** Sessions of clients end if nobody is there soon after an election, and looking for a leader costs the ensemble nothing. */
    private long secondsAfter(Exception problem) {
        if (problem instanceof ConnectException) {
            return 1;
        }
        return problem instanceof HistoryLostException ? delay.afterOwnFault() : delay.afterLoss();
    }

    /** A supervisor may restart the process at once, again and again, and each snapshot costs the leader something. */
    private void pauseAfterStart() {
        try {
            long seconds = delay.afterStart();
            if (seconds > 0) {
                lost("this server crashed while following, perhaps because it ran out of memory, so it rejoins after "
                        + seconds + " s");
                pause(seconds);
            }
        } catch (IOException e) {
            lost(String.valueOf(e.getMessage()));
        }
    }

    private ObserverConnection join(OldEnsemble servers) throws IOException {
        return servers.join(environment, memberId, isSnapshotNeeded ? 0 : receivedZxid, wasFollowing);
    }

    private void lost(String reason) {
        if (!reason.equals(status.obstacle)) {
            status.obstacle = reason;
            LOG.warn("ensemble-not-followed reason={}", reason);
        }
    }

    /** Also waits until the engine has done what was received, or the next connection would soon be at the same point. */
    private void pause(long seconds) {
        try {
            boolean isClosed = environment.await(closed, TimeUnit.SECONDS.toNanos(seconds));
            while (!isClosed && (isTakingOver || !received.isEmpty())) {
                isClosed = environment.await(closed, POLL_NANOS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // only close() does this
        }
    }

    /** Returns when this member cannot go on with this connection. */
    private void follow(ObserverConnection leader) throws IOException {
        ZooKeeperCopy snapshot = leader.snapshot();
        status.epoch = leader.epoch();
        status.leader = leader.leader();
        if (snapshot != null) {
            complete(snapshot, leader);
        }
        status.obstacle = "";
        wasFollowing = true;
        LOG.info(
                "ensemble-followed leader={} epoch={} zxid=0x{} snapshot={}",
                status.leader,
                leader.epoch(),
                Long.toHexString(receivedZxid),
                snapshot != null);
        try (LeaderRequests requests = servesClients ? requests(leader) : null) {
            receive(leader, requests);
        }
    }

    private LeaderRequests requests(ObserverConnection leader) {
        LeaderRequests requests = new LeaderRequests(
                leader, environment.random(), environment.worker("pinfold-" + memberId + "-requests"));
        leader.serve(requests::takeHeard, this::answered);
        return requests;
    }

    /** An answer to a request counts when everything is applied that came before it. */
    private void answered(QuorumPacket packet) {
        if (packet.type() == QuorumPacket.SYNC) {
            received.add(engine -> adapter.clients().synced());
        } else {
            ByteBuffer data = ByteBuffer.wrap(Objects.requireNonNull(packet.data()));
            long session = data.getLong();
            boolean isAlive = data.get() != 0;
            received.add(engine -> adapter.clients().attached(session, isAlive));
        }
    }

    private void receive(ObserverConnection leader, @Nullable LeaderRequests requests) throws IOException {
        long begin = environment.nanoTime();
        boolean isOnline = false;
        while (!isSnapshotNeeded) {
            if (!isOnline && leader.isUpToDate()) {
                isOnline = true;
                delay.caughtUp();
                received.add(engine -> adapter.online(engine, leader.epoch(), requests));
                wake();
            }
            byte[] change = leader.next();
            if (change != null) {
                received.add(change);
                receivedZxid = ZooKeeperCopy.zxidOf(change);
            }
            wake();
            if (received.bytes() > maxWaitingBytes) {
                lost("this member is too slow: more than " + (maxWaitingBytes >> 20)
                        + " MiB are waiting to be written");
                return;
            }
            delay.followed(environment.nanoTime() - begin);
            if (!isTakingOver) {
                comparison.beginIfDue(ensemble, memberId);
            }
        }
        lost("the copy is different, so a new snapshot is needed");
    }

    /** Has the snapshot replace the data of this member, unless they are as new and right. */
    private void complete(ZooKeeperCopy snapshot, ObserverConnection leader) throws IOException {
        while (!leader.isUpToDate()) {
            apply(leader.next(), snapshot);
        }
        if (!isSnapshotNeeded && snapshot.zxid() == receivedZxid) {
            return;
        }
        while (snapshot.zxid() <= status.zxid) { // the log of this member cannot go back
            lost("the ensemble has not changed since 0x" + Long.toHexString(status.zxid)
                    + ", and a new snapshot can replace only an older one");
            apply(leader.next(), snapshot);
        }
        receivedZxid = snapshot.zxid();
        comparison.restart(receivedZxid);
        CompletableFuture<ReceivedSnapshot> converted = new CompletableFuture<>();
        received.add(converted);
        isSnapshotNeeded = false;
        environment.beside(() -> {
            try {
                converted.complete(ReceivedSnapshot.of(snapshot.toDataTree(membership)));
            } catch (IOException | RuntimeException e) {
                converted.completeExceptionally(e);
                lost("the snapshot cannot be used: " + e.getMessage());
                isSnapshotNeeded = true;
            }
            wake();
        });
    }

    static void apply(byte @Nullable [] change, ZooKeeperCopy copy) throws IOException {
        if (change != null) {
            copy.apply(change);
        }
    }

    private void wake() {
        if (!closed.isDone() && isWoken.compareAndSet(false, true)) {
            environment.inputLater(engine -> {
                isWoken.set(false);
                adapter.advance(engine, status.epoch);
            });
        }
    }

    /** Leaves the ensemble, which does not notice. Waits until both threads have ended. */
    @Override
    public void close() {
        Cutover open = cutover;
        if (open != null) {
            open.close();
        }
        end();
    }

    /** Closes this because an operator stops the server, not because of a failure: the next start joins at once. */
    public void leave() {
        close();
        try {
            delay.forget();
        } catch (IOException e) {
            LOG.warn("close-incomplete reason={}", e.getMessage());
        }
    }

    private void onDifference(Difference difference) {
        status.zxid = Math.max(status.zxid, difference.zxid());
        isSnapshotNeeded = true;
        status.different.increment();
        LOG.error("copy-different zxid=0x{} reason={}", Long.toHexString(difference.zxid()), difference.reason());
        if (dataDir != null) {
            environment.beside(() -> {
                try {
                    difference.write(dataDir);
                    status.reports = Difference.reports(dataDir);
                } catch (IOException e) {
                    LOG.warn("copy-different reason=there is no report in {}: {}", dataDir, e.getMessage());
                }
            });
        }
    }
}
