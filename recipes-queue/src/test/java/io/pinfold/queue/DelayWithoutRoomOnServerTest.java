package io.pinfold.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backlog fills the server while its receiver is down. Each case waits a real minute for the claims to end. */
@Tag("long")
@Timeout(400)
@Execution(ExecutionMode.CONCURRENT)
class DelayWithoutRoomOnServerTest {
    private static final String ITEM = "x".repeat(1000);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedItemsLeaveRoomForTheOthers(boolean hasQuota) throws Exception {
        ServerConfig config = ServerConfig.standalone().withClientPort(0).withDataLimit(1 << 20);
        try (PinfoldServer server =
                        PinfoldServer.start(config.withPolicy(config.policy().withQuotasEnforced(true)));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            WorkQueue<String> queue = WorkQueue.builder(client, "/app/queue", Codec.TEXT)
                    .redeliveryPause(Duration.ofHours(1))
                    .build();
            if (hasQuota) {
                fillQuota(client, queue);
            } else {
                fillServer(queue);
            }
            int failures = hasQuota ? 1 : 100; // their claims take all the room
            Set<String> failed = ConcurrentHashMap.newKeySet();
            long startNanos = System.nanoTime();

            try (var _ = queue.consume(1, item -> {
                if (failed.size() < failures) {
                    failed.add(item.id());
                    throw new IllegalStateException("The receiver is down: " + ITEM);
                }
            })) {
                await().atMost(Duration.ofMinutes(5)).until(() -> queue.size() == failures);
            }

            assertTrue(Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() >= 59, "No claim lacked room");
            assertEquals(0, queue.deadLetters().size());
        }
    }

    /** Leaves room for one claim, and for no further byte. */
    private static void fillQuota(PinfoldClient client, WorkQueue<String> queue) throws InterruptedException {
        queue.putAll(Collections.nCopies(20, ITEM));
        String quota = "/zookeeper/quota/app";
        client.create(quota, null);
        client.create(quota + "/zookeeper_stats", null);
        String used = new String(client.get(quota + "/zookeeper_stats").data(), UTF_8);
        String limits = used.replace("count=", "countHardLimit=").replace("bytes=", "byteHardLimit=");
        client.create(quota + "/zookeeper_limits", limits.getBytes(UTF_8));
    }

    private static void fillServer(WorkQueue<String> queue) {
        for (List<String> batch : List.of(Collections.nCopies(20, ITEM), List.of(ITEM), List.of(""))) {
            assertThrows(QuotaExceededException.class, () -> {
                while (true) {
                    queue.putAll(batch, PutOptions.DEFAULT, Duration.ofMinutes(1));
                }
            });
        }
    }
}
