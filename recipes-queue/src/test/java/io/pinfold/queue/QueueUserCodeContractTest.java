package io.pinfold.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.framework.Codec;
import io.pinfold.testing.scene.OnServers;
import io.pinfold.testing.scene.Servers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers, codecs, subscribers and executors that throw exceptions, on both servers. */
@OnServers({Servers.Kind.PINFOLD})
@Tag("slow")
class QueueUserCodeContractTest extends QueueContract {
    @Test
    void itemIsDeliveredAgainAfterAnyExceptionOfItsHandler() throws Exception {
        WorkQueue<String> quick = on(client, builder -> builder.redeliveryPause(Duration.ofMillis(10)));
        List<Throwable> failures = List.of(new IllegalStateException(), new NoClassDefFoundError(), new IOException());
        Set<String> handled = new ConcurrentSkipListSet<>();
        Consumption consumption = quick.consume(1, delivery -> {
            if (delivery.count() <= failures.size()) {
                throw anything(failures.get(delivery.count() - 1));
            }
            handled.add(delivery.item());
        });

        theirs.putAll(List.of("a", "b"), PutOptions.DEFAULT);

        await().until(() -> handled.size() == 2);
        consumption.closeAsync().get(60, TimeUnit.SECONDS);
        assertEquals(Optional.empty(), consumption.failure());
        assertEquals(0, theirs.size());
    }

    /** Its time would be over before the handler begins. */
    @Test
    void itemThatWaitsForAThreadIsReleasedInTimeAndCountsAsNotDelivered() throws Exception {
        WorkQueue<String> hurried = on(client, builder -> builder.handlingTimeout(Duration.ofMillis(300)));
        hurried.putAll(List.of("a", "b"), PutOptions.DEFAULT);
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        ConcurrentSkipListSet<String> handled = new ConcurrentSkipListSet<>();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        Consumption consumption = hurried.consume(2, pool, delivery -> {
            delivery.extend(Duration.ofMinutes(1));
            handled.add(delivery.item());
            mayReturn.join();
        });

        try (Delivery<String> waited = next(theirs)) {
            assertEquals(1, waited.count());
            assertFalse(handled.contains(waited.item()));
            waited.ack();
        }

        mayReturn.complete(null);
        await().until(() -> theirs.size() == 0);
        assertEquals(1, handled.size());
        consumption.closeAsync().get(60, TimeUnit.SECONDS);
        pool.shutdown();
    }

    @Test
    void itemLostWhileItWaitsForAThreadIsNeitherHandledNorCounted() throws Exception {
        beMortal();
        queue.put("a");
        BlockingQueue<Runnable> pool = new LinkedBlockingQueue<>();
        Queue<Integer> handled = new ConcurrentLinkedQueue<>();
        queue.consume(1, pool::add, delivery -> handled.add(delivery.count()));
        Runnable waiting = pool.poll(60, TimeUnit.SECONDS);
        String bucket = path + "/items/0000000000";
        String item = bucket + '/' + other.children(bucket).get(0);

        endSession();
        await().until(() -> other.exists(item).orElseThrow().version() == 1); // the claim counts no more
        waiting.run();
        assertEquals(0, handled.size());

        pool.poll(60, TimeUnit.SECONDS).run();
        await().until(() -> handled.size() == 1);
        assertEquals(1, handled.remove());
    }

    @Test
    void workerContinuesWithTheMaximumPauseForFailures() throws Exception {
        WorkQueue<String> slow = on(client, builder -> builder.redeliveryPause(Duration.ofSeconds(Long.MAX_VALUE)));
        Set<String> handled = new ConcurrentSkipListSet<>();
        Consumption consumption = slow.consume(1, delivery -> {
            handled.add(delivery.item() + delivery.count());
            throw new IllegalStateException("not this time");
        });
        theirs.put("a");
        await().until(() -> handled.contains("a1"));
        consumption.closeAsync().get(60, TimeUnit.SECONDS);
        client.close();

        WorkQueue<String> again = on(other, builder -> builder.redeliveryPause(Duration.ofSeconds(Long.MAX_VALUE)));
        Consumption second = again.consume(1, delivery -> {
            handled.add(delivery.item() + delivery.count());
            throw new IllegalStateException("nor this time");
        });
        await().until(() -> handled.contains("a2"));
        second.closeAsync().get(60, TimeUnit.SECONDS);
    }

    @Test
    void itemRejectedByAnExecutorIsDeliveredAgain() throws Exception {
        WorkQueue<String> quick = on(
                client,
                builder -> builder.redeliveryPause(Duration.ofMillis(10)).maxDeliveries(1));
        ThreadPoolExecutor oneThread = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>());
        AtomicInteger refusals = new AtomicInteger();
        CountDownLatch refused = new CountDownLatch(3);
        oneThread.setRejectedExecutionHandler((task, pool) -> {
            refusals.incrementAndGet();
            refused.countDown();
            throw new RejectedExecutionException("busy");
        });
        Set<String> handled = new ConcurrentSkipListSet<>();
        Consumption consumption = quick.consume(2, oneThread, delivery -> {
            awaitCount(refused);
            handled.add(delivery.item() + delivery.count());
        });

