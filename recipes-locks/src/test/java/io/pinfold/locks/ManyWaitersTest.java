package io.pinfold.locks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.testing.FaultProxy;
import io.pinfold.testing.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many thousand tasks of one client wait for the same lock. */
@Tag("long")
class ManyWaitersTest {
    private static final int WAITERS = Integer.getInteger("pinfold.locks.waiters", 100_000);
    /** The limit for the heap that a waiter uses. */
    private static final long MOST_BYTES_EACH = 3_000;

    private static final int TURNS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private Path data;

    @Test
    void manyWaitersDoNotEndTheLeaseAndTakeLittleMemory() throws Exception {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        ClientObserver closing = new ClientObserver() {
            @Override
            public void clientClosed() {
                closed.complete(null);
            }
        };
        try (ServerProcess server =
                        ServerProcess.start(List.of("-Xmx1g"), SeparateServer.class.getName(), data.toString());
                FaultProxy proxy = FaultProxy.to(server.port());
                PinfoldClient client = connect(proxy.connectString(), closing);
                PinfoldClient observer = connect("127.0.0.1:" + server.port(), ClientObserver.NONE)) {
            DistributedLock lock = DistributedLock.at(client, "/crowded");
            Lease lease = lock.acquire();
            long before = usedBytes();
            List<CompletableFuture<Lease>> waiters = new ArrayList<>(WAITERS);
            for (int i = 0; i < WAITERS; i++) {
                waiters.add(lock.acquireAsync());
            }

            await().atMost(Duration.ofMinutes(10))
                    .failFast(() -> {
                        assertFalse(
                                lease.lost().isDone(),
                                () -> "lost: " + lease.lost().join());
                        waiters.stream()
                                .filter(CompletableFuture::isCompletedExceptionally)
                                .forEach(CompletableFuture::join);
                    })
                    .untilAsserted(() -> assertEquals(
                            WAITERS + 1,
                            observer.exists("/crowded").orElseThrow().numChildren()));

            assertFalse(lease.lost().isDone());
            assertTrue(waiters.stream().noneMatch(CompletableFuture::isDone));
            // The last replies may still be on their way, and their requests take memory until then.
            await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                long each = (usedBytes() - before) / WAITERS;
                assertTrue(each < MOST_BYTES_EACH, each + " bytes for each waiter");
            });

            proxy.cut();
            client.exists("/crowded");
            assertFalse(lease.lost().isDone());

            lease.close();
            for (int turn = 0; turn < TURNS; turn++) {
                Lease next = waiters.get(turn).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertEquals(
                        turn + 1,
                        Integer.parseInt(next.path().substring(next.path().length() - 10)));
                next.close();
            }

            // close() waits only briefly, and the remaining waiters fail in the background.
            client.close();
            for (CompletableFuture<Lease> waiter : waiters.subList(TURNS + 1, WAITERS)) {
                Throwable failure = waiter.handle((granted, cause) -> cause).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertInstanceOf(ClientClosedException.class, failure);
            }
            closed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** On a busy machine, one garbage collection of this heap can outlast the default timeouts. */
    private static PinfoldClient connect(String servers, ClientObserver observer) {
        PinfoldClient client = PinfoldClient.builder(servers)
                .sessionTimeout(TIMEOUT)
                .operationTimeout(TIMEOUT)
                .observer(observer)
                .build();
        client.awaitConnected(TIMEOUT);
        return client;
    }

    private static long usedBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
