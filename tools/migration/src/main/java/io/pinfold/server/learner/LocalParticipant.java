package io.pinfold.server.learner;

import io.pinfold.server.engine.Engine;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.tree.DataTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This server's part of a takeover. One takeover at a time; thread-safe. */
public final class LocalParticipant implements TakeoverParticipant {
    /** Why a server refuses a second takeover. */
    static final String UNDER_WAY = "another takeover is under way";

    private static final Logger LOG = LoggerFactory.getLogger(LocalParticipant.class);
    private static final int PAUSE_MILLIS = 5;
    private static final int LOOK_MILLIS = 200;

    private final ZooKeeperFollower follower;
    private final LearnerEnvironment node;
    private final LeaderAdapter adapter;
    private final DataTree tree;
    private final Path dataDir;
    private final FutureMember future;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    /** Whether it is this server that decides whether the new ensemble begins. */
    private volatile boolean isCoordinator;
    /** Between beginning and going on as before. */
    private final ReentrantLock lock = new ReentrantLock();

    /** @param tree belongs to the node loop */
    LocalParticipant(
            ZooKeeperFollower follower,
            LearnerEnvironment node,
            LeaderAdapter adapter,
            DataTree tree,
            Path dataDir,
            FutureMember future) {
        this.follower = follower;
        this.node = node;
        this.adapter = adapter;
        this.tree = tree;
        this.dataDir = dataDir;
        this.future = future;
    }

    LearnerEnvironment node() {
        return node;
    }

    LeaderAdapter adapter() {
        return adapter;
    }

    /** {@return what this server will be} */
    public FutureMember future() {
        return future;
    }

    Path dataDir() {
        return dataDir;
    }

    OldEnsemble ensemble() throws IOException {
        return follower.ensemble();
    }

    @Override
    public int id() {
        return future.id();
    }

    @Override
    public long prepare() throws IOException {
        if (!isTaken.compareAndSet(false, true)) {
            throw new IOException(UNDER_WAY);
        }
        boolean isPrepared = false;
        try {
            follower.prepare();
            isPrepared = true;
            return future.incarnation();
        } finally {
            isTaken.set(isPrepared);
        }
    }

    @Override
    public void hold(long mark, long timeoutMillis) throws IOException {
        long end = node.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        follower.takeOver(true);
        tell(engine -> {
            adapter.clients().hold();
            adapter.stopAfter(mark);
        });
        await(this::isDecided, end, "the old ensemble did not commit the pending client requests in time");
        tell(engine -> adapter.clients().sync());
        await(this::isDecided, end, "the old ensemble did not answer in time");
    }

    void coordinate(boolean isUnderWay) {
        isCoordinator = isUnderWay;
    }

    /** {@return whether a takeover is under way that needs this server} */
    boolean isTaken() {
        return isTaken.get();
    }

    /** {@return whether the new ensemble may have begun, as far as this server knows} */
    boolean mayHaveBegun() {
        return isCoordinator || TakeoverFile.exists(dataDir);
    }

    private boolean isDecided() {
        return node.call(engine -> adapter.clients().isDecided());
    }

    /** Has the old ensemble close a session that does not exist, which all servers that follow hear at the same place. */
    void mark(long session) {
        tell(engine -> adapter.clients().close(session));
    }

    @Override
    public Position stop(long timeoutMillis) throws IOException {
        long end = node.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        Position[] at = new Position[1];
        await(
                () -> {
                    at[0] = node.call(engine -> adapter.position());
                    return at[0] != null;
                },
                end,
                "not everything was stored in time");
        return at[0];
    }

    private void await(BooleanSupplier condition, long end, String reason) throws IOException {
        while (!condition.getAsBoolean()) {
            checkHeld();
            if (node.nanoTime() - end > 0) {
                throw new IOException(reason);
            } else if (follower.stopsWithin(PAUSE_MILLIS)) {
                throw new IOException("this server is stopping");
            }
        }
    }

