package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.MemberAddress;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import io.pinfold.server.TransportSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 1 is down during a change of the membership. When it returns, the only other running voter is one that it does not know. */
@Tag("slow")
class MissedChangeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<MemberAddress> addresses = IntStream.rangeClosed(1, 4)
            .mapToObj(id -> new MemberAddress(id, "127.0.0.1", FreePort.pick()))
            .toList();
    private final Map<Integer, PinfoldServer> servers = new TreeMap<>();
    private TransportSecurity security = TransportSecurity.defaults();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        servers.values().forEach(PinfoldServer::close);
    }

    @ParameterizedTest(name = "TLS with host names: {0}")
    @ValueSource(booleans = {false, true})
    void memberThatMissedAReplacementServesWithTheNewVoter(boolean tls) throws Exception {
        if (tls) {
            security = security.withSecurePeers(TlsTest.as("server").withHostNamesCompared(true));
        }
        startThree();
        servers.get(1).close();
        start(4, 4);
        reconfigure(line(4), "3");
        servers.get(3).close();

        assertFirstServesWith(4);
    }

    @Test
    void memberThatMissedTheReturnOfARemovedVoterServesWithIt() throws Exception {
        startThree();
        start(4, 4);
        reconfigure(line(4), "3");
        try (PinfoldClient client = PinfoldClient.connect(servers.get(1).connectString())) {
            client.create("/removed", new byte[0]); // member 1 has applied the change when it answers
        }
        servers.get(1).close();
        reconfigure(line(3), "4");
        servers.get(4).close();

        assertFirstServesWith(3);
    }

    private void assertFirstServesWith(int other) throws Exception {
        try (PinfoldClient client = PinfoldClient.connect(servers.get(other).connectString())) {
            client.create("/missed", new byte[0]);
        }
        servers.get(2).close();

        PinfoldServer first = start(1, 3);

        assertTrue(first.awaitServing(TIMEOUT), first::notReadyReason);
        try (PinfoldClient client = PinfoldClient.connect(first.connectString())) {
            assertTrue(client.exists("/missed").isPresent());
        }
    }

    private void startThree() throws Exception {
        for (PinfoldServer server : List.of(start(1, 3), start(2, 3), start(3, 3))) {
            assertTrue(server.awaitReady(TIMEOUT), server::notReadyReason);
        }
    }

    private void reconfigure(String joining, String leaving) {
        try (PinfoldClient client = PinfoldClient.connect(servers.get(2).connectString())) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> client.reconfigure(joining, leaving, null, -1) != null);
        }
    }

    private String line(int id) {
        return "server." + id + "=127.0.0.1:" + addresses.get(id - 1).peerPort() + ":0:participant";
    }

    /** Starts a member whose configuration lists the members from 1 to {@code listed}. */
    private PinfoldServer start(int id, int listed) throws IOException {
        PinfoldServer server = PinfoldServer.start(ServerConfig.standalone()
                .withMemberId(id)
                .withMembers(addresses.subList(0, listed))
                .withClientPort(0)
                .withSecurity(security)
                .withPolicy(ServicePolicy.defaults().withReconfigEnabled(true).withAclsEnforced(false))
                .withDataDir(directory.resolve("member-" + id)));
        servers.put(id, server);
        return server;
    }
}
