package io.pinfold.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.framework.LeaseLost;
import io.pinfold.framework.LeaseState;
import io.pinfold.queue.CuratorScene.Handled;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.queue.DistributedDelayQueue;
import org.apache.curator.framework.recipes.queue.DistributedIdQueue;
import org.apache.curator.framework.recipes.queue.DistributedPriorityQueue;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.framework.state.ConnectionState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One queue for programs with Pinfold and Curator, on both servers. */
@Tag("long")
@OnServers
class CuratorQueueContractTest extends QueueContract {
    private CuratorScene curator;

    @BeforeEach
    void startCurator() {
        curator = open(new CuratorScene("127.0.0.1:" + port, path));
    }

    private WorkQueue<String> ours(CuratorQueueKind kind) {
        return on(client, builder -> builder.curator(kind, curator.lockPath()));
    }

    // ---- we put, Curator takes -------------------------------------------------------------------------------------

    @Test
    void curatorTakesItemsOfPinfold() throws Exception {
        ours(CuratorQueueKind.PLAIN).put("a");
        Handled handled = new Handled();
        open(curator.builder(handled).buildQueue()).start();

        assertEquals("a", handled.next());
    }

    @Test
    void curatorTakesItemsOfPinfoldWithAnId() throws Exception {
        ours(CuratorQueueKind.ID).put("a", PutOptions.DEFAULT.withKey("order|1"));
        ours(CuratorQueueKind.ID).put("b", PutOptions.DEFAULT.withKey("order-2"));
        Handled handled = new Handled();
        DistributedIdQueue<String> theirs = open(curator.builder(null).buildIdQueue());
        theirs.start();

        assertEquals(1, theirs.remove("order_1"));
        open(curator.builder(handled).buildIdQueue()).start();

        assertEquals("b", handled.next());
    }

    @Test
    void curatorTakesItemsOfPinfoldByPriority() throws Exception {
        WorkQueue<String> ours = ours(CuratorQueueKind.PRIORITY);
        ours.put("second", PutOptions.DEFAULT.withPriority(10));
        ours.put("first", PutOptions.DEFAULT.withPriority(9));
        Handled handled = new Handled();
        open(curator.builder(handled).buildPriorityQueue(1)).start();

        assertEquals("first", handled.next());
        assertEquals("second", handled.next());
    }

    @Test
    void curatorTakesItemsOfPinfoldWhenTheyAreDue() throws Exception {
        WorkQueue<String> ours = ours(CuratorQueueKind.DELAY);
        long start = System.nanoTime();
        ours.put("later", PutOptions.DEFAULT.withDelay(Duration.ofMillis(700)));
        ours.put("soon");
        Handled handled = new Handled();
        open(curator.builder(handled).buildDelayQueue()).start();

        assertEquals("soon", handled.next());
        assertEquals("later", handled.next());
        assertTrue(millisSince(start) >= 690, "one machine, one clock, and Curator's rounding");
    }

    @Test
    void curatorPollsItemsOfPinfold() throws Exception {
        ours(CuratorQueueKind.SIMPLE).put("a");

        assertEquals("a", new String(new SimpleDistributedQueue(curator.client(), path).poll(), UTF_8));
        assertEquals(0, ours(CuratorQueueKind.SIMPLE).size());
    }

    // ---- Curator puts, we take -------------------------------------------------------------------------------------

    @Test
    void pinfoldTakesItemsOfCurator() throws Exception {
        DistributedQueue<String> theirs = open(curator.builder(null).buildQueue());
        theirs.start();
        WorkQueue<String> ours = ours(CuratorQueueKind.PLAIN);
        CompletableFuture<Delivery<String>> first = ours.takeAsync(); // waits before there is an item

        theirs.put("a");
        theirs.put("b");

        Delivery<String> delivery = first.get(60, TimeUnit.SECONDS);
        assertEquals("a", delivery.item());
        assertTrue(delivery.fencingToken() > 0);
        delivery.ack();
        assertEquals(List.of("b"), drain(ours));
        assertEquals(List.of(), other.children(path));
    }