    /** {@return whether the requests of this server's clients wait for the end of a takeover} On the node loop. */
    public boolean holdsClients() {
        return adapter.clients().isHeld();
    }

    /** Refuses to go on if another leader ended the takeover. */
    void checkHeld() throws IOException {
        if (!node.call(engine -> holdsClients())) {
            throw new IOException("the old ensemble has a new leader; try again");
        }
    }

    /** This server decides from now on, alone or as one of the new members. */
    public void lead(TakeoverFile file) {
        TakeoverFile.Founding founding = file.founding();
        tell(engine -> {
            if (founding == null) {
                engine.onAdopted(engine.hello().cluster(), future.sessionKey(), false);
            } else {
                engine.onAdopted(founding.cluster(), founding.sessionKey(), false);
            }
            engine.acceptZooKeeperPasswords(file.sessions());
            adapter.takeOver(engine, future.firstOwnEntry(file));
        });
        follower.tookOver(file.zxid()); // clients need not wait for this
    }

    /** {@return the sessions that are open} Does not change while this server stands still. */
    Set<Long> sessions() {
        return node.call(engine -> {
            Set<Long> sessions = new HashSet<>();
            tree.sessions().forEach((id, timeoutMillis) -> sessions.add(id));
            return sessions;
        });
    }

    /** Also works if this server was restarted, or lost who asked it to stand still, as long as it has the same data. */
    @Override
    public void begin(long zxid, TakeoverFile.Founding founding) throws IOException {
        lock.lock();
        try {
            TakeoverFile known = TakeoverFile.read(dataDir);
            if (known != null) {
                return;
            }
            boolean wasHeld = node.call(engine -> holdsClients());
            if (!wasHeld && !areOldServersStopped()) {
                throw new IOException(
                        "it follows the old ensemble, which may still be running: only a minority of its servers refuses connections");
            }
            follower.takeOver(true);
            Position at = node.call(engine -> {
                if (!wasHeld) {
                    adapter.clients().hold();
                    adapter.stopNow();
                }
                return adapter.position();
            });
            if (new Position(zxid, founding.digest()).equals(at)) {
                new TakeoverFile(zxid, sessions(), founding).write(dataDir);
            } else if (!wasHeld) {
                goOn();
            }
            if (!TakeoverFile.exists(dataDir)) {
                throw new IOException("its copy ends at a different change from the new ensemble's, 0x"
                        + Long.toHexString(zxid) + "; if this persists, empty its data directory except myid, remove"
                        + " pinfold.follow and pinfold.followClients from its configuration, and start it again");
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void release() {
        lock.lock();
        try {
            if (!TakeoverFile.exists(dataDir)) {
                goOn();
            }
            follower.release();
            isTaken.set(false);
        } finally {
            lock.unlock();
        }
    }

    private void goOn() {
        tell(adapter::resume);
        follower.takeOver(false);
    }

    /**
     * Whoever coordinated the takeover is lost. If a majority of the old servers has stopped, others may have begun. So this server
     * stands still until it hears of that, or the old ensemble is back.
     */
    void releaseWhenOldServersRun() {
        LOG.warn("takeover-interrupted reason=the coordinating server is unreachable");
        while (!TakeoverFile.exists(dataDir) && areOldServersStopped()) {
            if (follower.stopsWithin(LOOK_MILLIS)) {
                return;
            }
        }
        release();
    }

    private boolean areOldServersStopped() {
        try {
            OldEnsemble ensemble = follower.ensemble();
            return OldServerProbe.stoppedVoters(node, ensemble.servers(), LOOK_MILLIS) >= ensemble.majority();
        } catch (IOException e) {
            LOG.warn("takeover-interrupted reason={}", e.getMessage());
            return true;
        }
    }

    private void tell(Consumer<Engine> what) {
        node.call(engine -> {
            what.accept(engine);
            return true;
        });
    }
}
