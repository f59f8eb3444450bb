package io.pinfold.simulator.breaks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Op;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.CancelResult;
import io.pinfold.queue.CuratorQueueKind;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.QueueView;
import io.pinfold.queue.Receipt;
import io.pinfold.queue.WorkQueue;
import io.pinfold.queue.WorkQueueBuilder;
import io.pinfold.simulator.breaks.Sequence.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A {@link Sequence} for each method that changes a queue, with items of one size. The items are named by letters, and the
 * second change concerns {@code b}.
 */
final class QueueSequences {
    /** Two such items fit neither into the window of the stored retries, nor into one batch of puts. */
    private static final int LARGE = 150_000;

    private static final String PATH = "/queues/main";
    private static final String TARGET = "/queues/target";
    private static final Duration STORED_DELAY = Duration.ofHours(1);
    private static final Duration SHORT_DELAY = Duration.ofMillis(50);

    private final Map<String, Supplier<Trial>> all;
    private final String suffix;
    private final String filler;

    private QueueSequences(Map<String, Supplier<Trial>> all, String suffix, int bytes) {
        this.all = all;
        this.suffix = suffix;
        this.filler = "-".repeat(bytes);
    }

    static void addTo(Map<String, Supplier<Trial>> all) {
        for (QueueSequences table :
                List.of(new QueueSequences(all, "", 1), new QueueSequences(all, ", 150 kB", LARGE))) {
            table.addPuts();
            table.addRemovals();
            table.addSettlements();
            table.addOperations();
        }
    }

    /** Does something with the item of a name. */
    private interface ItemChange {
        void of(Items items, String name) throws Exception;
    }

    /** Ends a delivery. */
    private interface Settlement {
        void of(Items items, Delivery<String> delivery) throws Exception;
    }

    private void add(String name, Supplier<Trial> trial) {
        all.put("sequence: queue " + name + suffix, trial);
    }

    private void addPuts() {
        add("put", () -> appending(builder -> builder, Items::put));
        add(
                "put for Curator",
                () -> appending(builder -> builder.curator(CuratorQueueKind.PLAIN, "/locks"), Items::put));
        add(
                "put with a dedup key",
                () -> appending(
                        builder -> builder, (items, name) -> items.put(name, PutOptions.DEFAULT.withDedupKey(name))));
        add(
                "putAll",
                () -> each(
                                builder -> builder,
                                (items, name) -> items.queue.putAll(List.of(payload(name), payload("x"))))
                        .applied("a, b, x, x", "a, b, c, x, x, x")
                        .notApplied("a, x", "a, c, x, x"));
        add(
                "putWith",
                () -> each(
                                builder -> builder,
                                (items, name) -> items.queue.putWith(payload(name), PutOptions.DEFAULT, mark(name)))
                        .applied("a, a marked, b, b marked", "a, a marked, b, b marked, c, c marked")
                        .notApplied("a, a marked", "a, a marked, c, c marked"));
        add(
                "offer",
                () -> each(builder -> builder.maxItems(2), (items, name) -> items.queue.offer(payload(name)))
                        .applied("a, b", "a, b")
                        .notApplied("a", "a, c"));
        add(
                "replace",
                () -> each(
                                builder -> builder,
                                (items, name) -> items.queue.replace(payload(name), PutOptions.DEFAULT.withKey("k")))
                        .applied("b", "c")
                        .notApplied("a", "c"));
        add(
                "putUnlessWaiting",
                () -> each(
                                builder -> builder,
                                (items, name) -> items.queue.putUnlessWaiting(
                                        payload(name),
                                        PutOptions.DEFAULT.withKey(name.equals("a") ? "first" : "later")))
                        .applied("a, b", "a, b")
                        .notApplied("a", "a, c"));
    }

    private void addRemovals() {
        add("cancel", () -> removing(Items::put, (items, name) -> items.queue.cancel(items.ids.get(name))));
        add(
                "cancelByDedupKey",
                () -> removing(
                        (items, name) -> items.put(name, PutOptions.DEFAULT.withDedupKey(name)),
                        (items, name) -> items.queue.cancelByDedupKey(name)));
        add(
                "cancelWaiting",
                () -> removing(
                        (items, name) -> items.queue.replace(payload(name), PutOptions.DEFAULT.withKey(name)),
                        (items, name) -> items.queue.cancelWaiting(name)));
    }

