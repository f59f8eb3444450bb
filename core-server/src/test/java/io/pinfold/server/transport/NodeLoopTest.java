package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.server.storage.InMemoryDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NodeLoopTest {
    @Test
    void aTaskThatHangsIsNotBegunAgain() throws Exception {
        AtomicInteger begun = new AtomicInteger();
        CountDownLatch fileAnswers = new CountDownLatch(1);
        try (Storage storage = Storage.open(new InMemoryDisk("memory"), StorageOptions.defaults())) {
            NodeLoop node = new NodeLoop(
                    "1", new DiskThread("1", storage), new SnapshotThread("1", storage), (reason, cause) -> {});
            try {
                node.every(1, () -> {
                    begun.incrementAndGet();
                    awaitQuietly(fileAnswers);
                });

                node.loop().schedule(() -> {}, 3500, TimeUnit.MILLISECONDS).await(); // after the third time

                assertEquals(1, begun.get());
            } finally {
                fileAnswers.countDown();
                node.stop();
            }
        }
    }

    @Test
    void aTaskThatOutlivesTheLoopEndsQuietly() throws Exception {
        CompletableFuture<Thread> running = new CompletableFuture<>();
        CountDownLatch stopped = new CountDownLatch(1);
        AtomicReference<Throwable> uncaught = new AtomicReference<>();
        try (Storage storage = Storage.open(new InMemoryDisk("memory"), StorageOptions.defaults())) {
            NodeLoop node = new NodeLoop(
                    "1", new DiskThread("1", storage), new SnapshotThread("1", storage), (reason, cause) -> {});
            node.every(1, () -> {
                Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> uncaught.set(e));
                running.complete(Thread.currentThread());
                awaitQuietly(stopped);
                node.call(engine -> true);
            });
            Thread task = running.get();
            node.stop();
            stopped.countDown();
            task.join();
        }
        assertNull(uncaught.get());
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
