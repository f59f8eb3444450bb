package io.pinfold.queue;

import static io.pinfold.queue.CancelResult.CANCELLED;
import static io.pinfold.queue.CancelResult.GONE;
import static io.pinfold.queue.CancelResult.HELD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.Faults;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Random puts, takes and cancellations must agree with a plain list, although requests and replies are lost. */
class CancelModelTest {
    private static final int CAPACITY = 12;
    private static final Duration DAY = Duration.ofDays(1);

    private record Entry(String id, PutOptions options) {}

    /** The items in the queue, in the order of their arrival. */
    private final List<Entry> queued = new ArrayList<>();

    private final List<Entry> everPut = new ArrayList<>();
    private final Map<String, Delivery<String>> held = new HashMap<>();
    private final Set<CancelResult> seen = EnumSet.noneOf(CancelResult.class);

    @SimulatedTest(seeds = 5)
    void queueAgreesWithTheModel(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Random random = new Random(ensemble.seed());
        WorkQueue<String> producer = open(ensemble.client("producer"));
        WorkQueue<String> consumer = open(ensemble.client("consumer"));
        for (int step = 0; step < 300; step++) {
            switch (everPut.isEmpty() ? 0 : random.nextInt(7)) {
                case 0, 1 -> put(producer, random);
                case 2 -> take(consumer);
                case 3 -> settle(ensemble, random);
                default -> cancel(ensemble, client, random);
            }
        }
        assertEquals(EnumSet.allOf(CancelResult.class), seen);
    }

