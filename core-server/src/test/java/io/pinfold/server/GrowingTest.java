package io.pinfold.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.migration.DirectoryConverter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers whose configuration files list more members than before. */
@Timeout(120)
@Tag("slow")
class GrowingTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** A member that ignored the other ensemble would begin a new one after three seconds. */
    private static final Duration FOUNDING_TIME = Duration.ofSeconds(5);

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<PinfoldServer> servers = new ArrayList<>();

    @TempDir
    private Path dir;

    @AfterEach
    void stop() {
        servers.forEach(PinfoldServer::close);
    }

    @Test
    void serverOfItsOwnBecomesAnEnsembleWhenItsFileListsOthers() throws Exception {
        PinfoldServer alone = start(1, List.of());
        try (PinfoldClient client = PinfoldClient.connect(alone.connectString())) {
            client.create("/kept", "data".getBytes(UTF_8));
        }
        alone.close();

        List<MemberAddress> members = members(3);
        PinfoldServer first = start(1, members);
        assertTrue(first.awaitServing(PATIENCE));
        await().atMost(PATIENCE)
                .until(() -> get(first, "/status")
                        .contains("server.2 is listed, but is no member yet: it joins when the members [2, 3] are up"));
        List<PinfoldServer> others = List.of(start(2, members), start(3, members));
        for (PinfoldServer server : others) {
            await().atMost(PATIENCE).until(() -> response(server, "/readyz").statusCode() == 200);
        }
        first.kill();

        try (PinfoldClient client = PinfoldClient.connect(others.get(1).connectString())) {
            assertArrayEquals("data".getBytes(UTF_8), client.get("/kept").data());
            String config = new String(client.get("/zookeeper/config").data(), UTF_8);
            for (MemberAddress member : members) {
                assertTrue(config.contains("server." + member.id() + "=127.0.0.1:" + member.peerPort()), config);
            }
        }
        await().atMost(PATIENCE).until(() -> get(others.get(0), "/status").contains("lists the same members"));
    }

    /** Its own file never listed the others, because they were added while it ran. */
    @Test
    void memberWithANewDiskBeginsNothingBesideThoseWhoKnowIt() throws Exception {
        List<MemberAddress> members = members(3);
        List<PinfoldServer> all = startAll(members);
        replaceDisk(all.get(0));

        PinfoldServer alone = start(1, members.subList(0, 1));

        await().atMost(PATIENCE)
                .until(() -> alone.notReadyReason().contains("is not in its configuration: list all members there"));
        assertFalse(alone.awaitServing(FOUNDING_TIME));
    }

    @Test
    void memberThatBeganAloneStopsWhenTheOthersComeBack() throws Exception {
        List<MemberAddress> members = members(3);
        List<PinfoldServer> all = startAll(members);
        all.forEach(PinfoldServer::close);
        replaceDisk(all.get(0));
        PinfoldServer alone = start(1, members.subList(0, 1));
        assertTrue(alone.awaitServing(PATIENCE));

        start(2, members);
        start(3, members);

        assertTrue(alone.failure().get(60, TimeUnit.SECONDS).contains("belongs to an ensemble that lists this member"));
    }

    /** Two former voters of an ensemble that goes on without them, with new disks and their old configuration. */
    @Test
    void votersWithNewDisksBeginNothingBesideAnObserverThatRefusesThem() throws Exception {
        List<MemberAddress> members = members(3);
        PinfoldServer goesOn = start(3, members.subList(2, 3));
        assertTrue(goesOn.awaitServing(PATIENCE));
        MemberAddress third = members.get(2);
        List<MemberAddress> old = List.of(
                members.get(0),
                members.get(1),
                new MemberAddress(3, third.host(), third.peerPort(), third.electionPort(), true, third.clients()));

        List<PinfoldServer> former = List.of(start(1, old), start(2, old));

        for (PinfoldServer server : former) {
            await().atMost(PATIENCE)
                    .until(() -> server.notReadyReason()
                            .contains("member 3 belongs to an ensemble that does not know this member"));
        }
        assertFalse(former.get(0).awaitServing(FOUNDING_TIME));
        assertFalse(former.get(1).isServing());
    }

    private List<PinfoldServer> startAll(List<MemberAddress> members) throws Exception {
        List<PinfoldServer> all = new ArrayList<>();
        for (MemberAddress member : members) {
            all.add(start(member.id(), members));
        }
        for (PinfoldServer server : all) {
            assertTrue(server.awaitReady(PATIENCE));
        }
        return all;
    }

    private void replaceDisk(PinfoldServer first) throws IOException {
        first.close();
        Files.move(dir.resolve("member-1"), dir.resolve("lost"));
    }

    @Test
    void majorityBeginsWhenAnOperatorSaysOnceThatTheEnsembleIsNew() throws Exception {
        List<MemberAddress> members = members(3);
        for (int id = 1; id <= 3; id++) {
            Files.createDirectories(dir.resolve("member-" + id));
            Files.createFile(dir.resolve("member-" + id).resolve("initialize"));
        }
        PinfoldServer first = start(1, members);
        PinfoldServer second = start(2, members);

        assertTrue(first.awaitServing(PATIENCE));
        assertTrue(second.awaitServing(PATIENCE));
        await().atMost(PATIENCE).until(() -> !Files.exists(dir.resolve("member-1/initialize")));
        PinfoldServer third = start(3, members);
        await().atMost(PATIENCE).until(() -> response(third, "/readyz").statusCode() == 200);
    }

    @Test
    void clientsSeeTheMembersOfImportedData() throws Exception {
        PinfoldServer alone = start(1, List.of());
        assertTrue(alone.awaitServing(PATIENCE));
        alone.close();
        Path exported = dir.resolve("exported");
        DirectoryConverter.exportFrom(dir.resolve("member-1"), exported, bytes -> written -> {});
        List<MemberAddress> members = members(3);
        dir = dir.resolve("imported");
        DirectoryConverter.importInto(
                exported,
                exported,
                members.stream().map(ServerConfigMapper::member).toList(),
                dir,
                false,
                bytes -> {});

        PinfoldServer first = start(1, members);
        start(2, members);
        start(3, members);
        try (PinfoldClient client = PinfoldClient.connect(first.connectString())) {
            await().atMost(PATIENCE)
                    .until(() -> new String(client.get("/zookeeper/config").data(), UTF_8)
                            .contains("server.3=127.0.0.1:" + members.get(2).peerPort()));
        }
    }

    private String get(PinfoldServer server, String path) throws IOException, InterruptedException {
        return response(server, path).body();
    }

    private HttpResponse<String> response(PinfoldServer server, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + server.adminAddress().getPort() + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private PinfoldServer start(int id, List<MemberAddress> members) throws IOException {
        PinfoldServer server = PinfoldServer.start(ServerConfig.standalone()
                .withMemberId(id)
                .withMembers(members)
                .withClientPort(0)
                .withAdminAddress(ANY_PORT)
                .withDataDir(dir.resolve("member-" + id)));
        servers.add(server);
        return server;
    }

    private static List<MemberAddress> members(int count) throws IOException {
        List<MemberAddress> members = new ArrayList<>();
        for (int port : Ensemble.freePorts(count)) {
            members.add(new MemberAddress(members.size() + 1, "127.0.0.1", port));
        }
        return members;
    }
}
