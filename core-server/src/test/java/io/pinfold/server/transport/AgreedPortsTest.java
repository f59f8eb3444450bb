package io.pinfold.server.transport;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.server.consensus.ClientAddresses;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.InMemoryDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(180)
@Tag("slow")
class AgreedPortsTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(AgreedPorts.class);

    @BeforeEach
    void record() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
    }

    @Test
    void agreedPortOpensWhenAnotherProgramHasLeftIt() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(HERE, 0);
        try (Storage storage = Storage.open(new InMemoryDisk("memory"), StorageOptions.defaults())) {
            NodeLoop node = new NodeLoop(
                    "1", new DiskThread("1", storage), new SnapshotThread("1", storage), (reason, cause) -> {});
            ServerSocket other = new ServerSocket(0, 1, HERE);
            int port = other.getLocalPort();
            ClusterMembership agreed = ClusterMembership.of(
                    List.of(new ClusterMember(1, 0, false, "localhost", 0, 0, "localhost:" + port)));
            try (ClientAcceptor clients = new ClientAcceptor(
                            node,
                            new ClientAcceptor.Limits(0, 10, "limit", 1 << 10, 1 << 10, 1 << 20),
                            (word, view, nowNanos) -> null,
                            new LoginOptions(Map.of(), null, Set.of(), ""));
                    PeerConnectionManager peers = new PeerConnectionManager(
                            node,
                            1,
                            agreed,
                            List.of(),
                            anyPort,
                            new PeerSecurity(null, null, false, List.of(), null),
                            ClientAddresses.UNKNOWN)) {
                AgreedPorts ports =
                        new AgreedPorts(node, 1, new ListenAddress(anyPort, null, true), clients, peers, anyPort);
                node.loop().submit(() -> ports.changed(agreed)).sync();
                await().until(() -> log.list.toString().contains("port-not-opened member=1 port=" + port));
                other.close();

                await().atMost(Duration.ofSeconds(30)).until(() -> isOpen(port));
            } finally {
                other.close();
                node.stop();
            }
            assertFalse(isOpen(port));
        }
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(HERE, port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
