package io.pinfold.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.engine.members.MemberParser;
import io.pinfold.server.transport.ListenAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server ID and the client addresses of a {@code server.N} line. */
class MemberLineTest {
    private static final String CERTIFICATE = "ssl.keyStore.location=a.pem\n";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ;2181;2281                     |                                   | 127.0.0.1:2181 | *:2281
            ;2181;2281                     | pinfold.allowPlaintext=clients    | *:2181         | *:2281
            ;2181;2281                     | secureClientPort=2281             | 127.0.0.1:2181 | *:2281
            ;2181;2281                     | clientPortAddress=127.0.0.2       | 127.0.0.2:2181 | 127.0.0.2:2281
            ;127.0.0.2:2181;2281           |                                   | 127.0.0.2:2181 | *:2281
            ;127.0.0.2:2181;127.0.0.3:2281 |                                   | 127.0.0.2:2181 | 127.0.0.3:2281
            ;;127.0.0.3:2281               | secureClientPortAddress=0.0.0.0   | none           | 127.0.0.3:2281
            ;;0.0.0.0:2281                 | secureClientPortAddress=127.0.0.3 | none           | 127.0.0.3:2281
            ;;2281                         |                                   | none           | *:2281
            ;;2281                         | clientPort=2181                   | 127.0.0.1:2181 | *:2281
            ;2181;                         |                                   | 127.0.0.1:2181 | none
            """)
    void ownLineOpensItsClientPorts(String clients, @Nullable String setting, String plain, String secure)
            throws IOException {
        ServerConfig config = load(
                1,
                CERTIFICATE + "server.1=localhost:2888:3888" + clients + "\nserver.2=localhost:2889:3889;2182;2282\n"
                        + (setting == null ? "" : setting));

        assertEquals(plain, text(ServerConfigMapper.plainClients(config)));
        assertEquals(secure, text(ServerConfigMapper.secureClients(config)));
    }

    @Test
    void securePortOfTheLineUsesTheTlsKeysForClients() throws IOException {
        ServerConfig config = load(1, CERTIFICATE + "ssl.trustStore.location=ca.pem\nserver.1=localhost:1:2;;2281");

        assertEquals(
                Path.of("ca.pem"), requireNonNull(config.security().clients()).trust());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ;2181;2281   | tickTime=2000               | has a TLS port, which needs a certificate: set ssl.keyStore.location
            ;2181;2281   | secureClientPort=2282       | has a TLS port that differs from secureClientPort=2282
            ;2181;tls    | tickTime=2000               | tls is not an integer
            ;2181;2281;1 | tickTime=2000               | 2281;1 is not an integer
            """)
    void unusableSecurePortIsRefusedWithItsLine(String clients, String setting, String problem) {
        String lines = "server.1=localhost:2888:3888" + clients + "\n" + setting
                + (setting.startsWith("secure") ? "\n" + CERTIFICATE : "");

        String message = String.valueOf(
                assertThrows(ConfigException.class, () -> load(1, lines)).getMessage());

        assertTrue(message.contains("line 2: server.1=") && message.contains(problem), message);
    }

    @ParameterizedTest
    @CsvSource({"2181;2281,'',2181", "a:2181;b:2281,a,2181", "[::1]:2181;[::2]:2281,::1,2181", ";b:2281,'',0"})
    void memberPublishesBothAddressesAndIsReachedAtThePlaintextOne(String clients, String host, int port) {
        String line = "server.1=m:2888:3888:participant;" + clients;

        ClusterMember member = MemberParser.parse(line);

        assertEquals(host, member.clientHost());
        assertEquals(port, member.clientPort());
        assertEquals(line, member.line());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void everyMemberSaysHowToRenumberServerZero(int myId) {
        String lines = "clientPort=2181\nserver.0=a:1:2\nserver.1=b:1:2\nserver.2=c:1:2";

        String message = String.valueOf(
                assertThrows(ConfigException.class, () -> load(myId, lines)).getMessage());

        assertTrue(message.contains("line 3: server.0 is not valid"), message);
        assertTrue(message.contains("Rename it to server.3 "), message);
        assertTrue(message.contains("write 3 into the file myid"), message);
        assertTrue(message.contains("ZOO_SERVERS") && message.contains("ZOO_MY_ID=3"), message);
        assertFalse(message.contains("out of range"), message);
    }

    @Test
    void idWithLeadingZerosIsTheSameNumber() throws IOException {
        String lines = "server.01=a:1:2;2181\nserver.02=b:1:2;2182\nserver.010=c:1:2;2190\n";

        assertEquals(2182, load(2, lines).clientPort());
        assertEquals(2190, load(10, lines).clientPort());
        assertTrue(refusal(lines + "server.1=d:1:2").contains("server.1 is listed twice"));
        assertTrue(refusal(lines + "server.00=d:1:2").contains("Rename it to server.3 "));
    }

    private String refusal(String lines) {
        return String.valueOf(
                assertThrows(ConfigException.class, () -> load(1, lines)).getMessage());
    }

    private ServerConfig load(int myId, String lines) throws IOException {
        Path data = Files.createDirectories(dir.resolve("data"));
        Files.writeString(data.resolve("myid"), myId + "\n");
        return ServerConfig.load(Files.writeString(dir.resolve("zoo.cfg"), "dataDir=" + data + "\n" + lines + "\n"));
    }

    private static String text(@Nullable ListenAddress at) {
        if (at == null) {
            return "none";
        }
        boolean isWildcard = at.address().getAddress().isAnyLocalAddress();
        return (isWildcard ? "*" : at.address().getAddress().getHostAddress()) + ":"
                + at.address().getPort();
    }
}
