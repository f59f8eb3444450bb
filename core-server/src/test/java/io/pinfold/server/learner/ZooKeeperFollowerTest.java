package io.pinfold.server.learner;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.containsString;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ConfigException;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("slow")
class ZooKeeperFollowerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path dir;

    private final FakeLeader leader = new FakeLeader();

    ZooKeeperFollowerTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        leader.close();
    }

    private ServerConfig config() throws IOException {
        Path zooCfg = dir.resolve("old.cfg");
        Files.writeString(zooCfg, leader.configuration());
        return ServerConfig.standalone().withDataDir(dir.resolve("copy")).withFollowedEnsemble(zooCfg);
    }

    /** All connections close when a snapshot replaces the data, so the question is repeated then. */
    private static String status(PinfoldServer server) {
        while (true) {
            try {
                return ask(server);
            } catch (SocketException e) {
                assertFalse(server.failure().isDone());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static String ask(PinfoldServer server) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
            socket.getOutputStream().write("move".getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    private static void awaitStatus(PinfoldServer server, String part) {
        await().atMost(PATIENCE).until(() -> status(server), containsString(part));
    }

    @Test
    void memberJoinsWithoutAVoteAndContinuesAfterARestart() throws Exception {
        leader.create("/a");
        try (PinfoldServer server = PinfoldServer.start(config())) {
            assertEquals(new FakeLeader.Joined(0, -1, 0), leader.accept());
            leader.create("/b");
            awaitStatus(server, "\"zxid\":\"0x100000002\"");
            awaitStatus(server, "\"identical\":1,");
        }
        leader.disconnect();
        leader.create("/c");
        try (PinfoldServer server = PinfoldServer.start(config())) {
            assertEquals(new FakeLeader.Joined(0, -1, 0x1_0000_0002L), leader.accept());
            awaitStatus(server, "\"zxid\":\"0x100000003\"");
            assertTrue(status(server).contains("\"differences\":[]"), () -> status(server));
        }
    }

    /** Meanwhile the leader would read its log, and commit nothing. */
    @Test
    void memberThatMissedManyChangesTakesASnapshot() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(config())) {
            leader.create("/a");
            leader.accept();
            awaitStatus(server, "\"zxid\":\"0x100000001\"");
        }
        leader.disconnect();
        for (int i = 0; i < 500; i++) {
            leader.create("/n" + i);
        }
        try (PinfoldServer server = PinfoldServer.start(config())) {
            assertEquals(0, leader.accept().lastZxid());
            awaitStatus(server, "\"zxid\":\"0x1000001f5\"");
        }
    }

    @Test
    void differentCopyIsReplacedAndTheChangeIsKept() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(config())) {
            leader.create("/a");
            leader.accept();
            awaitStatus(server, "\"zxid\":\"0x100000001\"");
            leader.create("/b", 1);
            leader.create("/c", 1);
            assertEquals(0, leader.accept().lastZxid());
            leader.create("/d");
            awaitStatus(server, "\"zxid\":\"0x100000004\"");

            assertTrue(status(server).contains("zookeeper-difference-100000002.txt"), () -> status(server));
            assertTrue(status(server).contains("\"ready\":false"), () -> status(server));

            Files.delete(dir.resolve("copy/zookeeper-difference-100000002.txt"));
            assertTrue(status(server).contains("\"differences\":[]"), () -> status(server));
        }
    }

    /** ZooKeeper sends it if the root changes while znodes are created there. */
    @Test
    void memberGoesOnAfterASingleWrongDigest() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(config())) {
            leader.create("/a");
            leader.accept();
            for (int i = 0; i < 2; i++) {
                leader.create("/wrong" + i, 1);
                leader.create("/right" + i);
            }
            awaitStatus(server, "\"identical\":2,\"wrongDigests\":2,\"differences\":[]");
            assertTrue(status(server).contains("\"zxid\":\"0x100000005\""), () -> status(server));
        }
    }

    @Test
    void directoryOfACopyIsNotOneOfAServerOfItsOwn() throws Exception {
        PinfoldServer.start(config()).close();

        ServerConfig own = config().withFollowedEnsemble(null);
        assertTrue(assertThrows(ConfigException.class, () -> PinfoldServer.start(own))
                .getMessage()
                .contains("pinfold.follow"));
    }

    /** ZooKeeper's servers often have it in their own line. */
    @Test
    void addressThatMeansEveryMachineIsRefused() throws Exception {
        Path zooCfg = Files.writeString(dir.resolve("own.cfg"), "server.1=0.0.0.0:2888:3888\nclientPort=2181\n");
        ServerConfig config = config().withFollowedEnsemble(zooCfg);
        assertTrue(assertThrows(ConfigException.class, () -> PinfoldServer.check(config))
                .getMessage()
                .contains("server.1 has the address 0.0.0.0"));
    }

    /** A larger change can stop ZooKeeper's servers for good. */
    @Test
    void clientsCannotSendMoreThanZooKeeperReadsByDefault() throws Exception {
        ServerConfig large = config().withClientsWhileFollowing(true).withMaxFrameBytes(4 << 20);
        assertTrue(assertThrows(ConfigException.class, () -> PinfoldServer.start(large))
                .getMessage()
                .contains("jute.maxbuffer=4194304"));

        PinfoldServer.start(large.withClientsWhileFollowing(false)).close();
    }
}
