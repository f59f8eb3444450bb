package io.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import io.pinfold.server.storage.ReadOnlyStorage;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The HTTP commands {@code snapshot} and {@code restore}. */
@Tag("slow")
class SnapshotCommandsTest extends BackupScene {
    private static final String SUPER = "digest super:secret";
    private static final String SUPER_DIGEST = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    ServerConfig config() {
        return withCommands(super.config());
    }

    static ServerConfig withCommands(ServerConfig config) {
        return config.withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .withPolicy(ServicePolicy.defaults().withSuperDigest(SUPER_DIGEST));
    }

    private static PinfoldServer emptyServer() throws IOException {
        return PinfoldServer.start(withCommands(ServerConfig.standalone().withClientPort(0)));
    }

    private static HttpRequest.Builder request(PinfoldServer to, String command) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + to.adminAddress().getPort() + "/commands/" + command));
    }

    private static HttpResponse<byte[]> get(PinfoldServer to, String command, String login) throws Exception {
        return HTTP.send(
                request(to, command).header("Authorization", login).build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static byte[] snapshot(PinfoldServer of) throws Exception {
        HttpResponse<byte[]> response = get(of, "snapshot?streaming=true", SUPER);
        assertEquals(200, response.statusCode(), () -> new String(response.body(), UTF_8));
        return response.body();
    }

    static HttpResponse<String> restore(PinfoldServer to, String query, byte[] snapshot) throws Exception {
        HttpRequest post = request(to, "restore" + query)
                .header("Authorization", SUPER)
                .POST(HttpRequest.BodyPublishers.ofByteArray(snapshot))
                .build();
        return HTTP.send(post, HttpResponse.BodyHandlers.ofString());
    }

    private static void assertAnswer(int status, String text, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response.body());
        assertTrue(response.body().contains(text), response.body());
    }

    /** {@return a connection on which the head of a restore was sent, as curl sends it} */
    private Socket beginRestore(String login) throws IOException {
        Socket socket = new Socket(
                server.adminAddress().getAddress(), server.adminAddress().getPort());
        String head = "POST /commands/restore HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + login
                + "\r\nContent-Length: 1000000\r\nExpect: 100-continue\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(UTF_8));
        return socket;
    }

    private static String statusLine(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }

    @Test
    void longestValueBelowTheServersZnodesIsRestored() throws Exception {
        String path = "/zookeeper/large";
        byte[] longest = new byte[ServerConfig.DEFAULT_MAX_FRAME_BYTES - 20 - path.length()];
        client.create(path, null);
        client.set(path, longest);

        try (PinfoldServer empty = emptyServer();
                PinfoldClient reader = PinfoldClient.connect(empty.connectString())) {
            assertAnswer(200, "last_zxid", restore(empty, "", snapshot(server)));

            assertArrayEquals(longest, reader.get(path).data());
            assertEquals(Acl.OPEN, reader.getAcl(path));
        }
    }

    @Test
    void restoreBringsBackZnodesListsCountersAndQuotasButNoEphemerals() throws Exception {
        byte[] large = new byte[900_000];
        new Random(1).nextBytes(large);
        List<Acl> onlyAda = List.of(new Acl(31, "digest", "ada:hash"));
        client.create("/app", large);
        client.create("/app/secret", "s".getBytes(UTF_8), CreateOptions.PERSISTENT.withAcl(onlyAda));
        client.create("/app/holder", null, CreateMode.EPHEMERAL);
        String numbered = client.create("/app/item-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .path();
        client.create("/zookeeper/quota/app", null);
        client.create("/zookeeper/quota/app/zookeeper_limits", "count=9,bytes=-1".getBytes(UTF_8));
        client.create("/zookeeper/quota/app/zookeeper_stats", "count=0,bytes=0".getBytes(UTF_8));

        byte[] snapshot = snapshot(server);

        try (PinfoldServer empty = emptyServer();
                PinfoldClient reader = PinfoldClient.connect(empty.connectString())) {
            assertAnswer(200, "\"last_zxid\"", restore(empty, "", snapshot));
            assertAnswer(200, "\"error\" : null", restore(empty, "", snapshot)); // scripts send it to each member
            reader.addAuth("digest", "super:secret".getBytes(UTF_8));
            assertArrayEquals(large, reader.get("/app").data());
            assertEquals(onlyAda, reader.getAcl("/app/secret"));
            assertFalse(reader.exists("/app/holder").isPresent());
            assertEquals(
                    "count=3,bytes=900001",
                    new String(
                            reader.get("/zookeeper/quota/app/zookeeper_stats").data(), UTF_8));
            String next = reader.create("/app/item-", null, CreateMode.PERSISTENT_SEQUENTIAL)
                    .path();
            assertTrue(next.compareTo(numbered) > 0, next);
        }
    }

    @Test
    void znodesOfTheServerAreProtectedAsInTheSnapshot() throws Exception {
        List<Acl> onlyAda = List.of(new Acl(Acl.ALL, "digest", "ada:hash"));
        List<String> paths = List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config", "/zookeeper/custom");
        client.addAuth("digest", "super:secret".getBytes(UTF_8));
        client.create("/zookeeper/custom", null);
        paths.forEach(path -> client.setAcl(path, onlyAda));
        byte[] snapshot = snapshot(server);

        try (PinfoldServer empty = emptyServer();
                PinfoldClient reader = PinfoldClient.connect(empty.connectString())) {
            assertAnswer(200, "restore", restore(empty, "", snapshot));
            reader.addAuth("digest", "super:secret".getBytes(UTF_8));
            paths.forEach(path -> assertEquals(onlyAda, reader.getAcl(path), path));

            reader.setAcl("/zookeeper/quota", Acl.OPEN);
            assertAnswer(409, "1 znodes with different content", restore(empty, "", snapshot));
            assertAnswer(200, "restore", restore(empty, "?existing=replace", snapshot));
            assertEquals(onlyAda, reader.getAcl("/zookeeper/quota"));
        }
    }

    @Test
    void headersNameTheSizeAndAZxidAfterEveryAcknowledgedChange() throws Exception {
        client.create("/app", null);
        long changed = client.set("/app", new byte[1]).mzxid();

        HttpResponse<byte[]> response = get(server, "snap", SUPER);

        assertTrue(Long.decode(response.headers().firstValue("last_zxid").orElseThrow()) >= changed);
        assertEquals(
                response.body().length,
                response.headers().firstValueAsLong("snapshot_size").orElseThrow());
    }

    @Test
    void snapshotThatIsNotStreamedIsInTheDataDirectory() throws Exception {
        HttpResponse<byte[]> response = get(server, "snapshot?streaming=false", SUPER);

        long zxid = Long.decode(response.headers().firstValue("last_zxid").orElseThrow());
        assertTrue(zxid > 0 && ReadOnlyStorage.open(data()).bases().contains(zxid));
    }

    @Test
    void restoreChangesNothingInAnEnsembleWithOtherDataUnlessAsked() throws Exception {
        client.create("/app", "old".getBytes(UTF_8));
        client.create("/lost", null);
        byte[] snapshot = snapshot(server);
        client.delete("/lost");
        client.create("/newer", null);

        assertAnswer(409, "0 znodes with different content, and 1 that are not", restore(server, "", snapshot));
        client.set("/app", "new".getBytes(UTF_8));
        assertAnswer(409, "1 znodes with different content", restore(server, "", snapshot));
        assertAnswer(400, "refuse, keep, replace", restore(server, "?existing=drop", snapshot));
        assertFalse(client.exists("/lost").isPresent());

        assertAnswer(200, "restore", restore(server, "?existing=keep", snapshot));
        assertTrue(client.exists("/lost").isPresent());
        assertEquals("new", new String(client.get("/app").data(), UTF_8));

        assertAnswer(200, "restore", restore(server, "?existing=replace", snapshot));
        assertEquals("old", new String(client.get("/app").data(), UTF_8));
        assertTrue(client.exists("/newer").isPresent());
    }

    @Test
    void otherLimitsOfAQuotaAreAConflictOrReplaced() throws Exception {
        String limits = "/zookeeper/quota/app/zookeeper_limits";
        client.create("/zookeeper/quota/app", null);
        client.create(limits, "count=3,bytes=-1".getBytes(UTF_8));
        byte[] snapshot = snapshot(server);
        client.set(limits, "count=99,bytes=-1".getBytes(UTF_8));

        assertAnswer(409, "1 znodes with different content", restore(server, "", snapshot));
        assertAnswer(200, "restore", restore(server, "?existing=replace", snapshot));
        assertEquals("count=3,bytes=-1", new String(client.get(limits).data(), UTF_8));
    }

    @Test
    void znodeThatTheServerWouldDeleteDoesNotCountAsRestored() throws Exception {
        client.create("/app", null);
        byte[] snapshot = snapshot(server);
        client.delete("/app");
        client.create("/app", null, CreateMode.CONTAINER);

        assertAnswer(409, "/app exists as another kind", restore(server, "?existing=replace", snapshot));
    }

    @Test
    void nothingIsRestoredIfTheServersHaveNoZnodesWithATimeToLive() throws Exception {
        ServerConfig config =
                withCommands(ServerConfig.standalone().withClientPort(0).withDataDir(directory.resolve("ttl")));
        try (PinfoldServer source =
                        PinfoldServer.start(config.withPolicy(config.policy().withExtendedTypes(true)));
                PinfoldClient writer = PinfoldClient.connect(source.connectString())) {
            writer.create("/first", new byte[500_000]); // a transaction of its own
            writer.create(
                    "/later",
                    null,
                    CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(Duration.ofHours(1)));

            assertAnswer(500, "extendedTypesEnabled=true", restore(server, "", snapshot(source)));
        }
        assertFalse(client.exists("/first").isPresent());
    }

    @Test
    void restoreAtAnotherMemberKeepsThisOneOut() throws Exception {
        byte[] snapshot = snapshot(server);
        assertAnswer(200, "restore", restore(server, "", snapshot));
        client.create(SnapshotImport.LOCK, null, CreateMode.EPHEMERAL);

        assertAnswer(429, "another restore", restore(server, "", snapshot));
    }

    @Test
    void temporaryFilesOfAKilledProcessAreDeletedAfterADay() throws Exception {
        Path abandoned = new Scratch().directory();
        Files.createFile(abandoned.resolve("snapshot"));
        try (Scratch inUse = new Scratch()) {
            Files.setLastModifiedTime(abandoned, FileTime.from(Instant.now().minus(Duration.ofHours(25))));

            snapshot(server);

            await().atMost(SOON).until(() -> Files.notExists(abandoned)); // a test beside this one may be deleting it
            assertTrue(Files.exists(inUse.directory()));
        }
    }

    @Test
    void damagedSnapshotChangesNothingAndCompressedOneIsRestored() throws Exception {
        client.create("/app", new byte[1000]);
        byte[] snapshot = snapshot(server);
        client.delete("/app");
        byte[] flipped = snapshot.clone();
        flipped[flipped.length / 2] ^= 1;

        for (byte[] damaged : List.of(
                flipped, Arrays.copyOf(snapshot, snapshot.length - 100), new byte[0], "<html>".getBytes(UTF_8))) {
            assertAnswer(400, "nothing was changed", restore(server, "", damaged));
        }
        assertFalse(client.exists("/app").isPresent());

        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(snapshot);
        }
        assertAnswer(200, "restore", restore(server, "", compressed.toByteArray()));
        assertTrue(client.exists("/app").isPresent());
    }

    @Test
    void onlyTheSuperUserGetsASnapshotOrMaySendOne() throws Exception {
        for (String login : List.of("digest super:wrong", "digest ada:secret", "ip", "x509", "digest ")) {
            assertEquals(401, get(server, "snapshot", login).statusCode(), login);
            try (Socket socket = beginRestore(login)) {
                assertEquals("HTTP/1.1 401 Unauthorized", statusLine(socket));
            }
        }
        assertEquals(
                401,
                HTTP.send(request(server, "snapshot").build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode());
        assertEquals(405, get(server, "restore", SUPER).statusCode());
    }

    @Test
    void secondCommandIsRefusedUntilTheFirstHasEnded() throws Exception {
        try (Socket first = beginRestore(SUPER)) {
            assertEquals("HTTP/1.1 100 Continue", statusLine(first));
            assertEquals(429, get(server, "snapshot", SUPER).statusCode());
        }
        await().atMost(SOON).until(() -> get(server, "snapshot", SUPER).statusCode() == 200);
    }

    @Test
    void serverStopsWhileARestoreWaitsForItsSnapshot() throws Exception {
        try (Socket waiting = beginRestore(SUPER)) {
            assertEquals("HTTP/1.1 100 Continue", statusLine(waiting));
            server.close();
            assertEquals(-1, waiting.getInputStream().read());
        }
    }

    @Test
    void keyOfZooKeeperTurnsACommandOff() throws Exception {
        Path file = Files.writeString(
                directory.resolve("zoo.cfg"),
                "clientPort=0\nadmin.restore.enabled=false\ndataDir=" + directory.resolve("other"));
        try (PinfoldServer other = PinfoldServer.start(withCommands(ServerConfig.load(file)))) {
            assertAnswer(503, "admin.restore.enabled is false", restore(other, "", snapshot(other)));
        }
    }

    @Test
    @Tag("long")
    void restoreThroughAFollowerReachesAllMembersAndOneWithoutQuorumGivesNoSnapshot() throws Exception {
        client.create("/app", "data".getBytes(UTF_8));
        try (Ensemble ensemble = Ensemble.builder(3)
                .dataDir(directory.resolve("members"))
                .config(SnapshotCommandsTest::withCommands)
                .start()) {
            int follower = ensemble.awaitLeader(SOON) % 3 + 1;
            int other = follower % 3 + 1;
            assertAnswer(200, "restore", restore(ensemble.server(follower), "", snapshot(server)));
            assertTrue(new String(snapshot(ensemble.server(other)), UTF_8).contains("data"));

            ensemble.isolate(other);
            assertEquals(503, get(ensemble.server(other), "snapshot", SUPER).statusCode());
        }
    }
}
