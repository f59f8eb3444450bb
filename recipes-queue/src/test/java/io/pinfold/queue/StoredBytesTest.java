package io.pinfold.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The znodes that release 1.1.0 writes and reads, and the traces of 4.0.0. The queue and the tools share one parser, so only these fixed bytes show a
 * change of the format. The test uses nothing but the API.
 */
class StoredBytesTest {
    private static final String ID = "c1b8db52-596b-43cd-a142-6d346728a612";
    private static final String BUCKET = "/queue/items/0000000000";
    private static final String DEAD_BUCKET = "/queue/dead/items/0000000000";
    private static final PutOptions OPTIONS =
            PutOptions.DEFAULT.withKey("shop").withDedupKey("once").withPriority(7);

    // The fields are the format, the key, the dedup key, the deaths, the reason and the payload.
    private static final String ITEM = "51 0000000473686f70 000000046f6e6365 00000000 ffffffff 6869";
    private static final String DEAD_LETTER = "51 0000000473686f70 ffffffff 00000001 000000054bc3b66c6e 6869";

    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final String TRACE_SUFFIX =
            "3a205b74726163652030302d3061663736353139313663643433646438343438656232313163383033313963"
                    + "2d623761643662373136393230333333312d30315d";
    private static final String TRACED_ITEM =
            "51 0000000473686f70 000000046f6e6365 00000000 00000041" + TRACE_SUFFIX + " 6869";
    private static final String TRACED_DEAD_LETTER =
            "51 0000000473686f70 ffffffff 00000001 000000464bc3b66c6e" + TRACE_SUFFIX + " 6869";

    @SimulatedTest(members = 1)
    void itemItsClaimAndItsDeadLetterAreWrittenAsReleased(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        String id = queue.put("hi", OPTIONS).id();
        String item = BUCKET + "/007.0.=shop." + id + ".0000000000";
        assertData(ITEM, client, item);

        Delivery<String> delivery = queue.take();
        assertEquals(List.of("=shop"), client.children("/queue/claims"));
        assertEquals(List.of("=once"), client.children("/queue/dedup"));
        assertLinesMatch(List.of("c-[0-9a-f-]{36}"), client.children(item));

        delivery.reject("K\u00f6ln");
        queue.pause();
        assertData(DEAD_LETTER, client, DEAD_BUCKET + "/007.0._." + id + ".0000000000");
        assertEquals(List.of("paused"), client.children("/queue/claims"));
        assertEquals(
                List.of("claims", "clock", "dead", "dedup", "items", "producers", "reserve-1", "reserve-2"),
                client.children("/queue").stream().sorted().toList());
    }

    @SimulatedTest(members = 1)
    void storedRetryIsWrittenAsReleased(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.builder(client, "/queue", Codec.TEXT)
                .redeliveryPause(Duration.ofHours(1))
                .build();
        String id = queue.put("hi", OPTIONS).id();
        long putMillis = queue.inspect().oldest().orElseThrow().toEpochMilli();

        try (var _ = queue.consume(1, item -> {
            throw new IllegalStateException("down");
        })) {
            ensemble.advance(Duration.ofSeconds(5));
        }

        List<String> names = client.children(BUCKET);
        assertLinesMatch(List.of("007\\.[0-9a-f]{11}\\.=shop\\." + id + "\\.0000000000"), names);
        assertData(
                storedRetry("delivery 1 failed (put at " + putMillis + "): java.lang.IllegalStateException: down"),
                client,
                BUCKET + "/" + names.get(0));
    }

    @SimulatedTest(members = 1)
    void traceIsWrittenAtTheEndOfTheReason(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        String id = queue.put("hi", OPTIONS.withTraceParent(TRACE)).id();
        assertData(TRACED_ITEM, client, BUCKET + "/007.0.=shop." + id + ".0000000000");

        Delivery<String> first = queue.take();
        first.postpone(Duration.ofSeconds(2));
        ensemble.advance(Duration.ofSeconds(1));
        assertData(
                storedRetry("delivery 0 failed (put at " + first.putAt().toEpochMilli() + "): [trace " + TRACE + "]"),
                client,
                BUCKET + "/" + client.children(BUCKET).getFirst());

        queue.take().reject("K\u00f6ln");
        assertData(TRACED_DEAD_LETTER, client, DEAD_BUCKET + "/007.0._." + id + ".0000000000");
    }

    @SimulatedTest(members = 1)
    void tracedZnodesAreRead(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withDirectories(client);
        create(client, BUCKET + "/007.0.=shop." + ID + ".0000000001", TRACED_ITEM);
        create(client, DEAD_BUCKET + "/009.0._." + ID + ".0000000001", TRACED_DEAD_LETTER);

        Delivery<String> item = queue.take();
        Delivery<String> letter = queue.deadLetters().take();

        assertEquals(List.of("hi", ID, "shop", 7, 1, Optional.empty()), properties(item));
        assertEquals(List.of("hi", ID, "shop", 9, 1, Optional.of("K\u00f6ln")), properties(letter));
        assertEquals(Optional.of(TRACE), item.traceParent());
        assertEquals(Optional.of(TRACE), letter.traceParent());
    }

    @SimulatedTest(members = 1)
    void releasedZnodesAreRead(PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withDirectories(client);
        create(client, BUCKET + "/007.0.=shop." + ID + ".0000000001", ITEM);
        create(
                client,
                BUCKET + "/008.1.=shop." + ID + ".0000000002",
                storedRetry("delivery 3 failed (put at 42): down"));
        create(client, DEAD_BUCKET + "/009.0._." + ID + ".0000000001", DEAD_LETTER);

        Delivery<String> item = queue.take();
        assertEquals(List.of("hi", ID, "shop", 7, 1, Optional.empty()), properties(item));
        item.ack();
        Delivery<String> retry = queue.take();
        assertEquals(List.of("hi", ID, "shop", 8, 4, Optional.empty()), properties(retry));
        assertEquals(Instant.ofEpochMilli(42), retry.putAt());
        assertEquals(
                List.of("hi", ID, "shop", 9, 1, Optional.of("K\u00f6ln")),
                properties(queue.deadLetters().take()));
    }

    private static WorkQueue<String> withDirectories(PinfoldClient client) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("creates the directories");
        queue.take().reject("");
        queue.deadLetters().take().ack();
        return queue;
    }

    private static List<?> properties(Delivery<String> item) {
        return Stream.of(item.item(), item.id(), item.key().orElseThrow(), item.priority(), item.count(), item.reason())
                .toList();
    }

    private static String storedRetry(String note) {
        return String.format(
                "51 0000000473686f70 000000046f6e6365 00000000 %08x%s 6869",
                note.length(), HexFormat.of().formatHex(note.getBytes(UTF_8)));
    }

    private static void create(PinfoldClient client, String path, String hex) {
        client.create(path, HexFormat.of().parseHex(hex.replace(" ", "")), CreateOptions.PERSISTENT);
    }

    private static void assertData(String hex, PinfoldClient client, String path) {
        assertEquals(
                hex.replace(" ", ""), HexFormat.of().formatHex(client.get(path).data()));
    }
}