        theirs.putAll(List.of("a", "b", "c"), PutOptions.DEFAULT);

        await().until(() -> handled.size() == 3);
        assertEquals(Set.of("a1", "b1", "c1"), handled);
        oneThread.shutdown();
        int before = refusals.get();
        theirs.put("d");
        await().until(() -> refusals.get() > before);
        consumption.closeAsync().get(60, TimeUnit.SECONDS);
        assertEquals("d", next(theirs).item());
    }

    @Test
    void itemThatAnExecutorDropsIsReleasedWhenTheConsumptionIsClosed() throws Exception {
        theirs.putAll(List.of("a", "b"), PutOptions.DEFAULT);
        LinkedBlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        ThreadPoolExecutor oneThread = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, waiting);
        Consumption consumption = queue.consume(2, oneThread, delivery -> {
            awaitCount(new CountDownLatch(1));
            throw new IllegalStateException("interrupted");
        });
        await().until(() -> !waiting.isEmpty());

        oneThread.shutdownNow();
        consumption.closeAsync().get(60, TimeUnit.SECONDS);

        assertEquals(Set.of("a", "b"), Set.of(next(theirs).item(), next(theirs).item()));
    }

    @Test
    void undecodableItemStaysAmongTheDeadLetters() throws Exception {
        queue.put("text");
        WorkQueue<Integer> numbers = open(WorkQueue.at(other, path, Codec.of(number -> new byte[0], bytes -> {
            throw anything(new NoClassDefFoundError("gone"));
        })));
        assertEquals(Optional.empty(), numbers.tryTake());
        awaitDeadLetters(1);

        Delivery<Integer> letter = next(numbers.deadLetters());

        assertTrue(letter.reason().orElseThrow().contains("gone"));
        IllegalStateException unreadable = assertThrows(IllegalStateException.class, letter::item);
        assertInstanceOf(NoClassDefFoundError.class, unreadable.getCause());
        letter.reject("looked at it");
        assertEquals(0, numbers.deadLetters().deadLetters().size());
        Delivery<byte[]> bytes =
                next(open(WorkQueue.at(other, path, Codec.BYTES)).deadLetters());
        assertArrayEquals("text".getBytes(UTF_8), bytes.item());
        assertEquals(Optional.of("looked at it"), bytes.reason());
    }

    @Test
    void invalidZnodeStaysAmongTheDeadLetters() throws Exception {
        queue.put("a");
        next(queue).reject("makes the directories");
        next(queue.deadLetters()).ack();
        String item = other.children(path + "/dead/items").get(0);
        other.create(
                path + "/dead/items/" + item + "/500.0._.00000000-0000-8000-8000-000000000000.0000000099",
                "by hand".getBytes(UTF_8));

        Delivery<String> letter = next(queue.deadLetters());

        assertEquals("by hand", letter.item());
        assertTrue(letter.reason().isPresent());
        assertEquals(1, theirs.deadLetters().size());
    }

    @Test
    void exceptionOfTheCodecEndsInTheFutureOfThePut() throws Exception {
        WorkQueue<String> broken = open(WorkQueue.at(
                client,
                path,
                Codec.of(
                        text -> {
                            throw anything(new IOException("disk"));
                        },
                        bytes -> "")));

        assertInstanceOf(IOException.class, failure(broken.putAsync("a", PutOptions.DEFAULT)));
        assertInstanceOf(IOException.class, failure(broken.putAllAsync(List.of("a"), PutOptions.DEFAULT)));
        assertThrows(IOException.class, () -> broken.put("a"));
        assertInstanceOf(
                BadArgumentsException.class, failure(queue.putAsync("x".repeat(1_000_001), PutOptions.DEFAULT)));
    }

    private static Throwable failure(CompletableFuture<?> future) {
        return assertThrows(ExecutionException.class, () -> future.get(60, TimeUnit.SECONDS))
                .getCause();
    }

    @Test
    void failingSubscriberGetsNoMoreItemsAndItsItemIsDeliveredAgain() throws Exception {
        theirs.putAll(List.of("a", "b"), PutOptions.DEFAULT);
        CompletableFuture<Throwable> told = new CompletableFuture<>();

        queue.deliveries().subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(Delivery<String> item) {
                told.complete(null);
                throw anything(new NoClassDefFoundError());
            }

            @Override
            public void onError(Throwable cause) {}

            @Override
            public void onComplete() {}
        });

        told.get(60, TimeUnit.SECONDS);
        assertEquals(Set.of("a", "b"), Set.of(next(theirs).item(), next(theirs).item()));
    }

    private static void awaitCount(CountDownLatch latch) {
        try {
            latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitDeadLetters(int count) {
        await().until(() -> theirs.deadLetters().size() == count);
    }

    /** Throws any exception, like Kotlin; never returns. */
    @SuppressWarnings("unchecked")
    private static <E extends Throwable> RuntimeException anything(Throwable thrown) throws E {
        throw (E) thrown;
    }
}
