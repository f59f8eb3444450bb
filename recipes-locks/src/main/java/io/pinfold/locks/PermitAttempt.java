package io.pinfold.locks;

import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.framework.Contention;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.LeasedNodes;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.OwnWrites;
import io.pinfold.internal.core.MaxRequestSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire permits. As in Apache Curator's layout, the callers first queue for a lock. Its holder {@linkplain
 * FreePermits waits until enough permits are free}, and creates its own in one transaction, which also checks that the caller still
 * holds the lock. Several callers of a single permit can {@linkplain SinglePermitRanking hold the lock together}.
 *
 * <pre>{@code
 *   AGREEING -> QUEUEING -> COUNTING
 *      ^                     |    ^
 *      |                     v    |
 *      +------------------- CREATING -> OVER
 * }</pre>
 *
 * <p>Confined to its executor, except for {@code pending}.
 */
final class PermitAttempt implements FreePermits.Caller {
    /** How long a caller with an expired timeout may still wait for its turn while enough permits seem to be free. */
    private static final Duration TURN = Duration.ofSeconds(1);
    /** Bounds the listing of the queue that each caller of a single permit needs. */
    private static final int MAX_COUNTING_CALLERS = 1000;
    /** The bytes of a permit's creation with its name and the shortest ACL, but without its directory and its data. */
    private static final int MIN_CREATION_BYTES = 88;

    private static final Set<ErrorCode> CONFLICTS =
            Set.of(ErrorCode.NO_NODE, ErrorCode.NODE_EXISTS, ErrorCode.BAD_VERSION);

    private enum Step {
        /** The size is being read, or stored for the first time. */
        AGREEING,
        /** Other callers come first. */
        QUEUEING,
        /** This caller holds the lock of the queue, and waits until enough permits are free. */
        COUNTING,
        /** The transaction is under way. */
        CREATING,
        /** The caller has its answer, and there is nothing left to clean up. */
        OVER
    }

    private final RecipeClient client;
    private final SemaphoreOptions options;
    private final int wanted;
    private final SerialExecutor executor;
    private final AsyncClient async;
    private final Attempts attempts;
    private final PendingAcquire<Permits> pending;

    private Step step = Step.AGREEING;
    private boolean withdrawn;
    /** Whether the caller has had to wait for other waiters since it last entered the queue. */
    private boolean hasWaited;

    private @Nullable FreePermits free;

    private @Nullable CompletableFuture<Optional<Lease>> queueing;
    /** Held by a caller that may count; the permits are other znodes. */
    private @Nullable Lease queueLock;

    private PermitAttempt(RecipeClient client, SemaphoreOptions options, int wanted) {
        this.client = client;
        this.options = options;
        this.wanted = wanted;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.async = client.async(executor);
        this.attempts = new Attempts(client.runtime(), executor);
        this.pending = new PendingAcquire<Permits>(client, options.path(), Lease::close, this::withdraw).observed();
    }

    static PendingAcquire<Permits> begin(RecipeClient client, SemaphoreOptions options, int wanted) {
        PermitAttempt attempt = new PermitAttempt(client, options, wanted);
        attempt.executor.executeInline(attempt::agree);
        return attempt.pending;
    }

    private void withdraw() {
        executor.execute(() -> {
            withdrawn = true;
            if (step != Step.CREATING) { // its outcome must be known first
                leave();
            }
        });
    }

    // The size.

    private void agree() {
        if (isOver()) {
            return;
        }
        step = Step.AGREEING;
        attempts.cancel(); // also a retry that would start the same step again
        attempts.await(new SemaphoreSizeStore(async, options).readOrCreate()).whenComplete((size, failure) -> {
            if (size != null) {
                pending.answered();
                guarded(() -> {
                    check(size.stored());
                    requireOneRequest();
                    enqueue(size);
                });
            } else if (Failures.innermost(failure) instanceof PinfoldException cause) {
                setback(cause, this::agree);
            } else {
                fail(Failures.innermost(failure));
            }
        });
    }

