package io.pinfold.queue;

import io.pinfold.Stat;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Session;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the {@link QueueWatcher} while several consumers work quickly through a backlog. Watches would tell every consumer about
 * every claim, and all consumers would race for the first item.
 *
 * <p>Instead, a consumer lists one bucket near the head of the queue, and claims a run of consecutive items from a random position in
 * it. The range of that position doubles after a lost race and shrinks after a complete run. Twice a second, the consumer also looks
 * for new items and checks its own claims. It returns to the watches when the backlog or the other consumers' traffic is gone, and
 * after any failure. Only the watcher can therefore report that the queue is empty.
 *
 * <p>In between, {@link ClaimableItems} is out of date. That is safe, because the server rejects the claim of an item that is claimed or
 * deleted, and because new items are always learned in the order of their arrival, which the order within a key depends on.
 *
 * <p>Confined to the queue's executor.
 */
final class BacklogPoller {
    static final Duration INTERVAL = Duration.ofMillis(500);
    /** Polling begins after this many claims of other consumers within an interval, and ends below a quarter of that. */
    private static final int MIN_FOREIGN_CLAIMS = 128;

    private static final int MIN_BACKLOG = 256;
    /** If priorities scatter the head of the queue over more buckets, listings cost more than events. */
    private static final int MAX_HEAD_BUCKETS = 8;

    private static final int RUN_LENGTH = 32;
    private static final int MAX_SPREAD = 4096;

    private final QueueContext context;
    private final ClaimableItems claimable;
    private final HeldClaims heldClaims;
    private final QueueWatcher watcher;
    private final Runnable onRefreshed;
    private final Deque<Item> run = new ArrayDeque<>();

    /** The session in which polling began; null while the watcher is in use. Any thread reads it. */
    private volatile @Nullable Session session;

    private ClientRuntime.Cancellable timer = () -> {};
    private int pendingRefreshes;
    /** A run begins among this many items at the head of the queue. */
    private int spread = MIN_BACKLOG;

    private int nextBucket;
    private long intervalStartNanos;
    private int foreignClaims;
    private int ownClaims;
    /** The child version of the claims' directory at the last poll, which counts each claim twice; null before the first poll. */
    private @Nullable Integer claimsVersion;

    BacklogPoller(
            QueueContext context,
            ClaimableItems claimable,
            HeldClaims heldClaims,
            QueueWatcher watcher,
            Runnable onRefreshed) {
        this.context = context;
        this.claimable = claimable;
        this.heldClaims = heldClaims;
        this.watcher = watcher;
        this.onRefreshed = onRefreshed;
        this.intervalStartNanos = context.now();
    }

    boolean isActive() {
        return session != null;
    }

    /** The watcher has seen a claim of another client. */
    void onForeignClaim() {
        if (context.now() - intervalStartNanos > INTERVAL.toNanos()) {
            intervalStartNanos = context.now();
            foreignClaims = 0;
        }
        boolean hasBuckets = !context.layout().isFlat(); // otherwise each listing would contain the whole queue
        if (++foreignClaims == MIN_FOREIGN_CLAIMS && hasBuckets && watcher.isCurrent() && hasBacklog(2)) {
            session = context.client().session();
            claimsVersion = null;
            nextBucket = claimable.head(1).get(0).bucket();
            watcher.suspend();
            poll();
        }
    }

    /** {@return the next item to claim, which is busy from now on; empty until the next refresh has ended} */
    Optional<Item> next() {
        while (!run.isEmpty()) {
            Item item = run.remove();
            if (claimable.begin(item)) {
                ownClaims++;
                return Optional.of(item);
            }
        }
        moveOn(spread - spread / 8);
        return Optional.empty();
    }

    /** Another consumer works on the same items. */
    void onLostRace() {
        moveOn(2 * spread);
    }

    void close() {
        session = null;
        timer.cancel();
    }

    private void moveOn(int nextSpread) {
        if (pendingRefreshes == 0) {
            spread = Math.max(2 * RUN_LENGTH, Math.min(MAX_SPREAD, nextSpread));
            refresh(CompletableFuture.completedFuture(null));
        }
    }

    private void poll() {
        timer = context.later(INTERVAL, this::poll);
        heldClaims.checkAll();
        int lastKnown = claimable.lastBucket();
        CompletableFuture<?> newItems = new Buckets(context).numbers().thenCompose(all -> {
            claimable.bucketsListed(all);
            return watcher.listItems(
                    all.stream().filter(bucket -> bucket >= lastKnown).toList());
        });
        CompletableFuture<?> traffic = context.async()
                .exists(context.layout().claims(), null)
                .thenAccept(stat -> checkTraffic(stat.map(Stat::cversion).orElse(0)));
        refresh(CompletableFuture.allOf(newItems, traffic));
    }

    private void checkTraffic(int version) {
        if (claimsVersion != null && (version - claimsVersion) / 2 - ownClaims < MIN_FOREIGN_CLAIMS / 4) {
            stop();
        }
        claimsVersion = version;
        ownClaims = 0;
    }

    /** Lists the claims and one bucket, and chooses the next run when these and the other reads have ended. */
    private void refresh(CompletableFuture<?> otherReads) {
        run.clear();
        pendingRefreshes++;
        int bucket = nextBucket;
        var unused = CompletableFuture.allOf(otherReads, watcher.listMarkers(), watcher.listItems(List.of(bucket)))
                .whenComplete((done, failure) -> {
                    pendingRefreshes--;
                    if (failure != null || session != context.client().session() || !hasBacklog(1)) {
                        stop();
                    } else if (pendingRefreshes == 0) {
                        chooseRun(bucket);
                        onRefreshed.run();
                    }
                });
    }

    /** Chooses a run in the bucket that was just listed, and the bucket for the next one. */
    private void chooseRun(int bucket) {
        List<Item> head = claimable.head(spread);
        int priority = head.get(0).priority();
        head.removeIf(item -> item.priority() != priority);
        nextBucket = head.get(context.random(head.size())).bucket();
        head.removeIf(item -> item.bucket() != bucket);
        int start = head.isEmpty() ? 0 : context.random(head.size()) / RUN_LENGTH * RUN_LENGTH;
        claimable.from(start, bucket, head).limit(RUN_LENGTH).forEach(run::add);
    }

    /** @param margin is larger for the start of polling than for its end, so that the two do not alternate */
    private boolean hasBacklog(int margin) {
        List<Item> first = claimable.head(margin * MIN_BACKLOG);
        long buckets = first.stream().mapToInt(Item::bucket).distinct().count();
        return first.size() == margin * MIN_BACKLOG && margin * buckets <= MAX_HEAD_BUCKETS;
    }

    private void stop() {
        if (isActive()) {
            close();
            watcher.resume();
        }
    }
}
