package io.pinfold.queue;

import io.pinfold.ClientClosedException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.Backoff;
import io.pinfold.internal.shutdown.Shutdown;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Puts items in the order of their submission, with one transaction at a time. Items that arrive in the meantime share
 * the next one.
 *
 * <p><b>Exactly once.</b> After a lost reply, the {@link ProducerMark} shows whether the transaction took effect, even
 * if consumers have already removed the items. Nothing is sent again before that is known. A server that was cut off
 * may still have a transaction of a session that the client has given up, so that one is blocked first.
 *
 * <p>Confined to the queue's executor, except for {@link #leave}.
 */
final class ItemProducer {
    /** The steps of closing, in order. Dead letters are put in every state, because claims may still be ended. */
    private enum State {
        OPEN,
        /** Running work can still put items, but their wait for capacity or for a connection is limited. */
        CLOSING,
        /** Only the application's own threads can still put items, and a put fails if the queue is full. */
        CLOSING_WITHOUT_WAITS,
        /** Only puts that were already sent are completed. */
        CLOSED
    }

    /** The error codes for a conflict with the entry of a dedup key, after which the item may still be put. */
    private static final Set<ErrorCode> CONFLICTS =
            EnumSet.of(ErrorCode.NODE_EXISTS, ErrorCode.NO_NODE, ErrorCode.BAD_VERSION);

    private static final int MAX_ITEMS = 64;
    private static final int MAX_BYTES = 256 * 1024;
    private static final Duration FIRST_LOOK = Duration.ofMillis(10);
    private static final Duration LAST_LOOK = Duration.ofMillis(320);

    private final QueueContext context;
    private final AsyncClient async;
    private final Buckets buckets;
    private final int bucketSize;
    private final ProducerMark mark;
    private final CapacityAllowance capacity;
    private final CapacityAllowance volume;
    private final Deque<PendingPut> waiting = new ArrayDeque<>();
    private final Attempts retries;
    private final Backoff crowded = Backoff.afterImmediateRetry(FIRST_LOOK, LAST_LOOK);

    private @Nullable Integer bucket;
    /** The last bucket that was found closed. */
    private int closedBucket = -1;
    /** The number of puts to send one by one, because the server refused them together. */
    private int singles;

    /**
     * The last transaction, if it was lost with a connection and had no effect yet. A member of an earlier version may
     * still have it, until the next one with the same mark has taken effect.
     */
    private @Nullable PutBatch doubted;

    /** Whether puts require the {@link QuotaReserve}; false if this client lacks permission for it. */
    private boolean keepsReserve = true;

    private boolean swept;
    private boolean busy;
    private State state = State.OPEN;
    /** When a check last found less capacity than the waiting puts need; null if none has. */
    private volatile @Nullable Long fullNanos;

    ItemProducer(QueueContext context, QueueOptions<?> options) {
        this.context = context;
        this.retries = new Attempts(context::later);
        this.async = context.async();
        this.buckets = new Buckets(context);
        this.bucketSize = options.bucketSize();
        this.mark = new ProducerMark(context);
        this.capacity = new CapacityAllowance(options.maxItems());
        this.volume = new CapacityAllowance(options.maxBytes());
    }

    Layout layout() {
        return context.layout();
    }

    /** {@return whether a check that was valid at or after this time found no room for all waiting puts; any thread} */
    boolean wasFullSince(long nanos) {
        Long checked = fullNanos;
        return checked != null && nanos - checked < CapacityAllowance.SIGHT_NANOS;
    }

    /** Queues a put; any thread. */
    void submit(PendingPut pending) {
        context.step(() -> {
            if (state == State.CLOSED && !pending.isDeadLetter) {
                pending.done.completeExceptionally(closed());
            } else {
                waiting.add(pending);
                pump();
            }
        });
    }

    private ClientClosedException closed() {
        String root = context.layout().root();
        return new ClientClosedException(root, "Nothing was put into " + root + ": this WorkQueue object was closed");
    }

    /**
     * Closes the producer. Puts that were not sent yet fail, except for dead letters, because claims may still be
     * ended.
     */
    void close() {
        advanceTo(State.CLOSED);
        endUnsent();
        pump();
    }

