package io.pinfold.queue;

import io.pinfold.ClientClosedException;
import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.SessionState;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Failures;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.internal.Backoff;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Claims items for waiting callers, with at most one concurrent attempt for each caller. Items that were delivered too
 * often go to the dead letters instead.
 *
 * <p>Several consumers see the same items and would all try to claim the first one. After a lost race, a consumer skips
 * a random number of items in its next attempt; each success halves the range of that number. So a single consumer
 * keeps the exact order. Under heavy load, a {@link BacklogPoller} chooses the items instead.
 *
 * <p>On the server a claim consists of two ephemeral znodes: the marker, which only one claim can have, and a znode below
 * the item with a unique name.
 *
 * <p>Confined to the queue's executor.
 */
final class ClaimDispatcher<T> implements QueueWatcher.Listener, ClaimAttempt.Outcome {
    private static final int WIDEST_SPREAD = 64;
    private static final Duration LONGEST_NAP = Duration.ofSeconds(30);

    private final QueueContext context;
    private final ClaimableItems claimable;
    private final QueueWatcher watcher;
    private final BacklogPoller poller;

    private final byte[] consumer;
    private final QueueOptions<T> options;
    private final DeadLetterQueue<T> deadLetters;
    private final Waiters<T> waiters = new Waiters<>();
    private final HeldClaims heldClaims = new HeldClaims();
    private final Backoff backoff = QueueContext.newBackoff();

    private final BackgroundWork work;
    /** Why the servers refused the last attempt; any thread reads it. */
    private volatile @Nullable PinfoldException refusal;
    /** Whether only background work waits, which pauses after a refusal. */
    private boolean isRefused;

    private int attempts;
    private int spread = 1;
    private boolean pausing;
    private boolean askingTime;
    private boolean askingForItems;
    private boolean closed;
    private ClientRuntime.Cancellable alarm = () -> {};

    ClaimDispatcher(QueueContext context, QueueOptions<T> options, DeadLetterQueue<T> deadLetters) {
        this.context = context;
        this.claimable = new ClaimableItems(context.layout()::parse);
        this.watcher = new QueueWatcher(context, claimable, heldClaims, this);
        this.poller = new BacklogPoller(context, claimable, heldClaims, watcher, this::pump);
        this.work = new BackgroundWork(context.client(), context.layout().root(), context::step);
        this.options = options;
        this.consumer = options.consumer().getBytes(StandardCharsets.UTF_8);
        this.deadLetters = deadLetters;
    }

    // ---- for callers, in any thread --------------------------------------------------------------------------------

    /** {@return why the servers refuse to let this process have items at present; empty if they do not} */
    Optional<PinfoldException> refusal() {
        return Optional.ofNullable(refusal);
    }

    boolean isPolling() {
        return poller.isActive();
    }

    boolean isConnected() {
        return context.client().session().state() == SessionState.CONNECTED;
    }

    /** {@return a wait for an item; its kind determines what else ends it} */
    PendingAcquire<ClaimDelivery<T>> begin(Waiters.Kind kind) {
        PendingAcquire<ClaimDelivery<T>> turn = new PendingAcquire<>(
                context.client(), context.layout().root(), ClaimDelivery::returnUnseen, () -> context.step(this::pump));
        context.step(() -> enter(turn, kind));
        return turn;
    }

    // ---- who waits for what ----------------------------------------------------------------------------------------

    private void enter(PendingAcquire<ClaimDelivery<T>> turn, Waiters.Kind kind) {
        if (closed) {
            turn.fail(closed());
            return;
        }
        waiters.add(turn, kind);
        if (kind != Waiters.Kind.BACKGROUND) {
            isRefused = false; // the caller wants an answer now
        } else if (isRefused) {
            return;
        }
        watcher.start();
        pump();
    }

    void close() {
        closed = true;
        work.close();
        poller.close();
        watcher.suspend();
        waiters.failAll(closed());
    }

    private ClientClosedException closed() {
        String root = context.layout().root();
        return new ClientClosedException(root, "Cannot take from " + root + ": this WorkQueue object was closed");
    }

