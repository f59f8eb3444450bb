package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.Trials.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.WatchedTree;
import io.pinfold.groups.Arrival;
import io.pinfold.groups.BrokenRoundException;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.DoubleBarrierEntry;
import io.pinfold.groups.Group;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.simulator.breaks.Cancellation.Script;
import io.pinfold.testing.OpType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;

/** What cancelling does to the calls of groups, barriers, values and queues. */
final class WorkCancellations {
    private static final String PATH = "/recipe";
    private static final ServiceInstance INSTANCE =
            ServiceInstance.of("payments", "10.0.0.7", 80).withId("a");

    private WorkCancellations() {}

    static void addTo(Map<String, Script> rows) {
        addMembers(rows);
        rows.put("ServicePool.callAsync", WorkCancellations::request);
        rows.put("DistributedBarrier.whenRaised", run -> {
            DistributedBarrier barrier = DistributedBarrier.at(run.other, PATH);
            barrier.lower();
            run.endsTheWait(DistributedBarrier.at(run.client, PATH)::whenRaised, barrier::raise);
        });
        rows.put(
                "DistributedLatch.whenOpen",
                run -> run.endsTheWait(
                        DistributedLatch.open(run.client, PATH, 1)::whenOpen,
                        () -> DistributedLatch.open(run.other, PATH, 1).countDown("b")));
        rows.put("DistributedCyclicBarrier.arrive", WorkCancellations::arrival);
        rows.put(
                "DistributedDoubleBarrier.enterAsync",
                run -> run.endsTheWait(
                        pair(run.client)::enterAsync, () -> pair(run.other).enter(Duration.ofSeconds(1))));
        rows.put("DoubleBarrierEntry.leaveAsync", WorkCancellations::leaving);
        rows.put("WatchedTree.when", WorkCancellations::condition);
        rows.put("AtomicValue.updateAsync", WorkCancellations::update);
        rows.put("WorkQueue.putAsync", run -> put(run, queue -> queue.putAsync("b"), List.of("b")));
        rows.put(
                "WorkQueue.putAllAsync",
                run -> put(run, queue -> queue.putAllAsync(List.of("b", "b")), List.of("b", "b")));
        rows.put("WorkQueue.cancelAsync", run -> removal(run, WorkQueue::cancelAsync));
        rows.put(
                "WorkQueue.cancelByDedupKeyAsync",
                run -> removal(run, (queue, id) -> queue.cancelByDedupKeyAsync("k")));
        rows.put("WorkQueue.takeAsync", run -> take(run, WorkQueue::takeAsync));
        rows.put("WorkQueue.takeAsync with a timeout", run -> take(run, queue -> queue.takeAsync(LONG)));
        rows.put("WorkQueue.deliveries", run -> take(run, FirstDelivery::of));
    }

    /** With a timeout, the call first waits for another member with the same ID. */
    private static void addMembers(Map<String, Script> rows) {
        rows.put("Group.joinAsync", run -> run.withdraws(() -> group(run.client).joinAsync("a", "x"), () -> {}));
        rows.put(
                "Group.joinAsync with a timeout",
                run -> run.withdraws(
                        () -> group(run.client).joinAsync("a", "x", LONG),
                        group(run.other).join("a", "y")::close));
        rows.put(
                "ServiceRegistry.registerAsync",
                run -> run.withdraws(() -> registry(run.client).registerAsync(INSTANCE), () -> {}));
        rows.put(
                "ServiceRegistry.registerAsync with a timeout",
                run -> run.endsTheWait(
                        () -> registry(run.client).registerAsync(INSTANCE, LONG),
                        registry(run.other).register(INSTANCE)::close));
        rows.put(
                "Partitioner.joinAsync",
                run -> run.withdraws(() -> partitioner(run.client).joinAsync("a"), () -> {}));
        rows.put(
                "Partitioner.joinAsync with a timeout",
                run -> run.endsTheWait(
                        () -> partitioner(run.client).joinAsync("a", LONG),
                        partitioner(run.other).join("a")::close));
    }