    /** Limits the waits for capacity and for a connection. The running work that delays {@link #close} may be waiting itself. */
    void beginClosing() {
        advanceTo(State.CLOSING);
        if (context.isOffline()) {
            endUnsent();
        }
    }

    /** From now on, a put fails if the queue is full. */
    void stopWaitingForCapacity() {
        advanceTo(State.CLOSING_WITHOUT_WAITS);
        endUnsent(!waiting.isEmpty() && wasFullSince(waiting.element().since));
    }

    /** A later step may be reported first, if no work is running. */
    private void advanceTo(State next) {
        if (!hasReached(next)) {
            state = next;
        }
    }

    private boolean hasReached(State step) {
        return state.compareTo(step) >= 0;
    }

    /** Has no effect while the queue is open. */
    private void endUnsent() {
        endUnsent(state == State.CLOSED);
    }

    private void endUnsent(boolean atOnce) {
        waiting.removeIf(pending -> {
            boolean ends = !pending.isDeadLetter
                    && !pending.isSent()
                    && (atOnce || state != State.OPEN && context.now() - pending.since >= Shutdown.FINISH_TIMEOUT.toNanos());
            if (ends) {
                pending.done.completeExceptionally(closed());
            }
            return ends;
        });
    }

    /** Deletes the producer's znode if no put is under way; any thread. */
    void leave() {
        mark.leave();
    }

    // ---- one transaction after the other ---------------------------------------------------------------------------

    private void pump() {
        waiting.removeIf(PendingPut::isOver);
        if (!busy && !waiting.isEmpty()) {
            busy = true;
            proceed();
        } else if (!busy && state == State.CLOSED) {
            leave();
        }
    }

    private void idle() {
        busy = false;
        pump();
    }

    /** Reads what the next transaction depends on, step by step, and sends it. */
    private void proceed() {
        waiting.removeIf(PendingPut::isOver);
        if (waiting.isEmpty()) {
            idle();
        } else if (context.isOffline()) { // a put that has not been sent can still be withdrawn
            endUnsent();
            async.exists(layout().root(), null).whenComplete((stat, failure) -> known(failure, () -> {}));
        } else if (bucket == null) {
            buckets.newest(closedBucket).whenComplete((number, failure) -> known(failure, () -> bucket = number));
        } else if (!capacity.isFor(waiting.element().size(), context.now())) {
            askTimeIfLacking()
                    .thenCombine(buckets.count(), (nothing, items) -> items)
                    .whenComplete((items, failure) -> measured(capacity, items, failure));
        } else if (!volume.isFor(waiting.element().bytes(), context.now())) {
            long begun = context.now();
            askTimeIfLacking()
                    .thenCombine(buckets.bytes(), (nothing, bytes) -> bytes)
                    .whenComplete((bytes, failure) -> {
                        capacity.extend(context.now() - begun); // or slow checks would outdate each other for ever
                        measured(volume, bytes, failure);
                    });
        } else if (lacksTime(waiting.element())) {
            context.askTime().whenComplete((nothing, failure) -> known(failure, () -> {}));
        } else {
            send(markAsSent(nextTickets()), bucket);
        }
    }

    /** {@return the puts that have not been withdrawn, up to the first one that lacks the time} */
    private List<PendingPut> markAsSent(List<PendingPut> next) {
        List<PendingPut> tickets = new ArrayList<>();
        for (PendingPut pending : next) {
            if (lacksTime(pending)) {
                break;
            }
            if (pending.send()) {
                tickets.add(pending);
            }
        }
        return tickets;
    }

    private void known(@Nullable Throwable failure, Runnable learn) {
        if (failure != null) {
            setback(failure);
        } else {
            learn.run();
            proceed();
        }
    }

    private boolean lacksTime(PendingPut pending) {
        return pending.isDelayed()
                && !pending.isExpired()
                && !context.clock()
                        .canDate(pending.since, context.now(), context.runtime().wallMillis());
    }

