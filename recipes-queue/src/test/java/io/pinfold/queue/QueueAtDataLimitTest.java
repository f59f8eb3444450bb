package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.FaultProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What consumers write about failed items must not use up the server's reserve for claims. */
@Tag("slow")
class QueueAtDataLimitTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    private PinfoldServer server;
    private PinfoldClient client;
    private WorkQueue<String> queue;

    @BeforeEach
    void start() throws IOException {
        server = PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataLimit(1 << 20));
        client = PinfoldClient.connect(server.connectString());
        queue = WorkQueue.at(client, "/queue", Codec.TEXT);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void longDelayWaitsInTheClient() throws Exception {
        queue.putAll(List.of("first", "second", "third"));
        fill();

        queue.take(SOON).orElseThrow().nack(Duration.ofHours(1));
        queue.take(SOON).orElseThrow().ack(); // its round trips follow those of the nack
        queue.take(SOON).orElseThrow().ack();

        QueueView view = queue.inspect();
        assertEquals(List.of(0, 1), List.of(view.delayed(), view.claims().size()));
    }

    /** The reserve has room for about 120 of these reasons. A session with many ephemeral znodes gets less of it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 70})
    void deadLettersLoseTheirReasonsBeforeClaimsLackRoom(int otherEphemerals) throws Exception {
        String reason = "x".repeat(500);
        queue.putAll(Collections.nCopies(200, "item"));
        queue.take(SOON).orElseThrow().reject("the first dead letter creates their directories");
        for (int i = 0; i < otherEphemerals; i++) {
            client.create("/ephemeral-" + i, null, CreateMode.EPHEMERAL);
        }
        fill();

        for (int left = 199; left > 0; left--) {
            queue.take(SOON).orElseThrow().reject(reason);
        }

        List<String> reasons = new ArrayList<>();
        for (int left = 200; left > 0; left--) {
            Delivery<String> letter = queue.deadLetters().take(SOON).orElseThrow();
            reasons.add(letter.reason().orElseThrow());
            letter.ack();
        }
        assertEquals(List.of(reason, ""), List.of(reasons.get(1), reasons.get(199)));
    }

    /** A transaction then mixes letters with and without a reason, and reasons that are shorter and longer than a claim. */
    @Test
    void batchesOfRejectionsSucceedAndLeaveRoomForClaims() throws Exception {
        queue.putAll(Collections.nCopies(402, "item"));
        queue.take(SOON).orElseThrow().reject("the first dead letter creates their directories");
        fill();

        while (queue.size() > 1) {
            List<CompletableFuture<?>> rejections = new ArrayList<>();
            for (Delivery<String> item : queue.take(Math.min(8, queue.size() - 1), SOON)) {
                rejections.add(item.rejectAsync("x".repeat(rejections.size() % 4 * 300)));
            }
            CompletableFuture.allOf(rejections.toArray(CompletableFuture<?>[]::new))
                    .get(1, TimeUnit.MINUTES);
        }

        assertEquals(401, queue.deadLetters().size());
        assertEquals("item", queue.take(SOON).orElseThrow().item());
    }

    @Test
    void rejectionsThatShareATransactionAreRefusedOnlyOnce() throws Exception {
        queue.putAll(Collections.nCopies(121, "item"));
        queue.take(SOON).orElseThrow().reject("the first dead letter creates their directories");
        fill();
        for (int i = 0; i < 100; i++) {
            queue.take(SOON).orElseThrow().reject("x".repeat(500));
        }
        queue.close();
        AtomicInteger transactions = new AtomicInteger();
        ClientObserver counter = new ClientObserver() {
            @Override
            public void called(Call call) {
                if (call.kind().equals("Multi")) {
                    transactions.incrementAndGet();
                }
            }
        };
        try (FaultProxy proxy = FaultProxy.to(server.clientPort());
                PinfoldClient consumer = PinfoldClient.builder(proxy.connectString())
                        .observer(counter)
                        .build()) {
            WorkQueue<String> items = WorkQueue.at(consumer, "/queue", Codec.TEXT);
            List<Delivery<String>> deliveries = new ArrayList<>();
            while (deliveries.size() < 20) {
                deliveries.add(items.take(SOON).orElseThrow());
            }

            transactions.set(0);
            proxy.stallReplies();
            CompletableFuture<?>[] rejections = deliveries.stream()
                    .map(item -> item.rejectAsync("x".repeat(500)))
                    .toArray(CompletableFuture<?>[]::new);
            proxy.restore();

            CompletableFuture.allOf(rejections).get(1, TimeUnit.MINUTES);
        }
        assertTrue(transactions.get() >= 2 && transactions.get() < 15, transactions + " transactions");
    }

    /** Even without a reason, such a letter is larger than its item. */
    @Test
    void itemsInCuratorsFormatStayWhenTheirDeadLettersWouldTakeTheRoomForClaims() throws Exception {
        WorkQueue<String> plain = WorkQueue.builder(client, "/plain", Codec.TEXT)
                .curator(CuratorQueueKind.PLAIN, "/locks")
                .build();
        plain.putAll(Collections.nCopies(300, "item"));
        plain.take(SOON).orElseThrow().reject("the first dead letter creates their directories");
        fill();

        PinfoldException refusal = assertThrows(PinfoldException.class, () -> {
            while (plain.size() > 0) {
                plain.take(SOON).orElseThrow().reject("x".repeat(300));
            }
        });

        assertEquals(ErrorCode.NO_ROOM, refusal.code());
        for (int left = plain.size(); left > 0; left--) {
            plain.take(SOON).orElseThrow().ack();
        }
        assertEquals(0, plain.size());
    }

    /** The reserve has room for about 100 claims. */
    @Test
    void itemsWhoseFirstDeadLetterDoesNotFitKeepNoClaims() throws Exception {
        queue.putAll(Collections.nCopies(150, "not a number"));
        queue.put("42");
        fill();

        WorkQueue<Integer> numbers = WorkQueue.builder(client, "/queue", Codec.INT_TEXT)
                .redeliveryPause(Duration.ofMinutes(1))
                .build();
        CompletableFuture<Integer> handled = new CompletableFuture<>();
        try (Consumption _ = numbers.consume(1, item -> handled.complete(item.item()))) {
            assertEquals(42, handled.get(1, TimeUnit.MINUTES));
        }
    }

    /** Leaves no room for another persistent znode. */
    private void fill() {
        client.create("/data", null);
        for (int bytes : new int[] {100_000, 3_000, 0}) {
            PinfoldException refusal = assertThrows(PinfoldException.class, () -> {
                for (int i = 0; i < 1_000; i++) {
                    client.create("/data/" + bytes + "-" + i, new byte[bytes]);
                }
            });
            assertEquals(ErrorCode.NO_ROOM, refusal.code());
        }
    }
}