    private static Group<String> group(PinfoldClient client) {
        return Group.at(client, PATH, Codec.TEXT);
    }

    private static ServiceRegistry registry(PinfoldClient client) {
        return ServiceRegistry.at(client, PATH);
    }

    private static Partitioner.Builder partitioner(PinfoldClient client) {
        return Partitioner.builder(client, PATH).resources(List.of("shard")).settleFor(Duration.ofMillis(10));
    }

    private static DistributedDoubleBarrier pair(PinfoldClient client) {
        return DistributedDoubleBarrier.at(client, PATH, 2);
    }

    private static WorkQueue<String> queue(PinfoldClient client) {
        return WorkQueue.at(client, PATH, Codec.TEXT);
    }

    /** The cancellation reaches the request. It neither ejects the instance, nor makes the pool forget an earlier failure. */
    private static void request(Cancellation run) throws Exception {
        ServiceInstance instance = registry(run.other).register(INSTANCE).instance();
        registry(run.other).register(INSTANCE.withId("spare"));
        ServicePool pool =
                registry(run.client).pool("payments").ejectAfter(2, LONG).build();
        pool.awaitReady(LONG);
        pool.candidates().forEach(pool::noteFailure);
        List<ServiceInstance> asked = new ArrayList<>();
        CompletableFuture<String> answer = new CompletableFuture<>();
        run.start(() -> pool.callAsync(chosen -> {
            asked.add(chosen);
            return answer;
        }));
        answer.complete(instance.id());
        run.finish();
        assertTrue(answer.isCancelled(), "The request goes on");
        assertEquals(2, pool.candidates().size(), "The cancellation has counted as a failure");
        pool.noteFailure(asked.get(0));
        assertEquals(1, pool.candidates().size(), "The cancellation has counted as a success");
    }

    /** One of three parties waits already. Its round breaks if the cancelled party has arrived, and else passes without it. */
    private static void arrival(Cancellation run) throws Exception {
        DistributedCyclicBarrier others = DistributedCyclicBarrier.at(run.other, PATH, 3);
        CompletableFuture<Arrival> first = others.arrive();
        DistributedCyclicBarrier barrier = DistributedCyclicBarrier.at(run.client, PATH, 3);
        AtomicBoolean hasArrived = new AtomicBoolean();
        run.endsTheWait(
                () -> {
                    CompletableFuture<Arrival> arrival = barrier.arrive();
                    run.ensemble.start("observer", () -> {
                        run.ensemble.advance(Duration.ofMillis(200));
                        hasArrived.set(!arrival.isDone());
                    });
                    return arrival;
                },
                () -> {
                    if (!run.isCancelled()) {
                        assertTrue(others.await(LONG).isPresent(), "The round does not pass");
                    } else if (hasArrived.get()) {
                        Throwable failure =
                                first.handle((passed, broken) -> broken).getNow(null);
                        assertTrue(failure != null, "The round is not broken");
                        assertInstanceOf(BrokenRoundException.class, Failures.innermost(failure));
                    }
                });
    }

    /** The process leaves although the other one is still inside, which therefore does not have to wait. */
    private static void leaving(Cancellation run) throws Exception {
        CompletableFuture<DoubleBarrierEntry> second = pair(run.other).enterAsync();
        DoubleBarrierEntry entry = pair(run.client).enter();
        run.start(entry::leaveAsync);
        if (run.isCancelled()) {
            assertEquals(List.of(), run.held(), "The process has not left");
        }
        assertTrue(run.ensemble.await(second).leave(LONG), "The other process cannot leave");
        run.finish();
        assertEquals(List.of(), run.held());
    }

