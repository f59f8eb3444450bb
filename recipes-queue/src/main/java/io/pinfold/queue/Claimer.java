package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.Session;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.queue.Waiters.Kind;
import io.pinfold.queue.Waiters.Waiter;
import io.pinfold.queue.format.Item;
import io.pinfold.queue.source.ClaimableItems;
import io.pinfold.queue.source.ItemSource;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the attempts of a {@link ClaimDispatcher}, and hands their claims to its waiters. A single item gets a {@link ClaimAttempt}, and
 * several get a {@link BatchAttempt}. An item that was delivered too often, or cannot be decoded, goes to the dead letters instead.
 * Confined to the queue's executor.
 */
final class Claimer<T> {
    /** The dispatcher. */
    interface Listener extends Claim.Listener {
        /** Another attempt may be due. */
        void changed();

        /** The servers have accepted a claim. */
        void claimBegan(Claim claim);

        /** {@return the number of waiters that may still get an item} The caller has registered its requests with the client. */
        int admittedWaiters();

        boolean isConnected();

        /** A request has failed for a transient reason. */
        void pause();

        /** A request has failed, for any reason. */
        void setback(PinfoldException cause);
    }

    private final QueueContext context;
    private final QueueOptions<T> options;
    private final DeadLetterQueue<T> deadLetters;
    private final ClaimableItems claimable;
    private final ItemSource source;
    private final Waiters<T> waiters;
    private final Listener listener;
    private final ActiveWork activeWork;
    private final byte[] consumer;
    private final BatchLimit limit;
    private final RepeatedItems repeated;

    private int attempts;
    /** The batch whose items are being read. Further reads wait, because this one may show that a rival has the next items. */
    private @Nullable Batch reading;

    Claimer(
            QueueContext context,
            QueueOptions<T> options,
            DeadLetterQueue<T> deadLetters,
            ClaimableItems claimable,
            ItemSource source,
            Waiters<T> waiters,
            Listener listener) {
        this.context = context;
        this.options = options;
        this.deadLetters = deadLetters;
        this.claimable = claimable;
        this.source = source;
        this.waiters = waiters;
        this.listener = listener;
        this.activeWork = LeaseRunner.activeWork(context.runtime());
        this.consumer = options.consumer().getBytes(StandardCharsets.UTF_8);
        this.limit = new BatchLimit(source.batchSize());
        this.repeated = new RepeatedItems(options::allowsDelivery);
    }

    /** {@return the number of attempts in flight} */
    int attempts() {
        return attempts;
    }

    RepeatedItems repeatedItems() {
        return repeated;
    }

    /** {@return whether an attempt was started} If not, the listener hears of a change later. */
    boolean startAttempt(boolean mayStandBy) {
        int size = Math.clamp(context.markers().room(), 1, limit.next());
        if (reading != null || (size > 1 && attempts > 0 && claimable.freeCount() < size)) {
            return false; // more items gather until the attempt in flight has ended
        }
        List<Item> items = source.nextBatch(mayStandBy, size);
        if (items.size() == 1) {
            new Single().start(items.getFirst());
        } else if (items.size() > 1) {
            new Batch().start(items);
        }
        return !items.isEmpty();
    }

    /** {@return the registration of an attempt} The server counts every claim as a delivery, so a closing client waits until the item is received or returned. */
    private ActiveWork.Entry addRequests() {
        ActiveWork.Entry requests = activeWork.addRequests(context.layout().root());
        if (!listener.isConnected()) {
            requests.remove(); // closing does not wait for the end of an outage
        }
        return requests;
    }

    private Claim hold(ClaimZnodes znodes, ClaimedItem content, Runnable onCounted) {
        source.won(content.item());
        Claim claim = new Claim(context, znodes, content, listener, onCounted);
        listener.claimBegan(claim);
        activeWork.countAsWork(claim.path());
        context.markers().claimed(content.item(), znodes.token());
        return claim;
    }

    private void deliver(List<Claim> claims) {
        List<ClaimDelivery<T>> batch = new ArrayList<>(claims.size());
        for (Claim claim : claims) {
            ClaimDelivery<T> delivery = new ClaimDelivery<>(deadLetters, context, claim, options);
            Optional<Throwable> unreadable = delivery.unreadable();
            if (unreadable.isPresent() && !options.isDeadLetters()) {
                var _ = deadLetters.moveToDeadLetters(claim, "The codec cannot read the item: " + unreadable.get());
                continue;
            }
            if (options.handlingTimeout() != null) {
                claim.limitWait(options.handlingTimeout());
            }
            batch.add(delivery);
        }
        Optional<Waiter<T>> waiter = batch.isEmpty() ? Optional.empty() : waiters.poll();
        if (waiter.isEmpty()) {
            batch.forEach(ClaimDelivery::returnUnseen);
            return;
        }
        if (waiter.get().kind() == Kind.BACKGROUND) {
            batch.forEach(ClaimDelivery::queue);
        }
        waiter.get().turn().grant(batch);
    }