    private void pump() {
        boolean knowsTime = context.clock().isFresh(context.now());
        if (knowsTime) {
            claimable.timeIs(context.clock().atLeast(context.now()));
        }
        int waiting = waiters.count();
        while ((watcher.isCurrent() || poller.isActive()) && !closed && !pausing && !isRefused && attempts < waiting) {
            Optional<Item> item = poller.isActive() ? poller.next() : claimable.begin(context.random(spread));
            if (item.isEmpty()) {
                break;
            }
            attempts++;
            context.markers().begin(context.layout().marker(item.get()));
            context.reserve().complete();
            new ClaimAttempt(context, item.get(), context.runtime().newGuid(), consumer, this).start();
        }
        if (waiting == 0) {
            accepted(); // nobody is refused any more
        } else if (hasNothing()) {
            accepted();
            waiters.nothingListed();
            askForItems();
        }
        setAlarm(waiting);
    }

    /** {@return whether no item is available, as far as this process knows} */
    private boolean hasNothing() {
        boolean knowsAll = watcher.isCurrent()
                && (context.clock().isFresh(context.now())
                        || claimable.nextDue().isEmpty());
        return attempts == 0 && knowsAll && !claimable.hasFree() && !heldClaims.isReturning();
    }

    /** Events of earlier changes arrive before the answer, so the answer shows that there is no item. */
    private void askForItems() {
        List<PendingAcquire<ClaimDelivery<T>>> asking = waiters.unanswered();
        if (askingForItems || asking.isEmpty()) {
            return;
        }
        askingForItems = true;
        context.async().sync(context.layout().items()).whenComplete((synced, failure) -> {
            askingForItems = false;
            if (failure != null) {
                setback(Failures.causeOf(failure));
                return;
            }
            if (hasNothing()) {
                waiters.answered(asking);
            }
            pump();
        });
    }

    /** Schedules the next attempt for when the next item is due. That may be now, even if other items are free. */
    private void setAlarm(int waiting) {
        alarm.cancel();
        OptionalLong due = claimable.nextDue();
        if (due.isEmpty() || waiting == 0 || closed) {
            return;
        }
        if (!context.clock().isFresh(context.now())) {
            askTime();
        } else if (waiting > attempts) {
            Duration left = Duration.ofMillis(due.getAsLong() - context.clock().atLeast(context.now()));
            alarm = context.later(left.compareTo(LONGEST_NAP) < 0 ? left : LONGEST_NAP, this::pump);
        }
    }

    private void askTime() {
        if (askingTime) {
            return;
        }
        askingTime = true;
        context.askTime().whenComplete((nothing, failure) -> {
            askingTime = false;
            if (failure == null) {
                pump();
            } else if (Failures.mayPass(Failures.causeOf(failure)) || claimable.hasFree() || attempts > 0) {
                alarm = context.later(backoff.next(), this::pump);
            } else {
                refused(Failures.causeOf(failure)); // a client without permission does not learn the server's time
            }
        });
    }

    private void pause() {
        if (!pausing) {
            pausing = true;
            context.later(backoff.next(), () -> {
                pausing = false;
                pump();
            });
        }
    }

    // ---- what the watcher reports ----------------------------------------------------------------------------------

    @Override
    public void changed() {
        pump();
    }

    @Override
    public void foreignClaim() {
        poller.onForeignClaim();
    }

    @Override
    public void refused(PinfoldException cause) {
        if (BackgroundWork.isEndedBy(cause)) {
            waiters.failAll(cause);
            return;
        }
        refusal = cause;
        waiters.failCallers(cause);
        if (waiters.count() > 0) {
            isRefused = true;
            work.tryAgain(cause, () -> {
                isRefused = false;
                watcher.start();
                pump();
            });
        }
    }

    private void accepted() {
        refusal = null;
        work.succeeded();
    }

    // ---- what became of an attempt ---------------------------------------------------------------------------------

