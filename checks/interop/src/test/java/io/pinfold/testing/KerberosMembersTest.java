package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members prove to each other with Kerberos on which hosts they are, as ZooKeeper's keys {@code quorum.auth} ask for. */
@Isolated
@Tag("slow")
class KerberosMembersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** Two members that believe each other would serve clients much earlier. */
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(3);

    @TempDir
    private static Path directory;

    private static KerberosRealm realm;

    private final int[] ports = {FreePort.pick(), FreePort.pick()};

    @BeforeAll
    static void openRealm() throws Exception {
        realm = new KerberosRealm(Files.createDirectory(directory.resolve("realm")), Duration.ofHours(1));
    }

    @AfterAll
    static void closeRealm() throws Exception {
        realm.close();
    }

    @Test
    void membersServeTogetherAndLinkAgainWhileNoKdcAnswers() throws Exception {
        ServerConfig first = realm.member(1, ports, realm.jaasOfMember(KerberosRealm.MEMBER));
        ServerConfig second = realm.member(2, ports, realm.jaasOfMember(KerberosRealm.MEMBER));
        try (PinfoldServer stays = PinfoldServer.start(second)) {
            try (PinfoldServer leaves = PinfoldServer.start(first)) {
                assertTrue(stays.awaitServing(PATIENCE) && leaves.awaitServing(PATIENCE));
            }
            realm.reachable(false); // the member with the higher number calls, and has a ticket
            try (PinfoldServer returns = PinfoldServer.start(first);
                    PinfoldClient client = PinfoldClient.connect(returns.connectString())) {
                assertTrue(returns.awaitServing(PATIENCE));
                client.create("/a", null);
                assertEquals(0, client.get("/a").version());
            } finally {
                realm.reachable(true);
            }
        }
    }

    @Test
    void memberWithThePrincipalOfAnotherHostIsRefused() throws Exception {
        assertApart(realm.member(2, ports, realm.jaasOfMember("zkquorum/elsewhere@" + KerberosRealm.NAME)));
    }

    @Test
    void serviceOfAnotherKindIsRefused() throws Exception {
        assertApart(realm.member(2, ports, realm.jaasOfMember(KerberosRealm.SERVICE)));
    }

    @Test
    void memberWithoutKerberosIsRefused() throws Exception {
        assertApart(realm.member(2, ports, null));
    }

    @Test
    void membersMayCallAsAnotherPrincipalOfTheirHost() throws Exception {
        Path jaas = realm.jaasOfMember(KerberosRealm.MEMBER, "learner/localhost@" + KerberosRealm.NAME);

        assertTogether(realm.member(1, ports, jaas), realm.member(2, ports, jaas));
    }

    @Test
    void principalsMayContainTheCanonicalNameOfAHost() throws Exception {
        Path jaas = realm.jaasOfMember(KerberosRealm.MEMBER);
        String canonical = "kerberos.canonicalizeHostNames=true";

        assertTogether(
                realm.member(1, ports, jaas, "127.0.0.1", canonical),
                realm.member(2, ports, jaas, "127.0.0.1", canonical));
    }

    /** Each pair has a member before and after one of ZooKeeper's three steps; the last has a member that always requires Kerberos. */
    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0", "1, 2", "2, 1", "2, 3", "3, 2", "3, 1"})
    void kerberosCanBeEnabledInRollingRestarts(int stepOfFirst, int stepOfSecond) throws Exception {
        assertTogether(afterStep(1, stepOfFirst), afterStep(2, stepOfSecond));
    }

    @Test
    void memberThatOnlyRequiresKerberosOfItselfStillRefusesAWrongPrincipal() throws Exception {
        Path elsewhere = realm.jaasOfMember("zkquorum/elsewhere@" + KerberosRealm.NAME);

        assertApart(afterStep(1, 2), realm.member(2, ports, elsewhere));
    }

    @Test
    void kerberosIsRequiredUnlessTheFileSaysOtherwise() throws Exception {
        String lines = "quorum.auth.enableSasl=true\njava.security.auth.login.config="
                + realm.jaasOfMember(KerberosRealm.MEMBER);

        assertApart(realm.member(1, ports, null, "localhost", lines), realm.member(2, ports, null));
    }

    @Test
    void hostWithoutAPrincipalIsStoredWhileKerberosIsOptional() throws Exception {
        int thirdPort = FreePort.pick();
        Path jaas = realm.jaasOfMember(KerberosRealm.MEMBER);
        String optional = "quorum.auth.learnerRequireSasl=false\nquorum.auth.serverRequireSasl=false\n";
        Map<Integer, PinfoldServer> running = new HashMap<>();
        try {
            for (String host : List.of("localhost", "127.0.0.1")) {
                for (int id = 1; id <= 3; id++) {
                    Path data = Files.createDirectories(directory.resolve("renamed-" + id));
                    Files.writeString(data.resolve("myid"), id + "\n");
                    String lines = optional + "dataDir=" + data + "\nserver.3=" + host + ":" + thirdPort + ":1";
                    Optional.ofNullable(running.remove(id)).ifPresent(PinfoldServer::close);
                    running.put(id, PinfoldServer.start(realm.member(id, ports, jaas, host, lines)));
                    await().until(() ->
                            running.size() < 3 || running.values().stream().allMatch(PinfoldServer::isServing));
                }
            }
            try (PinfoldClient client = PinfoldClient.connect(running.get(1).connectString())) {
                await().until(
                                () -> new String(client.get("/zookeeper/config").data(), UTF_8),
                                stored -> !stored.contains("=localhost:"));
            }
        } finally {
            running.values().forEach(PinfoldServer::close);
        }
    }

    private ServerConfig afterStep(int id, int step) throws Exception {
        if (step == 0) {
            return realm.member(id, ports, null);
        }
        String lines = "quorum.auth.learnerRequireSasl=" + (step > 1) + "\nquorum.auth.serverRequireSasl=" + (step > 2);
        return realm.member(id, ports, realm.jaasOfMember(KerberosRealm.MEMBER), "localhost", lines);
    }

    private static void assertTogether(ServerConfig first, ServerConfig second) throws Exception {
        try (PinfoldServer one = PinfoldServer.start(first);
                PinfoldServer other = PinfoldServer.start(second)) {
            assertTrue(one.awaitServing(PATIENCE) && other.awaitServing(PATIENCE));
        }
    }

    private void assertApart(ServerConfig second) throws Exception {
        assertApart(realm.member(1, ports, realm.jaasOfMember(KerberosRealm.MEMBER)), second);
    }

    private static void assertApart(ServerConfig first, ServerConfig second) throws Exception {
        try (PinfoldServer one = PinfoldServer.start(first);
                PinfoldServer other = PinfoldServer.start(second)) {
            assertFalse(one.awaitServing(LONG_ENOUGH));
            assertFalse(other.isServing());
        }
    }
}
