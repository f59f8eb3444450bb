package io.pinfold.config;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.ClientClosedException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Subscription;
import io.pinfold.framework.Codec;
import io.pinfold.testing.scene.OnServers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of counters, atomic values and id generators, on both servers. */
@OnServers
class CounterTest extends RecipeScene {
    @Test
    void counterStartsAtZeroForAllClients() throws Exception {
        DistributedCounter mine = DistributedCounter.at(client, path);
        DistributedCounter theirs = DistributedCounter.at(other, path);

        assertEquals(0, mine.get());
        assertEquals(5, mine.addAndGet(5));
        assertEquals(6, theirs.incrementAndGet());
        assertEquals(5, mine.decrementAndGet());
        assertTrue(theirs.compareAndSet(5, 100));
        assertFalse(mine.compareAndSet(5, 200));
        mine.set(-1);
        assertEquals(-1, theirs.get());
        assertArrayEquals(
                new byte[] {-1, -1, -1, -1, -1, -1, -1, -1}, other.get(path).data());
    }

    @Test
    @Tag("slow")
    void additionWithALostReplyCountsOnce() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        for (int i = 1; i <= 6; i++) {
            CompletableFuture<Void> lost = i % 2 == 0 ? network.loseReply(MULTI, 1) : network.loseRequest(MULTI, 1);

            assertEquals(i, counter.incrementAndGet());

            get(lost);
        }
        assertEquals(6, DistributedCounter.at(other, path).get());
    }

    @Test
    void additionWithALostReplyCountsOnceAmongConcurrentOnes() throws Exception {
        DistributedCounter mine = DistributedCounter.at(client, path);
        DistributedCounter theirs = DistributedCounter.at(other, path);
        mine.incrementAndGet();
        client.awaitConnected(Duration.ofSeconds(20));
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);
        network.refuse(true);
        CompletableFuture<Long> added = mine.addAsync(10);
        get(lost);
        assertEquals(111, theirs.addAndGet(100));
        network.restore();

        assertEquals(11, get(added), "what it was when it was added");
        assertEquals(111, mine.get());
    }

    @Test
    void additionWithALostReplyCountsOnceAfterItsSessionExpired() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        counter.incrementAndGet();
        String sign = sign();
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);
        network.refuse(true);
        CompletableFuture<Long> added = counter.addAsync(10);
        get(lost);

        endSession(sign);

        assertEquals(11, get(added));
        assertEquals(11, counter.get());
    }

    /** See also {@code ComparisonInteropTest}, {@code ConfigTreeTest}. */
    @Test
    void counterIsExactWhileConnectionsAreCut() throws Exception {
        List<CompletableFuture<Long>> added = new ArrayList<>();
        List<DistributedCounter> counters = List.of(
                DistributedCounter.at(client, path),
                DistributedCounter.at(other, path),
                DistributedCounter.at(client, path));
        for (int round = 0; round < 30; round++) {
            for (DistributedCounter counter : counters) {
                added.add(counter.addAsync(1));
            }
            added.get(round).get(60, TimeUnit.SECONDS);
            if (round % 10 == 5) {
                network.cut();
            }
        }

        Set<Long> seen = new TreeSet<>();
        for (CompletableFuture<Long> each : added) {
            assertTrue(seen.add(get(each)), "no two additions see the same number");
        }

        assertEquals(90, DistributedCounter.at(other, path).get());
        counters.forEach(DistributedCounter::close);
        awaitChildren(path, 0);
    }

    @Test
    void counterContinuesBeyond31BitsDespiteALostReply() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        counter.set(Integer.MAX_VALUE);

        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);

        assertEquals(1L << 31, counter.incrementAndGet());

        get(lost);
        assertEquals((1L << 31) + 1, DistributedCounter.at(other, path).incrementAndGet());
    }

    @Test
    void concurrentAdditionsShareTransactions() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        counter.get();
        List<CompletableFuture<Long>> added = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            added.add(counter.addAsync(1));
        }

        for (int i = 0; i < 500; i++) {
            assertEquals(i + 1, get(added.get(i)));
        }
        assertTrue(other.get(path).version() < 250, "took " + other.get(path).version() + " transactions");
    }

    @Test
    void counterRefusesInvalidChanges() {
        DistributedCounter counter = DistributedCounter.at(client, path);
        counter.set(Long.MAX_VALUE);
        assertThrows(ArithmeticException.class, counter::incrementAndGet);
        assertEquals(Long.MAX_VALUE, counter.get());

        AtomicValue<Integer> number = AtomicValue.at(client, path + "-text", Codec.INT_TEXT, 1);
        number.set(7);
        other.set(path + "-text", "no number".getBytes(StandardCharsets.UTF_8));
        assertThrows(NumberFormatException.class, number::get);
        assertThrows(NumberFormatException.class, () -> number.update(n -> n + 1));
        assertThrows(IllegalArgumentException.class, () -> IdGenerator.blocksOf(0, client, path));
        assertEquals(8, number.set(8).value());
    }

    @Test
    void counterContinuesAfterItsZnodesWereDeleted() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        counter.incrementAndGet();
        other.children(path).forEach(child -> other.delete(path + '/' + child));
        assertEquals(2, counter.incrementAndGet(), "without its own znode");

        other.children(path).forEach(child -> other.delete(path + '/' + child));
        other.delete(path);
        assertEquals(1, counter.incrementAndGet(), "from the beginning");
    }

    @Test
    void markersOfDeadWritersAreDeletedAfterADay() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        counter.incrementAndGet();
        assertEquals(1, other.children(path).size());

        WriterMarker.deleteAbandoned(other.async(), path, System.currentTimeMillis() + TimeUnit.HOURS.toMillis(23));
        other.sync(path);
        assertEquals(1, other.children(path).size());
        WriterMarker.deleteAbandoned(other.async(), path, System.currentTimeMillis() + TimeUnit.HOURS.toMillis(25));
        awaitChildren(path, 0);
        assertEquals(2, counter.incrementAndGet());
    }

    @Test
    void updateComputesTheNewValue() throws Exception {
        AtomicValue<String> mine = AtomicValue.at(client, path, Codec.TEXT, "empty");
        AtomicValue<String> theirs = AtomicValue.at(other, path, Codec.TEXT, "empty");
        assertEquals(new Versioned<>("empty", 0), mine.get());

        assertEquals(new Versioned<>("empty+a", 1), mine.update(text -> text + "+a"));
        assertEquals(new Versioned<>("empty+a+b", 2), theirs.update(text -> text + "+b"));
        assertEquals("empty+a+b+c", mine.update(text -> text + "+c").value());

        Versioned<String> seen = theirs.get();
        assertTrue(mine.compareAndSet(seen, "new"));
        assertFalse(theirs.compareAndSet(seen, "newer"));
        assertEquals("new", theirs.get().value());
    }

    @Test
    void listenerGetsTheLastValue() throws Exception {
        AtomicValue<String> mine = AtomicValue.at(client, path, Codec.TEXT, "first");
        mine.get();
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        Subscription subscription = mine.onChange(now -> heard.add(now.value()));
        assertEquals("first", heard.poll(60, TimeUnit.SECONDS));

        network.isolate();
        AtomicValue.at(other, path, Codec.TEXT, "first").set("second");
        network.restore();
        assertEquals("second", heard.poll(60, TimeUnit.SECONDS));
        subscription.close();
    }

    @Test
    void generatorReturnsEachIdOnce() throws Exception {
        IdGenerator mine = IdGenerator.blocksOf(10, client, path);
        IdGenerator theirs = IdGenerator.blocksOf(10, other, path);
        Set<Long> ids = new TreeSet<>();
        for (int i = 0; i < 50; i++) {
            assertTrue(ids.add(mine.next()));
            assertTrue(ids.add(theirs.next()));
        }
        List<CompletableFuture<Long>> atOnce = new ArrayList<>();
        for (int i = 0; i < 35; i++) {
            atOnce.add(mine.nextAsync());
        }
        network.cut();
        for (CompletableFuture<Long> id : atOnce) {
            assertTrue(ids.add(get(id)));
        }
        assertTrue(other.get(path).version() <= 17, "a block at a time, one ahead");
    }

    @Test
    void closedClientIsReported() {
        DistributedCounter counter = DistributedCounter.at(client, path);
        counter.incrementAndGet();
        counter.close();
        assertThrows(ClientClosedException.class, counter::incrementAndGet);

        IdGenerator ids = IdGenerator.blocksOf(10, client, path);
        client.close();
        assertInstanceOf(ClientClosedException.class, assertThrows(RuntimeException.class, ids::next));
    }

    @Test
    void valueIsIndependentOfTheUsersArrays() throws Exception {
        AtomicValue<byte[]> value = AtomicValue.at(client, path, Codec.BYTES, new byte[] {1});
        byte[] mine = {2};
        value.set(mine);
        mine[0] = 9;

        value.update(bytes -> {
            bytes[0]++;
            return bytes;
        });

        assertArrayEquals(new byte[] {3}, other.get(path).data());
    }

    @Test
    void updateThrowsTheExceptionOfItsFunctionAndTheNextOneSucceeds() throws Exception {
        AtomicValue<String> value = AtomicValue.at(client, path, Codec.TEXT, "a");
        for (Throwable thrown : List.of(new AssertionError(), new IOException(), new IllegalStateException())) {
            CompletableFuture<Versioned<String>> failed = value.updateAsync(text -> sneaky(thrown));

            assertSame(
                    thrown,
                    assertThrows(ExecutionException.class, () -> get(failed)).getCause());
            assertSame(thrown, assertThrows(Throwable.class, () -> value.update(text -> sneaky(thrown))));
        }
        assertEquals("ab", get(value.updateAsync(text -> text + "b")).value());
    }

    @SuppressWarnings("unchecked") // the cast is erased: this is how Kotlin throws checked exceptions
    private static <E extends Throwable, R> R sneaky(Throwable thrown) throws E {
        throw (E) thrown;
    }

    @Test
    void slowFunctionDelaysNoOtherChange() throws Exception {
        AtomicValue<String> value = AtomicValue.at(client, path, Codec.TEXT, "a");
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> others = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        CompletableFuture<Versioned<String>> slow = value.updateAsync(text -> {
            calls.incrementAndGet();
            begun.countDown();
            others.join();
            return text + "d";
        });
        begun.await();

        value.set("b");
        assertEquals("bc", value.update(text -> text + "c").value());
        others.complete(null);

        assertEquals("bcd", get(slow).value());
        assertEquals(2, calls.get());
    }

    @Test
    @Tag("slow")
    void resultOfASlowFunctionCountsIfNothingElseChanged() throws Exception {
        AtomicValue<String> value = AtomicValue.at(client, path, Codec.TEXT, "a");
        value.get();
        AtomicInteger calls = new AtomicInteger();

        Versioned<String> after = value.update(text -> {
            calls.incrementAndGet();
            LockSupport.parkNanos(500_000_000);
            return text + "b";
        });

        assertEquals("ab", after.value());
        assertEquals(1, calls.get());
    }

    @Test
    void functionMayReadTheValueThatItChanges() throws Exception {
        AtomicValue<Integer> value = AtomicValue.at(client, path, Codec.INT_TEXT, 1);

        assertEquals(
                2,
                get(value.updateAsync(number -> number + value.get().value())).value());

        CompletableFuture<Versioned<Integer>> nested =
                value.updateAsync(number -> value.update(again -> again + 1).value());
        assertInstanceOf(
                IllegalStateException.class,
                assertThrows(ExecutionException.class, () -> get(nested)).getCause());
        assertEquals(3, get(value.updateAsync(number -> number + 1)).value());
    }

    @Test
    void completionMayWaitForAnotherChangeOfTheSameCounter() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        CompletableFuture<Long> second = new CompletableFuture<>();

        CompletableFuture<Long> first = counter.addAsync(1).thenApply(number -> {
            counter.addAsync(1).thenAccept(second::complete);
            return number + second.join() + counter.incrementAndGet();
        });

        assertEquals(6, get(first));
    }

    @Test
    void compareAndSetSucceedsOnlyIfTheValueIsUnchanged() {
        other.create(path, "42\n".getBytes(StandardCharsets.UTF_8), CreateOptions.PERSISTENT.withParents());
        AtomicValue<Integer> typed = AtomicValue.at(client, path, Codec.INT_TEXT, 0);
        assertTrue(typed.compareAndSet(typed.get(), 43), "typed by hand");

        other.create(path + "-plain", "plan".getBytes(StandardCharsets.UTF_8));
        AtomicValue<String> plain = AtomicValue.at(client, path + "-plain", Codec.TEXT.compressed(), "");
        assertTrue(plain.compareAndSet(plain.get(), "plan B"), "from before compression");

        Versioned<Integer> seen = typed.get();
        typed.set(1);
        typed.set(43);
        assertFalse(typed.compareAndSet(seen, 9), "changed, and changed back");
    }

    @Test
    void firstUseSurvivesTheLossOfTheRequestThatCreatesTheZnode() throws Exception {
        CompletableFuture<Void> lost = network.loseRequest(CREATE2, 1);
        assertEquals(0, DistributedCounter.at(client, path + "-read").get());
        get(lost);

        lost = network.loseRequest(CREATE2, 1);
        assertEquals(1, DistributedCounter.at(client, path + "-count").incrementAndGet());
        get(lost);

        lost = network.loseRequest(CREATE2, 1);
        assertEquals(0, IdGenerator.blocksOf(10, client, path + "-ids").next());
        get(lost);
    }

    @Test
    void changeThatWaitsWhenTheSessionExpiresTakesEffectInTheNextOne() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, path);
        IdGenerator ids = IdGenerator.blocksOf(10, client, path + "-ids");
        counter.incrementAndGet();
        String sign = sign();
        network.isolate();
        CompletableFuture<Long> added = counter.addAsync(10);
        CompletableFuture<Long> id = ids.nextAsync();

        endSession(sign);

        assertEquals(11, get(added));
        assertEquals(0, get(id));
        assertEquals(11, counter.get());
    }

    @Test
    void refusedChangeFailsAloneInItsBatch() throws Exception {
        AtomicValue<String> value = AtomicValue.at(client, path, Codec.TEXT, "");
        value.get();
        CompletableFuture<Versioned<String>> first = value.updateAsync(text -> text + "a");
        CompletableFuture<Versioned<String>> second = value.updateAsync(text -> text + "b");
        CompletableFuture<Versioned<String>> large = value.updateAsync(text -> text + "x".repeat(2_000_000));
        CompletableFuture<Versioned<String>> last = value.updateAsync(text -> text + "c");

        assertEquals("a", get(first).value());
        assertEquals("ab", get(second).value());
        assertInstanceOf(
                BadArgumentsException.class,
                assertThrows(ExecutionException.class, () -> get(large)).getCause());
        assertEquals("abc", get(last).value());
    }

    @Test
    void valueCreatedAgainIsNotTakenForTheOldOne() {
        AtomicValue<Integer> value = AtomicValue.at(client, path, Codec.INT_TEXT, 1);
        AtomicBoolean replaced = new AtomicBoolean();

        Versioned<Integer> changed = value.update(number -> {
            if (!replaced.getAndSet(true)) {
                other.children(path).forEach(child -> other.delete(path + '/' + child));
                other.delete(path);
                other.create(path, Codec.INT_TEXT.encode(100)); // with the same version as the old one
            }
            return number + 1;
        });

        assertEquals(101, changed.value());
    }

    @Test
    void changeWithRepeatedConflictsFailsAfterTheOperationTimeout() {
        Duration timeout = Duration.ofMillis(300);
        PinfoldClient hasty = open(PinfoldClient.builder("127.0.0.1:" + port)
                .operationTimeout(timeout)
                .build());
        hasty.awaitConnected(Duration.ofSeconds(20));
        AtomicValue<Integer> value = AtomicValue.at(hasty, path, Codec.INT_TEXT, 0);
        other.create(path, Codec.INT_TEXT.encode(0), CreateOptions.PERSISTENT.withParents());

        OperationTimeoutException late = assertThrows(
                OperationTimeoutException.class,
                () -> value.update(number -> {
                    other.set(path, Codec.INT_TEXT.encode(number + 10));
                    return number + 1;
                }));

        assertTrue(String.valueOf(late.getMessage()).contains("other clients changed it"), late.getMessage());
    }

    @Test
    void counterThatIsClosedBeforeItsClientLeavesNoZnode() throws Exception {
        PinfoldClient mine = connect("127.0.0.1:" + port);
        for (int i = 0; i < 10; i++) {
            DistributedCounter counter = DistributedCounter.at(mine, path);
            counter.incrementAndGet();
            counter.close();
        }
        mine.close();

        awaitChildren(path, 0);
    }

    @Test
    void countersOfOneClientShareAZnode() throws Exception {
        for (int i = 0; i < 10; i++) {
            DistributedCounter.at(client, path).incrementAndGet();
        }
        assertEquals(1, other.children(path).size());

        DistributedCounter last = DistributedCounter.at(client, path);
        last.close();

        assertThrows(ClientClosedException.class, last::incrementAndGet);
        assertEquals(11, DistributedCounter.at(client, path).incrementAndGet());
    }

    @Test
    @Tag("slow")
    void slowWriterGetsItsTurnBesideABusyOne() throws Exception {
        AtomicValue<Long> slow = AtomicValue.at(client, path, Codec.LONG, 0L);
        DistributedCounter busy = DistributedCounter.at(other, path);
        slow.get();
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (!over.get()) {
                        busy.incrementAndGet();
                    }
                },
                NEW_THREAD);
        try {
            for (int i = 0; i < 3; i++) {
                get(slow.updateAsync(number -> {
                    LockSupport.parkNanos(
                            TimeUnit.MILLISECONDS.toNanos(30)); // simulates the latency of a distant server
                    return number + 1;
                }));
            }
        } finally {
            over.set(true);
        }
        get(load);
    }
}
