package io.pinfold.console.monitor;

import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How full a work queue is. Immutable.
 *
 * @param items how many items there are, those that are worked on among them
 * @param claimed how many of them somebody works on
 * @param delayed how many of them are not due yet
 * @param dead how many were given up
 * @param oldestMillis when the oldest item was put, by the clock of the leader; 0 without items
 * @param dueSinceMillis since when the first item without a claim has been due; 0 if none is
 * @param isPaused whether consumers take no items
 */
public record QueueCounts(
        int items, int claimed, int delayed, int dead, long oldestMillis, long dueSinceMillis, boolean isPaused) {
    public static final String PAUSED = "paused";
    private static final int HEX = 16;

    /** Counts on the node loop. */
    static QueueCounts of(EngineView view, String queue, long nowMillis) {
        QueueCounts counts = ofClaims(view, queue);
        for (Znode bucket : childZnodes(view.znode(queue + "/items"))) {
            for (Znode item : childZnodes(bucket)) {
                counts = counts.withItem(item, nowMillis);
            }
        }
        for (Znode bucket : childZnodes(view.znode(queue + "/dead/items"))) {
            counts = counts.withDead(bucket.childCount());
        }
        return counts;
    }

    private static List<Znode> childZnodes(@Nullable Znode node) {
        return node == null ? List.of() : node.oldestChildren(Integer.MAX_VALUE);
    }

    /** {@return the claims of a queue, to which its items and dead letters are to be added} */
    static QueueCounts ofClaims(EngineView view, String queue) {
        Znode claims = view.znode(queue + "/claims");
        boolean isPaused = view.znode(queue + "/claims/" + PAUSED) != null;
        int claimed = claims == null ? 0 : claims.childCount() - (isPaused ? 1 : 0);
        return new QueueCounts(0, claimed, 0, 0, 0, 0, isPaused);
    }

    /** {@return the same with the next item} */
    QueueCounts withItem(Znode item, long nowMillis) {
        long due = dueMillis(item.name());
        boolean isDue = due <= nowMillis;
        boolean isWaiting = isDue && item.childCount() == 0; // a claimed item has a child
        long dueSince =
                dueSinceMillis == 0 && isWaiting ? Math.max(due, item.stat().ctime()) : dueSinceMillis;
        long oldest = oldestMillis == 0 ? item.stat().ctime() : oldestMillis;
        return new QueueCounts(items + 1, claimed, delayed + (isDue ? 0 : 1), dead, oldest, dueSince, isPaused);
    }

    QueueCounts withDead(int more) {
        return new QueueCounts(items, claimed, delayed, dead + more, oldestMillis, dueSinceMillis, isPaused);
    }

    public static List<String> children(EngineView view, String path) {
        Znode node = view.znode(path);
        List<String> names = new ArrayList<>();
        if (node != null) {
            node.forEachChild(names::add);
        }
        return names;
    }

    /** An item is called PRIORITY.DUE.KEY.ID.SEQUENCE. */
    public static long dueMillis(String name) {
        int from = name.indexOf('.') + 1;
        int to = name.indexOf('.', from);
        long due = 0;
        for (int i = from; i < to; i++) {
            int digit = Character.digit(name.charAt(i), HEX);
            if (digit < 0) {
                return 0;
            }
            due = due * HEX + digit;
        }
        return due;
    }
}