    private void check(SemaphoreSize.Stored stored) {
        options.size().compare(stored, client.runtime());
        if (wanted > stored.now() && stored.now() > 0) { // a semaphore without permits is paused
            throw new IllegalArgumentException("The semaphore " + options.path() + " has " + stored.now()
                    + " permits, so a request for " + wanted + " can never succeed");
        }
    }

    /** Refuses a number of permits before it blocks the queue or fills the heap. The client still checks the exact length. */
    private void requireOneRequest() {
        int limit = client.runtime()
                .shared(MaxRequestSize.class, () -> new MaxRequestSize(Integer.MAX_VALUE))
                .bytes();
        int perPermit = options.leases().length() + options.owner().length + MIN_CREATION_BYTES;
        if (wanted > limit / perPermit) {
            throw new BadArgumentsException(
                    options.path(),
                    "Cannot acquire " + wanted + " permits of " + options.path()
                            + " at once. Each is a znode, and at most "
                            + limit / perPermit + " of them fit into a request of " + limit
                            + " bytes. Let one permit stand for a larger amount");
        }
    }

    // The queue.

    private void enqueue(SemaphoreSizeStore.VersionedSize size) {
        if (isOver()) {
            return;
        }
        step = Step.QUEUEING;
        attempts.cancel();
        hasWaited = false;
        free = new FreePermits(client, options, wanted, async, attempts, size, this);
        SinglePermitRanking ranking =
                new SinglePermitRanking(Math.min(size.stored().now(), MAX_COUNTING_CALLERS));
        boolean mayPass = wanted == 1 && ranking.lookback() > 1;
        Contention entered =
                Contention.enter(client, mayPass ? options.queueForSinglePermit(ranking) : options.queue());
        entered.onRefused(pending::delayed);
        entered.onQueued(() -> executor.execute(this::onBehindOthers));
        CompletableFuture<Optional<Lease>> place = entered.toFuture(held -> held);
        queueing = place;
        place.whenComplete((held, failure) -> executor.execute(() -> queued(place, ranking.earlier(), held, failure)));
    }

    /**
     * Other callers come first, perhaps only while they create their permits: lets the caller's timeout end the wait at
     * once if not enough permits are free, and otherwise a little later.
     */
    @Override
    public void onBehindOthers() {
        if (hasWaited) {
            return;
        }
        hasWaited = true;
        free.seemFree().whenComplete((seemFree, failure) -> {
            if (Boolean.FALSE.equals(seemFree)) {
                pending.queued();
            } else {
                client.runtime().schedule(TURN, pending::queued);
            }
        });
    }

    private void queued(
            CompletableFuture<Optional<Lease>> place,
            List<String> earlier,
            @Nullable Optional<Lease> held,
            @Nullable Throwable failure) {
        if (place != queueing) {
            if (held != null) {
                held.ifPresent(Lease::close); // granted before the cancellation, but reported after it
            }
            return;
        }
        queueing = null;
        if (held == null) {
            fail(Failures.causeOf(failure));
        } else {
            Lease mine = held.orElseThrow();
            queueLock = mine;
            mine.lost().thenRun(() -> executor.execute(() -> queueLockLost(mine)));
            if (!isOver()) {
                step = Step.COUNTING;
                free.begin(earlier, hasWaited);
            }
        }
    }

    private void queueLockLost(Lease lost) {
        if (queueLock == lost && step == Step.COUNTING) {
            queueAgain();
        }
    }

    private void queueAgain() {
        releaseQueueLock();
        agree();
    }

    // With the lock of the queue.

    private void countAgain() {
        Lease mine = queueLock;
        if (mine == null || mine.state() == LeaseState.LOST) {
            queueAgain();
        } else {
            free.retry();
        }
    }

    @Override
    public SemaphoreSize.@Nullable Stored decode(Node node) {
        try {
            SemaphoreSize.Stored stored = options.size().read(node.data());
            if (stored == null) {
                queueAgain();
            } else {
                check(stored); // a caller that waits for more permits than exist would block all others
            }
            return stored;
        } catch (IllegalStateException | IllegalArgumentException wrongUse) {
            fail(wrongUse);
            return null;
        }
    }

