package io.pinfold.client;

import io.pinfold.BadArgumentsException;
import io.pinfold.NoNodeException;
import io.pinfold.NotEmptyException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Deletes a znode and its descendants, children first. The deletions of siblings are pipelined. Confined to one thread. */
final class RecursiveDelete {
    private static final Set<String> KEPT = Set.of(ZnodePath.ROOT, "/zookeeper");
    private static final int MOST_PENDING = 1_000;
    /** Other clients may create znodes meanwhile, and replies may be lost; but not for ever. */
    private static final int ROUNDS = 10;

    /** A znode whose children are listed and deleted first, or that is deleted now. */
    private record Step(String path, boolean isEmptied) {}

    private final AsyncClient calls;
    private final Deque<Step> steps = new ArrayDeque<>();
    private boolean mayHaveDeleted;

    /** @param calls completes its futures without the callback executor, whose thread may be the caller */
    RecursiveDelete(AsyncClient calls) {
        this.calls = calls;
    }

    void delete(String top) {
        if (KEPT.contains(ZnodePath.check(top))) {
            throw new BadArgumentsException(top, top + " cannot be deleted; specify a znode below it");
        }
        try {
            deleteInRounds(top);
        } catch (OperationTimeoutException e) {
            // That exception speaks of a single request, and says that nothing was changed.
            if (mayHaveDeleted && Thread.currentThread().isInterrupted()) {
                throw new OutcomeUnknownException(
                        top,
                        "The thread was interrupted while it deleted " + top + "; some or all of it may be deleted");
            }
            throw e;
        }
    }

    private void deleteInRounds(String top) {
        long czxid = czxid(top);
        if (czxid == 0) {
            throw new NoNodeException(top, "There is no znode " + top);
        }
        for (int round = 0; round < ROUNDS; round++) {
            deleteOnce(top);
            if (czxid(top) != czxid) {
                return; // a new znode with this path belongs to its creator
            }
        }
        throw new NotEmptyException(
                top, "Other clients keep creating znodes below " + top + ", so it is not deleted. Stop them first");
    }

    /** {@return the transaction that created the znode, or 0 if there is none} */
    private long czxid(String path) {
        BlockingCalls.call(
                () -> calls.sync(path), path, false); // a member that lags behind would show an earlier znode
        return BlockingCalls.call(() -> calls.exists(path, null), path, false)
                .map(Stat::czxid)
                .orElse(0L);
    }

    private void deleteOnce(String top) {
        steps.push(new Step(top, false));
        for (Step step = steps.poll(); step != null; step = steps.poll()) {
            if (step.isEmptied()) {
                deleteLeaves(List.of(step.path())); // the next round finds what remains
                continue;
            }
            steps.push(new Step(step.path(), true));
            List<String> children = children(step.path());
            for (int from = 0; from < children.size(); from += MOST_PENDING) {
                deleteLeaves(children.subList(from, Math.min(from + MOST_PENDING, children.size())))
                        .forEach(parent -> steps.push(new Step(parent, false)));
            }
        }
    }

    private List<String> children(String parent) {
        try {
            if (BlockingCalls.call(() -> calls.exists(parent, null), parent, false)
                    .filter(stat -> stat.numChildren() > 0)
                    .isEmpty()) {
                return List.of(); // a leaf can be deleted without the permission to read it
            }
            return BlockingCalls.call(() -> calls.children(parent, null), parent, false).names().stream()
                    .map(name -> ZnodePath.child(parent, name))
                    .toList();
        } catch (NoNodeException e) {
            return List.of(); // another client deleted it
        }
    }

    /** {@return those of the znodes that have children} */
    private List<String> deleteLeaves(List<String> paths) {
        mayHaveDeleted = true;
        List<CompletableFuture<Void>> deletions = paths.stream()
                .map(path -> Blocking.begin(path, () -> calls.delete(path, -1)))
                .toList();
        List<String> parents = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            try {
                BlockingCalls.result(deletions.get(i), paths.get(i), true);
            } catch (NotEmptyException e) {
                parents.add(paths.get(i));
            } catch (NoNodeException e) {
                // another client deleted it
            } catch (OutcomeUnknownException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                } // otherwise the next round finds out
            }
        }
        return parents;
    }
}
