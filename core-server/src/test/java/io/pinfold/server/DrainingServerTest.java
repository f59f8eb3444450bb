package io.pinfold.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.server.tls.TestCertificates;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.JuteWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What operators see of a drain whose clients never reconnect. {@code DrainTest} has the rules. */
@Tag("slow")
@Timeout(300)
@ResourceLock(ServerWords.LOG)
class DrainingServerTest {
    /** The member waits for a sixth of this, which outlasts each test. */
    private static final Duration SESSION_TIMEOUT = Duration.ofHours(1);

    private final List<Socket> clients = new ArrayList<>();
    private final ServerWords log = new ServerWords();
    private Ensemble ensemble;
    private PinfoldServer leader;

    @BeforeEach
    void connectMoreTlsClientsThanAWindowToTheLeader() throws Exception {
        TransportSecurity security = TransportSecurity.defaults().withSecureClients(TestCertificates.of("server"), 0);
        ensemble = Ensemble.builder(3)
                .config(config -> config.withSecurity(security)
                        .withMaxSessionTimeout(SESSION_TIMEOUT)
                        .withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
                .start();
        leader = ensemble.server(ensemble.awaitLeader(Duration.ofMinutes(1)));
        SocketFactory tls = TestCertificates.clientContext("alice").getSocketFactory();
        JuteWriter greeting = new JuteWriter();
        int mark = greeting.beginFrame();
        new ConnectRequest(0, 0, (int) SESSION_TIMEOUT.toMillis(), 0, new byte[16], false, true).write(greeting);
        greeting.endFrame(mark);
        while (clients.size() < 33) {
            Socket client = tls.createSocket(InetAddress.getLoopbackAddress(), leader.secureClientPort());
            clients.add(client);
            client.getOutputStream().write(greeting.toByteArray());
            assertNotEquals(-1, client.getInputStream().read());
        }
    }

    @AfterEach
    void stop() throws IOException {
        log.close();
        ensemble.close();
        for (Socket client : clients) {
            client.close();
        }
    }

    @Test
    void leaderHandsOverAndFailsItsProbesButServesUntilItIsClosed() throws Exception {
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(
                () -> leader.drainAndClose(Duration.ofHours(1)), task -> new Thread(task).start());
        await().until(() ->
                leader.notReadyReason().equals("this member is stopping") && !leader.isLeader() && leader.isServing());

        for (String probe : List.of("/readyz", "/startz")) {
            String answer = get(probe);
            assertTrue(
                    answer.startsWith("HTTP/1.1 503") && answer.contains("not ready: this member is stopping"), answer);
        }
        assertTrue(get("/livez").startsWith("HTTP/1.1 200"));
        assertEquals("This ZooKeeper instance is not currently serving requests\n", ask(leader.clientPort(), "srvr"));
        try (RawClient fresh = new RawClient(leader.clientPort())) {
            assertEquals(0, fresh.create("/written", CreateMode.PERSISTENT));
        }
        assertFalse(stopped.isDone());

        leader.close();
        stopped.join();
        assertFalse(log.contain("drain-incomplete"), log::toString);
    }

    @Test
    void limitEndsTheDrainWithAWarning() {
        leader.drainAndClose(Duration.ofMillis(2_100));

        assertTrue(log.contain("drain-incomplete", "Raise PINFOLD_DRAIN_SECONDS"), log::toString);
        assertFalse(leader.isServing());
    }

    private String get(String path) throws IOException {
        int port = Objects.requireNonNull(leader.adminAddress()).getPort();
        return ask(port, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    }

    private static String ask(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