    private void addSettlements() {
        add(
                "ack",
                () -> settling((items, delivery) -> delivery.ack())
                        .applied("", "")
                        .notApplied("b", "b"));
        add(
                "ackWith",
                () -> settling((items, delivery) -> delivery.ackWith(mark(nameOf(delivery.item()))))
                        .applied("a marked, b marked", "a marked, b marked, c marked")
                        .notApplied("a marked, b", "a marked, b, c marked"));
        add(
                "reject",
                () -> settling((items, delivery) -> delivery.reject("no"))
                        .applied("a dead, b dead", "a dead, b dead, c dead")
                        .notApplied("a dead, b", "a dead, b, c dead"));
        add(
                "moveTo",
                () -> settling((items, delivery) -> delivery.moveTo(items.target))
                        .applied("a moved, b moved", "a moved, b moved, c moved")
                        .notApplied("a moved, b", "a moved, b, c moved"));
        add(
                "nack",
                () -> settling((items, delivery) -> giveBack(delivery, SHORT_DELAY))
                        .applied("a, b", "a, b, c")
                        .notApplied("a, b", "a, b, c"));
        add(
                "nack with a stored delay",
                () -> settling((items, delivery) -> giveBack(delivery, STORED_DELAY))
                        .applied("a, b, 2 delayed", "a, b, c, 3 delayed")
                        .notApplied("a, b, 2 delayed", "a, b, c, 3 delayed")
                        .orAfter(
                                any -> any == Disturbance.DISK_FULL,
                                "a, b claimed, 1 delayed",
                                "a, b claimed, c, 2 delayed")
                        .orAfter(
                                any -> any.endsLeases() || any == Disturbance.OUTAGE,
                                "a, b, 1 delayed",
                                "a, b, c, 2 delayed"));
    }

    private void addOperations() {
        add("take", () -> operating(items -> {}, items -> items.take("b").close(), "b", "b"));
        add("pause", () -> operating(items -> items.queue.resume(), items -> items.queue.pause(), "b", "b, paused"));
        add("resume", () -> operating(items -> items.queue.pause(), items -> items.queue.resume(), "b, paused", "b"));
        add("purge", () -> repeatable(items -> {}, items -> items.queue.purge(), "b", ""));
        add(
                "retryDeadLetters",
                () -> repeatable(
                        items -> items.take("b").reject("no"), items -> items.queue.retryDeadLetters(), "b dead", "b"));
        add(
                "retryNow",
                () -> repeatable(
                        items -> giveBack(items.take("b"), STORED_DELAY),
                        items -> items.queue.retryNow(),
                        "b, 1 delayed",
                        "b"));
    }

    private Sequence<Items> sequence(UnaryOperator<WorkQueueBuilder<String>> options) {
        return new Sequence<>(client -> new Items(client, options), Items::describe);
    }

    private Sequence<Items> each(UnaryOperator<WorkQueueBuilder<String>> options, ItemChange change) {
        return sequence(options)
                .changes(
                        items -> change.of(items, "a"), items -> change.of(items, "b"), items -> change.of(items, "c"));
    }

    private Trial appending(UnaryOperator<WorkQueueBuilder<String>> options, ItemChange put) {
        return each(options, put).applied("a, b", "a, b, c").notApplied("a", "a, c");
    }

    private Trial removing(ItemChange put, BiFunction<Items, String, CancelResult> cancel) {
        ItemChange remove = (items, name) -> assertEquals(CancelResult.CANCELLED, cancel.apply(items, name));
        Change<Items> first = items -> {
            for (String name : List.of("a", "b", "c")) {
                put.of(items, name);
            }
            remove.of(items, "a");
        };
        return sequence(builder -> builder)
                .changes(first, items -> remove.of(items, "b"), items -> remove.of(items, "c"))
                .applied("c", "")
                .notApplied("b, c", "b");
    }

    /** The item {@code b} is taken before the disturbance, which therefore concerns only the end of its delivery. */
    private Sequence<Items> settling(Settlement settlement) {
        List<Delivery<String>> held = new ArrayList<>();
        return sequence(builder -> builder)
                .changes(
                        items -> {
                            items.put("a");
                            items.put("b");
                            Delivery<String> first = items.take("a");
                            held.add(items.take("b"));
                            settlement.of(items, first);
                        },
                        items -> {
                            try (Delivery<String> second = held.get(0)) {
                                settlement.of(items, second);
                            }
                        },
                        items -> {
                            items.put("c");
                            settlement.of(items, items.take("c"));
                        });
    }

