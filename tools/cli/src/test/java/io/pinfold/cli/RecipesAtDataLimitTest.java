package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The real recipes on a server that a client has filled, first with persistent znodes and then with ephemeral ones. */
@Tag("slow")
@Timeout(120)
class RecipesAtDataLimitTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private PinfoldServer server;
    private PinfoldClient client;

    @BeforeEach
    void start() throws IOException {
        server = PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataLimit(1 << 20));
        client = PinfoldClient.connect(server.connectString());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private void fill() throws InterruptedException {
        client.create("/data", null);
        for (int bytes : new int[] {100_000, 3000, 0}) {
            fill(bytes, CreateMode.PERSISTENT_SEQUENTIAL);
        }
        fill(1000, CreateMode.EPHEMERAL_SEQUENTIAL);
        fill(0, CreateMode.EPHEMERAL_SEQUENTIAL);
    }

    private void fill(int bytes, CreateMode mode) {
        PinfoldException refusal = assertThrows(PinfoldException.class, () -> {
            for (int i = 0; i < 1000; i++) {
                client.create("/data/", new byte[bytes], mode);
            }
        });
        assertEquals(ErrorCode.NO_ROOM, refusal.code());
    }

    @Test
    void aNewSessionGetsANewLock() throws InterruptedException {
        fill();

        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            Lease first =
                    DistributedLock.at(client, "/app/locks/a").tryAcquire(SOON).orElseThrow();
            CompletableFuture<Lease> second =
                    DistributedLock.at(other, "/app/locks/a").acquireAsync();
            first.close();
            assertTrue(second.join().fencingToken() > first.fencingToken());
        }
    }

    @Test
    void aCandidateBecomesLeader() throws InterruptedException {
        fill();

        try (LeaderElection election = LeaderElection.at(client, "/app/leader");
                Leadership leadership = election.campaign()) {
            leadership.proclaim("serving at 127.0.0.1:8080");
            assertEquals(1, client.children("/app/leader").size());
        }
    }

    @Test
    void aQueueRejectsItemsAndCanBeDrained() throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT)) {
            queue.putAll(Collections.nCopies(6, "x"));
            queue.take(SOON).orElseThrow().reject("the first dead letter creates their directories");
            fill();
            assertEquals(
                    ErrorCode.NO_ROOM,
                    assertThrows(PinfoldException.class, () -> queue.put("x")).code());

            queue.take(SOON).orElseThrow().nack(Duration.ofMillis(1));
            queue.take(SOON).orElseThrow().reject("it cannot be processed");
            for (int i = 0; i < 4; i++) {
                try (Delivery<String> delivery = queue.take(SOON).orElseThrow()) {
                    delivery.ack();
                }
            }

            assertEquals(0, queue.size());
            assertEquals(2, queue.deadLetters().size());
        }
    }

    @Test
    void aRefusedPauseAdvisesAPurgeThatMakesRoomForIt() throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/app/queue", Codec.TEXT)) {
            queue.putAll(Collections.nCopies(100, "x".repeat(1_000)));
            fill();

            Invocation refused = queueCommand("pause /app/queue");

            assertTrue(refused.err().contains("'pinfold queue purge /app/queue --yes'"), refused::toString);
            for (String command : List.of("purge /app/queue --yes", "pause /app/queue")) {
                Invocation advised = queueCommand(command);
                assertEquals(0, advised.exitCode(), advised::toString);
            }
            assertTrue(queue.inspect().isPaused());
        }
    }

    private Invocation queueCommand(String arguments) {
        return Invocation.of("queue " + arguments + " --connect " + server.connectString());
    }

    @Test
    void aFirstDeadLetterThatDoesNotFitDoesNotBlockTheOtherItems() throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.builder(client, "/app/queue", Codec.TEXT)
                .maxDeliveries(1)
                .build()) {
            queue.putAll(List.of("poison", "a", "b"));
            fill();

            queue.take(SOON).orElseThrow().close();

            for (String expected : List.of("a", "b")) {
                try (Delivery<String> delivery = queue.take(SOON).orElseThrow()) {
                    assertEquals(expected, delivery.item());
                    delivery.ack();
                }
            }
        }
    }
}
