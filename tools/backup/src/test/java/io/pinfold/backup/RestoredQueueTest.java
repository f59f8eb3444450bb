package io.pinfold.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.framework.Codec;
import io.pinfold.queue.CancelResult;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.Receipt;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.storage.FileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore gives all znodes new zxids, so the zxid of a dedup key no longer shows the bucket of its item. */
@Tag("slow")
class RestoredQueueTest extends BackupScene {
    private static final int BUCKETS = 20;
    /** The restore needs several transactions for all items. */
    private static final int BUCKET_SIZE = 60;

    @Override
    ServerConfig config() {
        return super.config().withSnapCount(60);
    }

    /** A snapshot and a log have the znodes in different orders. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void dedupKeysStillFindTheirItems(boolean isFromSnapshot) throws Exception {
        List<String> ids = new ArrayList<>();
        try (WorkQueue<String> queue = open()) {
            for (int bucket = 0; bucket < BUCKETS; bucket++) {
                ids.add(queue.put("reminder", key(bucket)).id());
                queue.putAll(Collections.nCopies(BUCKET_SIZE - 1, "other"));
            }
        }
        if (isFromSnapshot) {
            writeUntilSnapshot();
        }
        assertEquals(0, backup().exitCode());
        client.deleteRecursively("/queue");

        Run restore = run("restore", file().toString(), "--path", "/queue");

        assertEquals(0, restore.exitCode(), restore::err);
        try (WorkQueue<String> queue = open()) {
            for (int bucket = 0; bucket < BUCKETS; bucket++) {
                assertEquals(new Receipt(ids.get(bucket), true), queue.put("again", key(bucket)));
                assertEquals(CancelResult.CANCELLED, queue.cancelByDedupKey("order-" + bucket));
            }
        }
    }

    @Test
    void restoredItemsAreStillReplacedByTheirKey() throws Exception {
        PutOptions key = PutOptions.DEFAULT.withKey("doc");
        try (WorkQueue<String> queue = open()) {
            queue.replace("held", key);
            try (var held = queue.take()) {
                queue.putAll(Collections.nCopies(BUCKET_SIZE, "other"), PutOptions.DEFAULT.withPriority(999));
                queue.replace("successor of " + held.item(), key);
                assertEquals(0, backup().exitCode());
                held.ack();
            }
        }
        client.deleteRecursively("/queue");
        Run restore = run("restore", file().toString(), "--path", "/queue");
        assertEquals(0, restore.exitCode(), restore::err);

        try (WorkQueue<String> queue = open()) {
            assertTrue(queue.putUnlessWaiting("dropped", key).duplicate());
            queue.replace("new", key);

            assertEquals(BUCKET_SIZE + 1, queue.size());
            assertEquals("new", queue.take().item());
        }
    }

    @Test
    void storedRetryKeepsItsDelayItsCountAndItsPosition() throws Exception {
        PutOptions key = PutOptions.DEFAULT.withKey("doc");
        Delivery<String> failed;
        try (WorkQueue<String> queue = open()) {
            queue.replace("first", key);
            queue.put("second", key);
            failed = queue.take();
            failed.nack(Duration.ofHours(1));
            failed.closeAsync().join();
        }
        assertEquals(0, backup().exitCode());
        client.deleteRecursively("/queue");
        Run restore = run("restore", file().toString(), "--path", "/queue");
        assertEquals(0, restore.exitCode(), restore::err);

        try (WorkQueue<String> queue = open()) {
            queue.put("third", key);
            assertTrue(queue.tryTake().isEmpty());
            assertEquals(1, queue.retryNow());

            Delivery<String> again = queue.take();
            assertEquals(List.of(failed.id(), 2, failed.putAt()), List.of(again.id(), again.count(), again.putAt()));
            again.ack();
            assertEquals("second", queue.take().item());
        }
    }

    private void writeUntilSnapshot() throws IOException {
        List<String> before = snapshots();
        client.create("/filler", null);
        while (before.containsAll(snapshots())) {
            client.set("/filler", new byte[900_000]);
        }
    }

    private List<String> snapshots() throws IOException {
        try (Stream<Path> files = Files.list(data())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> FileNames.snapshotZxid(name).isPresent())
                    .toList();
        }
    }

    private static PutOptions key(int order) {
        return PutOptions.DEFAULT.withDedupKey("order-" + order);
    }

    private WorkQueue<String> open() {
        return WorkQueue.builder(client, "/queue", Codec.TEXT)
                .bucketSize(BUCKET_SIZE)
                .build();
    }
}