    /** The consumer's claim of a cancelled item fails like one that lost a race, after which consumers choose at random. */
    @SimulatedTest(seeds = 5)
    void singleConsumerKeepsTheOrderWhileItemsAreCancelled(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> producer = WorkQueue.at(client, "/ordered", Codec.TEXT);
        WorkQueue<String> consumer = WorkQueue.at(ensemble.client("consumer"), "/ordered", Codec.TEXT);
        List<String> waiting = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            waiting.add(producer.put("item").id());
        }
        Random random = new Random(ensemble.seed());
        while (waiting.size() > 1) {
            CompletableFuture<CancelResult> cancelled = producer.cancelAsync(waiting.get(0));
            ensemble.advance(Duration.ofNanos(random.nextInt(5_000_000)));
            Delivery<String> delivery = consumer.take();
            if (ensemble.await(cancelled) == CancelResult.CANCELLED) {
                waiting.remove(0);
            }
            assertEquals(waiting.remove(0), delivery.id());
            delivery.ack();
        }
    }

    private void put(WorkQueue<String> queue, Random random) throws InterruptedException {
        PutOptions options = PutOptions.DEFAULT
                .withDelay(random.nextBoolean() ? DAY : Duration.ZERO)
                .withKey(random.nextBoolean() ? "key" + random.nextInt(3) : null)
                .withDedupKey(random.nextBoolean() ? "once" + random.nextInt(4) : null);
        Optional<Receipt> receipt = queue.offer("item", options);
        assertEquals(queued.size() < CAPACITY, receipt.isPresent());
        if (receipt.isPresent()) {
            assertEquals(
                    withDedupKey(options.dedupKey()).isPresent(), receipt.get().duplicate());
            if (!receipt.get().duplicate()) {
                Entry entry = new Entry(receipt.get().id(), options);
                queued.add(entry);
                everPut.add(entry);
            }
        }
    }

    private Optional<Entry> withDedupKey(@Nullable String key) {
        return queued.stream()
                .filter(entry -> key != null && key.equals(entry.options().dedupKey()))
                .findAny();
    }

    private void take(WorkQueue<String> queue) throws InterruptedException {
        Set<String> keys = new HashSet<>();
        List<String> free = queued.stream()
                .filter(entry -> entry.options().key() == null
                        || keys.add(entry.options().key()))
                .filter(entry -> entry.options().delay().isZero() && !held.containsKey(entry.id()))
                .map(Entry::id)
                .toList();
        Optional<Delivery<String>> delivery = queue.tryTake();
        assertEquals(free.isEmpty(), delivery.isEmpty());
        delivery.ifPresent(taken -> {
            assertTrue(free.contains(taken.id()));
            held.put(taken.id(), taken);
        });
    }

    private void settle(SimulatedEnsemble ensemble, Random random) throws InterruptedException {
        for (Entry entry : List.copyOf(queued)) {
            Delivery<String> delivery = held.remove(entry.id());
            if (delivery != null && random.nextBoolean()) {
                delivery.ack();
                queued.remove(entry);
            } else if (delivery != null) {
                ensemble.await(delivery.closeAsync());
            }
        }
        ensemble.advance(Duration.ofMillis(100)); // the producer's size check may read from a follower
    }

    private void cancel(SimulatedEnsemble ensemble, PinfoldClient client, Random random) throws InterruptedException {
        List<Entry> claimed =
                queued.stream().filter(entry -> held.containsKey(entry.id())).toList();
        List<Entry> candidates = List.of(everPut, queued, claimed).get(random.nextInt(3));
        if (candidates.isEmpty()) {
            return;
        }
        Entry chosen = candidates.get(random.nextInt(candidates.size()));
        String key = random.nextBoolean() ? chosen.options().dedupKey() : null;
        Optional<Entry> meant = key == null ? Optional.of(chosen).filter(queued::contains) : withDedupKey(key);
        CancelResult expected = meant.map(entry -> held.containsKey(entry.id()) ? HELD : CANCELLED)
                .orElse(GONE);
        if (expected != GONE && random.nextInt(3) == 0) {
            OpType op = List.of(OpType.MULTI, OpType.MULTI, OpType.SYNC, OpType.CHILDREN, OpType.GET)
                    .get(random.nextInt(5));
            Faults faults = ensemble.faults();
            var _ = (random.nextBoolean() ? faults.dropReplyOf(client, op) : faults.dropRequestOf(client, op)).once();
        }

        assertEquals(
                expected,
                key == null ? open(client).cancel(chosen.id()) : open(client).cancelByDedupKey(key));

        seen.add(expected);
        if (expected == CANCELLED) {
            queued.remove(meant.orElseThrow());
            ensemble.advance(Duration.ofMillis(100));
        }
        assertEquals(
                queued.stream()
                        .filter(entry -> entry.options().dedupKey() != null)
                        .count(),
                client.children("/queue/dedup").size());
    }

    @SimulatedTest
    void eitherTheConsumerOrOneCancellationWinsARace(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Random random = new Random(ensemble.seed());
        WorkQueue<String> queue = open(client);
        List<String> handled = new ArrayList<>();
        open(ensemble.client("consumer")).consume(2, delivery -> handled.add(delivery.id()));
        WorkQueue<String> rival = open(ensemble.client("rival"));
        Map<String, Long> cancellations = new HashMap<>();

        for (int i = 0; i < 100; i++) {
            PutOptions options = PutOptions.DEFAULT.withDelay(Duration.ofMillis(random.nextInt(40)));
            String id = queue.put("item", options.withDedupKey("once" + i)).id();
            CompletableFuture<CancelResult> byKey = rival.cancelByDedupKeyAsync("once" + i);
            List<CancelResult> results = List.of(queue.cancel(id), ensemble.await(byKey));
            cancellations.put(id, results.stream().filter(CANCELLED::equals).count());
        }
        ensemble.until(() -> queue.size() == 0);

        cancellations.forEach((id, count) ->
                assertEquals(1, count + handled.stream().filter(id::equals).count()));
        assertEquals(Set.of(0L, 1L), Set.copyOf(cancellations.values()), "each side wins some races");
    }

    @SimulatedTest(members = 1)
    void itemThatIsMovedBackIntoItsQueueDuringTheCallIsFoundAgain(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> consumer = open(ensemble.client("consumer"));
        String id = consumer.put("item").id();
        Delivery<String> delivery = consumer.take();
        CompletableFuture<Void> read = ensemble.faults().onRequest(client, OpType.GET, 1);
        CompletableFuture<CancelResult> result = open(client).cancelAsync(id);
        ensemble.await(read);
        ensemble.faults().pause(client, Duration.ofMillis(500));

        delivery.moveTo(consumer);

        assertEquals(CANCELLED, ensemble.await(result));
    }

    @SimulatedTest(members = 1)
    void replyThatIsLostWithItsSessionIsUnknown(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        String id = queue.put("item").id();
        var _ = ensemble.faults()
                .dropReplyOf(client, OpType.MULTI)
                .once()
                .thenRun(() -> ensemble.faults().isolate(client));

        assertThrows(OutcomeUnknownException.class, () -> queue.cancel(id));

        ensemble.faults().restore(client);
        assertEquals(GONE, queue.cancel(id));
    }

    @SimulatedTest(members = 1)
    void itemIsCancelledOnAFullDisk(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = open(client);
        String id = queue.put("item", PutOptions.DEFAULT.withDedupKey("once")).id();
        ensemble.faults().setDiskFull(1, true);
        ensemble.advance(Duration.ofSeconds(10));

        assertEquals(CANCELLED, queue.cancel(id));
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT)
                .maxItems(CAPACITY)
                .maxDeliveries(1_000)
                .bucketSize(3)
                .build();
    }
}
