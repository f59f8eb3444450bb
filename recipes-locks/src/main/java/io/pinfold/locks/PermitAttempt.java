package io.pinfold.locks;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Contention;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.LeasedNodes;
import io.pinfold.framework.LivePlaces;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.OwnWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire permits. As in Apache Curator's layout, the callers first queue for a lock. Only its holder
 * counts the granted permits, waits until enough are free, and creates its own in one transaction. The
 * transaction also checks that the caller still holds the lock.
 *
 * <pre>{@code
 *   AGREEING -> QUEUEING -> READING <-> FULL
 *      ^                       |
 *      |                       v
 *      +------------------- CREATING -> OVER
 * }</pre>
 *
 * <p>Confined to its executor, except for {@code pending}.
 */
final class PermitAttempt {
    /** How long a caller with an expired timeout may still wait for its turn while enough permits seem to be free. */
    private static final Duration TURN = Duration.ofSeconds(1);
    /** How long a full semaphore must remain unchanged before the server has to confirm all its permits. */
    private static final Duration CONFIRM_AFTER = Duration.ofSeconds(1);

    private static final Set<ErrorCode> CONFLICTS =
            Set.of(ErrorCode.NO_NODE, ErrorCode.NODE_EXISTS, ErrorCode.BAD_VERSION);

    private enum Step {
        /** The size is being read, or stored for the first time. */
        AGREEING,
        /** Other callers come first. */
        QUEUEING,
        /** This caller is the first; the size and the granted permits are being read. */
        READING,
        /** Not enough permits are free; the size and the granted permits are watched. */
        FULL,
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
    private final LivePlaces livePlaces;
    private final PendingAcquire<Permits> pending;
    private final Watcher watcher = event -> changed();

    private Step step = Step.AGREEING;
    private boolean withdrawn;
    /** Whether anything has changed since the current read was sent. */
    private boolean stale;

    private @Nullable CompletableFuture<Optional<Lease>> queueing;
    /** Held by the first caller in the queue; the permits are other znodes. */
    private @Nullable Lease queueLock;