    private final class Batch implements BatchAttempt.Outcome {
        /** Null while the items are only being read. */
        private ActiveWork.@Nullable Entry requests;

        void start(List<Item> items) {
            attempts++;
            reading = this;
            new BatchAttempt(context, source, limit, repeated, consumer, this).start(items);
        }

        @Override
        public boolean isStillWanted() {
            reading = null;
            listener.changed();
            context.reserve().complete();
            requests = addRequests();
            return attempts <= listener.admittedWaiters();
        }

        @Override
        public void claimed(List<BatchAttempt.Member> members, Session session, long token) {
            attempts--;
            limit.won();
            AtomicInteger uncounted = new AtomicInteger(members.size());
            Runnable onCounted = () -> {
                if (uncounted.decrementAndGet() == 0) {
                    removeRequests();
                }
            };
            List<Claim> claims = new ArrayList<>(members.size());
            for (BatchAttempt.Member member : members) {
                claims.add(hold(
                        new ClaimZnodes(session, member.claim(), member.marker(), token), member.content(), onCounted));
            }
            deliver(claims);
            listener.changed();
        }

        @Override
        public void unclear(List<BatchAttempt.Member> members) {
            members.forEach(member -> new Single().resolve(member));
            failed(null);
        }

        @Override
        public void failed(@Nullable PinfoldException outage) {
            reading = equals(reading) ? null : reading;
            attempts--;
            removeRequests();
            if (outage == null) {
                listener.changed();
            } else {
                listener.setback(outage);
            }
        }

        private void removeRequests() {
            if (requests != null) {
                requests.remove();
            }
        }
    }

    private final class Single implements ClaimAttempt.Outcome {
        private final ActiveWork.Entry requests = addRequests();
        private boolean isFromBatch;

        void start(Item item) {
            attempts++;
            context.markers().begin(context.layout().marker(item));
            if (attempts > listener.admittedWaiters()) {
                abandon(item);
                return;
            }
            context.reserve().complete();
            String claim = context.layout().claim(item, context.runtime().newGuid());
            new ClaimAttempt(context, item, claim, consumer, this).start();
        }

        /** Finds out whether the transaction of a batch has claimed this item. */
        void resolve(BatchAttempt.Member member) {
            attempts++;
            isFromBatch = true;
            new ClaimAttempt(context, member.content().item(), member.claim(), consumer, this).readClaim();
        }

        @Override
        public void claimed(ClaimZnodes znodes, ClaimedItem content, @Nullable String problem) {
            attempts--;
            if (!isFromBatch) {
                limit.won();
            }
            Claim claim = hold(znodes, content, requests::remove);
            if (problem != null
                    && !options.isDeadLetters()) { // dead letters that cannot be decoded stay where they are
                var _ = deadLetters.moveToDeadLetters(claim, problem);
            } else if (problem == null && !options.allowsDelivery(content.deliveries())) {
                var _ = deadLetters.moveExhausted(claim, null);
            } else {
                deliver(List.of(claim));
            }
            listener.changed();
        }

        @Override
        public void claimedByOther(Item item, long rival) {
            if (source.expectsConflict(item)) {
                end(item);
                source.lost(item, rival);
                listener.changed();
            } else {
                undecided(item);
            }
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
                            source.notFound(item);
                        }
                    });
            var _ = CompletableFuture.allOf(marker, found).whenComplete((both, failure) -> {
                abandon(item);
                if (failure == null) {
                    listener.changed();
                } else {
                    listener.pause();
                }
            });
        }

        @Override
        public void failed(Item item, PinfoldException cause) {
            abandon(item);
            if (cause.code() == ErrorCode.NO_NODE) { // the item was created by a program that does not allow claims
                var _ = new QueueSetup(context).layOut().whenComplete((nothing, failure) -> listener.pause());
            } else {
                listener.setback(cause);
            }
        }

        private void abandon(Item item) {
            end(item);
            source.abandoned(item);
        }

        private void end(Item item) {
            attempts--;
            context.markers().end(context.layout().marker(item));
            requests.remove();
        }
    }
}
