package io.pinfold.console;

import io.pinfold.console.activity.Action;
import io.pinfold.console.monitor.TreeCursor;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import io.pinfold.server.engine.stats.RecentChanges.Changes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The latest changes of the tree, and the gaps between them. Confined to the console's thread. */
final class KeptChanges {
    /** This is also the number of changes after which the member records no new values until the console asks again. */
    static final int MAX_CHANGES = 1_000;

    /** A thousand longer paths could fill the heap. */
    private static final int MAX_PATH_LENGTH = 2 * TreeCursor.MAX_PATH_BYTES;

    private static final String VALUES_MISSING =
            "changes of values may be missing, because there were too many to record";
    private static final String PATHS_MISSING =
            "changes are missing whose paths have more than " + MAX_PATH_LENGTH + " characters";

    /** A row of the list. */
    sealed interface Entry {
        /** {@return the end of the time that the entry describes} */
        long toMillis();
    }

    record Recorded(Action action) implements Entry {
        @Override
        public long toMillis() {
            return action.timeMillis();
        }
    }

    /** A time in which changes may be missing. It is newer than every action of that time, so none of them is shown without it. */
    record Gap(long fromMillis, long toMillis, String reason) implements Entry {}

    /**
     * The kept changes at one moment. Immutable.
     *
     * @param entries the latest first
     * @param sinceMillis when the list begins, by the clock of the leader or of this member
     */
    record Snapshot(List<Entry> entries, long sinceMillis) {}

    /** The oldest is the first. */
    private final Deque<Entry> entries = new ArrayDeque<>();

    private int changes;
    private long sinceMillis;

    /** {@return whether the member may have left out changes of values while it recorded these changes} */
    static boolean mayLackValues(List<Change> taken) {
        return taken.size() >= MAX_CHANGES;
    }

    Snapshot snapshot() {
        return new Snapshot(List.copyOf(entries.reversed()), sinceMillis);
    }

    /**
     * Adds what the member has recorded.
     *
     * @param actions what the last {@link #MAX_CHANGES} of the changes mean, the oldest first
     */
    void add(Changes taken, List<Action> actions, long nowMillis) {
        List<Change> news = taken.changes();
        if (!taken.isComplete()) {
            restartAt(nowMillis); // an ACL may have changed unnoticed
        } else if (news.size() > MAX_CHANGES) {
            restartAt(news.get(news.size() - MAX_CHANGES - 1).timeMillis());
        }
        actions.forEach(this::add);
        if (mayLackValues(news)) {
            entries.add(new Gap(news.get(MAX_CHANGES - 1).timeMillis(), nowMillis, VALUES_MISSING));
        }
        while (changes > MAX_CHANGES || entries.size() > 2 * MAX_CHANGES) {
            removeOldest();
        }
    }

    private void restartAt(long millis) {
        entries.clear();
        changes = 0;
        sinceMillis = millis;
    }

    private void add(Action action) {
        if (action.changes().stream().allMatch(change -> change.path().length() <= MAX_PATH_LENGTH)) {
            entries.add(new Recorded(action));
            changes += action.changes().size();
            return;
        }
        long from = action.timeMillis();
        if (entries.peekLast() instanceof Gap last && last.reason.equals(PATHS_MISSING)) {
            entries.removeLast();
            from = last.fromMillis;
        }
        entries.add(new Gap(from, action.timeMillis(), PATHS_MISSING));
    }

    private void removeOldest() {
        Entry oldest = entries.remove();
        sinceMillis = oldest.toMillis();
        if (oldest instanceof Recorded(Action action)) {
            changes -= action.changes().size();
        }
    }
}
