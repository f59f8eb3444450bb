package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.wire.Request;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a server does with the sockets of clients. The build runs this with one event loop and with several. */
class ClientSocketsTest {
    /** More megabytes than the buffers of the operating system and of the server take. */
    private static final int REQUESTS = 100;

    private final ServerConfig memory = ServerConfig.standalone();

    @Test
    @Tag("slow")
    void whatArrivesWhileTheServerHangsIsAnsweredLater() throws Exception {
        Request longRequest = new Request.SetData("/nothing", new byte[1_000_000], -1);
        CompletableFuture<Boolean> goOn = new CompletableFuture<>();
        try (PinfoldServer server = PinfoldServer.start(memory);
                RawClient client = new RawClient(server.clientPort())) {
            server.pause(goOn);
            FutureTask<Boolean> sending = new FutureTask<>(() -> {
                for (int i = 0; i < REQUESTS; i++) {
                    client.send(longRequest);
                }
                return true;
            });
            new Thread(sending, "sender").start();

            try {
                assertThrows(TimeoutException.class, () -> sending.get(1, TimeUnit.SECONDS));
            } finally {
                goOn.complete(true);
            }

            for (int i = 0; i < REQUESTS; i++) {
                client.receive();
            }
            assertTrue(sending.get());
            assertTrue(client.exists("/"));
        }
    }

    @Test
    @Tag("slow")
    void everyLargeReadBehindAWriteIsAnswered() throws IOException {
        try (PinfoldServer server = PinfoldServer.start(memory);
                RawClient client = new RawClient(server.clientPort())) {
            assertEquals(0, client.call(new Request.SetData("/", new byte[1_000_000], -1)));

            client.send("/a", CreateMode.PERSISTENT);
            for (int i = 0; i < 100; i++) { // more than may wait for one client
                client.send(new Request.GetData("/", false));
            }

            client.receive();
            for (int i = 0; i < 100; i++) {
                assertTrue(client.receive() > 1_000_000);
            }
        }
    }

    @Test
    void connectionsBeyondTheLimitOfAnAddressAreClosed() throws IOException {
        try (PinfoldServer server = PinfoldServer.start(memory.withMaxClientCnxns(2));
                RawClient first = new RawClient(server.clientPort());
                RawClient second = new RawClient(server.clientPort())) {
            assertThrows(IOException.class, () -> new RawClient(server.clientPort()));

            second.close();
            assertTrue(first.exists("/"));
        }
    }

    @Test
    void connectionsBeyondTheLimitOfAllAreClosed() throws IOException {
        try (PinfoldServer server = PinfoldServer.start(memory.withMaxConnections(2));
                RawClient first = new RawClient(server.clientPort());
                RawClient second = new RawClient(server.clientPort())) {
            assertThrows(IOException.class, () -> new RawClient(server.clientPort()));

            second.close();
            assertTrue(first.exists("/"));
        }
    }
}
