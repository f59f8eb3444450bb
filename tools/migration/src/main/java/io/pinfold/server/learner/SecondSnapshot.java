package io.pinfold.server.learner;

import io.pinfold.server.migration.TreeComparison;
import io.pinfold.server.migration.ZooKeeperCopy;
import io.pinfold.server.threads.ThreadShortage;
import io.pinfold.server.threads.ThreadShortageException;
import io.pinfold.server.tree.DataTree;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the whole copy with a snapshot that comes over another connection, because digests leave out access control lists and
 * sessions. It costs the leader one snapshot, so it is done soon after the start, and then once a day. Used by the thread of the
 * follower; the comparison has a thread of its own.
 */
final class SecondSnapshot implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperFollower.class);
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long NEXT_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final long WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int NODES_AT_ONCE = 2_000;

    private final LearnerEnvironment environment;
    private final LeaderAdapter adapter;
    private final DataTree tree;
    private final FollowStatus status;
    private final Consumer<Difference> onDifference;
    private long dueNanos;
    private @Nullable Thread thread;
    /** Whether a comparison or a takeover is under way, of which each has the member stand still in its own way. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /** @param tree belongs to the node loop */
    SecondSnapshot(
            LearnerEnvironment environment,
            LeaderAdapter adapter,
            DataTree tree,
            FollowStatus status,
            Consumer<Difference> onDifference) {
        this.environment = environment;
        this.dueNanos = environment.nanoTime() + FIRST_NANOS;
        this.adapter = adapter;
        this.tree = tree;
        this.status = status;
        this.onDifference = onDifference;
    }

    /** The copy was replaced by one as of a change, for which earlier comparisons say nothing. */
    void restart(long zxid) {
        status.copiedZxid = zxid;
        dueNanos = environment.nanoTime() + FIRST_NANOS;
    }

    /** Lets no comparison begin until {@link #allow}. {@return false if one is under way} */
    boolean forbid() {
        return isBusy.compareAndSet(false, true);
    }

    void allow() {
        isBusy.set(false);
    }

    /** Begins to compare if it is time, and the leader has changed something: only then both copies can reach the same change. */
    void beginIfDue(ZooKeeperFollower.Ensemble ensemble, int memberId) {
        boolean isDue = environment.nanoTime() - dueNanos >= 0 && status.zxid >>> 32 == status.epoch;
        if (!isDue || !isBusy.compareAndSet(false, true)) {
            return;
        }
        dueNanos = environment.nanoTime() + NEXT_NANOS;
        try {
            thread = environment.start("pinfold-" + memberId + "-comparison", () -> run(ensemble, memberId));
        } catch (ThreadShortageException e) {
            dueNanos = environment.nanoTime() + ThreadShortage.RETRY_DELAY.toNanos();
            isBusy.set(false);
        }
    }

    private void run(ZooKeeperFollower.Ensemble ensemble, int memberId) {
        try {
            ZooKeeperCopy other = copy(ensemble, memberId);
            TreeComparison comparison = new TreeComparison(other);
            while (environment.call(engine -> comparison.step(tree, NODES_AT_ONCE))) {
                // the node loop does other things in between
            }
            String difference = comparison.difference();
            status.comparison = new FollowStatus.Comparison(other.zxid(), other.znodes(), difference);
            LOG.info(
                    "copy-compared zxid=0x{} znodes={} difference={}",
                    Long.toHexString(other.zxid()),
                    other.znodes(),
                    difference.isEmpty() ? "none" : difference);
            if (!difference.isEmpty()) {
                onDifference.accept(new Difference(other.zxid(), new byte[0], difference));
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("copy-not-compared reason={}", e.getMessage());
        } finally {
            if (!Thread.currentThread().isInterrupted()) {
                environment.inputLater(engine -> adapter.release());
            }
            isBusy.set(false);
        }
    }

    /** {@return the leader's data as of the change at which this member's copy stands still from now on} */
    private ZooKeeperCopy copy(ZooKeeperFollower.Ensemble ensemble, int memberId) throws IOException {
        try (ObserverConnection leader = ensemble.read().join(environment, memberId, 0, false)) {
            ZooKeeperCopy copy = leader.snapshot();
            if (copy == null) {
                throw new IOException("the leader sent no snapshot");
            }
            while (!leader.isUpToDate()) {
                ZooKeeperFollower.apply(leader.next(), copy);
            }
            CompletableFuture<Long> held = environment.call(engine -> adapter.hold(copy.zxid()));
            ArrayDeque<byte[]> later = new ArrayDeque<>();
            long begin = environment.nanoTime();
            while (!held.isDone()) {
                byte[] change = leader.next();
                if (change != null) {
                    later.add(change);
                }
                if (environment.nanoTime() - begin > WAIT_NANOS) {
                    throw new IOException("this member is not catching up with the leader");
                }
            }
            while (copy.zxid() < held.join()) {
                ZooKeeperFollower.apply(later.isEmpty() ? leader.next() : later.remove(), copy);
            }
            return copy;
        }
    }

    @Override
    public void close() {
        Thread comparing = thread;
        if (comparing != null) {
            comparing.interrupt();
            environment.join(comparing);
        }
    }
}
