package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import io.pinfold.tls.TlsConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that read the files of a server at its port for operators. */
@DisabledOnOs(OS.WINDOWS) // permissions of files
@Tag("slow")
class RemoteFilesTest extends BackupScene {
    private static final String SUPER = "digest:super:secret";

    @Override
    ServerConfig config() {
        try {
            Path password = Files.writeString(directory.resolve("password"), "secret\n");
            Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
            return super.config()
                    .withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .withPolicy(ServicePolicy.defaults().withSuperPasswordFile(password));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String url() {
        return "http://127.0.0.1:" + server.adminAddress().getPort();
    }

    private Run remote(String identity, String... words) {
        return run(Stream.concat(Stream.of(words), Stream.of("--server", url(), "--identity", identity))
                .toArray(String[]::new));
    }

    @Test
    void superUserBacksUpLooksBackAndUndoesFromAnotherMachine() {
        client.create("/app", "old".getBytes(UTF_8));
        for (int i = 0; i < 200; i++) {
            client.create("/app/" + i, new byte[1000]);
        }
        client.set("/app", "new".getBytes(UTF_8));

        Run backup = remote(SUPER, "backup", file().toString());
        assertEquals(0, backup.exitCode(), backup.err());
        assertTrue(backup.out().startsWith("202 znodes of /"), backup.out());
        assertEquals(0, run("backup", "--verify", file().toString()).exitCode());

        deleteAll("/app");
        Run history = remote(SUPER, "history", "/app");
        assertTrue(history.out().contains("set /app  version 1  before: old"), history.out() + history.err());
        Run undo = remote(SUPER, "undo", "/app");
        assertEquals(0, undo.exitCode(), undo.err());
        assertEquals("new", new String(client.get("/app").data(), UTF_8));
        assertEquals(200, client.children("/app").size());
    }

    @Test
    void historyNamesTheUsersOfPresentAndFormerSessions() {
        client.addAuth("digest", "bob:secret".getBytes(UTF_8));
        client.create("/app", new byte[0]);
        client.set("/app", new byte[] {1});
        String session = "session 0x" + Long.toHexString(client.session().id());

        String present = remote(SUPER, "history", "/app").out();
        client.close();
        String former = remote(SUPER, "history", "/app", "--json").out();

        assertTrue(present.contains(session + " of 127.0.0.1,bob  create /app"), present);
        assertTrue(former.contains("\"user\":\"127.0.0.1,bob\""), former);
        assertTrue(former.contains("\"acl\":[\"world:anyone:cdrwa\"]"), former);
    }

    @Test
    void othersGetNoFiles() {
        client.create("/app", new byte[0]);

        for (String identity : new String[] {"digest:super:wrong", "digest:bob:secret", "digest:super", "digest:"}) {
            Run refused = remote(identity, "backup", file().toString());
            assertEquals(1, refused.exitCode(), refused.out());
            assertTrue(refused.err().contains("only the super user may read the files"), refused.err());
        }
        assertFalse(Files.exists(file()));
    }

    @Test
    void serverIsAUrl() {
        String port = ":" + server.adminAddress().getPort();
        for (String url : new String[] {"localhost" + port, "127.0.0.1" + port, "localhost", "ftp://localhost", ""}) {
            Run refused = run("history", "/app", "--server", url, "--identity", SUPER);
            assertTrue(refused.err().contains("such as https://one.example:8080, not " + url), refused.err());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"the-input\r\n\r\n", "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nnot the-input\n"})
    void answerOfAnotherKindOfServerIsNotQuoted(String answer) throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Boolean> serving = new FutureTask<>(() -> answerOnce(other, answer));
            new Thread(serving).start();
            RemoteFiles files = RemoteFiles.of("http://127.0.0.1:" + other.getLocalPort(), new Options());

            IOException failure = assertThrows(IOException.class, () -> files.copy(directory));

            assertTrue(serving.get());
            assertTrue(failure.getMessage().endsWith("Is it the admin port of a Pinfold server?"), failure::toString);
            assertFalse(failure.getMessage().contains("the-input"), failure::toString);
            assertNull(failure.getCause());
        }
    }

    private static boolean answerOnce(ServerSocket port, String answer) throws IOException {
        try (Socket socket = port.accept()) {
            BufferedReader request = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            boolean isComplete = request.lines().anyMatch(String::isEmpty);
            socket.getOutputStream().write(answer.getBytes(UTF_8));
            return isComplete;
        }
    }

    /** Creates no connection: the check comes first. */
    @Test
    void passwordDoesNotLeaveThisMachineWithoutTls() {
        BadArgumentsException refused =
                assertThrows(BadArgumentsException.class, () -> RemoteFiles.of("http://192.0.2.1:8080", new Options()));
        assertTrue(refused.getMessage().contains("without TLS"), refused.getMessage());
    }

    private int status(String path) throws IOException, InterruptedException {
        String credentials = Base64.getEncoder().encodeToString("super:secret".getBytes(UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path))
                .header("Authorization", "Basic " + credentials)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void onlySnapshotsAndTheLogAreGivenOut() throws Exception {
        assertEquals(200, status("/files"));
        assertEquals(200, status("/files/identity-a"));
        assertEquals(404, status("/files/metadata-a"));
        assertEquals(404, status("/files/..%2Fpassword"));
        assertEquals(404, status("/files/"));
        assertEquals(400, status("/files/identity-a?from=-1"));
        assertEquals(200, status("/files/identity-a?from=999999999"));
    }

    @Test
    @Tag("long")
    void certificateOfTheServerIsChecked() throws Exception {
        Path keys = Path.of("../../checks/interop/src/test/resources/tls");
        TlsConfig tls = TlsConfig.defaults()
                .withIdentity(keys.resolve("server.pem"), keys.resolve("server.pem"))
                .withClients(TlsConfig.PeerCertificate.NOT_ASKED);
        try (PinfoldServer secure = PinfoldServer.start(
                config().withDataDir(directory.resolve("secure")).withAdminTls(tls))) {
            String url = "https://127.0.0.1:" + secure.adminAddress().getPort();
            String[] words = {"backup", file().toString(), "--server", url, "--identity", SUPER, "--trust"};

            Run refused = run(Stream.concat(
                            Stream.of(words),
                            Stream.of(keys.resolve("other-ca.pem").toString()))
                    .toArray(String[]::new));
            assertTrue(refused.err().contains("cannot be reached"), refused.err());
            Run backup = run(Stream.concat(
                            Stream.of(words), Stream.of(keys.resolve("ca.pem").toString()))
                    .toArray(String[]::new));
            assertEquals(0, backup.exitCode(), backup.err());
        }
    }
}