    private static void condition(Cancellation run) throws Exception {
        WatchedTree tree = WatchedTree.at(run.client, PATH);
        List<Object> tested = new ArrayList<>();
        run.start(() ->
                tree.when(snapshot -> tested.add(snapshot) && snapshot.get(PATH).isPresent()));
        boolean hasEnded = run.isCancelled();
        tested.clear();
        run.other.create(PATH, new byte[0]);
        run.finish();
        assertTrue(!hasEnded || tested.isEmpty(), "The condition is still tested");
        assertTrue(tree.snapshot().get(PATH).isPresent(), "The tree no longer follows its znode");
    }

    /** A change that was sent stays, and none is applied twice. */
    private static void update(Cancellation run) throws Exception {
        AtomicValue<String> value = AtomicValue.at(run.client, PATH, Codec.TEXT, "");
        value.set("a");
        CompletableFuture<Void> sent = run.ensemble.faults().onRequest(run.client, OpType.WRITE, 1);
        run.start(() -> value.updateAsync(text -> text + 'b'));
        run.finish();
        assertEquals(
                sent.isDone() ? "abc" : "ac", value.update(text -> text + 'c').value());
    }

    /** The queue is full at first. The items are withdrawn while they wait for room, and later are put all or not at all. */
    private static void put(
            Cancellation run, Function<WorkQueue<String>, CompletableFuture<?>> method, List<String> items)
            throws Exception {
        WorkQueue<String> queue =
                WorkQueue.builder(run.client, PATH, Codec.TEXT).maxItems(2).build();
        queue.putAll(List.of("a", "a"));
        run.start(() -> method.apply(queue));
        boolean wasWaiting = run.isCancelled();
        assertEquals(2, queue(run.other).purge());
        run.finish();
        List<String> stored = drain(run.other);
        assertTrue(stored.isEmpty() || !wasWaiting && stored.equals(items), () -> "The queue has " + stored);
        assertTrue(queue.offer("c").isPresent(), "The next item finds no room");
        assertEquals(List.of("c"), drain(run.other));
    }

    /** Cancelling the future does not stop the call. */
    private static void removal(Cancellation run, BiFunction<WorkQueue<String>, String, CompletableFuture<?>> method)
            throws Exception {
        String id =
                queue(run.other).put("a", PutOptions.DEFAULT.withDedupKey("k")).id();
        run.withdraws(() -> method.apply(queue(run.client), id), () -> {});
        assertEquals(List.of(), drain(run.other));
    }

    /** The item that the caller has not received is free, and has not used up a delivery. */
    private static void take(Cancellation run, Function<WorkQueue<String>, CompletableFuture<?>> method)
            throws Exception {
        WorkQueue<String> queue = queue(run.client);
        run.start(() -> method.apply(queue));
        queue(run.other).put("a");
        run.finish();
        assertFalse(run.held().stream().anyMatch(path -> path.contains("/items/")), "The item is claimed");
        assertEquals(Optional.of("a 1"), queue.take(LONG).map(next -> next.item() + ' ' + next.count()));
    }

    private static List<String> drain(PinfoldClient client) throws InterruptedException {
        List<String> items = new ArrayList<>();
        try (WorkQueue<String> queue = queue(client)) {
            for (var next = queue.tryTake(); next.isPresent(); next = queue.tryTake()) {
                items.add(next.get().item());
                next.get().ack();
            }
        }
        return items;
    }

    /** A subscriber whose future stands for its subscription. */
    private record FirstDelivery(CompletableFuture<Delivery<String>> first)
            implements Flow.Subscriber<Delivery<String>> {
        static CompletableFuture<?> of(WorkQueue<String> queue) {
            FirstDelivery subscriber = new FirstDelivery(new CompletableFuture<>());
            queue.deliveries().subscribe(subscriber);
            return subscriber.first();
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
            var _ = first.whenComplete((delivery, cancelled) -> subscription.cancel());
        }

        @Override
        public void onNext(Delivery<String> delivery) {
            first.complete(delivery);
        }

        @Override
        public void onError(Throwable failure) {
            first.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            first.completeExceptionally(new AssertionError("The items of a queue never end"));
        }
    }
}
