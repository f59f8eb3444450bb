package io.pinfold.config;

import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.NodeExistsException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.UserCode;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.OwnWrites;
import io.pinfold.internal.SyncedRead;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the data of one znode. Each change takes effect at most once, even if replies are lost; a change with an
 * unknown outcome fails with {@link OutcomeUnknownException}. All waiting changes share one transaction, in order.
 *
 * <p>The transaction also writes its number into the writer's own znode, the {@link WriterMarker}, and fails unless
 * both znodes have the expected versions. After a lost reply the marker shows whether the transaction took effect. If
 * not, the same transaction is sent again; at most one of the two can take effect, however late the first arrives.
 *
 * <p>A writer that keeps losing against others queues for its turn below the value. The others see this in the
 * value's {@code cversion}, and pause ({@link Turns}).
 *
 * <p>Confined to {@code executor}, except for {@link #close} and the users' functions, which run on the client's
 * callback executor.
 */
final class ValueWriter {
    private static final int ATTEMPTS = 10;
    private static final int CHANGES_AT_ONCE = 1000;
    private static final int CONFLICTS_BEFORE_TURN = 3;
    /** The index of the operation that ends the turn, in a transaction that has one. */
    private static final int END_OF_TURN = 2;

    /** How long a function may take before the other changes go on without it. */
    private static final Duration PATIENCE = Duration.ofMillis(100);
    /** The writer whose functions the thread runs. */
    private static final ThreadLocal<@Nullable ValueWriter> COMPUTING = new ThreadLocal<>();

    private final RecipeClient client;
    private final ValueZnode znode;
    private final SerialExecutor executor;
    private final Executor answers;
    private final AsyncClient async;
    private final Attempts retries;
    private final ProgressClock clock;
    private final String path;
    private final Deque<PendingUpdate<?>> waiting = new ArrayDeque<>();
    /** The number of changes to send one by one, because the server refused them together. */
    private int separate;

    private final Turns turns;
    /** The writer pauses for the turn of another one. */
    private boolean pausing;

    private final MarkerKeeper markers;

    /** The latest known data and version. */
    private @Nullable Node known;
    /** Whether {@link #known} was read for the current batch, after all earlier commits. */
    private boolean fresh;

    private List<PendingUpdate<?>> batch = List.of();
    /** The data that the transaction writes. */
    private byte[] newData = {};

    private long begunNanos;
    private int attempts;
    private Conflicts conflicts;
    private boolean busy;
    /** Whether the batch is being computed or sent. Only its transaction can then tell the callers the outcome. */
    private boolean writing;

    private boolean hasProgressTimer;
    /** The number of objects that use this writer and are not closed. */
    private final AtomicInteger users = new AtomicInteger();

    /** The number of changes without an answer. */
    private final AtomicInteger open = new AtomicInteger();

    /** The transaction was sent, and its outcome is unknown. */
    private boolean doubt;

    ValueWriter(RecipeClient client, ValueZnode znode) {
        this.client = client;
        this.znode = znode;
        this.path = znode.path();
        this.executor = znode.executor();
        this.answers = SerialExecutor.forEach(client.runtime().callbackExecutor());
        this.async = client.async(executor);
        this.retries = new Attempts(client.runtime(), executor);
        this.clock = new ProgressClock(client);
        this.conflicts = new Conflicts(client);
        this.turns = new Turns(async, clock, client.runtime(), executor, path);
        this.markers = new MarkerKeeper(client.runtime(), znode, async, clock, this::releaseIfIdle);
    }

    /**
     * {@return a future of the change's result; completes on the client's callback executor}
     *
     * @param mayTakeLong whether the step calls a function of the user
     */
    <R> CompletableFuture<R> change(PendingUpdate.Step<R> step, boolean mayTakeLong) {
        PendingUpdate<R> update =
                new PendingUpdate<>(step, mayTakeLong, client.runtime().nanoTime());
        open.incrementAndGet();
        executor.execute(() -> {
            waiting.add(update);
            next();
            watchProgress();
        });
        return update.future;
    }

    /** One timer serves all changes, because most of them end long before it. */
    private void watchProgress() {
        if (hasProgressTimer || open.get() == 0) {
            return;
        }
        long nanos = Stream.concat(batch.stream(), waiting.stream().limit(1))
                .mapToLong(clock::nanosLeft)
                .filter(left -> left > 0 || !writing)
                .min()
                .orElseGet(() -> Blocking.toNanos(client.runtime().operationTimeout()));
        hasProgressTimer = true;
        Timers.schedule(client.runtime(), Duration.ofNanos(nanos), executor, () -> {
            hasProgressTimer = false;
            expire();
            watchProgress();
        });
    }

    /** Fails the changes that have waited for the operation timeout without an answer. */
    private void expire() {
        while (!waiting.isEmpty() && clock.hasExpired(waiting.element())) {
            reject(waiting.remove(), clock.timeout(path));
        }
        List<PendingUpdate<?>> expired =
                writing ? List.of() : batch.stream().filter(clock::hasExpired).toList();
        if (doubt && !expired.isEmpty()) {
            retries.cancel();
            unknown();
        } else if (!expired.isEmpty()) {
            batch.removeAll(expired);
            expired.forEach(update -> reject(update, clock.timeout(path)));
        }
    }

    private void reject(PendingUpdate<?> update, PinfoldException cause) {
        open.decrementAndGet();
        answers.execute(() -> update.future.completeExceptionally(cause));
    }

    /** Throws an exception if the caller would wait for itself. */
    void requireOutsideFunction() {
        if (COMPUTING.get() == this) {
            throw new IllegalStateException(
                    "A function that changes " + path
                            + " must not wait for another change of it, which would wait for this one. Return the new value instead");
        }
    }

    /** One more object uses the writer. */
    void open() {
        users.incrementAndGet();
    }

    /**
     * One object less uses the writer. Without any, it deletes its own znode after the changes under way. If none is
     * under way, the deletion is sent before this method returns, so the client may be closed next.
     */
    void close() {
        if (users.decrementAndGet() == 0) {
            if (open.get() == 0) {
                markers.delete();
            }
            executor.execute(this::releaseIfUnused);
        }
    }

    private void releaseIfUnused() {
        if (users.get() == 0) {
            releaseIfIdle();
        }
    }

    /** Leaves nothing on the server. The next change begins with another marker. */
    private void releaseIfIdle() {
        if (open.get() == 0 && !busy) {
            markers.delete();
            markers.replace();
            known = null;
        }
    }

    private void next() {
        next(false);
    }

    /** @param isCrowded whether so many writers are active that a change without a turn would only conflict */
    private void next(boolean isCrowded) {
        if (busy || pausing || waiting.isEmpty()) {
            return;
        }
        busy = true;
        batch = new ArrayList<>();
        int most = separate > 0 ? 1 : CHANGES_AT_ONCE;
        separate = Math.max(0, separate - 1);
        while (!waiting.isEmpty() && batch.size() < most) {
            batch.add(waiting.remove());
        }
        begunNanos = client.runtime().nanoTime();
        attempts = 0;
        retries.succeeded();
        conflicts = new Conflicts(client);
        fresh = false;
        doubt = false;
        if (isCrowded) {
            awaitTurn();
        } else if (known == null || clock.isRunning()) { // in an outage, a write would get an unknown outcome
            refresh();
        } else {
            compute(known);
        }
    }

    private void refresh() {
        writing = false;
        markers.ensureCreated().thenCombine(read(path), (made, node) -> node).whenComplete((node, failure) -> {
            if (node != null) {
                known = node;
                fresh = true;
                compute(node);
                return;
            }
            PinfoldException cause = Failures.causeOf(failure);
            if (cause instanceof NodeExistsException) {
                markers.created(); // created by a request with a lost reply; no other writer uses its name
                refresh();
            } else if (znode.isLate(begunNanos)) {
                fail(znode.withoutEffect(cause));
            } else if (cause instanceof NoNodeException) {
                clock.track(znode.create(async)).whenComplete((made, refusal) -> {
                    if (refusal == null || FailureKind.of(refusal).isOutage()) {
                        refresh();
                    } else {
                        fail(Failures.causeOf(refusal));
                    }
                });
            } else if (FailureKind.of(cause).isOutage()) {
                retries.retry(cause, this::refresh);
            } else {
                fail(cause);
            }
        });
    }

    /** Reads like {@link SyncedRead}, but each of the two answers counts as progress. */
    private CompletableFuture<Node> read(String znodePath) {
        return clock.track(async.sync(znodePath)).thenCompose(synced -> clock.track(async.get(znodePath, null)));
    }

    /** Users' functions may take long and may read this value, so they do not run on {@code executor}. */
    private void compute(Node from) {
        writing = true;
        byte[] before = from.data() == null ? new byte[0] : from.data();
        Computation computation = new Computation(batch);
        ClientRuntime.Cancellable patience = batch.stream().anyMatch(PendingUpdate::mayTakeLong)
                ? client.runtime().schedule(PATIENCE, () -> executor.execute(() -> setAside(computation)))
                : () -> {};
        UserCode.callOn(client.runtime().callbackExecutor(), () -> {
                    COMPUTING.set(this);
                    try {
                        return computation.run(before, from.version());
                    } finally {
                        COMPUTING.remove();
                    }
                })
                .whenComplete((now, refusal) -> executor.execute(() -> {
                    patience.cancel();
                    PendingUpdate<?> slow = computation.slow();
                    if (slow != null) {
                        resume(slow);
                    } else if (now == null) {
                        fail(refusal);
                    } else if (now != before) {
                        newData = now;
                        markers.current().nextNumber();
                        send(from);
                    } else if (fresh) {
                        finish(from.version());
                    } else {
                        refresh(); // callers must not get data that were overwritten long ago
                    }
                }));
    }

    /** Lets the other changes go on without a function that takes long. */
    private void setAside(Computation computation) {
        PendingUpdate<?> slow = computation.abandon();
        if (slow != null) {
            putBack(batch.stream().filter(update -> update != slow).toList());
        }
    }

    /** The result of a slow function counts if the value has not changed meanwhile; otherwise the function runs again. */
    private void resume(PendingUpdate<?> slow) {
        if (slow.setAside() > 1 && znode.isLate(slow.since())) {
            OperationTimeoutException cause = new OperationTimeoutException(
                    path,
                    "Cannot change " + path + " within the operation timeout: other threads changed it whenever the"
                            + " function had computed a new value. Nothing was changed");
            reject(slow, cause);
        } else {
            waiting.addFirst(slow);
            next();
        }
    }

    private void send(Node from) {
        writing = true;
        attempts++;
        List<Op> ops = new ArrayList<>(
                List.of(Op.set(path, newData, from.version()), markers.current().op()));
        turns.endingOp().ifPresent(ops::add);
        long sentNanos = client.runtime().nanoTime();
        clock.track(async.multi(ops)).whenComplete((results, failure) -> {
            writing = false;
            if (results != null) {
                Stat now = ((OpResult.DataSet) results.get(0)).stat();
                known = new Node(path, newData, now);
                markers.current().written();
                turns.writeAnswered(sentNanos);
                giveWay(now.cversion());
                finish(now.version());
            } else {
                refused(from, Failures.causeOf(failure));
                expire();
            }
        });
    }

    private void giveWay(int childrenVersion) {
        turns.ended();
        CompletableFuture<Boolean> free = turns.giveWay(childrenVersion);
        if (!free.isDone()) {
            pausing = true;
            free.whenComplete((isCrowded, failure) -> executor.execute(() -> {
                pausing = false;
                next(Boolean.TRUE.equals(isCrowded));
            }));
        }
    }

    private void refused(Node from, PinfoldException cause) {
        boolean overtaken = cause instanceof TransactionFailedException refusal
                && (refusal.code() == ErrorCode.BAD_VERSION || refusal.code() == ErrorCode.NO_NODE);
        if (cause instanceof TransactionFailedException failed && failed.failedOp() == END_OF_TURN) {
            turns.abandon(); // for example, its session has expired
            send(from);
        } else if (overtaken && doubt) {
            resolveOutcome(from, true);
        } else if (overtaken) {
            startOver(((TransactionFailedException) cause).failedOp() > 0);
        } else if (cause instanceof OutcomeUnknownException || doubt && Failures.mayPass(cause)) {
            doubt = true;
            resolveOutcome(from, false);
        } else if (Failures.mayPass(cause) && !znode.isLate(begunNanos)) {
            retries.retrySoon(this::refresh); // the transaction had no effect; also while the server is full
        } else if (batch.size() > 1) {
            separate = batch.size();
            putBack(batch);
        } else {
            fail(OwnWrites.reported(cause));
        }
    }

    private void putBack(List<PendingUpdate<?>> updates) {
        for (int last = updates.size() - 1; last >= 0; last--) {
            waiting.addFirst(updates.get(last));
        }
        proceed();
    }

    /** Another client changed the value or deleted the marker. */
    private void startOver(boolean withoutMarker) {
        doubt = false;
        if (withoutMarker) {
            markers.replace();
        }
        if (!conflicts.add()) {
            fail(conflicts.timeout(path));
        } else if (conflicts.count() < CONFLICTS_BEFORE_TURN) {
            refresh();
        } else if (!turns.isRequested()) {
            awaitTurn();
        } else {
            // Random pauses separate writers that keep conflicting with each other.
            int pauses = 1 + Math.floorMod(client.runtime().newGuid().hashCode(), conflicts.count());
            retries.later(Conflicts.PAUSE.multipliedBy(pauses), this::refresh);
        }
    }

    private void awaitTurn() {
        turns.request().whenComplete((granted, failure) -> {
            if (failure != null && znode.isLate(begunNanos)) {
                fail(new OperationTimeoutException(
                        path,
                        "Cannot change " + path + " within the operation timeout: no server answered while this client"
                                + " waited for other writers. Nothing was changed"));
            } else {
                refresh(); // a change is also correct without a turn
            }
        });
    }

    /** Determines whether the transaction took effect. */
    private void resolveOutcome(Node from, boolean refused) {
        retries.await(read(markers.current().path())).whenComplete((node, failure) -> {
            PinfoldException cause = failure == null ? null : Failures.causeOf(failure);
            boolean again = attempts < ATTEMPTS && !znode.isLate(begunNanos);
            if (cause != null && Failures.mayPass(cause) && again) {
                attempts++;
                resolveOutcome(from, refused); // in the next session; the marker outlives the old one
            } else if (node != null && markers.current().says(node)) {
                known = null; // another client may have written since
                markers.current().written();
                finish(Stat.nextVersion(from.version()));
            } else if (node != null && refused) {
                startOver(false);
            } else if (node != null && again) {
                send(from);
            } else {
                unknown();
            }
        });
    }

    private void unknown() {
        markers.delete(); // without it the transaction can no longer take effect
        markers.replace();
        fail(new OutcomeUnknownException(
                path,
                "A change of " + path + " was sent, and its reply was lost. It may have taken effect: read the value"
                        + " before you repeat it"));
    }

    private void fail(@Nullable Throwable cause) {
        known = null;
        List<PendingUpdate<?>> failed = batch;
        Throwable why = cause == null ? new IllegalStateException("The future failed without an exception") : cause;
        open.addAndGet(-failed.size());
        proceed();
        failed.forEach(update -> answers.execute(() -> update.future.completeExceptionally(why)));
    }

    private void finish(int version) {
        List<PendingUpdate<?>> done = batch;
        open.addAndGet(-done.size());
        proceed();
        done.forEach(update -> answers.execute(() -> update.finish(version)));
    }

    private void proceed() {
        batch = List.of();
        busy = false;
        writing = false;
        turns.end();
        next();
        releaseIfUnused();
    }
}
