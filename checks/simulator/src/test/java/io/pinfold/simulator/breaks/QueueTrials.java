package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.Trials.LONG;
import static io.pinfold.simulator.breaks.Trials.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Waiting;
import io.pinfold.queue.CancelResult;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.CuratorQueueKind;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.QueueView;
import io.pinfold.queue.WorkQueue;
import io.pinfold.simulator.breaks.Trials.Closing;
import io.pinfold.simulator.breaks.Trials.Counted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uses of queues. */
final class QueueTrials {
    private QueueTrials() {}

    static void addTo(Map<String, Supplier<Trial>> all) {
        all.put("put", () -> new Puts(QueueTrials::queue));
        all.put("put into a queue of Curator", () -> new Puts(QueueTrials::curatorQueue));
        all.put("take", () -> new Takes(QueueTrials::queue));
        all.put("take from a queue of Curator", () -> new Takes(QueueTrials::curatorQueue));
        all.put(
                "put of several",
                () -> Use.changing(other -> null, List.of(), List.of("a", "b"), QueueTrials::drain, (client, other) -> {
                    try (WorkQueue<String> queue = queue(client)) {
                        return queue.putAll(List.of("a", "b"), PutOptions.DEFAULT);
                    }
                }));
        all.put(
                "put with a key against duplicates",
                () -> Use.changing(other -> null, List.of(), List.of("a"), QueueTrials::drain, (client, other) -> {
                    try (WorkQueue<String> queue = queue(client)) {
                        try {
                            return queue.put("a", PutOptions.DEFAULT.withDedupKey("k"));
                        } catch (OutcomeUnknownException unknown) {
                            try {
                                return queue.put("a", PutOptions.DEFAULT.withDedupKey("k"));
                            } catch (PinfoldException failure) {
                                throw unknown;
                            }
                        }
                    }
                }));
        all.put(
                "put with other changes",
                () -> Use.changing(
                        other -> null, "[] false", "[a] true", QueueTrials::itemsAndMark, (client, other) -> {
                            try (WorkQueue<String> queue = queue(client)) {
                                return queue.putWith("a", PutOptions.DEFAULT, Op.create("/mark", new byte[0]));
                            }
                        }));
        all.put(
                "offer",
                () -> Use.changing(other -> null, List.of(), List.of("a"), QueueTrials::drain, (client, other) -> {
                    try (WorkQueue<String> queue = queue(client)) {
                        return queue.offer("a", PutOptions.DEFAULT).orElseThrow();
                    }
                }));
        all.put(
                "acknowledgement with other changes",
                () -> taking("[a] false", "[] true", (client, delivery) -> {
                    delivery.ackWith(Op.create("/mark", new byte[0]));
                }));
        all.put(
                "item that is given back",
                () -> taking("[a] false", "[a] false", (client, delivery) -> {
                    delivery.nack(Duration.ofMillis(10));
                }));
        all.put(
                "item that is extended",
                () -> taking("[a] false", "[a] false", (client, delivery) -> {
                    delivery.extend(Duration.ofMinutes(1));
                    delivery.nack();
                }));
        all.put(
                "item that is rejected",
                () -> Use.changing(
                        other -> queue(other).put("a"), "[a] []", "[] [a]", QueueTrials::withDead, (client, other) -> {
                            try (WorkQueue<String> queue = queue(client);
                                    Delivery<String> delivery = queue.take()) {
                                delivery.reject("no");
                                return null;
                            }
                        }));
        all.put(
                "item that is moved",
                () -> Use.changing(
                        other -> queue(other).put("a"), "[a] []", "[] [a]", QueueTrials::withDead, (client, other) -> {
                            try (WorkQueue<String> queue = queue(client);
                                    Delivery<String> delivery = queue.take()) {
                                delivery.moveTo(queue.deadLetters());
                                return null;
                            }
                        }));
        all.put(
                "pause",
                () -> Use.changing(
                        other -> queue(other).put("a"),
                        false,
                        true,
                        other -> queue(other).inspect().isPaused(),
                        (client, other) -> {
                            queue(client).pause();
                            return null;
                        }));
        all.put(
                "resumption",
                () -> Use.changing(
                        QueueTrials::pause,
                        true,
                        false,
                        other -> queue(other).inspect().isPaused(),
                        (client, other) -> {
                            queue(client).resume();
                            return null;
                        }));
        all.put(
                "size",
                () -> Use.seeing(
                        other -> queue(other).put("a"),
                        1,
                        (client, other) -> queue(client).size()));
        all.put(
                "inspection of a queue",
                () -> Use.seeing(
                        other -> {
                            queue(other).putAll(List.of("a", "b"), PutOptions.DEFAULT);
                            return queue(other).take();
                        },
                        "2 items, 1 claimed",
                        (client, other) -> {
                            QueueView view = queue(client).inspect();
                            return view.size() + " items, " + view.claims().size() + " claimed";
                        }));
        all.put(
                "several items at once",
                () -> new Handling((queue, handled) -> {
                    while (handled.size() < Handling.ITEMS.size()) {
                        List<Delivery<String>> deliveries = queue.take(3, LONG);
                        try {
                            for (Delivery<String> delivery : deliveries) {
                                handled.add(delivery.item());
                                delivery.ack();
                            }
                        } finally {
                            deliveries.forEach(Delivery::close);
                        }
                    }
                }));
        all.put(
                "consumption",
                () -> new Handling((queue, handled) -> {
                    Consumption consumption = queue.consume(2, delivery -> handled.add(delivery.item()));
                    until(() -> handled.size() == Handling.ITEMS.size());
                    Waiting.forever(consumption.closeAsync());
                }));
        all.put(
                "subscription",
                () -> new Handling((queue, handled) -> {
                    Handler subscriber = new Handler(handled);
                    queue.deliveries().subscribe(subscriber);
                    Waiting.forever(subscriber.over);
                }));
    }

