package io.pinfold.simulator.recipes;

import static java.util.Objects.requireNonNull;

import io.pinfold.queue.CancelResult;
import io.pinfold.queue.Receipt;
import io.pinfold.testing.sim.SimContext;
import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the promises of replacing by key against the committed items. Each receipt must name an item that nobody had
 * claimed when the call began, and an item may only leave if it is acknowledged, replaced or cancelled. If the queue
 * ends empty, no call has therefore lost its delivery. A cancellation may return {@code GONE} only if it has removed
 * nothing, and its key had no item at some time during the call. Confined to the simulation thread.
 */
final class ReplaceChecker {
    private static final long NEVER = Long.MAX_VALUE;
    private static final int ID_FIELD = 3;

    /** A put and its item. The times are those of the checker's logical clock. */
    static final class Put {
        final String payload;
        private final String key;
        private final boolean replaces;
        private final long begun;
        private long committed = NEVER;
        private long removed = NEVER;
        private long firstHeld = NEVER;
        private long heldUntil;
        private boolean isRefused;
        private boolean isHandled;

        private Put(String key, boolean replaces, long begun) {
            this.payload = "#" + begun + '-' + key;
            this.key = key;
            this.replaces = replaces;
            this.begun = begun;
        }
    }

    record Cancellation(String key, long begun) {}

    private final SimContext context;
    private final String path;
    private final Map<String, Put> byPayload = new HashMap<>();
    private final Map<String, Put> byId = new HashMap<>();

    /** In the order of their commits. */
    private final List<Put> queued = new ArrayList<>();

    /** Those that are under way, or whose outcome is unknown. */
    private final List<Cancellation> cancellations = new ArrayList<>();

    /** For each cancelled item, the calls that were under way and have not denied removing it. */
    private final Map<Put, List<Cancellation>> possibleCancellers = new LinkedHashMap<>();

    /** The calls during which the key has always had an item. */
    private final Set<Cancellation> neverEmpty = new HashSet<>();

    private long clock;
    private long successes;

    ReplaceChecker(SimContext context, String path) {
        this.context = context;
        this.path = path;
        context.onCommit(this::committed);
    }

    Put putBegun(String key, boolean replaces) {
        Put put = new Put(key, replaces, ++clock);
        byPayload.put(put.payload, put);
        return put;
    }

    void putReturned(Put put, Receipt receipt) {
        successes++;
        Put winner = byId.get(receipt.id());
        if (winner == null) {
            require(false, put, "got the receipt of an item that was never put");
            return;
        }
        require(
                Math.min(winner.firstHeld, winner.removed) > put.begun,
                put,
                "was lost to an item that no longer waited");
        require(receipt.duplicate() != winner.equals(put), put, "got a wrong receipt");
        require(!put.replaces || (winner.replaces && winner.committed > put.begun), put, "lost to " + winner.payload);
        if (receipt.duplicate()) {
            putRefused(put);
        }
    }

    void putRefused(Put put) {
        put.isRefused = true;
        require(put.committed == NEVER, put, "was put although its call denies that");
    }

    void handled(String payload) {
        requireNonNull(byPayload.get(payload)).isHandled = true;
    }

    Cancellation cancelBegun(String key) {
        Cancellation call = new Cancellation(key, ++clock);
        cancellations.add(call);
        if (!queuedWith(key).isEmpty()) {
            neverEmpty.add(call);
        }
        return call;
    }

    void cancelReturned(Cancellation call, CancelResult result) {
        cancelEnded(call);
        if (result == CancelResult.GONE) {
            possibleCancellers.forEach((put, calls) -> {
                calls.remove(call);
                require(!calls.isEmpty(), put, "was cancelled although every call denies that");
            });
        }
        boolean isFalselyGone = neverEmpty.remove(call) && result == CancelResult.GONE;
        for (Put left : queuedWith(call.key())) {
            boolean mayStay =
                    left.committed > call.begun() || (result == CancelResult.HELD && left.heldUntil > call.begun());
            require(mayStay && !isFalselyGone, left, "is left after a cancellation that returned " + result);
        }
    }

    void cancelEnded(Cancellation call) {
        cancellations.remove(call);
    }

    private void committed() {
        clock++;
        Map<Put, Boolean> isHeld = readItems();
        List<Put> added =
                isHeld.keySet().stream().filter(put -> !queued.contains(put)).toList();
        for (Put put : List.copyOf(queued)) {
            if (!isHeld.containsKey(put)) {
                removed(put, added);
            }
        }
        added.forEach(this::added);
        neverEmpty.removeIf(call -> queuedWith(call.key()).isEmpty());
        isHeld.forEach((put, held) -> {
            put.heldUntil = held ? NEVER : Math.min(put.heldUntil, clock);
            if (held) {
                put.firstHeld = Math.min(put.firstHeld, clock);
                require(queuedWith(put.key).get(0).equals(put), put, "was claimed before its predecessor had left");
            }
        });
    }

    /** {@return whether each committed item has a claim} */
    private Map<Put, Boolean> readItems() {
        Map<Put, Boolean> isHeld = new LinkedHashMap<>();
        CommittedChildren.below(context, path + "/items")
                .flatMap(bucket -> CommittedChildren.below(context, bucket))
                .forEach(item -> {
                    CommittedZnode znode = requireNonNull(context.committed(item));
                    Put put = requireNonNull(
                            byPayload.get(znode.data().substring(znode.data().lastIndexOf('#'))));
                    byId.put(item.split("\\.", -1)[ID_FIELD], put);
                    require(isHeld.put(put, !znode.children().isEmpty()) == null, put, "is in the queue twice");
                });
        return isHeld;
    }

    private void removed(Put put, List<Put> added) {
        queued.remove(put);
        put.removed = clock;
        boolean isReplaced = added.stream().anyMatch(next -> next.replaces && next.key.equals(put.key));
        if (put.heldUntil == NEVER) {
            require(put.isHandled, put, "has vanished");
        } else if (!isReplaced) {
            List<Cancellation> calls = new ArrayList<>(cancellations);
            calls.removeIf(call -> !call.key().equals(put.key));
            require(!calls.isEmpty(), put, "has vanished");
            possibleCancellers.put(put, calls);
        }
    }

    private void added(Put put) {
        require(!put.isRefused, put, "was put after its call had denied that");
        require(put.committed == NEVER, put, "was put again");
        List<Put> earlier = queuedWith(put.key);
        require(earlier.size() < 2, put, "is the third item of its key");
        for (Put kept : earlier) {
            require(
                    put.replaces ? kept.heldUntil > put.begun : kept.firstHeld != NEVER,
                    put,
                    "was put beside the waiting " + kept.payload);
        }
        put.committed = clock;
        queued.add(put);
    }

    private List<Put> queuedWith(String key) {
        return queued.stream().filter(put -> put.key.equals(key)).toList();
    }

    void requireDone() {
        Postponed postponed = new Postponed(context, path);
        for (Put put : queued) {
            if (!postponed.contains(put.payload)) {
                throw new AssertionError(put.payload + " is still in " + path);
            }
        }
        Queues.requireCount(context, path + "/dedup", queued.size());
    }

    long successes() {
        return successes;
    }

    private void require(boolean holds, Put put, String otherwise) {
        if (!holds) {
            context.violated("replace by key", put.payload + ' ' + otherwise);
        }
    }
}
