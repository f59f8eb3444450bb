package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Apache ZooKeeper's administration client changes the members of an ensemble of three while it serves clients. */
@Tag("long")
class ReconfigInteropTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final LinkedBlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    private final JoiningMembers joining = new JoiningMembers();
    private Ensemble ensemble;
    private ZooKeeperAdmin admin;

    @BeforeEach
    void start() throws Exception {
        ensemble = Ensemble.builder(3)
                .config(config -> config.withPolicy(JoiningMembers.POLICY))
                .start();
        admin = new ZooKeeperAdmin(ensemble.connectString(), 30_000, event -> {});
        admin.addAuthInfo("digest", "super:test".getBytes(UTF_8));
    }

    @AfterEach
    void stop() throws Exception {
        admin.close();
        joining.close();
        ensemble.close();
    }

    /** See also {@code ReconfigTest}. */
    @Test
    @Tag("safety")
    void fourthMemberJoinsWhenItHasCaughtUp() throws Exception {
        admin.create("/before", "x".getBytes(UTF_8), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        String line = JoiningMembers.line(4);
        assertThrows(
                KeeperException.NewConfigNoQuorum.class,
                () -> admin.reconfigure(line, null, null, -1, new Stat()),
                "the new member is not running yet");

        startMember(4, line);
        Watcher watcher = events::add;
        String before = new String(admin.getConfig(watcher, new Stat()), UTF_8);
        String after = reconfigure(line, null, version(before));

        assertEquals(before.replaceAll("version=.*", "") + line, after.replaceAll("\nversion=.*", ""));
        assertNotEquals(version(before), version(after));
        WatchedEvent event = events.poll(60, TimeUnit.SECONDS);
        assertEquals(Watcher.Event.EventType.NodeDataChanged, event.getType());
        assertEquals("/zookeeper/config", event.getPath());
        // Three of four are a majority, and with the fourth member they may be any three.
        ensemble.kill(ensemble.leader().orElse(1));
        write();
        String clients = line.substring(line.indexOf(';') + 1);
        try (ZooKeeper client = new ZooKeeper(clients, 30_000, e -> {})) {
            assertEquals("x", new String(client.getData("/before", false, null), UTF_8));
        }
    }

    @Test
    void oneServerGrowsByReconfig() throws Exception {
        List<String> lines = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            lines.add(JoiningMembers.line(id));
        }
        PinfoldServer first = joining.start(1, lines.subList(0, 1));
        List<PinfoldServer> others =
                List.of(joining.start(2, lines.subList(0, 2)), joining.start(3, List.of(lines.get(0), lines.get(2))));
        admin.close();
        admin = new ZooKeeperAdmin(first.connectString(), 30_000, event -> {});
        admin.addAuthInfo("digest", "super:test".getBytes(UTF_8));

        reconfigure(String.join(",", lines.subList(1, 3)), null, -1);
        assertTrue(new String(admin.getConfig(false, new Stat()), UTF_8).startsWith(String.join("\n", lines)));
        first.close();
        for (PinfoldServer other : others) {
            assertTrue(other.awaitServing(PATIENCE));
        }
    }

    @Test
    void memberListensOnThePortsOnWhichAllHaveAgreed() throws Exception {
        int peers = FreePort.pick();
        int clients = FreePort.pick();
        reconfigure("server.3=127.0.0.1:" + peers + ":0:participant;127.0.0.1:" + clients, null, -1);
        awaitListening(peers, clients);

        ensemble.kill(3);
        ensemble.restart(3);
        awaitListening(peers, clients);
        try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + clients, 30_000, e -> {})) {
            await().atMost(PATIENCE).ignoreExceptions().until(() -> client.exists("/", false) != null);
        }
    }

    private static void awaitListening(int... ports) {
        for (int port : ports) {
            await().atMost(PATIENCE).ignoreExceptions().until(() -> {
                new Socket("127.0.0.1", port).close();
                return true;
            });
        }
    }

    @Test
    void remainingMembersFormTheMajorityAfterARemoval() throws Exception {
        int leader = ensemble.awaitLeader(PATIENCE);
        int leaves = leader == 3 ? 2 : 3;
        String after = reconfigure(null, Integer.toString(leaves), -1);
        assertTrue(!after.contains("server." + leaves + "="), after);
        ensemble.kill(leaves);
        write();
    }

    /** Neither its data nor its configuration names those that can lead, but the removed member that it knows does. */
    @Test
    void memberThatWasDownFindsLeadersThatItDoesNotKnow() throws Exception {
        String fourth = JoiningMembers.line(4);
        String fifth = JoiningMembers.line(5);
        startMember(4, fourth);
        startMember(5, fifth);
        ensemble.kill(3);
        reconfigure(fourth + "," + fifth, "2", -1);
        ensemble.kill(1);

        ensemble.restart(3);
        write();
    }

    @Test
    void removedLeaderIsReplaced() throws Exception {
        int leader = ensemble.awaitLeader(PATIENCE);
        String after = reconfigure(null, Integer.toString(leader), -1);
        assertTrue(!after.contains("server." + leader + "="), after);
        await().atMost(PATIENCE).until(() -> ensemble.leader().orElse(leader) != leader);
        ensemble.kill(leader);
        write();
    }

    @Test
    void observerFollowsWithoutAVote() throws Exception {
        String line = "server.4=127.0.0.1:" + FreePort.pick() + ":0:observer;127.0.0.1:" + FreePort.pick();
        PinfoldServer observer = startMember(4, line);
        assertTrue(reconfigure(line, null, -1).contains(line));
        admin.create("/seen", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        try (ZooKeeper client = new ZooKeeper(observer.connectString(), 30_000, e -> {})) {
            await().atMost(PATIENCE).until(() -> client.exists("/seen", false) != null);
        }
        ensemble.kill(ensemble.awaitLeader(PATIENCE));
        write();
    }

    @Test
    void refusedReconfigurationHasAReason() throws Exception {
        String config = new String(admin.getConfig(false, new Stat()), UTF_8);
        assertThrows(
                KeeperException.BadVersionException.class,
                () -> admin.reconfigure(null, "3", null, version(config) - 1, new Stat()));
        assertThrows(
                KeeperException.BadArgumentsException.class,
                () -> admin.reconfigure("server.x=nonsense", null, null, -1, new Stat()));
        try (ZooKeeperAdmin nobody = new ZooKeeperAdmin(ensemble.connectString(), 30_000, event -> {})) {
            assertThrows(
                    KeeperException.NoAuthException.class, () -> nobody.reconfigure(null, "3", null, -1, new Stat()));
        }
        assertEquals(config, new String(admin.getConfig(false, new Stat()), UTF_8));
    }

    @Test
    void znodeOfTheMembersCountsNoVersions() throws Exception {
        List<String> ours = numbersOfTheConfigurationNode();
        admin.close();
        ApacheZooKeeper.Builder builder = ApacheZooKeeper.builder()
                .leading()
                .setting("reconfigEnabled", "true")
                .systemProperty("zookeeper.DigestAuthenticationProvider.superDigest", JoiningMembers.SUPER_DIGEST);
        try (ApacheZooKeeper theirs = builder.start()) {
            admin = new ZooKeeperAdmin(theirs.connectString(), 30_000, event -> {});
            admin.addAuthInfo("digest", "super:test".getBytes(UTF_8));

            assertEquals(numbersOfTheConfigurationNode(), ours);
        }
    }

    /** {@return the numbers at the start and after a change} */
    private List<String> numbersOfTheConfigurationNode() throws Exception {
        List<String> numbers = new ArrayList<>();
        numbers.add(numbers(admin.exists("/zookeeper/config", false)));
        reconfigure(
                "server.7=127.0.0.1:" + FreePort.pick() + ":" + FreePort.pick() + ":observer;127.0.0.1:"
                        + FreePort.pick(),
                null,
                -1);
        numbers.add(numbers(admin.exists("/zookeeper/config", false)));
        Stat stat = new Stat();
        admin.getConfig(false, stat);
        numbers.add(numbers(stat));
        return numbers;
    }

    private static String numbers(Stat stat) {
        return "version " + stat.getVersion() + " cversion " + stat.getCversion() + " aversion " + stat.getAversion()
                + " children " + stat.getNumChildren() + " czxid " + stat.getCzxid() + " pzxid " + stat.getPzxid()
                + " owner " + stat.getEphemeralOwner() + " empty " + (stat.getDataLength() == 0) + " ctime "
                + stat.getCtime();
    }

    /** Repeats the request, without a version, if the leader has changed or a member is not ready. */
    private String reconfigure(String joining, String leaving, long from) {
        AtomicLong expected = new AtomicLong(from);
        return await().atMost(PATIENCE)
                .until(() -> tryToReconfigure(joining, leaving, expected.getAndSet(-1)), config -> !config.isEmpty());
    }

    private String tryToReconfigure(String joining, String leaving, long from) throws Exception {
        Stat stat = new Stat();
        try {
            String config = new String(admin.reconfigure(joining, leaving, null, from, stat), UTF_8);
            assertEquals(version(config), stat.getMzxid());
            return config;
        } catch (KeeperException.ConnectionLossException
                | KeeperException.NewConfigNoQuorum
                | KeeperException.ReconfigInProgress e) {
            return "";
        }
    }

    private static long version(String config) {
        return Long.parseLong(config.substring(config.indexOf("version=") + "version=".length()), 16);
    }

    private void write() {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            admin.create("/written", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            return true;
        });
    }

    /** Starts a member like an operator does: its configuration contains the others, but theirs do not contain it. */
    private PinfoldServer startMember(int id, String line) throws Exception {
        String config = new String(admin.getConfig(false, new Stat()), UTF_8) + "\n" + line;
        return joining.start(id, List.of(config.split("\n")));
    }
}