    @Override
    public void claimed(ClaimZnodes znodes, ClaimedItem content, @Nullable String problem) {
        Claim claim = registerClaim(znodes, content);
        int maxDeliveries = options.maxDeliveries();
        if (problem != null && !options.isDeadLetters()) { // dead letters that cannot be decoded stay where they are
            deadLetters.moveToDeadLetters(claim, problem);
        } else if (problem == null && maxDeliveries > 0 && content.deliveries() > maxDeliveries) {
            deadLetters.moveToDeadLetters(
                    claim, maxDeliveries + " deliveries ended without an acknowledgement, a rejection or a move");
        } else {
            open(claim);
        }
        pump();
    }

    private Claim registerClaim(ClaimZnodes znodes, ClaimedItem content) {
        backoff.reset();
        accepted();
        spread = spread > 1 ? spread / 2 : 1;
        attempts--;
        claimable.end(content.item());
        Claim claim = new Claim(context, znodes, content);
        heldClaims.add(claim);
        context.markers().claimed(znodes.token());
        claim.postponed().thenAccept(time -> context.step(() -> skip(content.item(), time)));
        claim.gone()
                .thenRun(() -> context.step(() -> {
                    context.markers().claimEnded(znodes.token());
                    context.markers().end(claim.markerPath());
                    heldClaims.remove(claim);
                    context.reserve().claimEnded(); // before another attempt, which may need it
                    isRefused = false; // the quota admits changes again
                    deleteUsedUpBuckets();
                    pump();
                }));
        return claim;
    }

    private void skip(Item item, Duration time) {
        if (claimable.skip(item)) {
            context.later(time, () -> {
                claimable.end(item);
                pump();
            });
        }
    }

    private void open(Claim claim) {
        ClaimDelivery<T> delivery = new ClaimDelivery<>(deadLetters, context, claim, options);
        Optional<Throwable> unreadable = delivery.unreadable();
        if (unreadable.isPresent() && !options.isDeadLetters()) {
            deadLetters.moveToDeadLetters(claim, "The codec cannot read the item: " + unreadable.get());
            return;
        }
        if (options.handlingTimeout() != null) {
            claim.limit(options.handlingTimeout());
        }
        waiters.give(delivery);
    }

    @Override
    public void claimedByOther(Item item) {
        spread = Math.min(spread * 2, WIDEST_SPREAD);
        if (poller.isActive()) {
            poller.onLostRace();
        } else if (!claimable.isTaken(item)) {
            undecided(item);
            return;
        }
        ended(item);
        pump();
    }

    @Override
    public void undecided(Item item) {
        // Reads both znodes. Each answer is used when it arrives, because events may arrive between the two.
        CompletableFuture<Void> marker = context.async()
                .exists(context.layout().marker(item), null)
                .thenAccept(stat -> stat.ifPresent(there -> claimable.markerAdded(item.marker())));
        CompletableFuture<Void> found = context.async()
                .exists(context.layout().item(item), null)
                .thenAccept(stat -> {
                    if (stat.isEmpty()) {
                        claimable.itemRemoved(item.bucket(), item.name());
                    }
                });
        marker.thenCombine(found, (known, too) -> known).whenComplete((both, failure) -> {
            ended(item);
            if (failure == null) {
                pump();
            } else {
                pause();
            }
        });
    }

    @Override
    public void failed(Item item, PinfoldException cause) {
        ended(item);
        if (cause.code() == ErrorCode.NO_NODE) {
            context.layOut()
                    .whenComplete((nothing, failure) ->
                            pause()); // the item was created by a program that does not allow claims
        } else {
            setback(cause);
        }
    }

    /** An attempt has ended without a claim. */
    private void ended(Item item) {
        attempts--;
        context.markers().end(context.layout().marker(item));
        claimable.end(item);
    }

    private void setback(PinfoldException cause) {
        if (Failures.mayPass(cause)) {
            pause();
        } else {
            refused(cause);
        }
    }

    private void deleteUsedUpBuckets() {
        for (int bucket : claimable.usedUp()) {
            claimable.bucketRemoved(bucket); // if the deletion fails, the next listing shows the bucket again
            context.async().delete(context.layout().bucket(bucket), -1);
        }
    }
}