    /** The question is sent before the size check, which would otherwise age while the question waits for the disk. */
    private CompletableFuture<Void> askTimeIfLacking() {
        return lacksTime(waiting.element()) ? context.askTime() : CompletableFuture.completedFuture(null);
    }

    private void measured(CapacityAllowance bound, @Nullable Number size, @Nullable Throwable failure) {
        if (failure != null || size == null) {
            setback(failure == null ? new IllegalStateException("The size of the queue was not read") : failure);
            return;
        }
        bound.seen(size.longValue(), context.now());
        waiting.removeIf(PendingPut::isOver);
        if (waiting.stream().mapToLong(pending -> wanted(bound, pending)).sum() > bound.free()) {
            fullNanos = context.now();
        }
        if (waiting.isEmpty() || bound.isFor(wanted(bound, waiting.element()), context.now())) {
            crowded.reset();
            proceed();
            return;
        }
        waiting.removeIf(pending -> (!pending.waits || pending.isExpired()) && pending.done.complete(null));
        endUnsent(hasReached(State.CLOSING_WITHOUT_WAITS));
        context.later(crowded.next(), this::proceed);
    }

    private int wanted(CapacityAllowance bound, PendingPut pending) {
        return bound == capacity ? pending.size() : pending.bytes();
    }

    private List<PendingPut> nextTickets() {
        List<PendingPut> next = new ArrayList<>();
        int bytes = 0;
        int items = 0;
        long most = Math.min(MAX_ITEMS, capacity.left(context.now()));
        long largest = Math.min(MAX_BYTES, volume.left(context.now()));
        Set<String> dedupKeys = new HashSet<>();
        for (PendingPut pending : candidates()) {
            bytes += pending.bytes();
            items += pending.size();
            boolean isDuplicate = pending.dedupKey != null && !dedupKeys.add(pending.dedupKey);
            if (!next.isEmpty() && (singles > 0 || isDuplicate || items > most || bytes > largest)) {
                break;
            }
            next.add(pending);
        }
        return next;
    }

    /** {@return all that wait, or only what may still be put by an earlier transaction: so the two put the same} */
    private Collection<PendingPut> candidates() {
        List<PendingPut> again = doubted == null || singles > 0
                ? List.of()
                : doubted.tickets().stream().filter(waiting::contains).toList();
        return again.isEmpty() ? waiting : again;
    }

    private void send(List<PendingPut> tickets, int into) {
        if (tickets.isEmpty()) {
            proceed(); // they have just been withdrawn
            return;
        }
        singles = Math.max(0, singles - 1);
        PutBatch batch = new PutBatch(context, tickets, into, mark.next(), keepsReserve);
        Session session = context.client().session();
        // A move frees more than it takes, and its claim may be using the headroom.
        boolean isMove = tickets.stream().allMatch(PendingPut::deletes);
        (isMove ? async.multi(batch.ops()) : context.reserve().grow(batch.ops())).whenComplete((results, failure) -> {
            if (failure == null) {
                PutBatch.leaderMillis(results).ifPresent(batch::verifyTime);
                committed(batch, results);
            } else {
                failed(batch, session, Failures.causeOf(failure));
            }
        });
    }

    // ---- what became of it -----------------------------------------------------------------------------------------

    private void committed(PutBatch batch, List<OpResult> results) {
        retries.succeeded();
        closedBucket = -1;
        mark.counted(); // before a caller learns of it and closes the queue
        doubted = null;
        capacity.use(batch.tickets().stream().mapToInt(PendingPut::size).sum());
        volume.use(batch.tickets().stream().mapToInt(PendingPut::bytes).sum());
        for (PendingPut pending : batch.tickets()) {
            waiting.remove(pending);
            pending.done.complete(new Receipt(pending.id, false));
        }
        if (!context.layout().isFlat() && PutBatch.lastSequence(results) >= bucketSize - 1 && bucket != null) {
            int full = bucket;
            bucket = null;
            buckets.openNext(full).thenRun(this::idle);
        } else {
            idle();
        }
        if (!swept) {
            swept = true;
            mark.deleteAbandoned();
        }
    }