    @Test
    void pinfoldTakesItemsOfCuratorByPriorityIncludingNegativeOnes() throws Exception {
        DistributedPriorityQueue<String> theirs = open(curator.builder(null).buildPriorityQueue(1));
        theirs.start();
        theirs.put("third", 2_000_000);
        theirs.put("second", 3);
        theirs.put("first", -2);
        await().until(() -> ours(CuratorQueueKind.PRIORITY).size() == 3);

        WorkQueue<String> ours = ours(CuratorQueueKind.PRIORITY);
        Delivery<String> first = next(ours);
        assertEquals(-2, first.priority());
        assertEquals("first", first.item());
        first.ack();
        assertEquals(List.of("second", "third"), drain(ours));
    }

    /** Curator gives such an item a plain name. */
    @Test
    void pinfoldTakesItemsThatCuratorReleasedAfterAFailure() throws Exception {
        QueueConsumer<String> fails = new QueueConsumer<>() {
            @Override
            public void consumeMessage(String message) {
                throw new IllegalStateException("the consumer of a test");
            }

            @Override
            public void stateChanged(CuratorFramework whose, ConnectionState state) {}
        };
        try (CuratorScene failing = new CuratorScene("127.0.0.1:" + port, path)) {
            DistributedPriorityQueue<String> theirs = failing.builder(fails).buildPriorityQueue(1);
            theirs.start();
            theirs.put("a", 5);
            awaitPutBack();
        }
        awaitNoLocks();
        ours(CuratorQueueKind.PRIORITY).put("b", PutOptions.DEFAULT.withPriority(0));
        assertEquals(List.of("a", "b"), drain(ours(CuratorQueueKind.PRIORITY)));

        try (CuratorScene failing = new CuratorScene("127.0.0.1:" + port, path)) {
            DistributedDelayQueue<String> theirs = failing.builder(fails).buildDelayQueue();
            theirs.start();
            theirs.put("c", System.currentTimeMillis());
            awaitPutBack();
        }
        awaitNoLocks();
        assertEquals("c", next(ours(CuratorQueueKind.DELAY)).item());
    }

    private void awaitPutBack() {
        await().until(() -> other.children(path).stream().anyMatch(name -> name.matches("queue-\\d{10}")));
    }

    private void awaitNoLocks() {
        await().until(() -> other.children(curator.lockPath()).isEmpty());
    }

    @Test
    void pinfoldTakesItemsOfCuratorWithAnIdADelayOrPlainBytes() throws Exception {
        DistributedIdQueue<String> ids = open(curator.builder(null).buildIdQueue());
        ids.start();
        ids.put("a", "id");
        Delivery<String> withId = next(ours(CuratorQueueKind.ID));
        assertEquals(Optional.of("id"), withId.key());
        withId.ack();

        DistributedDelayQueue<String> delays = open(curator.builder(null).buildDelayQueue());
        delays.start();
        delays.put("b", System.currentTimeMillis() + 300);
        Delivery<String> delayed = next(ours(CuratorQueueKind.DELAY));
        assertEquals("b", delayed.item());
        delayed.ack();

        new SimpleDistributedQueue(curator.client(), path).offer("c".getBytes(UTF_8));
        assertEquals("c", next(ours(CuratorQueueKind.SIMPLE)).item());
    }

    // ---- both
    // --------------------------------------------------------------------------------------------------------

    /** Curator puts an item again if its connection breaks, so the znodes are counted, not the texts. */
    @Test
    void noItemIsHandledTwiceByBothLibraries() throws Exception {
        Handled theirs = new Handled();
        DistributedQueue<String> curators = open(curator.builder(theirs).buildQueue());
        curators.start();
        WorkQueue<String> ours = ours(CuratorQueueKind.PLAIN);
        Queue<String> handled = new ConcurrentLinkedQueue<>();
        Consumption consumption = ours.consume(1, delivery -> handled.add(delivery.item()));
        Set<String> put = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            curators.put("their " + i);
            ours.putAsync("our " + i, PutOptions.DEFAULT);
            put.addAll(List.of("their " + i, "our " + i));
        }

