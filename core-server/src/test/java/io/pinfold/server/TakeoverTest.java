package io.pinfold.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.learner.TakeoverInvitation;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.migration.TreeDigest;
import io.pinfold.server.migration.ZooKeeperCopy;
import io.pinfold.server.move.DirectoryMarker;
import io.pinfold.server.ports.LoopbackPorts;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.Identity;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.TreeListener;
import io.pinfold.server.tree.Txn;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The file in the data directory decides whether a server follows, or took over. */
@Timeout(180)
class TakeoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long SESSION = 0x0100_0000_0000_0007L;
    /** The last change of the old ensemble. */
    private static final long LAST = 0x5_0000_0009L;

    @TempDir
    private Path dir;

    /** A copy of an ensemble that never answers again. */
    private ServerConfig copy() throws IOException {
        ServerConfig config =
                follower(dir.resolve("copy"), ServerConfig.standalone().withClientPort(0));
        copyInto(config, 0);
        return config;
    }

    private ServerConfig follower(Path data, ServerConfig config) throws IOException {
        return config.withDataDir(data)
                .withFollowedEnsemble(Files.writeString(dir.resolve("old.cfg"), "server.1=127.0.0.1:1:1;1\n"))
                .withClientsWhileFollowing(true);
    }

    /** {@return the digest} @param entries how many of them its log has */
    private static long copyInto(ServerConfig config, int entries) throws IOException {
        Path data = Objects.requireNonNull(config.dataDir());
        DirectoryMarker.FOLLOWS_ZOOKEEPER.create(data);
        try (Storage storage =
                Storage.open(new FileDisk(data), StorageOptions.defaults().memberId(config.memberId()))) {
            LiveMoveHost.open(config).recover(storage);
            return copyInto(storage, whileFollowing(config), entries);
        }
    }

    private static ClusterMembership whileFollowing(ServerConfig config) throws IOException {
        return LiveMoveHost.open(config).membership(ServerConfigMapper.membership(config));
    }

    private static long copyInto(Storage storage, ClusterMembership members, int entries) throws IOException {
        DataTree tree = ZooKeeperCopy.fresh().toDataTree(members.toPayload());
        tree.apply(new Txn(1, 0, SESSION, 0, new Txn.CreateSession(60_000)), TreeListener.NONE);
        if (entries == 0) {
            tree.skip(LAST);
        }
        DirectoryConverter.store(tree, storage);
        for (int i = entries - 1; i >= 0; i--) {
            storage.append(List.of(new LogEntry(LAST - i, new byte[0])));
        }
        storage.force();
        return TreeDigest.of(tree);
    }

    /** {@return the third member, which begins anew} */
    private ServerConfig withNewDisk(ServerConfig config) {
        return config.withFollowedEnsemble(null)
                .withClientsWhileFollowing(false)
                .withDataDir(dir.resolve("new"));
    }

    /** {@return three servers that copied the old ensemble, each in its own way; the third one has not heard that they took over} */
    private List<ServerConfig> thoseThatTookOver() throws IOException {
        List<MemberAddress> members = List.of(
                new MemberAddress(1, "127.0.0.1", LoopbackPorts.pick()),
                new MemberAddress(2, "127.0.0.1", LoopbackPorts.pick()),
                new MemberAddress(3, "127.0.0.1", LoopbackPorts.pick()));
        List<ServerConfig> configs = new ArrayList<>();
        List<ClusterMember> identified = new ArrayList<>();
        long digest = 0;
        for (MemberAddress member : members) {
            ServerConfig config = follower(
                    dir.resolve("copy" + member.id()),
                    ServerConfig.standalone()
                            .withMemberId(member.id())
                            .withMembers(members)
                            .withClientPort(0));
            configs.add(config);
            digest = copyInto(config, member.id() - 1);
            try (Storage storage = Storage.open(
                    new FileDisk(Objects.requireNonNull(config.dataDir())),
                    StorageOptions.defaults().memberId(member.id()))) {
                identified.add(new ClusterMember(
                        member.id(),
                        storage.identity().incarnation(),
                        false,
                        member.host(),
                        member.peerPort(),
                        member.electionPort(),
                        ""));
            }
        }
        TakeoverFile file = new TakeoverFile(
                LAST,
                Set.of(SESSION),
                new TakeoverFile.Founding(
                        digest,
                        new UUID(1, 2),
                        new byte[Identity.SESSION_KEY_BYTES],
                        ClusterMembership.of(identified).afterZooKeeper().toPayload()));
        file.write(dir.resolve("copy1"));
        file.write(dir.resolve("copy2"));
        return configs;
    }

    @Test
    @Tag("slow")
    void serversThatTookOverTogetherAreOneEnsemble() throws Exception {
        List<ServerConfig> configs = thoseThatTookOver();
        TakeoverFile file = Objects.requireNonNull(TakeoverFile.read(dir.resolve("copy1")));

        try (PinfoldServer late = PinfoldServer.start(configs.get(2));
                PinfoldServer first = PinfoldServer.start(configs.get(0));
                PinfoldServer second = PinfoldServer.start(configs.get(1))) {
            assertTrue(first.awaitServing(PATIENCE));
            assertTrue(second.awaitServing(PATIENCE));
            assertTrue(late.awaitReady(PATIENCE), late::notReadyReason);
            try (PinfoldClient client = PinfoldClient.connect(late.connectString())) {
                assertTrue(client.create("/a", new byte[0]).stat().czxid() > file.firstOwnZxid());
                ListAppender<ILoggingEvent> log = new ListAppender<>();
                log.start();
                Logger logger = ServerWords.logger(TakeoverInvitation.class.getName());
                logger.setLevel(Level.DEBUG);
                logger.addAppender(log);
                (first.isLeader() ? first : second).close();
                client.create("/b", new byte[0]);

                // A member that is down has nothing to do with the takeover any more.
                await().atMost(PATIENCE).until(() -> !List.copyOf(log.list).isEmpty());
                logger.detachAppender(log);
                logger.setLevel(null);
                assertEquals(Level.DEBUG, log.list.get(0).getLevel(), log.list::toString);
            }
        }
    }

    /** It gets a snapshot from after the takeover. */
    @Test
    @Tag("slow")
    void memberWithAnEmptyDiskLearnsEverythingFromThoseThatTookOver() throws Exception {
        List<ServerConfig> configs = thoseThatTookOver();
        ServerConfig lost = withNewDisk(configs.get(2));
        try (PinfoldServer first = PinfoldServer.start(configs.get(0));
                PinfoldServer second = PinfoldServer.start(configs.get(1));
                PinfoldServer third = PinfoldServer.start(lost);
                PinfoldClient client = PinfoldClient.connect(third.connectString())) {
            client.create("/a", new byte[0]);
            assertTrue(third.awaitReady(PATIENCE), third::notReadyReason);
            (first.isLeader() ? first : second).close();
            client.create("/b", new byte[0]);
            assertEquals(
                    List.of("a", "b", "zookeeper"),
                    client.children("/").stream().sorted().toList());
        }
    }

    /** It was stopped while it learned everything from a member that had copied the old ensemble in yet another way. */
    @Test
    @Tag("slow")
    void memberWithAPartOfAnotherLogLearnsEverythingFromTheOthers() throws Exception {
        List<ServerConfig> configs = thoseThatTookOver();
        ServerConfig stopped = withNewDisk(configs.get(2));
        try (Storage storage = Storage.open(
                new FileDisk(dir.resolve("new")), StorageOptions.defaults().memberId(3))) {
            storage.saveMetadata(
                    storage.metadata().joined(new UUID(1, 2), new byte[Identity.SESSION_KEY_BYTES], false));
            copyInto(storage, whileFollowing(follower(dir.resolve("other"), ServerConfig.standalone())), 3);
        }
        try (PinfoldServer first = PinfoldServer.start(configs.get(0));
                PinfoldServer second = PinfoldServer.start(configs.get(1));
                PinfoldServer third = PinfoldServer.start(stopped)) {
            assertTrue(third.awaitReady(PATIENCE), third::notReadyReason);
            assertTrue(first.isServing() && second.isServing());
        }
    }

    /** Only those that took over know which sessions began at ZooKeeper servers. A refusal would end the session. */
    @Test
    @Tag("slow")
    void memberWithANewDiskSendsClientsOfZooKeeperToTheOthers() throws Exception {
        List<ServerConfig> configs = thoseThatTookOver();
        byte[] password = new byte[16];
        new Random(SESSION ^ 0xb341_5c00L).nextBytes(password); // as ZooKeeper makes it
        try (PinfoldServer first = PinfoldServer.start(configs.get(0));
                PinfoldServer second = PinfoldServer.start(configs.get(1));
                PinfoldServer third = PinfoldServer.start(withNewDisk(configs.get(2)))) {
            assertTrue(third.awaitReady(PATIENCE), third::notReadyReason);

            assertThrows(EOFException.class, () -> new RawClient(third.clientPort(), SESSION, password));
            try (RawClient wrong = new RawClient(third.clientPort(), SESSION, new byte[16]);
                    RawClient client = new RawClient(second.clientPort(), SESSION, password)) {
                assertEquals(0, wrong.session.sessionId());
                assertEquals(SESSION, client.session.sessionId());
                try (RawClient again = new RawClient(third.clientPort(), client)) {
                    assertEquals(SESSION, again.session.sessionId());
                }
            }
            assertTrue(first.isServing());
        }
    }

    @Test
    @Tag("slow")
    void serverThatWasKilledRightAfterTheTakeoverDecidesAlone() throws Exception {
        ServerConfig config = copy();
        new TakeoverFile(LAST, Set.of(SESSION), null).write(dir.resolve("copy"));

        for (int start = 0; start < 2; start++) {
            try (PinfoldServer server = PinfoldServer.start(config)) {
                assertTrue(server.awaitServing(PATIENCE));
                assertFalse(server.followsZooKeeper());
                try (PinfoldClient client = PinfoldClient.connect(server.connectString())) {
                    assertTrue(client.create("/a" + start, new byte[0]).stat().czxid() >>> 32 > 4_096);
                }
            }
        }
        try (PinfoldServer server =
                PinfoldServer.start(config.withFollowedEnsemble(null).withClientsWhileFollowing(false))) {
            assertTrue(server.awaitServing(PATIENCE));
        }
    }

    @Test
    @Tag("slow")
    void takeoverIsBlockedIfTheSessionsNeedNearlyAllConnections() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(copy().withMaxConnections(1))) {
            awaitMoveStatus(server, "blocking\":[\"this server would have 1 connections, and its limit is 1");
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "mntr, zk_watch_count\t50000000, 'blocking\":[\"this server would have 50000000 watches'",
        "wchs, Total watches:50000000, 'blocking\":[\"this server would have 50000000 watches'",
        "srvr, '', the watches on server 1 are not counted"
    })
    void watchesOnZooKeeperBlockTheTakeoverIfTheyDoNotFit(String word, String answer, String expected)
            throws Exception {
        ServerConfig config = copy();
        try (ServerSocket zooKeeper = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
            Files.writeString(
                    dir.resolve("old.cfg"),
                    "server.1=127.0.0.1:" + LoopbackPorts.pick() + ":1;" + zooKeeper.getLocalPort());
            new Thread(() -> answerOnly(word, answer, zooKeeper)).start();
            try (PinfoldServer server = PinfoldServer.start(config)) {
                awaitMoveStatus(server, expected);
            }
        }
    }

    private static void answerOnly(String word, String answer, ServerSocket port) {
        while (!port.isClosed()) {
            try (Socket socket = port.accept()) {
                String asked = new String(socket.getInputStream().readNBytes(4), US_ASCII);
                socket.getOutputStream()
                        .write((asked.equals(word) ? answer : "not in the whitelist").getBytes(US_ASCII));
            } catch (IOException e) {
                // The test has ended, or the server asks again.
            }
        }
    }

    private static void awaitMoveStatus(PinfoldServer server, String part) {
        await().ignoreExceptions().untilAsserted(() -> {
            try (Socket socket = new Socket("127.0.0.1", server.clientPort())) {
                socket.getOutputStream().write("move".getBytes(US_ASCII));
                String status = new String(socket.getInputStream().readAllBytes(), US_ASCII);
                assertTrue(status.contains(part), status);
            }
        });
    }

    @Test
    void fileOfTheTakeoverIsReadAsItWasWritten() throws Exception {
        TakeoverFile written = new TakeoverFile(0x1f_0004_a2c1L, Set.of(SESSION, -1L), null);
        written.write(dir);

        assertEquals(written, TakeoverFile.read(dir));
        assertEquals(0x101f_0000_0000L, written.firstOwnZxid());
        Files.writeString(dir.resolve("took-over"), "format 1\nx\n");
        assertThrows(IOException.class, () -> TakeoverFile.read(dir));
    }
}