    @Override
    public void onSizeMissing() {
        queueAgain();
    }

    @Override
    public void onFailure(PinfoldException cause) {
        setback(cause, this::countAgain);
    }

    @Override
    public boolean onFull() {
        pending.queued(); // ends the wait of a caller whose timeout has passed
        return !pending.isDone();
    }

    /** Creates the permits if the size has not changed since it was read. */
    @Override
    public void onRoom(int sizeVersion, boolean isDirectoryMissing) {
        Lease mine = queueLock;
        if (mine == null) {
            throw new IllegalStateException("Creating permits without the lock of the queue");
        }
        step = Step.CREATING;
        free.stop();
        Session session = client.session();
        String prefix = SemaphoreOptions.LEASE_NAMES.request(client.runtime().newGuid());
        Op creation = new Op.Create(
                ZnodePath.child(options.leases(), prefix),
                options.owner(),
                options.acl(),
                CreateMode.EPHEMERAL_SEQUENTIAL,
                -1);
        List<Op> ops = new ArrayList<>(Collections.nCopies(wanted, creation));
        if (isDirectoryMissing) {
            ops.add(0, new Op.Create(options.leases(), null, options.acl(), CreateMode.CONTAINER, -1));
        }
        ops.add(Op.check(options.size().path(), sizeVersion));
        new GuardedCreation(client, async, mine, options.leases(), prefix, ops)
                .start()
                .whenComplete((made, failure) -> executor.execute(() -> {
                    if (made != null) {
                        permitsCreated(session, made);
                    } else {
                        permitsNotCreated(Failures.causeOf(failure));
                    }
                }));
    }

    private void permitsCreated(Session session, GuardedCreation.Made made) {
        Permits permits = new HeldPermits(LeasedNodes.hold(client, session, made.paths(), made.czxid()), wanted);
        if (session.id() != made.owner() || permits.state() == LeaseState.LOST) {
            permits.close();
            queueAgain();
        } else {
            leave(); // first, so that the node in the queue is gone before the caller's next attempt
            pending.grant(permits);
        }
    }

    private void permitsNotCreated(PinfoldException cause) {
        if (isOver()) {
            return;
        }
        if (cause instanceof LeaseLostException) {
            queueAgain();
        } else if (cause instanceof TransactionFailedException && CONFLICTS.contains(cause.code())) {
            step = Step.COUNTING;
            free.refreshAfterConflict();
        } else {
            setback(cause, this::countAgain);
        }
    }

    // Ends.

    /** Continues after a pause if the failure may be temporary. */
    private void setback(PinfoldException cause, Runnable again) {
        if (isOver()) {
            return;
        }
        if (cause.code() == ErrorCode.NO_ROOM) { // a place in the queue waits for capacity, too
            pending.delayed(OwnWrites.reported(cause));
        } else if (!FailureKind.of(cause).isOutage()) {
            fail(OwnWrites.reported(cause));
            return;
        }
        step = step == Step.CREATING ? Step.COUNTING : step;
        attempts.cancel();
        attempts.retrySoon(again);
    }

    /** Ends the attempt if the semaphore is used incorrectly. */
    private void guarded(Runnable decision) {
        try {
            decision.run();
        } catch (IllegalStateException | IllegalArgumentException | BadArgumentsException wrongUse) {
            fail(wrongUse);
        }
    }

    private void fail(Throwable cause) {
        pending.fail(cause);
        leave();
    }

    /** {@return whether the caller no longer waits; if so, cleans up} */
    private boolean isOver() {
        if (withdrawn && step != Step.OVER) {
            leave();
        }
        return step == Step.OVER;
    }

    private void leave() {
        step = Step.OVER;
        attempts.close();
        CompletableFuture<Optional<Lease>> place = queueing;
        queueing = null;
        if (place != null) {
            place.cancel(false);
        }
        releaseQueueLock();
    }

    private void releaseQueueLock() {
        Lease mine = queueLock;
        queueLock = null;
        if (mine != null) {
            free.stop();
            mine.close();
        }
    }
}