        assertTrue(curators.flushPuts(20, TimeUnit.SECONDS));
        List<String> all = new ArrayList<>();
        await().until(() -> {
            all.clear();
            all.addAll(handled);
            all.addAll(theirs.all());
            return new HashSet<>(all).equals(put) && other.children(path).isEmpty();
        });
        consumption.closeAsync().get(60, TimeUnit.SECONDS);

        int createdAndDeleted = other.exists(path, null).orElseThrow().cversion();
        assertEquals(createdAndDeleted / 2, all.size(), () -> "Pinfold: " + handled + "\nCurator: " + theirs.all());
    }

    @Test
    void itemHandledByCuratorIsNotDeliveredToPinfold() throws Exception {
        CountDownLatch goOn = new CountDownLatch(1);
        Handled handled = new Handled(goOn);
        DistributedQueue<String> theirs = open(curator.builder(handled).buildQueue());
        theirs.start();
        theirs.put("a");
        assertEquals("a", handled.next());

        assertEquals(Optional.empty(), ours(CuratorQueueKind.PLAIN).tryTake());
        assertEquals(1, ours(CuratorQueueKind.PLAIN).size());
        goOn.countDown();
    }

    @Test
    void itemHandledByPinfoldIsNotDeliveredToCurator() throws Exception {
        WorkQueue<String> ours = ours(CuratorQueueKind.PLAIN);
        ours.put("a");
        Delivery<String> delivery = next(ours);
        Handled handled = new Handled();
        open(curator.builder(handled).buildQueue()).start();
        ours.put("b");

        assertEquals("b", handled.next());
        assertEquals(LeaseState.HELD, delivery.state());
        delivery.close();
        assertEquals("a", handled.nextAfter(() -> ours.put("wakes Curator, which does not watch its locks")));
    }

    @Test
    void itemRemovedByAConsumerWithoutLocksCannotBeAcknowledged() throws Exception {
        WorkQueue<String> ours = ours(CuratorQueueKind.SIMPLE);
        ours.put("a");
        other.create(path + "-effect", new byte[0]);
        Delivery<String> delivery = next(ours);

        new SimpleDistributedQueue(curator.client(), path).poll();

        assertEquals(
                LeaseLost.Reason.NODE_DELETED,
                delivery.lost().get(60, TimeUnit.SECONDS).reason());
        Op effect = Op.set(path + "-effect", new byte[1]);
        assertThrows(LeaseLostException.class, () -> delivery.ackWith(effect));
        assertEquals(0, other.get(path + "-effect").data().length);
        await().until(() -> other.children(curator.lockPath()).isEmpty());
    }

    @Test
    void putWithALostReplyCreatesOneItemForCurator() throws Exception {
        WorkQueue<String> ours = ours(CuratorQueueKind.PLAIN);
        ours.put("warm-up");
        next(ours).ack();
        CompletableFuture<Void> happened = network.loseReply(MULTI, 1);

        ours.put("once");

        happened.get(60, TimeUnit.SECONDS);
        assertEquals(1, other.children(path).size());
    }

    @Test
    void znodeWithSeveralItemsBecomesADeadLetter() throws Exception {
        DistributedQueue<String> theirs = open(curator.builder(null).buildQueue());
        theirs.start();
        theirs.putMulti(CuratorScene.multi(List.of("a", "b")));
        WorkQueue<String> ours = ours(CuratorQueueKind.PLAIN);
        CompletableFuture<Delivery<String>> none = ours.takeAsync();

        Delivery<String> letter = next(ours.deadLetters());

        assertTrue(letter.reason().orElseThrow().contains("putMulti"));
        assertEquals(0, ours.size());
        none.cancel(false);
    }

    @Test
    void itemsAreDeliveredInOrder() throws Exception {
        WorkQueue<String> ours = ours(CuratorQueueKind.PLAIN);
        List<String> items = IntStream.range(0, 30).mapToObj(String::valueOf).toList();
        for (String item : items) {
            ours.put(item);
        }

        assertEquals(items, drain(ours));
    }
}
