package io.pinfold.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.config.Migrations;
import io.pinfold.console.history.History;
import io.pinfold.console.history.Measure;
import io.pinfold.election.LeaderObserver;
import io.pinfold.embedded.EmbeddedEnsemble;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobFailure;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockPlace;
import io.pinfold.locks.LockView;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.QueuedItem;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The data of every release opens, whole: the server has the same znodes, and the recipes find in them what {@link SampleWriter} did. */
@Tag("slow")
@Timeout(600)
class StoredDataTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.pinfold.distribution.StoredSample#releases")
    void dataOfAReleaseOpensWhole(String release) throws Exception {
        try (StoredSample sample = new StoredSample(release, directory);
                PinfoldClient client = sample.start()) {
            List<String> written = Files.readAllLines(sample.file("znodes.txt"));
            for (PinfoldServer server : sample.servers()) {
                try (PinfoldClient reader = StoredSample.connect(server)) {
                    assertThat(SampleWriter.list(reader)).containsExactlyElementsOf(written);
                }
            }
            assertThat(client.create("/plain/item-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                            .path())
                    .isGreaterThan("/plain/item-0000000119");

            assertLocks(client, isAtLeast(release, "0.8.0") ? 4 : 3);
            assertGroups(client);
            assertValues(client);
            assertQueue(client);
            if (isAtLeast(release, "0.8.0")) {
                assertSlot(client);
            }
            if (isAtLeast(release, "1.1.0")) {
                assertStoredRetry(client);
            }
            if (isAtLeast(release, "2.0.0")) {
                assertFailedJob(client);
            }
            if (isAtLeast(release, "3.0.0")) {
                assertRateLimiter(client);
            }
            if (isAtLeast(release, "4.0.0")) {
                assertTracedAndPostponedItems(client);
                assertPublishedKeys(client);
            }
            assertOthersTakeOver(client, sample.servers().get(0));
        }
    }

    private static boolean isAtLeast(String release, String other) {
        return release.compareTo(other) >= 0;
    }

    private static void assertLocks(PinfoldClient client, int permits) throws InterruptedException {
        LockView lock = DistributedLock.at(client, "/lock").inspect();
        assertEquals("holder", lock.holder().orElseThrow().owner());
        assertThat(lock.waiters()).extracting(LockPlace::owner).containsExactly("waiter");

        DistributedReadWriteLock readWrite = DistributedReadWriteLock.at(client, "/read-write");
        assertThat(readWrite.write().tryAcquire()).isEmpty();
        readWrite.read().tryAcquire().orElseThrow().close();

        DistributedSemaphore semaphore = DistributedSemaphore.at(client, "/semaphore");
        assertThat(semaphore.permits(permits - 1).tryAcquire()).isEmpty();
        semaphore.permits(permits - 2).tryAcquire(TIMEOUT).orElseThrow().close();

        JobGuard job = SampleWriter.job(client, "/job").build();
        assertEquals("runner", job.inspect().lastOwner());
        assertFalse(job.runIfDue(run -> {}));

        try (LeaderObserver election = LeaderObserver.at(client, "/election")) {
            assertEquals("leader", election.awaitLeader(TIMEOUT).orElseThrow().id());
        }
    }

    private static void assertFailedJob(PinfoldClient client) throws InterruptedException {
        JobGuard job = SampleWriter.job(client, "/failed-job").build();
        JobFailure failure = job.inspect().failure().orElseThrow();
        assertEquals("runner", failure.owner());
        assertEquals("java.io.IOException", failure.exceptionClass());
        assertEquals(1, failure.count());

        assertTrue(job.runIfDue(run -> assertEquals(failure.slotBegin(), run.slotBegin())));
        assertThat(client.exists("/failed-job/failure")).isEmpty();
    }

    private static void assertRateLimiter(PinfoldClient client) throws InterruptedException {
        for (String tenant : SampleWriter.TENANTS) {
            DistributedRateLimiter limiter = SampleWriter.limiter(client).named(tenant);
            assertFalse(limiter.tryAcquire(3, TIMEOUT));
            assertTrue(limiter.tryAcquire(2, TIMEOUT));
        }
    }

    private static void assertGroups(PinfoldClient client) throws InterruptedException {
        try (Group<String> group = Group.at(client, "/group", Codec.TEXT);
                Group<ServiceInstance> payments =
                        ServiceRegistry.at(client, "/services").instances("payments")) {
            assertEquals(
                    "payload",
                    group.ready().join().get("member").orElseThrow().payload().orElseThrow());
            ServiceInstance instance =
                    payments.ready().join().all().get(0).payload().orElseThrow();
            assertEquals("http://10.0.0.7:8080", instance.uri("").toString());
            assertEquals(Map.of("zone", "eu-1"), instance.metadata());
        }
        assertFalse(DistributedBarrier.at(client, "/barrier").awaitRaised(Duration.ZERO));
        assertEquals(Set.of("first"), DistributedLatch.open(client, "/latch", 2).counted());
        assertThat(DistributedCyclicBarrier.at(client, "/cyclic", 2).await(TIMEOUT))
                .isPresent();
        assertThat(DistributedDoubleBarrier.at(client, "/double", 2).enter(TIMEOUT))
                .isPresent();
    }

    private static void assertValues(PinfoldClient client) throws InterruptedException {
        try (DistributedCounter counter = DistributedCounter.at(client, "/counter");
                IdGenerator ids = IdGenerator.blocksOf(100, client, "/ids");
                AtomicValue<String> value = AtomicValue.at(client, "/value", Codec.TEXT, "");
                ConfigTree config =
                        ConfigTree.builder(client, "/config").member("reader").build()) {
            assertEquals(43, counter.incrementAndGet());
            assertEquals(100, ids.next());
            assertEquals("größer", value.get().value());
            config.awaitReady(TIMEOUT);
            assertEquals("Grüße", config.value("greeting", Codec.TEXT, "").get());
            assertEquals(80, config.value("cart/limit", Codec.INT_TEXT, 0).get());
        }
        List<Op> step = List.of(Op.check("/"));
        assertEquals(
                List.of("second"),
                Migrations.at(client, "/migrations")
                        .step("first", step)
                        .step("second", step)
                        .run());
    }

    /** The command's own {@code SettingLayersTest} reads this format. Applications must not see the list as a setting. */
    private static void assertPublishedKeys(PinfoldClient client) throws InterruptedException {
        assertThat(Codec.TEXT.decode(
                        client.get("/pruned/_pinfold-marks/published").data()))
                .isEqualTo(
                        "published-keys 1\n/shared.properties\nadmins[0]\nmail/größe\n/standard input\nadmins[0]\n/\nregion\n");
        try (ConfigTree config = ConfigTree.at(client, "/pruned")) {
            config.awaitReady(TIMEOUT);
            assertThat(config.snapshot().keys()).containsExactly("", "admins[0]", "mail", "mail/größe", "region");
        }
    }

    private static void assertQueue(PinfoldClient client) throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT)) {
            assertTrue(
                    queue.put("again", PutOptions.DEFAULT.withDedupKey("once")).duplicate());
            for (String item : List.of("urgent", "first", "second")) {
                Delivery<String> delivery = queue.take();
                assertEquals(item, delivery.item());
                assertEquals(Optional.ofNullable(item.equals("urgent") ? null : "customer"), delivery.key());
                delivery.ack();
            }
            assertThat(queue.tryTake()).isEmpty();
            assertEquals(1, queue.inspect().delayed());
            Delivery<String> letter = queue.deadLetters().take();
            assertEquals("dead", letter.item());
            assertEquals(Optional.of("malformed"), letter.reason());
            letter.ack();
        }
    }

    private static void assertSlot(PinfoldClient client) throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/slots", Codec.TEXT)) {
            queue.replace("new", PutOptions.DEFAULT.withKey("slot"));
            assertEquals(1, queue.size());
            Delivery<String> delivery = queue.take();
            assertEquals("new", delivery.item());
            delivery.ack();
        }
    }

    private static void assertStoredRetry(PinfoldClient client) throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/retries", Codec.TEXT)) {
            queue.retryNow();
            Delivery<String> delivery = queue.take();
            assertEquals("failed", delivery.item());
            assertEquals(2, delivery.count());
            delivery.ack();
        }
    }

    private static void assertTracedAndPostponedItems(PinfoldClient client) throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/traced", Codec.TEXT)) {
            assertThat(queue.list().map(QueuedItem::item)).containsExactly("postponed", "new");
            queue.retryNow();
            // A new consumer can claim the last item before it has read the leader's clock.
            List<Delivery<String>> items = List.of(queue.deadLetters().take(), queue.take(), queue.take());
            assertThat(items).extracting(Delivery::item).containsExactlyInAnyOrder("dead", "postponed", "new");
            assertThat(items).extracting(Delivery::count).containsOnly(1);
            assertThat(items).extracting(Delivery::traceParent).containsOnly(Optional.of(SampleWriter.TRACE_PARENT));
            assertEquals(Optional.of("malformed"), items.getFirst().reason());
            items.forEach(Delivery::ack);
        }
    }

    /** The stored session still owns its leases, and loses them when it ends. */
    private static void assertOthersTakeOver(PinfoldClient client, PinfoldServer server) throws InterruptedException {
        long storedToken = DistributedLock.at(client, "/lock")
                .inspect()
                .holder()
                .orElseThrow()
                .fencingToken();
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
                Partitioner partitioner = Partitioner.builder(client, "/partitions")
                        .resources(SampleWriter.SHARDS)
                        .settleFor(Duration.ZERO)
                        .join("successor")) {
            await().until(() -> partitioner.members().equals(Set.of("owner", "successor")));
            assertThat(partitioner.owned()).isEmpty();

            assertTrue(server.expireSession(client.get("/owned").stat().ephemeralOwner()));

            try (Lease lease = DistributedLock.at(client, "/lock").acquire()) {
                assertThat(lease.fencingToken()).isGreaterThan(storedToken);
            }
            await().until(() -> partitioner.owned().equals(Set.copyOf(SampleWriter.SHARDS)));
            Delivery<String> delivery = queue.take();
            assertEquals("claimed", delivery.item());
            assertEquals(2, delivery.count());
            delivery.ack();
        }
    }

    @ParameterizedTest
    @MethodSource("io.pinfold.distribution.StoredSample#releases")
    void lastGoodFileOfAReleaseHasTheSettings(String release) throws Exception {
        try (StoredSample sample = new StoredSample(release, directory);
                PinfoldClient client = PinfoldClient.builder("127.0.0.1:" + ServerProcess.freePort())
                        .build();
                ConfigTree config = ConfigTree.builder(client, "/config")
                        .lastGood(sample.file("last-good"))
                        .build()) {
            assertEquals("Grüße", config.value("greeting", Codec.TEXT, "").get());
            assertEquals(50, config.value("cart/limit", Codec.INT_TEXT, 0).get());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3.0-preview", "0.3.0", "1.1.0"})
    void consoleKeepsItsHistory(String release) throws Exception {
        try (StoredSample sample = new StoredSample(release, directory)) {
            Path data = sample.file("data-1");
            long savedMillis =
                    Files.getLastModifiedTime(data.resolve(History.FILE)).toMillis();

            History history = new History(data, Runnable::run);

            assertEquals("", history.problem());
            assertThat(history.points(History.Span.HOUR, savedMillis))
                    .anyMatch(point -> point.get(Measure.SESSIONS).orElse(0) >= 1);
        }
    }

    @Test
    void membershipKeepsItsTlsPort() throws Exception {
        try (StoredSample sample = new StoredSample("0.5.0", directory);
                PinfoldClient client = sample.start()) {
            assertThat(new String(client.get("/zookeeper/config").data(), UTF_8))
                    .startsWith("server.1=127.0.0.1:21831:21841:participant;127.0.0.1:21811;127.0.0.1:21851\n");
        }
    }

    @Test
    void embeddedInstanceRestoresTheLinksFromItsCopy() throws IOException, InterruptedException {
        try (StoredSample sample = new StoredSample("0.3.0", directory);
                EmbeddedEnsemble instance = EmbeddedEnsemble.builder()
                        .sharedDirectory(sample.file("shared"))
                        .self("127.0.0.1:21864:21874")
                        .dataDir(sample.file("embedded"))
                        .start()) {
            assertEquals(0, instance.memberId());
            assertThat(instance.connectString().split(","))
                    .containsExactlyInAnyOrder("127.0.0.1:21861", "127.0.0.1:21862", "127.0.0.1:21863");
        }
    }
}