    static void addCancellationsTo(Map<String, Supplier<Trial>> all) {
        all.put("cancellation by ID", () -> cancelling(WorkQueue::cancel));
        all.put("cancellation by dedup key", () -> cancelling((queue, id) -> queue.cancelByDedupKey("k")));
    }

    /** The state shows whether the item and its dedup key are left. */
    private static Use cancelling(BiFunction<WorkQueue<String>, String, CancelResult> cancel) {
        AtomicReference<String> id = new AtomicReference<>("");
        PutOptions once = PutOptions.DEFAULT.withDedupKey("k");
        return Use.changing(
                other -> id.getAndSet(queue(other).put("a", once).id()),
                "true [a]",
                "false [b]",
                other -> queue(other).put("b", once).duplicate() + " " + drain(other),
                (client, other) -> {
                    assertEquals(CancelResult.CANCELLED, cancel.apply(queue(client), id.get()));
                    return null;
                });
    }

    /** Requests one item after the other, until it has handled all. */
    private static final class Handler implements Flow.Subscriber<Delivery<String>> {
        private final Set<String> handled;
        private final CompletableFuture<Void> over = new CompletableFuture<>();
        private Flow.@Nullable Subscription subscription;

        Handler(Set<String> handled) {
            this.handled = handled;
        }

        @Override
        public void onSubscribe(Flow.Subscription begun) {
            subscription = begun;
            begun.request(1);
        }

        @Override
        public void onNext(Delivery<String> delivery) {
            handled.add(delivery.item());
            CompletableFuture<?> _ = delivery.ackAsync().whenComplete((acknowledged, failure) -> {
                Flow.Subscription current = Objects.requireNonNull(subscription);
                if (handled.size() == Handling.ITEMS.size()) {
                    current.cancel();
                    over.complete(null);
                } else {
                    current.request(1);
                }
            });
        }

        @Override
        public void onError(Throwable failure) {
            over.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            over.completeExceptionally(new AssertionError("The items of a queue never end"));
        }
    }

    private static WorkQueue<String> queue(PinfoldClient client) {
        return WorkQueue.at(client, "/queue", Codec.TEXT);
    }

    private static WorkQueue<String> curatorQueue(PinfoldClient client) {
        return WorkQueue.builder(client, "/curator", Codec.TEXT)
                .curator(CuratorQueueKind.PLAIN, "/curator-locks")
                .build();
    }

    private static Object pause(PinfoldClient client) {
        queue(client).pause();
        return true;
    }

    /** Settles a delivery. */
    private interface Settling {
        void of(PinfoldClient client, Delivery<String> delivery) throws Exception;
    }

