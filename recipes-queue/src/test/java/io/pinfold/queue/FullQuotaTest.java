package io.pinfold.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Codec;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.ApacheZooKeeper;
import io.pinfold.testing.FaultProxy;
import io.pinfold.testing.OpType;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues whose quota is full. */
@Tag("slow")
class FullQuotaTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private @Nullable AutoCloseable server;
    private String address = "";

    private void start(boolean isZooKeeper) throws IOException {
        if (isZooKeeper) {
            ApacheZooKeeper started = ApacheZooKeeper.builder()
                    .systemProperty("zookeeper.enforceQuota", "true")
                    .start();
            server = started;
            address = "127.0.0.1:" + started.port();
        } else {
            ServerConfig config = ServerConfig.standalone().withClientPort(0);
            PinfoldServer started =
                    PinfoldServer.start(config.withPolicy(config.policy().withQuotasEnforced(true)));
            server = started;
            address = started.connectString();
        }
    }

    @AfterEach
    void stop() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queueThatFilledItsQuotaCanBeDrained(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            client.create("/app", null);
            fillAndDrain(client);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacementsLeaveSpaceForAClaimAndCanBeCancelled(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            PutOptions key = PutOptions.DEFAULT.withKey("kept");
            queue.replace("old", key);
            queue.replace("cancelled", key.withKey("cancelled"));
            setQuota(client);
            fill(queue);

            assertThrows(QuotaExceededException.class, () -> queue.replace("new", key));
            assertThrows(QuotaExceededException.class, () -> queue.putUnlessWaiting("new", key.withKey("new")));
            assertTrue(queue.putUnlessWaiting("new", key).duplicate());

            assertEquals("old", queue.take(LONG).orElseThrow().item());
            assertEquals(CancelResult.CANCELLED, queue.cancelWaiting("cancelled"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itemWithALeftoverClaimDoesNotBlockTheOthers(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.builder(client, "/app/queue", Codec.TEXT)
                    .maxDeliveries(1)
                    .build();
            queue.put("exhausted");
            Delivery<String> first = queue.take();
            client.create(first.path() + "-leftover", null);
            first.closeAsync().get();
            setQuota(client);
            fill(queue);

            CountDownLatch handled = new CountDownLatch(3);
            var unused = queue.consume(1, delivery -> handled.countDown());
            assertTrue(handled.await(LONG.toSeconds(), TimeUnit.SECONDS));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queueIsPurgedAlthoughTheQuotaIsExceeded(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            queue.putAll(Collections.nCopies(100, "due"));
            queue.putAll(Collections.nCopies(150, "delayed"), PutOptions.DEFAULT.withDelay(Duration.ofDays(1)));
            setQuota(client);
            assertThrows(QuotaExceededException.class, () -> client.create("/app/other", null));

            assertEquals(100, queue.purge(Duration.ZERO));
            assertEquals(150, queue.purge());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itemIsCancelledAlthoughTheQuotaIsExceeded(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            List<Receipt> receipts = queue.putAll(Collections.nCopies(100, "item"));
            setQuota(client);
            assertThrows(QuotaExceededException.class, () -> client.create("/app/other", null));

            assertEquals(CancelResult.CANCELLED, queue.cancel(receipts.get(0).id()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void producerLeavesSpaceForAClaimAfterAConsumerEnded(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            queue.put("first");
            setQuota(client);
            fill(queue);
            try (PinfoldClient ending = PinfoldClient.connect(address)) {
                WorkQueue.at(ending, "/app/queue", Codec.TEXT).take(LONG).orElseThrow();
            }

            fill(queue);

            assertEquals("first", queue.take(LONG).orElseThrow().item());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itemWithoutSpaceInTheDeadLettersHoldsUpNoOthers(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            queue.put("no number");
            setQuota(client);
            int items = fill(queue);
            List<Integer> handled = new CopyOnWriteArrayList<>();

            WorkQueue.at(client, "/app/queue", Codec.INT_TEXT).consume(1, delivery -> handled.add(delivery.item()));

            await().atMost(LONG).until(() -> queue.size() == 0);
            assertEquals(items, handled.size());
            assertEquals(1, queue.deadLetters().size());
        }
    }

    /** Apache ZooKeeper admits all directories of the dead letters in one transaction, as long as one of them fits. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void directoriesOfTheDeadLettersLeaveSpaceForAClaim(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.builder(client, "/app/queue", Codec.TEXT)
                    .redeliveryPause(Duration.ofHours(1))
                    .build();
            queue.putAll(Collections.nCopies(12, "item")); // 23 znodes in all
            setQuota(client);
            Delivery<String> first = queue.take(LONG).orElseThrow();

            PinfoldException refusal = assertThrows(PinfoldException.class, () -> first.reject("no space"));
            assertEquals(ErrorCode.QUOTA_EXCEEDED, refusal.code());
            first.closeAsync().join();

            for (int i = 0; i < 10; i++) {
                queue.take(LONG).orElseThrow().ack();
            }
            queue.take(LONG).orElseThrow().reject("enough space");
            assertEquals(1, queue.deadLetters().size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/app/queue", "/app/next"})
    void itemIsMovedWhileAClaimUsesTheReserveOfTheTarget(String path) throws Exception {
        start(false); // Apache ZooKeeper does not count what the same transaction deletes
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            WorkQueue<String> next = WorkQueue.at(client, "/app/next", Codec.TEXT);
            WorkQueue<String> target = path.equals(queue.path()) ? queue : next;
            queue.put("first");
            next.put("claimed");
            setQuota(client);
            int items = 2 + fill(queue);
            next.take(LONG).orElseThrow();

            queue.take(LONG).orElseThrow().moveTo(target);

            assertEquals(items, queue.size() + next.size());
            assertEquals("0", queue.take(LONG).orElseThrow().item());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstPutOfALostSessionLeavesSpaceForAClaim(boolean isZooKeeper) throws Exception {
        start(isZooKeeper);
        try (PinfoldClient client = PinfoldClient.connect(address);
                FaultProxy network = FaultProxy.to(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
                PinfoldClient producer = PinfoldClient.builder(network.connectString())
                        .sessionTimeout(Duration.ofSeconds(4))
                        .build()) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            queue.put("first");
            setQuota(client);
            fill(queue);
            try (PinfoldClient ending = PinfoldClient.connect(address)) {
                WorkQueue.at(ending, "/app/queue", Codec.TEXT).take(LONG).orElseThrow();
            }
            producer.exists("/app");
            Session session = producer.session();
            network.loseRequest(OpType.MULTI, 1).thenRun(network::isolate);
            CompletableFuture<Receipt> put =
                    WorkQueue.at(producer, "/app/queue", Codec.TEXT).putAsync("lost", PutOptions.DEFAULT);
            await().atMost(LONG).until(() -> session.state() == SessionState.EXPIRED);

            network.restore();
            await().atMost(LONG).until(put::isDone);

            assertEquals("first", queue.take(LONG).orElseThrow().item());
        }
    }

    @Test
    void otherQueuesLeaveRoomForAClaimHoweverOftenConsumersEnd() throws Exception {
        start(false);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> orders = WorkQueue.at(client, "/app/orders", Codec.TEXT);
            WorkQueue<String> mails = WorkQueue.at(client, "/app/mails", Codec.TEXT);
            orders.put("first");
            orders.put("second");
            mails.put("mail");
            setQuota(client);
            fill(mails);
            try (PinfoldClient ending = PinfoldClient.connect(address)) {
                WorkQueue<String> theirs = WorkQueue.at(ending, "/app/orders", Codec.TEXT);
                theirs.take(LONG).orElseThrow();
                theirs.take(LONG).orElseThrow(); // uses the reserve
            }
            for (int i = 0; i < 3; i++) {
                fill(mails);
                assertEquals(0, fill(WorkQueue.at(client, "/app/new-" + i, Codec.TEXT)));
                try (PinfoldClient ending = PinfoldClient.connect(address)) {
                    WorkQueue.at(ending, "/app/orders", Codec.TEXT).take(LONG).orElseThrow();
                }
            }

            for (String item : List.of("first", "second")) {
                fill(mails);
                Delivery<String> delivery = orders.take(LONG).orElseThrow();
                assertEquals(item, delivery.item());
                delivery.ack();
            }
        }
    }

    @Test
    void claimThatFoundNoReserveDoesNotTakeTheHeadroomLater() throws Exception {
        start(false);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            queue.put("first");
            setQuota(client);
            client.multi(Op.delete("/app/queue/reserve-1"), Op.delete("/app/queue/reserve-2")); // as after a crash
            fill(WorkQueue.at(client, "/app/other", Codec.TEXT));
            client.multi(Op.create("/app/busy-1", null), Op.create("/app/busy-2", null)); // like another queue's claim
            assertThrows(QuotaExceededException.class, () -> queue.take(LONG));
            client.multi(Op.delete("/app/busy-1"), Op.delete("/app/busy-2"));

            queue.take(LONG).orElseThrow().closeAsync().join();

            assertEquals(Optional.empty(), client.exists("/app/queue/reserve-1"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endOfAClaimRestoresTheReserveInTheSameTransaction(boolean acknowledges) throws Exception {
        start(false);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            queue.put("first");
            setQuota(client);
            fill(queue);
            client.create("/app/other-1", null); // another writer takes the headroom
            client.create("/app/other-2", null);
            Delivery<String> delivery = queue.take(LONG).orElseThrow();

            if (acknowledges) {
                delivery.ack();
            } else {
                delivery.closeAsync().join();
            }

            long claimEnded = client.exists("/app/queue/claims").orElseThrow().pzxid();
            for (String znode : List.of("/app/queue/reserve-1", "/app/queue/reserve-2")) {
                assertEquals(claimEnded, client.exists(znode).orElseThrow().czxid());
            }
        }
    }

    private void fillAndDrain(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);
        queue.put("first");
        setQuota(client);
        int items = 1 + fill(queue);

        queue.take(LONG).orElseThrow().nack();
        List<String> handled = new CopyOnWriteArrayList<>();
        try (PinfoldClient other = PinfoldClient.connect(address)) {
            WorkQueue<String> theirs = WorkQueue.at(other, "/app/queue", Codec.TEXT);
            theirs.consume(4, delivery -> handled.add(delivery.item()));
            queue.consume(4, delivery -> handled.add(delivery.item()));

            await().atMost(LONG).until(() -> queue.size() == 0);
        }

        assertEquals(items, handled.size(), handled.toString());
        queue.put("there is space again");
    }

    @Test
    void retryReportsAnExceededQuota() throws Exception {
        start(false);
        try (PinfoldClient client = PinfoldClient.connect(address)) {
            WorkQueue<String> application = WorkQueue.at(client, "/app/queue", Codec.TEXT);
            application.putAll(Collections.nCopies(40, "item"));
            application.take().reject("broken");
            setQuota(client);
            WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT);

            assertThrows(QuotaExceededException.class, queue::retryDeadLetters);
        }
    }

    private static void setQuota(PinfoldClient client) {
        client.create("/zookeeper/quota/app", null);
        client.create("/zookeeper/quota/app/zookeeper_stats", "count=0,bytes=0".getBytes(UTF_8));
        client.create("/zookeeper/quota/app/zookeeper_limits", "count=-1,bytes=-1,countHardLimit=30".getBytes(UTF_8));
    }

    /** {@return how many items fit} */
    private static int fill(WorkQueue<String> queue) throws InterruptedException {
        for (int items = 0; ; items++) {
            try {
                queue.put(String.valueOf(items));
            } catch (QuotaExceededException full) {
                return items;
            }
        }
    }
}
