package io.pinfold.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.engine.LimitUse;
import io.pinfold.server.engine.SharedMemory;
import io.pinfold.server.ports.LoopbackPorts;
import io.pinfold.server.tree.Limit;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members whose heaps hold six TLS connections each, and twelve clients with a lock each. */
@Tag("slow")
class TlsLimitTest {
    private static final Path FILES = Path.of("src/test/resources/tls");
    private static final int LIMIT = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<PinfoldClient> clients = new ArrayList<>();
    private final List<Lease> leases = new ArrayList<>();
    private Ensemble ensemble;

    @AfterEach
    void close() {
        clients.forEach(PinfoldClient::close);
        ensemble.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsThatTheLastMemberOfARollingRestartRefusesKeepTheirLocksAtAnother(
            boolean isTlsOptional, @TempDir Path directory) throws Exception {
        start(isTlsOptional, directory);
        acquireLocks();
        for (int member : ensemble.running()) {
            limitByHeap(member);
        }

        restart(1);
        long refusedBefore = connections(3).rejections();
        assertThrows(IOException.class, () -> handshake(3));
        await().until(() -> connections(3).rejections() > refusedBefore);
        restart(2); // its clients find member 3 full
        restart(3);

        for (int i = 0; i < leases.size(); i++) {
            assertEquals(1, clients.get(i).children("/lock-" + i).size());
            assertFalse(leases.get(i).lost().toCompletableFuture().isDone());
        }
        clients.forEach(PinfoldClient::close);
        await().ignoreExceptions().untilAsserted(() -> handshake(1)); // those that have left no longer count
    }

    private void start(boolean isTlsOptional, Path directory) throws IOException, InterruptedException {
        TransportSecurity plain = TransportSecurity.defaults();
        List<Integer> ports = List.of(LoopbackPorts.pick(), LoopbackPorts.pick(), LoopbackPorts.pick());
        ensemble = Ensemble.builder(3)
                .dataDir(directory)
                .withoutClientAddresses()
                .config(config -> config.withForceSync(false)
                        .withMaxSessionTimeout(TIMEOUT)
                        .withSecurity(
                                isTlsOptional
                                        ? plain.withTlsOnPlainPort(tls("server"))
                                        : plain.withSecureClients(tls("server"), ports.get(config.memberId() - 1))))
                .start();
    }

    /** The size of the data is not known yet, so the base limit spreads the clients. */
    private void acquireLocks() throws InterruptedException {
        ensemble.running().forEach(member -> share(member, LIMIT, 0));
        String servers = ensemble.running().stream()
                .map(member -> "127.0.0.1:" + port(member))
                .collect(Collectors.joining(","));
        for (int i = 0; i < 2 * LIMIT; i++) {
            PinfoldClient client = PinfoldClient.builder(servers)
                    .tls(tls("alice"))
                    .sessionTimeout(TIMEOUT)
                    .build();
            clients.add(client);
            leases.add(DistributedLock.at(client, "/lock-" + i).acquire());
        }
    }

    /** Both other members are full afterwards. */
    private void restart(int member) throws IOException, InterruptedException {
        ensemble.stop(member);
        await().atMost(TIMEOUT)
                .until(() -> ensemble.running().stream()
                        .allMatch(other -> ask(
                                        other,
                                        view -> view.connections().stream()
                                                .filter(connection -> connection.sessionId() != 0)
                                                .count())
                                == LIMIT));
        for (int other : ensemble.running()) {
            assertEquals(LIMIT, connections(other).maximum());
        }
        ensemble.restart(member);
        assertTrue(ensemble.server(member).awaitReady(TIMEOUT));
        limitByHeap(member);
    }

    private void limitByHeap(int member) {
        long dataBytes = ask(member, EngineView::dataSize);
        share(member, 2, dataBytes + (LIMIT + 1) * SharedMemory.TLS_CONNECTION_BYTES - 4096);
    }

    private void share(int member, int baseConnections, long usableHeapBytes) {
        ensemble.server(member).node().call(engine -> {
            engine.share(
                    new SharedMemory(4 << 20, 1 << 20, 100, 100, 50, baseConnections, 100, false, usableHeapBytes));
            return true;
        });
    }

    private LimitUse connections(int member) {
        return ask(member, view -> view.use(Limit.CONNECTIONS));
    }

    private <T> T ask(int member, Function<EngineView, T> question) {
        return ensemble.server(member).node().call(engine -> question.apply(engine.inspect()));
    }

    private void handshake(int member) throws IOException {
        try (ReloadingSslContext keys = ReloadingSslContext.forClient(tls("alice"));
                SSLSocket socket =
                        (SSLSocket) keys.javaContext().getSocketFactory().createSocket("127.0.0.1", port(member))) {
            socket.startHandshake();
        }
    }

    private int port(int member) {
        PinfoldServer server = ensemble.server(member);
        return server.secureClientPort() < 0 ? server.clientPort() : server.secureClientPort();
    }

    private static TlsConfig tls(String name) {
        Path identity = FILES.resolve(name + ".pem");
        return TlsConfig.defaults().withTrust(FILES.resolve("ca.pem")).withIdentity(identity, identity);
    }
}