    private void failed(PutBatch batch, Session session, PinfoldException cause) {
        if (!(cause instanceof TransactionFailedException)) {
            // By the end of an outage, a stale entry may have been replaced by a valid one with the same version.
            batch.tickets().forEach(pending -> pending.staleEntry = DedupEntry.NONE);
        }
        if (cause instanceof OutcomeUnknownException) {
            resolve(batch, session);
            return;
        }
        notPut(batch);
        if (cause instanceof TransactionFailedException refusal) {
            refused(batch, refusal);
        } else if (Failures.mayPass(cause)) {
            setback(cause);
        } else if (batch.tickets().size() > 1) {
            singles = batch.tickets().size(); // they are too large together, or one of them is invalid
            proceed();
        } else {
            refuse(batch.tickets().get(0), cause);
        }
    }

    private void notPut(PutBatch batch) {
        mark.notCounted();
        batch.tickets().forEach(PendingPut::notPut);
    }

    private void refuse(PendingPut pending, PinfoldException cause) {
        waiting.remove(pending);
        pending.done.completeExceptionally(cause);
        proceed();
    }

    private void refused(PutBatch batch, TransactionFailedException refusal) {
        int op = refusal.failedOp();
        if (op == PutBatch.BUCKET) {
            closedBucket = refusal.code() == ErrorCode.BAD_VERSION && bucket != null ? bucket : -1;
            bucket = null; // it is closed, deleted, or has never existed
            again(refusal);
        } else if (op == PutBatch.MARK && doubted != null && ProducerMark.isCountedAlready(refusal.code())) {
            committed(doubted, List.of());
        } else if (op == PutBatch.MARK) {
            doubted = null;
            mark.leave(); // it was deleted or refused; the next transaction creates another one
            again(refusal);
        } else if (batch.owner(op).isEmpty()) {
            reserveRefused(batch, batch.ops().get(op).path(), refusal);
        } else {
            refused(batch.owner(op).orElseThrow(), batch.placeWithin(op), refusal);
        }
    }

    /** A claim has used the reserve. Items must not take its space, because nobody could claim them afterwards. */
    private void reserveRefused(PutBatch batch, String znode, TransactionFailedException refusal) {
        if (refusal.code() != ErrorCode.NO_NODE) {
            withoutReserve(PinfoldException.of(refusal.code(), znode));
            return;
        }
        context.reserve().create(znode).whenComplete((created, failure) -> {
            if (failure == null || Failures.causeOf(failure).code() == ErrorCode.NODE_EXISTS) {
                proceed();
            } else if (Failures.causeOf(failure).code() == ErrorCode.QUOTA_EXCEEDED) {
                withoutSpace(batch, Failures.causeOf(failure));
            } else {
                withoutReserve(Failures.causeOf(failure));
            }
        });
    }

    /** The quota is full to the last znode, so the server only accepts a put that frees the space it takes. */
    private void withoutSpace(PutBatch batch, PinfoldException cause) {
        PendingPut first = batch.tickets().get(0);
        if (first.deletes()) {
            first.skipsReserve = true;
            singles = Math.max(singles, 1);
            proceed();
        } else {
            refuse(first, cause);
        }
    }

    private void withoutReserve(PinfoldException cause) {
        if (cause.code() == ErrorCode.NO_AUTH) {
            keepsReserve = false;
            proceed();
        } else {
            setback(cause);
        }
    }

    /** The directories may be missing, or another producer was faster, which is rare and temporary. */
    private void again(TransactionFailedException refusal) {
        ErrorCode code = refusal.code();
        if (code == ErrorCode.BAD_VERSION || code == ErrorCode.NODE_EXISTS) {
            retries.retrySoon(this::proceed);
        } else {
            setback(PinfoldException.of(code, refusal.path().orElse(null)));
        }
    }

