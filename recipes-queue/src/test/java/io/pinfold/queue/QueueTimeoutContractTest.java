package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.scene.ClosedPort;
import io.pinfold.testing.scene.OnServers;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Timeouts of takes, including extreme durations, on both servers. */
@OnServers
@Tag("slow")
class QueueTimeoutContractTest extends QueueContract {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    @Test
    void takeWithZeroTimeoutGetsAnAvailableItem() throws Exception {
        theirs.putAll(List.of("a", "b", "c", "d"), PutOptions.DEFAULT);

        assertEquals("a", queue.take(Duration.ZERO).orElseThrow().item());
        assertEquals("b", queue.take(Duration.ofNanos(1)).orElseThrow().item());
        assertEquals(
                "c",
                queue.takeAsync(Duration.ZERO)
                        .get(60, TimeUnit.SECONDS)
                        .orElseThrow()
                        .item());
        assertEquals("d", queue.take(2, Duration.ZERO).get(0).item());
        assertEquals(Optional.empty(), queue.take(Duration.ZERO));
    }

    @Test
    void takeWithZeroTimeoutSeesEarlierPutsOfOtherClients() throws Exception {
        assertEquals(Optional.empty(), queue.tryTake());
        for (int i = 0; i < 20; i++) {
            theirs.put("item " + i);
            assertEquals("item " + i, queue.take(Duration.ZERO).orElseThrow().item());
        }
    }

    @Test
    void takeWithAnUnlimitedNumberGetsAllItems() throws Exception {
        List<String> items = IntStream.range(0, 150).mapToObj(String::valueOf).toList();
        theirs.putAll(items, PutOptions.DEFAULT);

        List<Delivery<String>> all = queue.take(Integer.MAX_VALUE, SOON);

        assertEquals(items, all.stream().map(Delivery::item).toList());
    }

    @Test
    void queueReleasesTheMemoryOfTakenItems() throws Exception {
        theirs.putAll(List.of("a", "b", "c", "d", "e"), PutOptions.DEFAULT);

        List<WeakReference<Object>> taken = List.of(takeAndAck(), takeAndAck(), takeAndAck());

        eventually(() -> {
            System.gc();
            return taken.stream().allMatch(delivery -> delivery.get() == null);
        });
    }

    private WeakReference<Object> takeAndAck() throws InterruptedException {
        Delivery<String> delivery = next(queue);
        delivery.ack();
        return new WeakReference<>(delivery);
    }

    @Test
    void takeFailsWithoutAServerAfterTheOperationTimeout() {
        ClosedPort nowhere = open(new ClosedPort());
        PinfoldClient lonely = open(PinfoldClient.builder(nowhere.connectString())
                .operationTimeout(Duration.ofMillis(300))
                .build());
        WorkQueue<String> unreachable = on(lonely, builder -> builder);
        long start = System.nanoTime();

        assertThrows(ConnectionLostException.class, () -> unreachable.take(Duration.ZERO));

        assertTrue(millisSince(start) >= 300);
    }

    @Test
    void unreceivedClaimDoesNotCountAsADelivery() throws Exception {
        WorkQueue<String> strict = on(client, builder -> builder.maxDeliveries(1));
        theirs.put("first");
        next(strict).ack(); // otherwise the first lost reply need not be that of a claim
        theirs.put("a");
        for (int i = 0; i < 3; i++) {
            CompletableFuture<Void> claimed = network.loseReply(MULTI, 1).thenRun(network::isolate);
            CompletableFuture<Delivery<String>> take = strict.takeAsync();
            claimed.get(60, TimeUnit.SECONDS);
            take.cancel(false);
            network.restore();
            awaitNoClaims();
        }

        Delivery<String> first = next(strict);

        assertEquals("a", first.item());
        assertEquals(1, first.count());
        assertEquals(0, theirs.deadLetters().size());
    }

    @Test
    void everyDurationIsAValidTimeout() throws Exception {
        WorkQueue<String> waits =
                on(client, builder -> builder.handlingTimeout(FOREVER).redeliveryPause(FOREVER));
        theirs.putAll(List.of("a", "b"), PutOptions.DEFAULT);

        Delivery<String> a = waits.take(FOREVER).orElseThrow();
        a.extend(FOREVER);
        a.ack();
        Delivery<String> b = waits.takeAsync(FOREVER).get(60, TimeUnit.SECONDS).orElseThrow();
        b.nack(FOREVER);

        assertEquals(Optional.empty(), theirs.tryTake());
        assertEquals(Optional.empty(), theirs.take(Duration.ofSeconds(Long.MIN_VALUE)));
    }
}