    private static Trial taking(String before, String after, Settling handling) {
        return Use.changing(
                other -> queue(other).put("a"), before, after, QueueTrials::itemsAndMark, (client, other) -> {
                    try (WorkQueue<String> queue = queue(client)) {
                        try (Delivery<String> delivery = queue.take()) {
                            handling.of(client, delivery);
                            return null;
                        }
                    }
                });
    }

    private static String itemsAndMark(PinfoldClient other) throws Exception {
        return drain(other) + " " + other.exists("/mark").isPresent();
    }

    private static String withDead(PinfoldClient other) throws Exception {
        return drain(other) + " " + drain(queue(other).deadLetters());
    }

    private static List<String> drain(PinfoldClient other) throws Exception {
        return drain(queue(other));
    }

    private static List<String> drain(WorkQueue<String> from) throws Exception {
        List<String> items = new ArrayList<>();
        try (WorkQueue<String> queue = from) {
            for (var next = queue.take(LONG); next.isPresent(); next = queue.take(LONG)) {
                items.add(next.get().item());
                next.get().ack();
            }
        }
        return items;
    }

    /** Each item is handled at least once. */
    private static final class Handling extends Closing {
        private static final List<String> ITEMS = List.of("a", "b", "c", "d");

        /** Handles all items of a queue. */
        private interface Way {
            void through(WorkQueue<String> queue, Set<String> handled) throws Exception;
        }

        private final Set<String> handled = new HashSet<>();
        private final Way way;

        Handling(Way way) {
            this.way = way;
        }

        @Override
        public void prepare(PinfoldClient other) throws Exception {
            queue(other).putAll(ITEMS, PutOptions.DEFAULT);
        }

        @Override
        public Object call(PinfoldClient client) throws Exception {
            try (WorkQueue<String> queue = use(queue(client))) {
                way.through(queue, handled);
                return true;
            }
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            List<String> left = drain(other);
            handled.addAll(left);
            assertEquals(Set.copyOf(ITEMS), handled, () -> "told " + told);
        }
    }

    /** The item exists once if the put returned, not at all if it failed, and at most once if the outcome is unknown. */
    private static final class Puts extends Counted {
        private final Function<PinfoldClient, WorkQueue<String>> at;
        private int puts;

        Puts(Function<PinfoldClient, WorkQueue<String>> at) {
            this.at = at;
        }

        @Override
        void change(PinfoldClient client) throws Exception {
            try (WorkQueue<String> queue = use(at.apply(client))) {
                queue.put("item " + puts++);
            }
        }

        @Override
        long count(PinfoldClient other) throws Exception {
            List<String> items = drain(at.apply(other));
            assertEquals(items.size(), Set.copyOf(items).size(), () -> "delivered twice: " + items);
            return items.size();
        }
    }

    /** The item is delivered again if and only if it was not acknowledged. */
    private static final class Takes extends Closing {
        private final Function<PinfoldClient, WorkQueue<String>> at;

        Takes(Function<PinfoldClient, WorkQueue<String>> at) {
            this.at = at;
        }

        @Override
        public void prepare(PinfoldClient other) throws Exception {
            at.apply(other).put("item");
        }

        @Override
        public Object call(PinfoldClient client) throws Exception {
            try (WorkQueue<String> queue = use(at.apply(client))) {
                Optional<Delivery<String>> delivery = queue.take(LONG);
                delivery.orElseThrow(() -> new AssertionError("The item is not delivered"))
                        .ack();
                return true;
            }
        }

        @Override
        public Optional<CompletableFuture<?>> callAsync(PinfoldClient client) {
            CompletableFuture<Delivery<String>> delivery = at.apply(client).takeAsync();
            CompletableFuture<Void> _ = delivery.thenAccept(taken -> taken.nack(Duration.ZERO));
            return Optional.of(delivery);
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            List<String> left = drain(at.apply(other));
            if (told.result() instanceof Delivery<?>) {
                assertEquals(List.of("item"), left, "released, and lost");
            } else if (told.isDone()) {
                assertEquals(List.of(), left, "acknowledged, and delivered again");
            } else if (!told.mayHaveHappened()) {
                assertEquals(List.of("item"), left, () -> "told " + told);
            }
        }
    }
}
