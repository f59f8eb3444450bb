package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The listener of the tree, its values and the threads that create values all save the configuration. */
@Timeout(300)
@Tag("slow")
class ConcurrentSaveTest {
    private static final int THREADS = 8;
    private static final int CHANGES = 20;

    @TempDir
    private Path directory;

    @Test
    void olderConfigurationDoesNotReplaceANewerOne() throws Exception {
        Path file = directory.resolve("last-good");
        LastGoodFile afterRestart =
                new LastGoodFile(file, new KeyPaths("/config"), Runnable::run, UnaryOperator.identity());
        try (PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            ConfigTree config =
                    ConfigTree.builder(client, "/config").lastGood(file).build();
            BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
            config.value("limit", Codec.INT_TEXT, 0).onChange((before, now) -> seen.add(now));
            config.ready().get();
            for (int limit = 1; limit <= CHANGES; limit++) {
                AtomicBoolean isOver = new AtomicBoolean();
                List<CompletableFuture<Void>> savers = keepSaving(config, isOver);
                try {
                    config.publish(Map.of("limit", Codec.INT_TEXT.encode(limit)));
                    assertEquals(limit, seen.take());
                } finally {
                    isOver.set(true);
                }
                config.save();
                savers.forEach(CompletableFuture::join);
                config.saved().get();

                assertEquals(
                        limit,
                        afterRestart
                                .load()
                                .orElseThrow()
                                .get("limit", Codec.INT_TEXT)
                                .orElse(0));
            }
            config.closeAsync().get();
        }
    }

    private static List<CompletableFuture<Void>> keepSaving(ConfigTree config, AtomicBoolean isOver)
            throws InterruptedException {
        CountDownLatch running = new CountDownLatch(THREADS);
        List<CompletableFuture<Void>> savers = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            savers.add(CompletableFuture.runAsync(
                    () -> {
                        running.countDown();
                        while (!isOver.get()) {
                            config.save();
                        }
                    },
                    task -> new Thread(task).start()));
        }
        running.await();
        return savers;
    }
}
