package io.pinfold.move;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import io.pinfold.server.MemberAddress;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.learner.OldEnsemble;
import io.pinfold.server.migration.DirectoryConverter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class OtherMembersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static ServerSocket member() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    private static OtherMembers others(ServerSocket... members) {
        return new OtherMembers(Stream.of(members)
                .map(member -> new MemberAddress(2, "127.0.0.1", member.getLocalPort()))
                .toList());
    }

    @Test
    void othersAreAMajorityUntilEnoughOfThemHaveStopped() throws IOException {
        try (ServerSocket first = member();
                ServerSocket second = member()) {
            OtherMembers others = others(first, second);
            assertTrue(others.mayDecide());

            first.close();
            assertFalse(others.mayDecide());
        }
        assertFalse(new OtherMembers(List.of()).mayDecide());
    }

    /** The configuration file may lack members that joined with {@code reconfig}. */
    @Test
    @Tag("slow")
    void othersAreThoseThatTheEnsembleAgreedOn(@TempDir Path dir) throws Exception {
        Path alone = dir.resolve("alone");
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0).withDataDir(alone))) {
            assertTrue(server.awaitServing(PATIENCE));
        }
        assertFalse(OtherMembers.of(alone).mayDecide());
        Path exported = dir.resolve("exported");
        DirectoryConverter.exportFrom(alone, exported, bytes -> written -> {});
        try (ServerSocket second = member();
                ServerSocket third = member()) {
            List<MemberAddress> members = List.of(
                    new MemberAddress(1, "127.0.0.1", 1),
                    new MemberAddress(2, "127.0.0.1", second.getLocalPort()),
                    new MemberAddress(3, "127.0.0.1", third.getLocalPort()),
                    new MemberAddress(4, "127.0.0.1", 1, 0, true, ""));
            DirectoryConverter.importInto(
                    exported,
                    exported,
                    members.stream()
                            .map(at -> new ClusterMember(
                                    at.id(),
                                    0,
                                    at.observer(),
                                    at.host(),
                                    at.peerPort(),
                                    at.electionPort(),
                                    at.clients()))
                            .toList(),
                    dir,
                    false,
                    read -> {});

            OtherMembers others = OtherMembers.of(dir.resolve("member-1"));

            assertEquals(members.subList(1, 3), others.voters());
            assertTrue(others.mayDecide());
        }
    }

    /** It may still say that it leads. */
    @Test
    @Timeout(120)
    @Tag("slow")
    void leaderHasAllChangesUntilItIsCutOff() throws Exception {
        try (Ensemble ensemble = Ensemble.start(3)) {
            int leader = ensemble.awaitLeader(PATIENCE);
            InetSocketAddress server = clientAddress(ensemble, leader);
            OtherMembers others = others(ensemble, leader);
            assertFalse(others.leaveAllTo(server, true));

            ensemble.kill(leader % 3 + 1);
            await().atMost(PATIENCE).until(() -> others.leaveAllTo(server, false));

            ensemble.isolate(leader);
            assertFalse(others.leaveAllTo(server, false));
        }
    }

    private static InetSocketAddress clientAddress(Ensemble ensemble, int member) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), ensemble.server(member).clientPort());
    }

    private static OtherMembers others(Ensemble ensemble, int member) throws IOException {
        try (PinfoldClient client = PinfoldClient.connect(ensemble.connectString())) {
            byte[] config =
                    Objects.requireNonNull(client.get("/zookeeper/config").data());
            return new OtherMembers(OldEnsemble.of(new String(config, StandardCharsets.UTF_8)).servers().stream()
                    .filter(other -> other.id() != member)
                    .map(other -> new MemberAddress(other.id(), other.host(), other.port()))
                    .toList());
        }
    }
}
