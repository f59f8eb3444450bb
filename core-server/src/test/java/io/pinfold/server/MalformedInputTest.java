package io.pinfold.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.pinfold.server.tls.Probe;
import io.pinfold.server.tls.TestCertificates;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Input that a port cannot parse may contain a password, so no log level, audit record or answer quotes it. */
@Tag("slow")
@Isolated
class MalformedInputTest {
    private static final String PASSWORD = "password-of-the-super-user";
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(LOOPBACK, 0);

    private final List<String> output = new CopyOnWriteArrayList<>();
    private final Logger root = ServerWords.logger(Logger.ROOT_LOGGER_NAME);
    private final Logger pinfold = ServerWords.logger("io.pinfold");
    private final Level usual = pinfold.getLevel();
    private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            output.add(event.getFormattedMessage() + " " + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    };

    @TempDir
    private Path directory;

    @BeforeEach
    void recordLog() {
        log.start();
        root.addAppender(log);
        pinfold.setLevel(Level.DEBUG);
    }

    @AfterEach
    void endLog() {
        pinfold.setLevel(usual);
        root.detachAppender(log);
    }

    @Test
    void requestWithoutTlsIsNotQuotedAtAnyPort() throws IOException {
        TlsConfig tls = TestCertificates.of("server");
        List<Integer> peerPorts = Ensemble.freePorts(2);
        ServerConfig config = config().withAdminTls(tls)
                .withMemberId(1)
                .withMembers(List.of(
                        new MemberAddress(1, "127.0.0.1", peerPorts.get(0)),
                        new MemberAddress(2, "127.0.0.1", peerPorts.get(1))))
                .withSecurity(
                        TransportSecurity.defaults().withSecureClients(tls, 0).withSecurePeers(tls));
        try (PinfoldServer server = PinfoldServer.start(config)) {
            List<Integer> ports = List.of(
                    server.clientPort(),
                    server.secureClientPort(),
                    server.adminAddress().getPort(),
                    peerPorts.get(0));
            for (int port : ports) {
                send(port, request("/commands/snapshot"));
            }
            await().until(() -> linesWith("connection-closed") == 1
                    && linesWith("scheme=tls") == 2
                    && linesWith("peer-not-linked peer=127.0.0.1") == 1);
            assertTrue(new Probe(TestCertificates.clientContext("alice"), "TLSv1.3", request("/livez"))
                    .ask(server.adminAddress().getPort())
                    .startsWith("HTTP/1.1 200"));
        }
        assertNothingIsQuoted();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS) // permissions of files
    void malformedUrlIsNotQuoted() throws IOException {
        Path password = Files.writeString(directory.resolve("password"), PASSWORD);
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        ServerConfig config = config().withDataDir(directory.resolve("data"))
                .withPolicy(ServicePolicy.defaults().withSuperPasswordFile(password));
        try (PinfoldServer server = PinfoldServer.start(config)) {
            int port = server.adminAddress().getPort();
            for (String start : List.of("/", "/commands/stat?a=", "/files/", "/files/identity-a?a=")) {
                send(port, request(start + PASSWORD + "%zz"));
            }
        }
        assertNothingIsQuoted();
        assertTrue(linesWith("admin-connection-failed") > 0 && linesWith("HTTP/1.1 400") > 0, output::toString);
    }

    private static ServerConfig config() {
        return ServerConfig.standalone()
                .withClientPort(0)
                .withAdminAddress(ANY_PORT)
                .withAudit(AuditLevel.ALL);
    }

    private static String request(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: digest super:"
                + PASSWORD + "\r\n\r\n";
    }

    private void send(int port, String request) throws IOException {
        try (Socket socket = new Socket(LOOPBACK, port)) {
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            try {
                output.add(new String(socket.getInputStream().readAllBytes(), ISO_8859_1));
            } catch (SocketException e) {
                // A reset is a refusal too.
            }
        }
    }

    private long linesWith(String text) {
        return output.stream().filter(line -> line.contains(text)).count();
    }

    private void assertNothingIsQuoted() {
        String hex = HexFormat.of().formatHex(PASSWORD.getBytes(ISO_8859_1));
        output.forEach(line -> assertFalse(line.contains(PASSWORD) || line.contains(hex), line));
    }
}
