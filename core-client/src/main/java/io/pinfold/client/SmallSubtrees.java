package io.pinfold.client;

import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads sibling subtrees side by side, so that {@link RecursiveDelete} can delete many small ones in one transaction. A subtree that
 * cannot be read counts as large, so its deletion meets and reports the cause. Stateless.
 */
final class SmallSubtrees {
    private static final int MAX_ZNODES = 100;
    private static final int MAX_LEVELS = 8;
    private static final int MAX_PATH_CHARS = 20_000;
    private static final int MAX_IN_FLIGHT = 1_000;
    private static final int MAX_BATCH_ZNODES = 1_000;
    private static final int MAX_BATCH_CHARS = 100_000;

    /**
     * Adjacent subtrees.
     *
     * @param znodes all of their znodes, with children and later subtrees first; empty for a large subtree
     */
    record Batch(List<String> tops, List<String> znodes) {}

    /** A znode whose children are not known yet. */
    private record Unread(String path, int level, Subtree subtree) {}

    private static final class Subtree {
        private final String top;
        /** Each znode comes before its parent. */
        private final Deque<String> znodes = new ArrayDeque<>();

        private int chars;
        private boolean isSmall = true;

        Subtree(String top) {
            this.top = top;
        }

        void add(String path, int level, Deque<Unread> unread) {
            chars += path.length();
            isSmall &= znodes.size() < MAX_ZNODES && level < MAX_LEVELS && chars <= MAX_PATH_CHARS;
            if (isSmall) {
                znodes.push(path);
                unread.add(new Unread(path, level, this));
            }
        }
    }

    private SmallSubtrees() {}

    /** {@return the subtrees in batches, in the given order} */
    static List<Batch> read(AsyncClient calls, List<String> tops) {
        List<Subtree> subtrees = tops.stream().map(Subtree::new).toList();
        Deque<Unread> unread = new ArrayDeque<>();
        subtrees.forEach(subtree -> subtree.add(subtree.top, 0, unread));
        while (!unread.isEmpty()) {
            List<Unread> parents = new ArrayList<>();
            List<CompletableFuture<Optional<List<String>>>> reads = new ArrayList<>();
            while (!unread.isEmpty() && reads.size() < MAX_IN_FLIGHT) {
                Unread next = unread.remove();
                if (next.subtree().isSmall) {
                    parents.add(next);
                    reads.add(fewChildren(calls, next.path()));
                }
            }
            for (int i = 0; i < parents.size(); i++) {
                Unread parent = parents.get(i);
                Optional<List<String>> names = BlockingCalls.result(reads.get(i), parent.path(), false);
                parent.subtree().isSmall &= names.isPresent();
                for (String name : names.orElse(List.of())) {
                    parent.subtree().add(ZnodePath.child(parent.path(), name), parent.level() + 1, unread);
                }
            }
        }
        return inBatches(subtrees);
    }

    /** {@return a future of the names, which is empty if they are many or cannot be read} */
    private static CompletableFuture<Optional<List<String>>> fewChildren(AsyncClient calls, String path) {
        return Blocking.begin(path, () -> calls.exists(path, null))
                .thenCompose(stat -> {
                    int count = stat.map(Stat::numChildren).orElse(MAX_ZNODES);
                    if (count > 0 && count < MAX_ZNODES) {
                        return calls.children(path, null).thenApply(children -> Optional.of(children.names()));
                    }
                    return CompletableFuture.completedFuture(
                            count == 0 ? Optional.of(List.<String>of()) : Optional.<List<String>>empty());
                })
                .exceptionally(failure -> Optional.empty());
    }

    private static List<Batch> inBatches(List<Subtree> subtrees) {
        List<Batch> batches = new ArrayList<>();
        Batch open = null;
        int chars = 0;
        for (Subtree subtree : subtrees) {
            if (!subtree.isSmall) {
                batches.add(new Batch(List.of(subtree.top), List.of()));
                open = null;
                continue;
            }
            if (open == null
                    || open.znodes().size() + subtree.znodes.size() > MAX_BATCH_ZNODES
                    || chars + subtree.chars > MAX_BATCH_CHARS) {
                open = new Batch(new ArrayList<>(), new ArrayList<>());
                batches.add(open);
                chars = 0;
            }
            open.tops().add(subtree.top);
            open.znodes().addAll(0, subtree.znodes);
            chars += subtree.chars;
        }
        return batches;
    }
}