    /** The server refused an operation of one put. */
    private void refused(PendingPut pending, int place, TransactionFailedException refusal) {
        String path = refusal.path().orElse(null);
        if (place < pending.along.size()) {
            int first = refusal.failedOp() - place;
            String consequence = "Nothing was put into " + context.layout().root();
            refuse(pending, RefusedOp.of(refusal, first, pending.along.size(), consequence));
        } else if (place == pending.along.size() && pending.dedupKey != null && CONFLICTS.contains(refusal.code())) {
            DedupEntry.read(context, pending.dedupKey).whenComplete((entry, failure) -> {
                PinfoldException cause = failure == null ? null : Failures.causeOf(failure);
                if (cause == null) {
                    deduplicate(pending, entry, refusal);
                } else if (Failures.mayPass(cause)) {
                    setback(cause);
                } else {
                    refuse(pending, cause);
                }
            });
        } else {
            refuse(pending, PinfoldException.of(refusal.code(), path));
        }
    }

    private void deduplicate(PendingPut pending, DedupEntry entry, TransactionFailedException refusal) {
        pending.staleEntry = entry.version();
        if (entry.itemId() != null) {
            waiting.remove(pending);
            pending.done.complete(new Receipt(entry.itemId(), true));
            proceed();
        } else {
            again(refusal); // its item was deleted by hand or has just left the queue, or the directory is missing
        }
    }

    /** The reply was lost. */
    private void resolve(PutBatch batch, Session session) {
        mark.outcome().whenComplete((outcome, failure) -> {
            ProducerMark.Fate fate = failure == null ? outcome.fate() : ProducerMark.Fate.UNKNOWN;
            if (failure != null && Failures.mayPass(Failures.causeOf(failure))) {
                retries.retrySoon(() -> resolve(batch, session));
            } else if (fate == ProducerMark.Fate.UNKNOWN) {
                unknown(batch);
            } else if (fate == ProducerMark.Fate.COUNTED) {
                batch.verifyTime(outcome.leaderMillis());
                committed(batch, List.of());
            } else if (fate == ProducerMark.Fate.BLOCKED) {
                mark.counted();
                doubted = null;
                batch.tickets().forEach(PendingPut::notPut);
                proceed();
            } else if (session.state() == SessionState.EXPIRED
                    || session.id() != context.client().session().id()) {
                block(batch, session);
            } else {
                notPut(batch);
                doubted = batch;
                proceed();
            }
        });
    }

    /** Until the transaction can no longer take effect, no caller may be told that its items were not put. */
    private void block(PutBatch batch, Session session) {
        Op block = mark.block();
        if (keepsReserve && block instanceof Op.Create) {
            // The new znode stays, so it must not take the space of the reserve. The server keeps the order.
            context.reserve().createAll();
        }
        CompletableFuture<Void> sent = (block instanceof Op.Create
                        ? context.reserve().grow(List.of(block))
                        : async.multi(List.of(block)))
                .thenApply(results -> null);
        Failures.onRefusal(sent, ErrorCode.NO_NODE, context::layOut).whenComplete((nothing, failure) -> {
            PinfoldException cause = failure == null ? null : Failures.causeOf(failure);
            if (cause == null || Failures.mayPass(cause) || ProducerMark.isCountedAlready(cause.code())) {
                retries.retrySoon(() -> resolve(batch, session));
            } else {
                unknown(batch);
            }
        });
    }

    private void unknown(PutBatch batch) {
        for (PendingPut pending : batch.tickets()) {
            waiting.remove(pending);
            pending.done.completeExceptionally(new OutcomeUnknownException(
                    context.layout().root(),
                    "Item " + pending.id + " may or may not be in "
                            + context.layout().root()
                            + ": the reply was lost, and the producer's znode " + mark.path()
                            + " could not be read or written, or was deleted"));
        }
        idle();
    }

    /** Nothing was changed. */
    private void setback(Throwable failure) {
        PinfoldException cause = Failures.causeOf(failure);
        if (cause instanceof NoNodeException) {
            context.layOut().whenComplete((nothing, refusal) -> {
                if (refusal == null) {
                    retries.retrySoon(this::proceed);
                } else {
                    setback(Failures.causeOf(refusal));
                }
            });
        } else if (Failures.mayPass(cause)) {
            retries.retrySoon(this::proceed);
        } else {
            waiting.forEach(pending -> pending.done.completeExceptionally(cause));
            waiting.clear();
            idle();
        }
    }
}
