package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.MemberAddress;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.TransportSecurity;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Authentication between members, with valid and with foreign credentials. */
@Tag("slow")
class PeerSecurityTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** Two members with valid credentials would serve clients much earlier. */
    private static final Duration LONG_ENOUGH = Duration.ofMillis(1500);

    @TempDir
    private Path directory;

    @Test
    void membersWithCertificatesAndASecretServeAndReplaceTheirLeader() throws Exception {
        TransportSecurity security = tls("server", true).withPeerSecretFile(secret("a", "the same for all members"));
        try (Ensemble ensemble = Ensemble.builder(3)
                        .config(config -> config.withSecurity(security))
                        .start();
                PinfoldClient client = PinfoldClient.connect(ensemble.connectString())) {
            client.create("/a", new byte[] {1});
            ensemble.kill(ensemble.awaitLeader(PATIENCE));
            client.set("/a", new byte[] {2});

            assertArrayEquals(new byte[] {2}, client.get("/a").data());
        }
    }

    @Test
    void membersWithOnlyASecretServe() throws Exception {
        TransportSecurity security =
                TransportSecurity.defaults().withPeerSecretFile(secret("a", "the same for all members"));
        assertTrue(serveTogether(true, security, security));
    }

    @Test
    void memberWithAnotherSecretIsRefused() throws Exception {
        TransportSecurity plain = TransportSecurity.defaults();
        assertFalse(serveTogether(
                false,
                plain.withPeerSecretFile(secret("a", "the secret of the cluster")),
                plain.withPeerSecretFile(secret("b", "the secret of another cluster"))));
    }

    @Test
    void memberWithoutASecretIsRefused() throws Exception {
        TransportSecurity plain = TransportSecurity.defaults();
        assertFalse(serveTogether(false, plain.withPeerSecretFile(secret("a", "the secret of the cluster")), plain));
    }

    @Test
    void certificateOfAForeignAuthorityIsRefused() throws Exception {
        assertFalse(serveTogether(false, tls("server", false), tls("stranger", false)));
    }

    @Test
    void certificateOfAnotherHostIsRefused() throws Exception {
        assertFalse(serveTogether(false, tls("server", true), tls("alice", true)));
        assertTrue(serveTogether(true, tls("server", false), tls("alice", false)));
    }

    @Test
    void memberWithoutTlsIsRefused() throws Exception {
        assertFalse(serveTogether(false, tls("server", false), TransportSecurity.defaults()));
    }

    /** No member restarts, because a new process reads the files anyway, and could make the link with its call alone. */
    @Test
    void changedCertificatesApplyWithoutARestart() throws Exception {
        Path identity = Files.copy(TlsTest.FILES.resolve("server.pem"), directory.resolve("identity.pem"));
        Path trust = Files.copy(TlsTest.FILES.resolve("ca.pem"), directory.resolve("trust.pem"));
        TlsConfig files = TlsConfig.defaults()
                .withIdentity(identity, identity)
                .withTrust(trust)
                .withHostNamesCompared(false);
        TransportSecurity security = TransportSecurity.defaults().withSecurePeers(files);
        try (Ensemble ensemble = Ensemble.builder(2)
                        .config(config -> config.withSecurity(security))
                        .start();
                PinfoldClient client = PinfoldClient.connect(ensemble.connectString())) {
            List<Integer> ports = peerPorts(client);
            assertEquals(2, ports.size());
            Files.copy(TlsTest.FILES.resolve("stranger.pem"), identity, StandardCopyOption.REPLACE_EXISTING);
            Files.copy(TlsTest.FILES.resolve("other-ca.pem"), trust, StandardCopyOption.REPLACE_EXISTING);
            for (int port : ports) {
                await("the new certificate at port " + port)
                        .ignoreExceptions()
                        .untilAsserted(() -> handshake(files, port));
            }

            ensemble.isolate(2);
            await().until(() -> !ensemble.server(2).isServing());
            ensemble.heal(2);

            assertTrue(ensemble.server(2).awaitServing(PATIENCE), "the members link again with the new certificates");
        }
    }

    private static List<Integer> peerPorts(PinfoldClient client) {
        return Pattern.compile("server\\.\\d=[^:]+:(\\d+)")
                .matcher(new String(client.get("/zookeeper/config").data(), StandardCharsets.UTF_8))
                .results()
                .map(line -> Integer.valueOf(line.group(1)))
                .toList();
    }

    private static void handshake(TlsConfig tls, int port) throws IOException {
        try (ReloadingSslContext keys = ReloadingSslContext.forClient(tls);
                SSLSocket socket =
                        (SSLSocket) keys.javaContext().getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.startHandshake();
        }
    }

    /** {@return whether two members with these settings form an ensemble} */
    private static boolean serveTogether(boolean believed, TransportSecurity one, TransportSecurity other)
            throws Exception {
        List<MemberAddress> members = List.of(
                new MemberAddress(1, "127.0.0.1", FreePort.pick()), new MemberAddress(2, "127.0.0.1", FreePort.pick()));
        ServerConfig config = ServerConfig.standalone().withMembers(members);
        try (PinfoldServer first = PinfoldServer.start(config.withMemberId(1).withSecurity(one));
                PinfoldServer second =
                        PinfoldServer.start(config.withMemberId(2).withSecurity(other))) {
            return first.awaitServing(believed ? PATIENCE : LONG_ENOUGH) && second.awaitServing(PATIENCE);
        }
    }

    private static TransportSecurity tls(String name, boolean hostNames) {
        TlsConfig tls = TlsTest.as(name).withHostNamesCompared(hostNames);
        return TransportSecurity.defaults().withSecurePeers(tls);
    }

    private Path secret(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
}
