package io.pinfold.testing;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ConfigException;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * ZooKeeper 3.10's separate stores for the accepting and the connecting end. The certificate {@code server} comes from the authority
 * {@code ca}, and {@code stranger} from {@code other-ca}; both name this machine.
 */
@Tag("slow")
class SeparateStoresTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String CLIENTS = """
            secureClientPort=0
            secureClientPortAddress=127.0.0.1
            ssl.keyStore.location=TLS/server.pem
            ssl.trustStore.location=TLS/ca.pem
            """;

    private static final String MEMBERS = """
            clientPort=0
            sslQuorum=true
            ssl.quorum.keyStore.location=TLS/server.pem
            ssl.quorum.trustStore.location=TLS/ca.pem
            ssl.quorum.client.keyStore.location=TLS/stranger.pem
            ssl.quorum.server.trustStore.location=TLS/other-ca.pem
            """;

    @TempDir
    private Path directory;

    @Test
    void serverTrustStoreAloneDecidesWhichClientsAreAdmitted() throws IOException {
        ServerConfig config = load(1, CLIENTS + "ssl.server.trustStore.location=TLS/other-ca.pem");
        try (PinfoldServer server = PinfoldServer.start(config)) {
            assertEquals(List.of("stranger"), admitted(server.secureClientPort()));
        }
        assertEquals(List.of(), config.ignoredKeys());
    }

    @Test
    void emptyLocationSelectsTheSharedStore() throws IOException {
        ServerConfig config = load(1, CLIENTS + "ssl.server.trustStore.location=\nssl.server.trustStore.type=JKS");
        try (PinfoldServer server = PinfoldServer.start(config)) {
            assertEquals(List.of("server"), admitted(server.secureClientPort()));
        }
    }

    @Test
    void separateStoreDoesNotInheritThePasswordOrTheType() throws IOException {
        ServerConfig config = load(1, CLIENTS + """
                ssl.trustStore.password=shared
                ssl.trustStore.type=JKS
                ssl.server.trustStore.location=TLS/other-ca.pem
                """);

        assertEquals("", requireNonNull(config.security().clients()).trustPassword());
        assertEquals("", requireNonNull(config.security().clients()).trustStoreType());
    }

    @Test
    void membersConnectWithTheClientKeyStoreAndAdmitByTheServerTrustStore() throws Exception {
        int port = FreePort.pick();
        String lines = MEMBERS + "server.1=127.0.0.1:" + port + ":1\nserver.2=127.0.0.1:" + FreePort.pick() + ":2";
        try (PinfoldServer first = PinfoldServer.start(load(1, lines));
                PinfoldServer second = PinfoldServer.start(load(2, lines))) {
            assertTrue(first.awaitServing(TIMEOUT) && second.awaitServing(TIMEOUT));
            assertEquals(List.of("stranger"), admitted(port));
        }
    }

    @Test
    void adminPortKeepsTheSharedStoresOfTheMembersAsInZooKeeper() throws IOException {
        ServerConfig config = load(1, MEMBERS + "admin.serverPort=0\nadmin.forceHttps=true\nadmin.needClientAuth=true");

        assertEquals(
                TlsTest.FILES.resolve("ca.pem"),
                requireNonNull(config.adminTls()).trust());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.quorum.client.keyStore", "ssl.quorum.server.trustStore"})
    void checkReportsAMissingStore(String store) throws IOException {
        ServerConfig config = load(1, MEMBERS + store + ".location=TLS/missing.pem");

        ConfigException e = assertThrows(ConfigException.class, () -> PinfoldServer.check(config));

        assertTrue(String.valueOf(e.getMessage()).contains("missing.pem, which does not exist"), e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.server.truststore.location", "ssl.quorum.server.trustStore.locaton"})
    void misspelledServerTrustStoreStopsTheStart(String key) {
        ConfigException e = assertThrows(ConfigException.class, () -> load(1, CLIENTS + key + "=TLS/other-ca.pem"));

        assertTrue(String.valueOf(e.getMessage()).contains(key + " is unknown; did you mean"), e.getMessage());
    }

    @Test
    void unknownTlsKeyIsReportedAsAPossibleProtection() throws IOException {
        List<ServerConfig.IgnoredKey> ignored =
                load(1, CLIENTS + "ssl.allowedSubjects=CN=alice").ignoredKeys();

        assertEquals(1, ignored.size());
        assertTrue(ignored.get(0).reason().contains("cannot tell what it protects"), ignored::toString);
    }

    private ServerConfig load(int id, String lines) throws IOException {
        Path data = Files.createDirectories(directory.resolve("member-" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        String text = "dataDir=" + data + "\npinfold.jmx=false\n" + lines.replace("TLS/", TlsTest.FILES + "/") + "\n";
        return ServerConfig.load(Files.writeString(directory.resolve(id + ".cfg"), text));
    }

    /** {@return the certificates with which a handshake succeeds} */
    private static List<String> admitted(int port) {
        return List.of("server", "stranger").stream()
                .filter(name -> isAdmitted(name, port))
                .toList();
    }

    private static boolean isAdmitted(String name, int port) {
        try (ReloadingSslContext keys = ReloadingSslContext.forClient(TlsTest.as(name));
                SSLSocket socket =
                        (SSLSocket) keys.javaContext().getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.setEnabledProtocols(new String[] {"TLSv1.2"}); // with 1.3, the refusal comes after the handshake
            socket.startHandshake();
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