    /** An operation on the whole queue, after which the item {@code a} is put. */
    private Sequence<Items> operating(Change<Items> preparation, Change<Items> operation, String before, String after) {
        Change<Items> first = items -> {
            items.put("b");
            preparation.of(items);
        };
        return sequence(builder -> builder)
                .changes(first, operation, items -> items.put("a"))
                .applied(after, withA(after))
                .notApplied(before, withA(before));
    }

    /** An operation that may have changed items although it fails. */
    private Trial repeatable(Change<Items> preparation, Change<Items> operation, String before, String after) {
        return operating(preparation, operation, before, after).orAfter(any -> true, after, withA(after));
    }

    private static String withA(String state) {
        return state.isEmpty() ? "a" : "a, " + state;
    }

    /** The call does not block, so this method waits for its requests. */
    private static void giveBack(Delivery<String> delivery, Duration delay) throws InterruptedException {
        delivery.nack(delay);
        Trials.sleep(Duration.ofSeconds(1));
    }

    private static Op mark(String name) {
        return Op.create("/queues/mark-" + name, new byte[0]);
    }

    private String payload(String name) {
        return "<item " + name + filler + '>';
    }

    private static String nameOf(String payload) {
        return payload.substring("<item ".length(), "<item ".length() + 1);
    }

    /** The queue, with the IDs of its items. */
    private final class Items implements AutoCloseable {
        private final WorkQueue<String> queue;
        private final WorkQueue<String> target;
        private final UnaryOperator<WorkQueueBuilder<String>> options;
        private final Map<String, String> ids = new HashMap<>();

        Items(PinfoldClient client, UnaryOperator<WorkQueueBuilder<String>> options) {
            this.options = options;
            this.queue = open(client);
            this.target = WorkQueue.at(client, TARGET, Codec.TEXT);
        }

        private WorkQueue<String> open(PinfoldClient client) {
            return options.apply(WorkQueue.builder(client, PATH, Codec.TEXT)).build();
        }

        void put(String name) throws InterruptedException {
            put(name, PutOptions.DEFAULT);
        }

        void put(String name, PutOptions how) throws InterruptedException {
            Receipt receipt = queue.put(payload(name), how);
            ids.put(name, receipt.id());
        }

        /** Releases the items that come before the wanted one. */
        Delivery<String> take(String name) throws InterruptedException {
            Delivery<String> next =
                    queue.take(Trials.LONG).orElseThrow(() -> new AssertionError(name + " is not delivered"));
            if (nameOf(next.item()).equals(name)) {
                return next;
            }
            try (next) {
                return take(name);
            }
        }

        /** Finds the items by their payloads, because taking them would change the state. */
        String describe(PinfoldClient other) {
            List<String> parts = new ArrayList<>();
            Znodes.read(other, "/queues").forEach((path, node) -> {
                String data = node.data() == null ? "" : new String(requireNonNull(node.data()), ISO_8859_1);
                if (data.contains("<item ")) {
                    parts.add(describe(path, node, data.substring(data.indexOf("<item "))));
                } else if (path.startsWith("/queues/mark-")) {
                    parts.add(path.substring(path.length() - 1) + " marked");
                }
            });
            parts.sort(null);
            try (WorkQueue<String> seen = open(other)) {
                QueueView view = seen.inspect();
                if (view.delayed() > 0) {
                    parts.add(view.delayed() + " delayed");
                }
                if (view.isPaused()) {
                    parts.add("paused");
                }
            }
            return String.join(", ", parts);
        }

        private String describe(String path, Node item, String text) {
            return nameOf(text)
                    + (text.startsWith(payload(nameOf(text))) ? "" : " damaged")
                    + (path.startsWith(PATH + "/dead/") ? " dead" : "")
                    + (path.startsWith(TARGET) ? " moved" : "")
                    + (item.stat().numChildren() > 0 ? Sequence.CLAIMED : "");
        }

        @Override
        public void close() {
            queue.close();
            target.close();
        }
    }
}