    private PermitAttempt(RecipeClient client, SemaphoreOptions options, int wanted) {
        this.client = client;
        this.options = options;
        this.wanted = wanted;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.async = client.async(executor);
        this.attempts = new Attempts(client.runtime(), executor);
        this.livePlaces = LivePlaces.of(client);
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
        attempts.await(new SemaphoreSizeStore(async, options).readOrCreate()).whenComplete((stored, failure) -> {
            if (stored != null) {
                pending.answered();
                guarded(() -> {
                    check(stored);
                    enqueue(stored);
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

    // The queue.

    private void enqueue(SemaphoreSize.Stored stored) {
        if (isOver()) {
            return;
        }
        step = Step.QUEUEING;
        attempts.cancel();
        Contention entered = Contention.enter(client, options.queue());
        entered.onRefused(pending::delayed);
        entered.onQueued(() -> executor.execute(() -> compareWithSize(stored)));
        CompletableFuture<Optional<Lease>> place = entered.toFuture(held -> held);
        queueing = place;
        place.whenComplete((held, failure) -> executor.execute(() -> queued(place, held, failure)));
    }

    /**
     * Other callers come first, perhaps only while they create their permits: lets the caller's timeout end the wait at
     * once if not enough permits are free, and otherwise a little later.
     */
    private void compareWithSize(SemaphoreSize.Stored stored) {
        async.children(options.leases(), null)
                .thenCompose(children -> areFree(stored, children.names(), false))
                .whenComplete((free, failure) -> {
                    if (Boolean.FALSE.equals(free)) {
                        pending.queued();
                    } else {
                        client.runtime().schedule(TURN, pending::queued);
                    }
                });
    }

    private void queued(
            CompletableFuture<Optional<Lease>> place, @Nullable Optional<Lease> held, @Nullable Throwable failure) {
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
            readState();
        }
    }

    private void queueLockLost(Lease lost) {
        if (queueLock == lost && (step == Step.READING || step == Step.FULL)) {
            queueAgain();
        }
    }

    private void queueAgain() {
        releaseQueueLock();
        agree();
    }

    // With the lock of the queue.

    private void readState() {
        if (isOver()) {
            return;
        }
        step = Step.READING;
        stale = false;
        attempts.cancel();
        CompletableFuture<Node> size = async.get(options.size().path(), watcher);
        CompletableFuture<Optional<List<String>>> granted = Failures.ifRefused(
                async.children(options.leases(), watcher).thenApply(children -> Optional.of(children.names())),
                ErrorCode.NO_NODE,
                Optional.empty());
        attempts.await(size.thenCombine(granted, PermitState::new)).whenComplete((seen, failure) -> {
            if (seen != null) {
                guarded(() -> judge(seen));
            } else {
                stateNotRead(Failures.causeOf(failure));
            }
        });
    }

    /** @param granted the names of the permits; empty if their directory is missing */
    private record PermitState(Node size, Optional<List<String>> granted) {}

    private void stateNotRead(PinfoldException cause) {
        if (cause instanceof NoNodeException) {
            queueAgain(); // another client deleted the size
        } else {
            setback(cause, this::readStateAgain);
        }
    }

    private void readStateAgain() {
        Lease mine = queueLock;
        if (mine == null || mine.state() == LeaseState.LOST) {
            queueAgain();
        } else {
            readState();
        }
    }

    private void judge(PermitState seen) {
        SemaphoreSize.Stored stored = options.size().read(seen.size().data());
        if (stored == null) {
            queueAgain();
            return;
        }
        check(stored); // a caller that waits for more permits than exist would block all others
        compareWithGranted(seen, stored, false);
    }

    private void compareWithGranted(PermitState seen, SemaphoreSize.Stored stored, boolean isConfirmed) {
        List<String> granted = seen.granted().orElse(List.of());
        attempts.await(areFree(stored, granted, isConfirmed)).whenComplete((free, failure) -> {
            if (free == null) {
                setback(Failures.causeOf(failure), this::readStateAgain);
            } else if (free) {
                createPermits(seen);
            } else {
                pending.queued(); // ends the wait of a caller without patience
                attempts.succeeded();
                step = Step.FULL;
                if (stale) {
                    readState();
                } else if (!isConfirmed && !pending.isDone()) {
                    confirmLater(seen, stored);
                }
            }
        });
    }

    /** A permit that the client remembers may have been replaced by a persistent znode, and no further event would follow. */
    private void confirmLater(PermitState seen, SemaphoreSize.Stored stored) {
        attempts.later(CONFIRM_AFTER, () -> {
            step = Step.READING;
            compareWithGranted(seen, stored, true);
        });
    }

    /**
     * {@return a future of whether enough permits are free} Znodes with such names that no process has do not count.
     *
     * @param isConfirmed whether the server must confirm each permit, even if the client knew it a moment ago
     */
    private CompletableFuture<Boolean> areFree(SemaphoreSize.Stored stored, List<String> granted, boolean isConfirmed) {
        List<String> names = granted.stream()
                .filter(name -> SemaphoreOptions.LEASE_NAMES.sequence(name).isPresent())
                .toList();
        if (names.size() + wanted <= stored.now()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<List<String>> held = isConfirmed
                ? livePlaces.among(async, options.leases(), names)
                : livePlaces.lately(async, options.leases(), names);
        return held.thenApply(places -> places.size() + wanted <= stored.now());
    }

    private void changed() {
        stale = true;
        if (step == Step.FULL) {
            readState();
        }
    }

    /** Creates the permits if the size has not changed since it was read. */
    private void createPermits(PermitState seen) {
        Lease mine = queueLock;
        if (mine == null) {
            throw new IllegalStateException("Creating permits without the lock of the queue");
        }
        step = Step.CREATING;
        stopWatching();
        Session session = client.session();
        String prefix = SemaphoreOptions.LEASE_NAMES.request(client.runtime().newGuid());
        Op creation = new Op.Create(
                ZnodePath.child(options.leases(), prefix),
                options.owner(),
                options.acl(),
                CreateMode.EPHEMERAL_SEQUENTIAL,
                -1);
        List<Op> ops = new ArrayList<>(Collections.nCopies(wanted, creation));
        if (seen.granted().isEmpty()) {
            ops.add(0, new Op.Create(options.leases(), null, options.acl(), CreateMode.CONTAINER, -1));
        }
        ops.add(Op.check(options.size().path(), seen.size().version()));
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
            pending.grant(permits);
            leave();
        }
    }

    private void permitsNotCreated(PinfoldException cause) {
        if (isOver()) {
            return;
        }
        if (cause instanceof LeaseLostException) {
            queueAgain();
        } else if (cause instanceof TransactionFailedException && CONFLICTS.contains(cause.code())) {
            readState(); // the container was deleted or created, or the size changed
        } else {
            setback(cause, this::readStateAgain);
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
        step = step == Step.CREATING ? Step.READING : step;
        attempts.cancel();
        attempts.retrySoon(again);
    }

    /** Ends the attempt if the semaphore is used incorrectly. */
    private void guarded(Runnable decision) {
        try {
            decision.run();
        } catch (IllegalStateException | IllegalArgumentException wrongUse) {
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
        stopWatching();
        Lease mine = queueLock;
        queueLock = null;
        if (mine != null) {
            mine.close();
        }
    }

    private void stopWatching() {
        if (queueLock != null) {
            async.removeWatcher(options.size().path(), watcher);
            async.removeWatcher(options.leases(), watcher);
        }
    }
}
