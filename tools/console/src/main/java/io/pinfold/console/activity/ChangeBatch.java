package io.pinfold.console.activity;

import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The latest changes, with as much of the tree as it takes to tell what they mean. Made on the node loop, then used once. */
public final class ChangeBatch {
    /** Locks that cannot be read in this time on the node loop are described as plain changes of znodes. */
    private static final long MAX_NANOS = 3_000_000;

    private static final int MIN_ZNODES = 200;

    /** The changes of a transaction whose beginning is missing. */
    private final List<Change> partial;

    private final List<Change> whole;
    private final Map<LockQueue.Key, Optional<LockQueue>> locks = new HashMap<>();

    private ChangeBatch(List<Change> partial, List<Change> whole) {
        this.partial = partial;
        this.whole = whole;
    }

    /**
     * {@return the batch of some changes. On the node loop, before the tree changes again}
     *
     * @param changes the oldest first, up to the present
     * @param most how many of the latest are of interest
     */
    public static ChangeBatch read(EngineView view, List<Change> changes, int most) {
        int from = Math.max(0, changes.size() - most);
        int wholeFrom = from == 0 ? 0 : endOfTransaction(changes, from - 1);
        ChangeBatch batch =
                new ChangeBatch(changes.subList(from, wholeFrom), changes.subList(wholeFrom, changes.size()));
        long endNanos = System.nanoTime() + MAX_NANOS;
        int[] znodes = {0};
        // The clock alone would give up on a few changes if the thread happens to be paused.
        BooleanSupplier hasTime = () -> ++znodes[0] < MIN_ZNODES || System.nanoTime() - endNanos < 0;
        for (int i = batch.whole.size() - 1; i >= 0; i--) {
            Change change = batch.whole.get(i);
            Place place = change.ephemeral() != null && hasTime.getAsBoolean() ? Place.of(change) : null;
            if (place != null) {
                batch.locks.computeIfAbsent(
                        LockQueue.Key.of(place), key -> Optional.ofNullable(LockQueue.read(view, key, hasTime)));
            }
        }
        return batch;
    }

    private static int endOfTransaction(List<Change> changes, int index) {
        int end = index + 1;
        while (end < changes.size()
                && changes.get(end).zxid() == changes.get(index).zxid()) {
            end++;
        }
        return end;
    }

    /** {@return what the changes mean, the oldest first} */
    public List<Action> actions() {
        for (int i = whole.size() - 1; i >= 0; i--) {
            Place place = Place.of(whole.get(i));
            LockQueue lock = lockOf(place);
            if (place != null && lock != null) {
                lock.undo(whole.get(i), place);
            }
        }
        List<Action> actions = new ArrayList<>();
        partial.forEach(change -> actions.add(Action.of(change)));
        int from = 0;
        while (from < whole.size()) {
            int end = endOfTransaction(whole, from);
            Change first = whole.get(from);
            if (end == from + 1 && first.ephemeral() == null && QueueTransaction.queueOf(first) == null) {
                actions.add(Action.of(first)); // most changes of a busy server
            } else {
                explain(whole.subList(from, end), actions);
            }
            from = end;
        }
        return actions;
    }

    private @Nullable LockQueue lockOf(@Nullable Place place) {
        return place == null
                ? null
                : locks.getOrDefault(LockQueue.Key.of(place), Optional.empty()).orElse(null);
    }

    private void explain(List<Change> transaction, List<Action> actions) {
        Map<String, QueueTransaction> queues = new LinkedHashMap<>();
        for (Change change : transaction) {
            String queue = QueueTransaction.queueOf(change);
            if (queue != null) {
                queues.computeIfAbsent(queue, QueueTransaction::new);
            }
        }
        Map<LockQueue, Map<Change, Place>> places = new LinkedHashMap<>();
        for (Change change : transaction) {
            Place place = Place.of(change);
            LockQueue lock = lockOf(place);
            if (place != null && lock != null) {
                places.computeIfAbsent(lock, any -> new LinkedHashMap<>()).put(change, place);
            } else if (queues.values().stream().noneMatch(queue -> queue.add(change))) {
                actions.add(Action.of(change));
            }
        }
        places.forEach((lock, changes) -> actions.addAll(lock.apply(changes)));
        queues.values().forEach(queue -> actions.addAll(queue.actions()));
    }
}
