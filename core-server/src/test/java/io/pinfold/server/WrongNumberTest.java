package io.pinfold.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new server has the number of a running member in its {@code myid}. */
@Timeout(120)
@Tag("slow")
class WrongNumberTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = ServerWords.logger("io.pinfold.server.transport.PeerConnectionManager");
    private final List<PinfoldServer> servers = new ArrayList<>();

    @TempDir
    private Path dir;

    @BeforeEach
    void record() {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        servers.forEach(PinfoldServer::close);
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    @Test
    void secondServerWithTheNumberOfAMemberIsRefused() throws Exception {
        List<MemberAddress> members = List.of(member(1), member(2), member(3));
        for (MemberAddress member : members) {
            start(member.id(), members, "member-" + member.id());
        }
        for (PinfoldServer server : servers) {
            assertTrue(server.awaitReady(PATIENCE));
        }
        servers.get(2).close(); // both others are needed from now on
        long links = linksDialledTo(members.get(0));

        PinfoldServer second = start(2, List.of(members.get(0), member(2), members.get(2)), "second");

        await().atMost(PATIENCE).until(() -> linesWith("two servers have this number") > 0);
        try (PinfoldClient client = PinfoldClient.connect(servers.get(0).connectString())) {
            client.create("/still-served", "data".getBytes(UTF_8));
        }
        assertFalse(second.isServing());
        assertEquals(links, linksDialledTo(members.get(0)), "the member keeps its links");
    }

    @Test
    void copyOfADataDirectoryIsNeverTakenForTheMember() throws Exception {
        MemberAddress moved = member(2);
        List<MemberAddress> members = List.of(member(1), member(2), member(3));
        for (MemberAddress member : members) {
            start(member.id(), members, "member-" + member.id());
        }
        assertTrue(servers.get(2).awaitReady(PATIENCE));
        servers.get(2).close();
        copy("member-3", "copy");
        PinfoldServer original = start(3, members, "member-3");
        assertTrue(original.awaitReady(PATIENCE));

        servers.get(1).close();
        try (PinfoldClient client = PinfoldClient.connect(servers.get(0).connectString())) {
            client.create("/acknowledged", "data".getBytes(UTF_8));
        }
        // Only the copy knows where member 2 is now, so it gets there first.
        PinfoldServer copy = start(3, List.of(members.get(0), moved, member(3)), "copy");
        await().atMost(PATIENCE).until(() -> linesWith("two servers have this number") > 0);
        PinfoldServer second = start(2, List.of(members.get(0), moved, members.get(2)), "member-2");
        assertTrue(second.awaitReady(PATIENCE));
        assertEquals(0, linksDialledTo(moved), "the copy has no link, not even for a moment");
        servers.get(0).close();

        assertTrue(original.awaitServing(PATIENCE));
        assertFalse(copy.isServing());
        try (PinfoldClient client = PinfoldClient.connect(second.connectString())) {
            assertTrue(client.exists("/acknowledged").isPresent());
        }
    }

    private void copy(String from, String to) throws IOException {
        Files.createDirectory(dir.resolve(to));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir.resolve(from))) {
            for (Path file : files) {
                Files.copy(file, dir.resolve(to).resolve(file.getFileName()));
            }
        }
    }

    private long linksDialledTo(MemberAddress member) {
        String event = "peer-linked peer=" + member.id() + " address=.*:" + member.peerPort();
        return List.copyOf(log.list).stream()
                .filter(line -> line.getFormattedMessage().matches(event))
                .count();
    }

    private long linesWith(String text) {
        return List.copyOf(log.list).stream()
                .filter(line -> line.getFormattedMessage().contains(text))
                .count();
    }

    private PinfoldServer start(int id, List<MemberAddress> members, String name) throws IOException {
        PinfoldServer server = PinfoldServer.start(ServerConfig.standalone()
                .withMemberId(id)
                .withMembers(members)
                .withClientPort(0)
                .withDataDir(dir.resolve(name)));
        servers.add(server);
        return server;
    }

    private static MemberAddress member(int id) throws IOException {
        return new MemberAddress(id, "127.0.0.1", Ensemble.freePorts(1).get(0));
    }
}
