package io.pinfold.console;

import io.pinfold.console.activity.Action;
import io.pinfold.console.activity.ChangeBatch;
import io.pinfold.console.monitor.TreeCursor;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import io.pinfold.server.engine.stats.RecentChanges.Changes;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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
    private static final int MOST_CHANGES = 1_000;

    private record News(Changes changes, ChangeBatch batch, MemberState state) {
        /** On the node loop. */
        static News take(EngineView view, long nowNanos) {
            Changes changes = view.recentChanges().take();
            return new News(
                    changes, ChangeBatch.read(view, changes.changes(), MOST_CHANGES), MemberState.of(view, nowNanos));
        }
    }

    private final MemberQueries queries;
    private final ScheduledExecutorService console;
    /** Tells in nanoseconds for how long nobody has looked. */
    private final LongSupplier clock;

    private final RecipeIndex index;
    private final Set<EventStream> streams = new LinkedHashSet<>();
    private final ArrayDeque<Action> latest = new ArrayDeque<>();
    /** How many changes are behind those. */
    private int latestChanges;
    /** Since when no change is missing among the latest. */
    private long completeSinceMillis;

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

    /** {@return what the latest changes mean, the latest first} After a rest, there are none until the missed ones were taken. */
    Iterator<Action> latest() {
        return isIndexed ? latest.descendingIterator() : Collections.emptyIterator();
    }

    /** {@return since when the latest changes are all that there were, by the clock of the leader or of this member} */
    long completeSinceMillis() {
        return isIndexed ? completeSinceMillis : System.currentTimeMillis();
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
            var _ = queries.askAt(News::take).whenComplete((news, failure) -> {
                isAsking = false;
                if (failure == null) {
                    take(news.changes, news.batch);
                    tell(news.state);
                }
            });
        }
        streams.forEach(stream -> stream.update(now, isBusy));
        var _ = console.schedule(this::tick, isBusy ? BUSY_TICK_MILLIS : TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tell(MemberState state) {
        if (isOutdated != state.isOutdated()) {
            isOutdated = state.isOutdated();
            streams.forEach(EventStream::everythingChanged);
        }
        streams.forEach(stream -> stream.tell(state));
    }

    private void take(Changes changes, ChangeBatch batch) {
        List<Change> news = changes.changes();
        isBusy = news.size() > BUSY_CHANGES;
        if (!changes.isComplete()) {
            latest.clear(); // an access list may have changed unnoticed
            latestChanges = 0;
        }
        for (Action action : batch.actions()) {
            if (action.changes().stream().anyMatch(change -> change.path().length() > 2 * TreeCursor.MAX_PATH_BYTES)) {
                completeSinceMillis = action.timeMillis(); // a thousand such paths could fill the heap
                continue;
            }
            latest.add(action);
            latestChanges += action.changes().size();
        }
        while (latestChanges > MOST_CHANGES && latest.size() > 1) {
            Action oldest = latest.remove();
            latestChanges -= oldest.changes().size();
            completeSinceMillis = oldest.timeMillis();
        }
        if (!changes.isComplete() || news.size() >= MOST_CHANGES) { // then the member does not record all
            completeSinceMillis = System.currentTimeMillis();
        }
        if (changes.isComplete() && isIndexed) {
            news.forEach(index::changed);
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
    }
}
