package io.pinfold.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.AuthId;
import io.pinfold.server.storage.PrivateFiles;
import io.pinfold.tls.TlsConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransportSecurityTest {
    private static final InetAddress EVERYWHERE = new InetSocketAddress(0).getAddress();
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String TWO_MEMBERS = "server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4\n";

    @TempDir
    private Path directory;

    @Test
    void peersAreBelievedBeyondTheLoopbackInterfaceOnlyWithoutASecret() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "a secret of more than 16 characters");
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        TransportSecurity open = TransportSecurity.defaults().withPlaintextPeers(true);

        assertTrue(open.believesPeers(at(EVERYWHERE)));
        assertFalse(open.believesPeers(at(LOOPBACK)));
        assertFalse(open.withPeerSecretFile(secret).believesPeers(at(EVERYWHERE)));
    }

    @Test
    void clientsAreNotServedBeyondTheLoopbackInterfaceWithoutTlsUnlessThatIsAllowed() {
        ServerConfig heard = ServerConfig.standalone().withClientAddress(EVERYWHERE);

        ConfigException refusal = assertThrows(ConfigException.class, () -> PinfoldServer.start(heard));

        assertEquals(
                "clients would be served without TLS on 0.0.0.0, which other machines can reach. Use secureClientPort instead"
                        + " of clientPort, set clientPortAddress=127.0.0.1, or set pinfold.allowPlaintext=clients if the"
                        + " network is trusted",
                refusal.getMessage());
        heard.security().withPlaintextClients(true).checkClients(EVERYWHERE);
        heard.security().withPlainPort(false).withSecureClients(identity(), 0).checkClients(EVERYWHERE);
    }

    @Test
    void peersAreNotServedBeyondTheLoopbackInterfaceWithoutTlsUnlessThatIsAllowed() throws UnknownHostException {
        TransportSecurity security = TransportSecurity.defaults();
        InetAddress elsewhere = InetAddress.getByName("192.0.2.1");

        ConfigException refusal = assertThrows(ConfigException.class, () -> security.checkPeers(at(elsewhere)));

        assertEquals(
                "peers would be served without TLS on 192.0.2.1, which other machines can reach. Set sslQuorum=true, or set"
                        + " pinfold.allowPlaintext=peers if the network is trusted",
                refusal.getMessage());
        security.checkPeers(at(LOOPBACK));
        security.withPlaintextPeers(true).checkPeers(at(elsewhere));
        security.withSecurePeers(identity()).checkPeers(at(elsewhere));
    }

    @Test
    void aMemberChecksTheAddressThatItListensToPeersOn() {
        ServerConfig member = ServerConfig.standalone()
                .withMembers(List.of(new MemberAddress(1, "127.0.0.1", 1)))
                .withPeersOnAllAddresses(true);

        ConfigException refusal = assertThrows(ConfigException.class, () -> PinfoldServer.start(member));

        assertTrue(refusal.getMessage().startsWith("peers would be served without TLS on 0.0.0.0"));
    }

    @Test
    void onePortForBothNeedsACertificateAndIsHeardByOthersAsAPlainOne() throws IOException {
        TransportSecurity both = load("""
                clientPort=2181
                client.portUnification=true
                ssl.keyStore.location=server.pem
                """);

        assertNotNull(both.onPlainPort());
        assertEquals(Path.of("server.pem"), both.onPlainPort().certificates());
        assertEquals(-1, both.securePort());
        assertNull(load("client.portUnification=false\nclientPort=2181\n").onPlainPort());
        assertThrows(ConfigException.class, () -> both.checkClients(EVERYWHERE));
        assertThrows(ConfigException.class, () -> load("client.portUnification=true\nclientPort=2181\n"));
    }

    @Test
    void addressesOfClientsAreComparedAsInZooKeeper() throws IOException {
        String tls = "secureClientPort=2281\nssl.keyStore.location=server.pem\n";
        String compared = tls + "ssl.clientHostnameVerification=true\n";
        assertFalse(requireNonNull(load(tls).clients()).clientAddressesCompared());
        assertTrue(requireNonNull(load(compared).clients()).clientAddressesCompared());
        assertFalse(requireNonNull(
                        load(compared + "ssl.hostnameVerification=false\n").clients())
                .clientAddressesCompared());
    }

    @Test
    void theOneProtocolOfAFileIsAllThatIsSpoken() throws IOException {
        String tls = "secureClientPort=2281\nssl.keyStore.location=server.pem\n";
        assertEquals(List.of("TLSv1.2"), protocols(tls + "ssl.protocol=TLSv1.2\n"));
        assertEquals(List.of("TLSv1.3"), protocols(tls + "ssl.protocol=TLSv1.2\nssl.enabledProtocols=TLSv1.3\n"));
        assertEquals(List.of("TLSv1.3", "TLSv1.2"), protocols(tls + "ssl.protocol=TLS\n"));
        assertEquals(List.of("TLSv1.3", "TLSv1.2"), protocols(tls + "ssl.protocol=TLSv1\n"));
    }

    private List<String> protocols(String lines) throws IOException {
        return requireNonNull(load(lines).clients()).protocols();
    }

    @Test
    void zooKeepersKeysReachTheirPlace() throws IOException {
        TransportSecurity security = load("""
                secureClientPort=2281
                secureClientPortAddress=127.0.0.1
                ssl.keyStore.location=server.pem
                ssl.keyStore.password=open
                ssl.trustStore.location=ca.p12
                ssl.trustStore.password=sesame
                ssl.clientAuth=want
                ssl.enabledProtocols=TLSv1.3
                ssl.ciphersuites=TLS_AES_256_GCM_SHA384,TLS_AES_128_GCM_SHA256
                ssl.crl=false
                pinfold.ssl.crlFile=revoked.pem
                sslQuorum=true
                ssl.quorum.keyStore.location=member.pem
                pinfold.ssl.quorum.keyFile=member-key.pem
                ssl.quorum.trustStore.location=ca.pem
                ssl.quorum.hostnameVerification=false
                """);

        TlsConfig clients = security.clients();
        assertNotNull(clients);
        assertEquals(2281, security.securePort());
        assertFalse(security.plainPort());
        assertEquals(Path.of("server.pem"), clients.certificates());
        assertEquals(Path.of("server.pem"), clients.key());
        assertEquals("open", clients.keyPassword());
        assertEquals("sesame", clients.trustPassword());
        assertEquals(TlsConfig.PeerCertificate.WANTED, clients.clients());
        assertEquals(List.of("TLSv1.3"), clients.protocols());
        assertEquals(Path.of("revoked.pem"), clients.revoked());
        assertEquals(List.of("TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256"), clients.ciphers());
        TlsConfig peers = security.peers();
        assertNotNull(peers);
        assertEquals(Path.of("member-key.pem"), peers.key());
        assertEquals(TlsConfig.PeerCertificate.NEEDED, peers.clients());
        assertFalse(peers.hostNamesCompared());
        assertFalse(clients.toString().contains("open"), "passwords are not shown");
    }

    @Test
    void bothPortsAreOpenIfBothAreGiven() throws IOException {
        assertTrue(load("clientPort=0\nsecureClientPort=0\nssl.keyStore.location=a.pem")
                .plainPort());
        assertNull(load("clientPort=0").clients());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "secureClientPort=2281 | secureClientPort=2281 needs a certificate: set ssl.keyStore.location",
                "sslQuorum=true | sslQuorum=true needs a certificate: set ssl.quorum.keyStore.location",
                "ssl.clientAuth=maybe | ssl.clientAuth=maybe is not valid; expected need, want or none",
                "ssl.enabledProtocols=SSLv3 | ssl.enabledProtocols=SSLv3 is not valid; expected TLSv1.3,TLSv1.2 or"
                        + " one of them",
                "ssl.ciphersuites=ROT13 | ssl.ciphersuites=ROT13 is not valid: This JVM does not support the cipher"
                        + " suite ROT13",
                "pinfold.allowPlaintext=yes | pinfold.allowPlaintext=yes is not valid; expected none, clients,"
                        + " peers or all",
                "secureClientPort=70000 | secureClientPort=70000 is out of range; expected 0 to 65535",
                "secureClientPor=1 | secureClientPor is unknown; did you mean secureClientPort?"
            })
    void aBadLineIsOneSentence(String lineAndSentence) {
        String[] parts = lineAndSentence.split(" \\| ");

        ConfigException refusal = assertThrows(ConfigException.class, () -> load("clientPort=0\n" + parts[0]));

        assertTrue(refusal.getMessage().endsWith(": " + parts[1]), refusal.getMessage());
    }

    @Test
    void aSecretThatIsShortIsRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "short\n");
        file.toFile().setReadable(false, false);
        file.toFile().setReadable(true, true);

        ConfigException refusal = assertThrows(
                ConfigException.class, () -> TransportSecurity.defaults().withPeerSecretFile(file));

        assertEquals(file + " contains a secret of 5 bytes; the minimum is 16", refusal.getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '#the secret that has leaked/the secret that replaces it' | of which one begins with #
            'the secret that replaces it/  # the secret that has leaked' | of which one begins with #
            '\uFEFF#the secret that has leaked/the secret that replaces it' | of which one begins with #
            'the secret that replaces it/\uFEFF#the secret that has leaked' | of which one begins with #
            the secret that has leaked/the secret that has leaked | the same secret on both lines
            the secret that has leaked/short | a secret of 5 bytes
            the secret that has leaked/the secret that replaces it/yet another long secret | has 3 lines
            / | has 0 lines
            """)
    void slipsInAFileWithTwoSecretsAreRefusedWithoutQuotingThem(String lines, String message) {
        String refusal = assertThrows(ConfigException.class, () -> peerSecrets(lines.replace('/', '\n')))
                .getMessage();

        assertTrue(refusal.contains(message), refusal);
        assertFalse(refusal.contains("leaked") || refusal.contains("replaces"), refusal);
    }

    @Test
    void eachLineIsASecretAsItIsWritten() throws IOException {
        assertEquals(List.of("#a single line is no comment "), peerSecrets("#a single line is no comment \n\n"));
        assertEquals(
                List.of("\uFEFFthe secret that has leaked ", "the secret that replaces it"),
                peerSecrets("\uFEFFthe secret that has leaked \r\n\r\nthe secret that replaces it"));
    }

    private List<String> peerSecrets(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return TransportSecurity.defaults().withPeerSecretFile(file).peerSecrets().stream()
                .map(secret -> new String(secret, StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void certificateWithoutASubjectIsNoSuperUser() throws CertificateException {
        String onlyAlternativeName = """
                -----BEGIN CERTIFICATE-----
                MIIBeDCCAR6gAwIBAgIUdJXMIsJ8aIIsIIzGZzH9xul01g8wCgYIKoZIzj0EAwIw
                DTELMAkGA1UEAwwCY2EwHhcNMjYxMjI2MDIwMTI2WhcNMjcwMzI2MDIwMTI2WjAA
                MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEI4I3gRpOstxGAyLpykrFUdaOZ/li
                8KBp7KaOQ0aAutHLucf/dSoUnQYEuFqm+WW+EjmMmkpJPXMirKBs1LUuD6NpMGcw
                JQYDVR0RAQH/BBswGYYXc3BpZmZlOi8vZXhhbXBsZS9vcmRlcnMwHQYDVR0OBBYE
                FOYFXpAzOe2X46U/buJ2Xy7kU0KyMB8GA1UdIwQYMBaAFHzYpw+tORI8do+LidyE
                3lwvcyxLMAoGCCqGSM49BAMCA0gAMEUCIFoqMZGy6QlgV6ONAStpLxWST1XU0bzG
                UAhBSVVaEO81AiEAyLt+K9vvo1M+cnzwpIDuZKBgicEjMGKgDlR+2Hdf+ZQ=
                -----END CERTIFICATE-----
                """;
        X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(onlyAlternativeName.getBytes(StandardCharsets.US_ASCII)));

        assertEquals(
                List.of(new AuthId("x509", "")),
                TransportSecurity.defaults().logins().ownerOf(certificate));
    }

    @Test
    void spacesAfterAPasswordAreIgnored() throws IOException {
        Path users = privateFile("users", "\uFEFFalice:two words \t\r\n");

        assertEquals(
                Map.of("alice", "two words"),
                TransportSecurity.defaults().withSaslUsersFile(users).logins().saslUsers());
    }

    @Test
    void userThatIsCommentedOutCannotLogIn() throws IOException {
        Path users = privateFile("users", "alice:a#1\n#bob:old\n  # carol:old\n");

        assertEquals(
                Map.of("alice", "a#1"),
                TransportSecurity.defaults().withSaslUsersFile(users).logins().saslUsers());
    }

    @Test
    void fileOfUsersReplacesThoseOfJaas() throws IOException {
        Map<String, String> jaas = Map.of("super", "old");
        TransportSecurity own = TransportSecurity.defaults().withSaslUsersFile(privateFile("users", "ada:secret"));

        assertEquals(Map.of("ada", "secret"), own.withJaas(null, jaas).logins().saslUsers());
        assertEquals(
                jaas, TransportSecurity.defaults().withJaas(null, jaas).logins().saslUsers());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n# ada:secret\n"})
    void fileWithoutUsersStopsTheStart(String text) throws IOException {
        Path users = privateFile("users", text);

        ConfigException refusal = assertThrows(
                ConfigException.class, () -> TransportSecurity.defaults().withSaslUsersFile(users));
        assertTrue(refusal.getMessage().contains("add a line user:password"), refusal::getMessage);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "secureClientPort=0",
                "secureClientPort=0\nssl.clientAuth=want",
                "clientPort=0\nclient.portUnification=true"
            })
    void portThatAsksForCertificatesNeedsATrustStore(String port) throws IOException {
        ConfigException refusal = assertThrows(ConfigException.class, () -> checkWithOwnCertificate(port));

        assertTrue(refusal.getMessage().contains("ssl.trustStore.location"), refusal::getMessage);
        assertTrue(refusal.getMessage().contains("ssl.clientAuth=none"), refusal::getMessage);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.clientAuth=none",
                "ssl.trustStore.location=TLS/ca.pem",
                "ssl.server.trustStore.location=TLS/ca.pem"
            })
    void portWithATrustStoreOrWithoutClientCertificatesIsAccepted(String line) {
        assertDoesNotThrow(() -> checkWithOwnCertificate("secureClientPort=0\n" + line));
    }

    @Test
    void adminPortThatAsksForCertificatesNeedsATrustStore() {
        String https = "secureClientPort=0\nssl.clientAuth=none\nadmin.serverPort=0\nadmin.forceHttps=true\n";
        assertDoesNotThrow(() -> checkWithOwnCertificate(https));

        ConfigException refusal =
                assertThrows(ConfigException.class, () -> checkWithOwnCertificate(https + "admin.needClientAuth=true"));

        assertTrue(refusal.getMessage().contains("admin.needClientAuth=false"), refusal::getMessage);
    }

    @Test
    void trustStoreOfTheJvmCountsOnlyIfItExists() throws IOException {
        Path store = directory.resolve("authorities.p12");
        System.setProperty("javax.net.ssl.trustStore", store.toString());
        try {
            ConfigException refusal =
                    assertThrows(ConfigException.class, () -> checkWithOwnCertificate("secureClientPort=0"));
            assertTrue(refusal.getMessage().contains("cannot read " + store), refusal::getMessage);

            Files.copy(Path.of(System.getProperty("java.home"), "lib/security/cacerts"), store);
            assertDoesNotThrow(() -> checkWithOwnCertificate("secureClientPort=0"));
        } finally {
            System.clearProperty("javax.net.ssl.trustStore");
        }
    }

    /** The last leaves the end that opens connections without a trust store. */
    @ParameterizedTest
    @ValueSource(strings = {"", "ssl.quorum.clientAuth=none", "ssl.quorum.server.trustStore.location=TLS/ca.pem"})
    void membersThatWouldAcceptAnyPublicCertificateAreRefused(String line) {
        ConfigException refusal = assertThrows(ConfigException.class, () -> checkUnverifiedMember(TWO_MEMBERS + line));

        assertTrue(refusal.getMessage().contains("Set ssl.quorum.trustStore.location"), refusal::getMessage);
    }

    @Test
    void oneProofOfMembershipIsEnough() throws IOException {
        for (String proof : List.of(
                "ssl.quorum.hostnameVerification=true",
                "ssl.quorum.trustStore.location=TLS/ca.pem",
                "pinfold.peerSecretFile=" + privateFile("secret", "more than 16 characters"))) {
            assertDoesNotThrow(() -> checkUnverifiedMember(TWO_MEMBERS + proof), proof);
        }
        assertDoesNotThrow(() -> checkUnverifiedMember(""), "A server without peers needs none");
    }

    private void checkUnverifiedMember(String lines) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("data")).resolve("myid"), "1");
        checkWithOwnCertificate("""
                clientPort=0
                sslQuorum=true
                ssl.quorum.keyStore.location=TLS/server.pem
                ssl.quorum.hostnameVerification=false
                """ + lines);
    }

    private void checkWithOwnCertificate(String lines) throws IOException {
        String text = "dataDir=" + directory.resolve("data") + "\nssl.keyStore.location=TLS/server.pem\n" + lines;
        Path file = Files.writeString(
                directory.resolve("zoo.cfg"), text.replace("=TLS/", "=../checks/interop/src/test/resources/tls/"));
        PinfoldServer.check(ServerConfig.load(file));
    }

    @Test
    void protectionsCountAsSystemProperties() throws IOException {
        Path file = Files.writeString(
                directory.resolve("zoo.cfg"),
                "dataDir=" + directory.resolve("data") + "\nsecureClientPort=0\nssl.keyStore.location=a.pem\n");
        Properties system = new Properties();
        system.setProperty("zookeeper.pinfold.ssl.crlFile", "revoked.pem");
        system.setProperty(
                "zookeeper.pinfold.peerSecretFile",
                privateFile("secret", "more than 16 characters").toString());

        TransportSecurity security = ServerConfig.load(file, system).security();

        assertEquals(Path.of("revoked.pem"), requireNonNull(security.clients()).revoked());
        assertTrue(security.hasPeerSecret());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pinfold.peerSecretFile=secret",
                "pinfold.saslUsersFile=users",
                "pinfold.ssl.crlFile=revoked.pem",
                "admin.forceHttps=true",
                "admin.needClientAuth=true",
                "admin.snapshot.enabled=false",
                "admin.restore.enabled=false"
            })
    void protectionWithThePrefixOfSystemPropertiesStopsTheStart(String line) {
        ConfigException refusal = assertThrows(ConfigException.class, () -> load("clientPort=0\nzookeeper." + line));

        assertTrue(refusal.getMessage().contains(" is unknown"), refusal.getMessage());
    }

    @Test
    void userWithoutAPasswordStopsTheStart() throws IOException {
        Path users = privateFile("users", "admin:\n");

        assertThrows(ConfigException.class, () -> TransportSecurity.defaults().withSaslUsersFile(users));
        assertThrows(ConfigException.class, () -> TransportSecurity.defaults().withJaas(null, Map.of("admin", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.crlFile=revoked.pem",
                "admin.needclientauth=true",
                "admin.forceHtps=true",
                "quorum.auth.enableSASL=true"
            })
    void misspelledProtectionStopsTheStart(String line) {
        ConfigException refusal = assertThrows(ConfigException.class, () -> load("clientPort=0\n" + line));

        assertTrue(refusal.getMessage().contains(" is unknown; did you mean "), refusal.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pinfold.ssl.crlFile", "pinfold.peerSecretFile"})
    void protectionAsAPropertyWithoutThePrefixStopsTheStart(String key) throws IOException {
        Path file =
                Files.writeString(directory.resolve("zoo.cfg"), "clientPort=0\ndataDir=" + directory.resolve("data"));
        Properties system = new Properties();
        system.setProperty(key, "file");

        ConfigException refusal = assertThrows(ConfigException.class, () -> ServerConfig.load(file, system));

        assertTrue(refusal.getMessage().endsWith("write -Dzookeeper." + key), refusal.getMessage());
    }

    @Test
    void portForOperatorsRefusesWhatTheSharedAuthorityRevokedForClients() throws IOException {
        Path file = Files.writeString(directory.resolve("zoo.cfg"), "dataDir=" + directory.resolve("data") + """

                secureClientPort=0
                ssl.keyStore.location=server.pem
                ssl.trustStore.location=ca.pem
                pinfold.ssl.crlFile=revoked.pem
                sslQuorum=true
                ssl.quorum.keyStore.location=member.pem
                ssl.quorum.trustStore.location=ca.pem
                admin.serverPort=0
                admin.forceHttps=true
                admin.needClientAuth=true
                """);

        assertEquals(
                Path.of("revoked.pem"),
                requireNonNull(ServerConfig.load(file).adminTls()).revoked());
    }

    @Test
    void peerAddressThatIsNotKnownYetIsNotTakenForLoopback() {
        InetSocketAddress unknown = InetSocketAddress.createUnresolved("later.example", 2888);
        TransportSecurity security = TransportSecurity.defaults();

        ConfigException refusal = assertThrows(ConfigException.class, () -> security.checkPeers(unknown));

        assertTrue(refusal.getMessage().startsWith("peers would be served without TLS on later.example"));
        assertTrue(security.withPlaintextPeers(true).believesPeers(unknown));
    }

    private static InetSocketAddress at(InetAddress address) {
        return new InetSocketAddress(address, 2888);
    }

    private Path privateFile(String name, String text) throws IOException {
        PrivateFiles.write(directory.resolve(name), text);
        return directory.resolve(name);
    }

    private static TlsConfig identity() {
        return TlsConfig.defaults().withIdentity(Path.of("a.pem"), Path.of("a.pem"));
    }

    private TransportSecurity load(String lines) throws IOException {
        Path file =
                Files.writeString(directory.resolve("zoo.cfg"), "dataDir=" + directory.resolve("data") + "\n" + lines);
        return ServerConfig.load(file).security();
    }
}
