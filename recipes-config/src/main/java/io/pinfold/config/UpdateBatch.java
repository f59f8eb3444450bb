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
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.UserCode;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.OwnWrites;
import io.pinfold.internal.SyncedRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes several changes of a value in one transaction, which takes effect at most once:
 *
 * <ol>
 *   <li>{@link #read} creates the marker and reads the value. A sole writer skips this step. The first read needs no
 *       sync, because the write checks its version; any other outcome is confirmed by a read with a sync.
 *   <li>{@link #compute} runs the functions of the changes.
 *   <li>{@link #send} writes the new data, and the number of the transaction into the {@link WriterMarker}. This fails
 *       unless both znodes have the expected versions. After a conflict, the batch returns to the first step.
 *   <li>After a lost reply, {@link #resolve} reads the marker. If the transaction has had no effect, it is sent again; at
 *       most one of the two can take effect, however late the first arrives.
 * </ol>
 *
 * <p>Confined to its writer's executor. The functions run on the client's callback executor.
 */
final class UpdateBatch {
    private static final int MAX_ATTEMPTS = 10;
    private static final int CONFLICTS_BEFORE_TURN = 3;
    /** The index of the operation that ends the turn, in a transaction that has one. */
    private static final int END_OF_TURN = 2;
    /** How long a function may take before the other changes go on without it. */
    private static final Duration FUNCTION_TIMEOUT = Duration.ofMillis(100);
    /** The znode object of the writer whose functions the thread runs. */
    private static final ThreadLocal<@Nullable ValueZnode> COMPUTING = new ThreadLocal<>();

    /** What all batches of one writer share. */
    record Context(
            RecipeClient client,
            ValueZnode znode,
            AsyncClient async,
            ProgressClock clock,
            Turns turns,
            MarkerKeeper markers) {}

    /** The writer. A batch ends with exactly one call of the first four methods; {@code latest} is the value, if known. */
    interface Owner {
        void succeeded(List<PendingUpdate<?>> updates, int version, @Nullable Node latest);

        void failed(List<PendingUpdate<?>> updates, Throwable cause);

        /** The server has refused these changes together, perhaps because of only one of them. */
        void refusedTogether(List<PendingUpdate<?>> updates, Node latest);

        /** These changes were not sent, because the function of another one is still running. */
        void postponed(List<PendingUpdate<?>> updates, Node latest);

        /** The function for which the other changes were postponed has returned. */
        void slowFunctionReturned(PendingUpdate<?> update);

        /** A transaction has succeeded, and its reply has this metadata of the value. */
        void transactionSucceeded(Stat stat);

        /** A transaction has failed, so it no longer keeps its changes from expiring. */
        void transactionFailed();
    }

    /** New data, and the value from which they were computed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or modified
    private record Write(Node from, byte[] data) {}

    private final ClientRuntime runtime;
    private final ValueZnode znode;
    private final String path;
    private final AsyncClient async;
    private final ProgressClock clock;
    private final Turns turns;
    private final MarkerKeeper markers;
    private final Owner owner;
    private final List<PendingUpdate<?>> updates;
    private final Attempts retries;
    private final Conflicts conflicts;
    private final long begunNanos;

    private int attempts;
    private int reads;
    /** Whether the batch is being computed or sent. Only its transaction can then tell the callers the outcome. */
    private boolean isWriting;
    /** Whether a transaction without a reply may have taken effect, or may still do so. */
    private boolean isOutcomeUnknown;

    UpdateBatch(Context context, List<PendingUpdate<?>> updates, Owner owner) {
        this.runtime = context.client().runtime();
        this.znode = context.znode();
        this.path = znode.path();
        this.async = context.async();
        this.clock = context.clock();
        this.turns = context.turns();
        this.markers = context.markers();
        this.owner = owner;
        this.updates = updates;
        this.retries = new Attempts(runtime, znode.executor());
        this.conflicts = new Conflicts(context.client());
        this.begunNanos = runtime.nanoTime();
    }

    /** {@return whether the calling thread is running a function for the writer with this znode object} */
    static boolean isInFunctionOf(ValueZnode znode) {
        return znode.equals(COMPUTING.get());
    }

    /**
     * Takes the first step.
     *
     * @param known the value after the previous batch, if it is known and probably still current
     * @param isCrowded whether so many writers are active that a change without a turn would only conflict
     */
    void begin(@Nullable Node known, boolean isCrowded) {
        if (isCrowded) {
            awaitTurn();
        } else if (clock.isRunning()) { // in an outage, a write would get an unknown outcome
            read();
        } else if (known == null) {
            read(false);
        } else {
            compute(known, false);
        }
    }

    Stream<PendingUpdate<?>> updates() {
        return updates.stream();
    }

    /** {@return whether the batch had to read again, usually because another writer came between its read and its write} */
    boolean hasRaced() {
        return reads > 1;
    }

    boolean isWriting() {
        return isWriting;
    }

    /** {@return the expired changes, which leave the batch} If they may have taken effect, the whole batch fails instead. */
    List<PendingUpdate<?>> removeExpired() {
        List<PendingUpdate<?>> expired =
                isWriting ? List.of() : updates().filter(clock::hasExpired).toList();
        if (expired.isEmpty()) {
            return expired;
        }
        if (isOutcomeUnknown) {
            retries.cancel();
            failWithUnknownOutcome();
            return List.of();
        }
        updates.removeAll(expired);
        return expired;
    }

    private void read() {
        read(true);
    }

    private void read(boolean withSync) {
        reads++;
        isWriting = false;
        CompletableFuture<Void> marked = markers.ensureCreated();
        var _ = marked.thenCombine(withSync ? syncedRead(path) : clock.track(async.get(path, null)), (_, node) -> node)
                .whenComplete((node, failure) -> {
                    if (node != null) {
                        compute(node, withSync);
                    } else if (!withSync
                            && !marked.isCompletedExceptionally()
                            && FailureKind.of(failure) == FailureKind.REFUSED) {
                        read(); // a lagging server may miss the znode, or have its former ACL
                    } else {
                        readFailed(Failures.causeOf(failure));
                    }
                });
    }

    /** Reads like {@link SyncedRead}, but each of the two answers counts as progress. */
    private CompletableFuture<Node> syncedRead(String znodePath) {
        return clock.track(async.sync(znodePath)).thenCompose(synced -> clock.track(async.get(znodePath, null)));
    }

    private void readFailed(PinfoldException cause) {
        if (cause instanceof NodeExistsException) {
            markers.created(); // by a request with a lost reply; no other writer uses its name
            read();
        } else if (isLate()) {
            fail(znode.withoutEffect(cause));
        } else if (cause instanceof NoNodeException) {
            createValue();
        } else if (FailureKind.of(cause).isOutage()) {
            retries.retry(cause, this::read);
        } else {
            fail(cause);
        }
    }

    private void createValue() {
        var _ = clock.track(znode.create(async)).whenComplete((made, failure) -> {
            if (failure == null || FailureKind.of(failure).isOutage()) {
                read();
            } else {
                fail(Failures.causeOf(failure));
            }
        });
    }

    /**
     * Users' functions may take long and may read this value, so they do not run on the writer's executor.
     *
     * @param isFresh whether the value was read for this batch, after all earlier commits
     */
    @SuppressWarnings("ReferenceEquality") // the same array means that nothing is to be written
    private void compute(Node from, boolean isFresh) {
        isWriting = true;
        byte[] before = from.data() == null ? new byte[0] : from.data();
        Computation computation = new Computation(updates);
        Executor executor = znode.executor();
        ClientRuntime.Cancellable timeout = updates().anyMatch(PendingUpdate::mayTakeLong)
                ? runtime.schedule(FUNCTION_TIMEOUT, () -> executor.execute(() -> abandon(computation, from)))
                : () -> {};
        var _ = UserCode.callOn(runtime.callbackExecutor(), () -> run(computation, before, from.version()))
                .whenComplete((after, failure) -> executor.execute(() -> {
                    timeout.cancel();
                    PendingUpdate<?> slow = computation.slow();
                    if (slow != null) {
                        owner.slowFunctionReturned(slow);
                    } else if (failure != null) {
                        fail(failure);
                    } else if (after != before) {
                        markers.current().nextNumber();
                        send(new Write(from, after));
                    } else if (isFresh) {
                        owner.succeeded(updates, from.version(), from);
                    } else {
                        read(); // callers must not get data that were overwritten long ago
                    }
                }));
    }

    private byte[] run(Computation computation, byte[] before, int version) {
        COMPUTING.set(znode);
        try {
            return computation.run(before, version);
        } finally {
            COMPUTING.remove();
        }
    }

    /** Lets the other changes go on without a function that takes long. */
    private void abandon(Computation computation, Node from) {
        PendingUpdate<?> slow = computation.abandon();
        if (slow != null) {
            owner.postponed(updates().filter(update -> !update.equals(slow)).toList(), from);
        }
    }

    private void send(Write write) {
        isWriting = true;
        attempts++;
        Op set = Op.set(path, write.data(), write.from().version());
        List<Op> ops = new ArrayList<>(List.of(set, markers.current().op()));
        turns.endingOp().ifPresent(ops::add);
        long sentNanos = runtime.nanoTime();
        var _ = clock.track(async.multi(ops)).whenComplete((results, failure) -> {
            isWriting = false;
            if (results != null) {
                Stat stat = ((OpResult.DataSet) results.get(0)).stat();
                markers.current().written();
                turns.writeAnswered(sentNanos);
                turns.ended();
                owner.transactionSucceeded(stat);
                owner.succeeded(updates, stat.version(), new Node(path, write.data(), stat));
            } else {
                sendFailed(write, Failures.causeOf(failure));
                owner.transactionFailed();
            }
        });
    }

    private void sendFailed(Write write, PinfoldException cause) {
        if (cause instanceof TransactionFailedException failed && failed.failedOp() == END_OF_TURN) {
            turns.abandon(); // for example, its session has expired
            send(write);
        } else if (cause instanceof TransactionFailedException failed
                && (failed.code() == ErrorCode.BAD_VERSION || failed.code() == ErrorCode.NO_NODE)) {
            conflicted(write, failed);
        } else if (cause instanceof OutcomeUnknownException || (isOutcomeUnknown && Failures.mayPass(cause))) {
            isOutcomeUnknown = true;
            resolve(write, false);
        } else {
            refused(write, cause);
        }
    }

    private void refused(Write write, PinfoldException cause) {
        if (Failures.mayPass(cause) && !isLate()) {
            retries.retrySoon(this::read); // the transaction had no effect; also while the server is full
        } else if (updates.size() > 1) {
            owner.refusedTogether(updates, write.from());
        } else {
            fail(OwnWrites.reported(cause));
        }
    }

    private void conflicted(Write write, TransactionFailedException conflict) {
        if (isOutcomeUnknown) {
            resolve(write, true); // it may have conflicted with its own first attempt
            return;
        }
        if (conflict.failedOp() > 0) {
            markers.replace();
        }
        startOver();
    }

    /** Another client has changed the value or deleted the marker. */
    private void startOver() {
        if (!conflicts.add()) {
            fail(conflicts.timeout(path));
        } else if (conflicts.count() < CONFLICTS_BEFORE_TURN) {
            read(conflicts.count() > 1); // after two conflicts, this client's server may be lagging
        } else if (!turns.isRequested()) {
            awaitTurn();
        } else {
            // Random pauses separate writers that keep conflicting with each other.
            int pauses = 1 + Math.floorMod(runtime.newGuid().hashCode(), conflicts.count());
            retries.later(Conflicts.PAUSE.multipliedBy(pauses), this::read);
        }
    }

    private void awaitTurn() {
        var _ = turns.request().whenComplete((granted, failure) -> {
            if (failure != null && isLate()) {
                fail(new OperationTimeoutException(
                        path,
                        "Cannot change " + path + " within the operation timeout: no server answered while this client"
                                + " waited for other writers. Nothing was changed"));
            } else {
                read(); // a change is also correct without a turn
            }
        });
    }

    /**
     * Determines whether the transaction took effect.
     *
     * @param hasConflicted whether its versions are outdated, so that it cannot take effect any later
     */
    private void resolve(Write write, boolean hasConflicted) {
        WriterMarker marker = markers.current();
        var _ = retries.await(syncedRead(marker.path())).whenComplete((node, failure) -> {
            boolean mayRetry = attempts < MAX_ATTEMPTS && !isLate();
            if (failure != null && Failures.mayPass(Failures.causeOf(failure)) && mayRetry) {
                attempts++;
                resolve(write, hasConflicted); // in the next session; the marker outlives the old one
            } else if (node != null && marker.says(node)) {
                marker.written();
                int version = Stat.nextVersion(write.from().version());
                owner.succeeded(updates, version, null); // another client may have written since
            } else if (node != null && hasConflicted) {
                isOutcomeUnknown = false;
                startOver();
            } else if (node != null && mayRetry) {
                send(write);
            } else {
                failWithUnknownOutcome();
            }
        });
    }

    private void failWithUnknownOutcome() {
        markers.delete(); // without it the transaction can no longer take effect
        markers.replace();
        fail(new OutcomeUnknownException(
                path,
                "A change of " + path + " was sent, and its reply was lost. It may have taken effect: read the value"
                        + " before you repeat it"));
    }

    private void fail(Throwable cause) {
        owner.failed(updates, cause);
    }

    private boolean isLate() {
        return znode.isLate(begunNanos);
    }
}
