package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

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

    private void assertApart(ServerConfig second) throws Exception {
        try (PinfoldServer one = PinfoldServer.start(realm.member(1, ports, realm.jaasOfMember(KerberosRealm.MEMBER)));
                PinfoldServer other = PinfoldServer.start(second)) {
            assertFalse(one.awaitServing(LONG_ENOUGH));
            assertFalse(other.isServing());
        }
    }
}
