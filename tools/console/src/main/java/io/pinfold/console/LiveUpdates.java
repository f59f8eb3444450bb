package io.pinfold.console;

import io.pinfold.console.activity.ChangeBatch;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import io.pinfold.server.engine.stats.RecentChanges.Changes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Takes the latest changes of the tree some times a second, and brings the open pages up to date. Rests while nobody looks. Confined to
 * the console's thread.
 */
final class LiveUpdates {
    /** Each tick wakes two threads, which is most of what open pages cost an idle server. */
    private static final long TICK_MILLIS = 100;
    /** With more changes in a tick the server has better things to do than to tell of each at once. */
    private static final int BUSY_CHANGES = 400;

    private static final long BUSY_TICK_MILLIS = 200;
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(60);

    private record News(Changes changes, ChangeBatch batch, MemberState state) {
        /** On the node loop. */
        static News take(EngineView view, long nowNanos) {
            Changes changes = view.recentChanges().take();
            return new News(
                    changes,
                    ChangeBatch.read(view, changes.changes(), KeptChanges.MAX_CHANGES),
                    MemberState.of(view, nowNanos));
        }
    }

    private final MemberQueries queries;
    private final ScheduledExecutorService console;
    /** Tells in nanoseconds for how long nobody has looked. */
    private final LongSupplier clock;

    private final RecipeIndex index;
    private final Set<EventStream> streams = new LinkedHashSet<>();
    private final KeptChanges kept = new KeptChanges();

    private boolean isOutdated;
    private boolean isBusy;
    /** Whether changes were taken, and the index has begun with the whole tree, since the last rest. */
    private boolean isIndexed;

    private boolean isRunning;
    private boolean isAsking;
    private long lastWantedNanos;

    LiveUpdates(MemberQueries queries, ScheduledExecutorService console, LongSupplier clock) {
        this.clock = clock;
        this.queries = queries;
        this.console = console;
        this.index = new RecipeIndex(queries, this::recipesChanged);
    }

    private void recipesChanged() {
        long now = System.nanoTime();
        for (EventStream stream : streams) {
            stream.recipesChanged();
            stream.update(now, isBusy);
        }
    }

    RecipeIndex index() {
        return index;
    }

    /** {@return the latest changes} After a rest, there are none until the missed ones were taken. */
    KeptChanges.Snapshot latest() {
        return isIndexed ? kept.snapshot() : new KeptChanges.Snapshot(List.of(), System.currentTimeMillis());
    }

    /** Somebody looks. */
    void wake() {
        lastWantedNanos = clock.getAsLong();
        if (!isRunning) {
            isRunning = true;
            tick();
        }
    }

    void add(EventStream stream) {
        streams.add(stream);
        wake();
        stream.update(System.nanoTime(), false);
    }

    private void tick() {
        long now = System.nanoTime();
        streams.removeIf(EventStream::isClosed);
        if (!streams.isEmpty()) {
            lastWantedNanos = clock.getAsLong();
        } else if (clock.getAsLong() - lastWantedNanos > REST_NANOS) {
            isRunning = false;
            isIndexed = false;
            index.clear();
            return;
        }
        if (!isAsking) {
            isAsking = true;
            var _ = queries.askAt(News::take)
                    .thenCompose(news -> {
                        CompletableFuture<Void> taken = take(news.changes, news.batch);
                        tell(news.state);
                        return taken;
                    })
                    .whenCompleteAsync((_, _) -> isAsking = false, console);
        }
        streams.forEach(stream -> stream.update(now, isBusy));
        var _ = console.schedule(this::tick, isBusy ? BUSY_TICK_MILLIS : TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tell(MemberState state) {
        if (isOutdated != state.isOutdated()) {
            isOutdated = state.isOutdated();
            streams.forEach(EventStream::memberChanged);
        }
        streams.forEach(stream -> stream.tell(state));
    }

    /** {@return a future that completes when the next changes may be taken} */
    private CompletableFuture<Void> take(Changes changes, ChangeBatch batch) {
        List<Change> news = changes.changes();
        isBusy = news.size() > BUSY_CHANGES;
        kept.add(changes, batch.actions(), System.currentTimeMillis());
        boolean isFollowed = changes.isComplete() && isIndexed;
        if (isFollowed) {
            news.forEach(index::changed);
            if (KeptChanges.mayLackValues(news)) {
                index.valuesMissed();
            }
            index.step();
            streams.forEach(stream -> stream.changed(isBusy ? null : news));
        } else {
            isIndexed = true;
            index.rebuild();
            streams.forEach(EventStream::everythingChanged);
        }
        if (!news.isEmpty()) {
            long now = System.nanoTime();
            streams.forEach(stream -> stream.update(now, isBusy));
        }
        return isFollowed
                ? NewJobs.find(queries, news).thenAccept(index::refresh)
                : CompletableFuture.completedFuture(null);
    }
}
