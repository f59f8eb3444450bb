package io.pinfold.console.monitor;

import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.console.diagnosis.RecipeLayout.Marker;
import io.pinfold.queue.format.QueueNames;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads one {@link Recipe}, a znode per step. Its memory is limited, whatever the number of waiters or items. */
public final class RecipeScan implements Scan {
    /** The holders and waiters of one recipe, added in the order of their creation. */
    private static final class Contenders {
        final List<ContenderInfo> holding = new ArrayList<>();
        int holders;
        int waiters;
        boolean isExclusive;
        long waitingSinceMillis;
        long waiterToken;

        @Nullable
        ContenderInfo waitingHolder;

        void add(Znode node, Marker marker) {
            if (waiters == 0 && (holders == 0 || marker.isShared() && !isExclusive)) {
                isExclusive = !marker.isShared();
                addHolder(node);
            } else {
                addWaiter(node);
            }
        }

        void addHolder(Znode node) {
            if (holders++ < Recipe.MAX_HOLDERS) {
                holding.add(ContenderInfo.of(node));
            }
        }

        void addWaiter(Znode node) {
            if (waiters++ == 0) {
                waitingSinceMillis = node.stat().ctime();
                waiterToken = node.czxid();
            }
            if (waitingHolder == null
                    && holding.stream().anyMatch(holder -> holder.sessionId() == node.ephemeralOwner())) {
                ContenderInfo waiter = ContenderInfo.of(node);
                waitingHolder = holding.stream().anyMatch(waiter::hasOwnerOf) ? waiter : null;
            }
        }
    }

    /**
     * A directory that remains to be read.
     *
     * @param hasBuckets whether the znodes of interest are in its buckets
     */
    private record Directory(TreeCursor cursor, boolean hasBuckets, Consumer<Znode> reader) {}

    private final String path;
    private final long nowMillis;
    private final Deque<Directory> directories = new ArrayDeque<>();
    private final Map<RecipeKind, Contenders> byKind = new EnumMap<>(RecipeKind.class);
    private @Nullable QueueTally queue;
    /** The number of the bucket whose items are being read. */
    private int bucket;

    private int size = 1;
    private String persistentPlace = "";
    private @Nullable Znode top;
    private @Nullable Recipe result;

    /**
     * Prepares to read the recipe at a path. On the node loop.
     *
     * @param before the recipe that was there before: a free lock has no children that identify it
     * @param nowMillis the time by the leader's clock
     */
    public RecipeScan(EngineView view, String path, @Nullable Recipe before, long nowMillis) {
        this.path = path;
        this.nowMillis = nowMillis;
        ServerTree tree = new ServerTree(view);
        Znode node = view.znode(path);
        if (node == null
                || node.ephemeralOwner() != 0
                || !RecipeLayout.recipeOf(tree, path).equals(path)
                || RecipeLayout.isDeadLetters(tree, path)) {
            return;
        }
        top = node;
        if (RecipeLayout.isQueue(tree, path)) {
            planQueue(view);
        } else if (RecipeLayout.isSemaphore(tree, path)) {
            size = RecipeLayout.size(tree.data(path));
            Contenders all = contenders(RecipeKind.SEMAPHORE);
            plan(
                    view,
                    ZnodePath.child(path, RecipeLayout.LEASES),
                    false,
                    child -> ifMarked(child, Marker.PERMIT, all::addHolder));
            plan(
                    view,
                    ZnodePath.child(path, RecipeLayout.LOCKS),
                    false,
                    child -> ifMarked(child, Marker.LOCK, all::addWaiter));
        } else if (node.childCount() > 0) {
            directories.add(new Directory(new TreeCursor(node), false, this::addContender));
        } else if (before != null && before.queue() == null && before.job() == null) {
            size = before.size();
            contenders(before.kind());
        }
    }

    private void planQueue(EngineView view) {
        size = 0;
        Contenders consumers = contenders(RecipeKind.QUEUE);
        boolean isPaused = view.znode(QueueNames.pause(path)) != null;
        QueueTally tally = new QueueTally(isPaused, nowMillis);
        queue = tally;
        plan(view, QueueNames.claims(path), false, claim -> {
            if (claim.ephemeralOwner() != 0) {
                consumers.addHolder(claim);
            }
        });
        planItems(view, tally);
        plan(view, QueueNames.items(QueueNames.deadLetters(path)), false, tally::addDeadLetters);
    }

    private void planItems(EngineView view, QueueTally tally) {
        plan(view, QueueNames.items(path), true, item -> tally.addItem(bucket, item));
    }

    private void plan(EngineView view, String directory, boolean hasBuckets, Consumer<Znode> reader) {
        directories.add(new Directory(new TreeCursor(view.znode(directory)), hasBuckets, reader));
    }

    private Contenders contenders(RecipeKind kind) {
        return byKind.computeIfAbsent(kind, any -> new Contenders());
    }

    private void addContender(Znode child) {
        Marker marker = Marker.of(TreeCursor.nameOf(child));
        if (marker != null && marker != Marker.PERMIT) {
            Contenders all = contenders(marker.kind());
            if (hasSession(child)) {
                all.add(child, marker);
            }
        }
    }

    private void ifMarked(Znode child, Marker marker, Consumer<Znode> action) {
        if (Marker.of(TreeCursor.nameOf(child)) == marker && hasSession(child)) {
            action.accept(child);
        }
    }

    /** The recipes ignore a persistent znode that is only named like a lock node. */
    private boolean hasSession(Znode child) {
        if (child.ephemeralOwner() == 0 && persistentPlace.isEmpty()) {
            persistentPlace = child.path();
        }
        return child.ephemeralOwner() != 0;
    }

    @Override
    public boolean step(EngineView view) {
        Directory directory = directories.peek();
        if (directory == null && queue != null && queue.beginNextPass()) {
            planItems(view, queue);
            return true;
        }
        if (directory == null) {
            result = top == null ? null : finish(view, top);
            return false;
        }
        Znode node = directory.cursor.next();
        if (node == null) {
            directories.remove();
        } else if (!directory.hasBuckets || directory.cursor.depth() > 1) {
            directory.reader.accept(node);
        } else {
            QueueNames.bucketNumber(TreeCursor.nameOf(node)).ifPresent(number -> {
                bucket = number;
                directory.cursor.enter(Integer.MAX_VALUE);
            });
        }
        return true;
    }

    /** Of recipes that share a path by mistake, the result is the one in which waiters have been blocked longest. */
    private @Nullable Recipe finish(EngineView view, Znode node) {
        RecipeKind kind = byKind.keySet().stream()
                .min(Comparator.comparingLong(each -> each.isBlocking() && contenders(each).waiters > 0
                        ? contenders(each).waiterToken
                        : Long.MAX_VALUE))
                .orElse(RecipeKind.JOB);
        JobState job = kind == RecipeKind.JOB ? JobState.of(view, node) : null;
        if (kind == RecipeKind.JOB && job == null) {
            return null;
        }
        Contenders all = contenders(kind);
        return new Recipe(
                path,
                node.stat(),
                Visibility.of(node),
                kind,
                size,
                all.holders,
                all.waiters,
                List.copyOf(all.holding),
                all.waitingSinceMillis,
                all.waiterToken,
                kind.isBlocking() ? all.waitingHolder : null,
                persistentPlace,
                queue == null ? null : queue.counts(),
                job);
    }

    /** {@return the recipe, after the last step; null if there is none at the path} */
    public @Nullable Recipe result() {
        return result;
    }
}
