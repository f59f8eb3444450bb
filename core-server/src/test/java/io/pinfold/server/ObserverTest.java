package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ports.LoopbackPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member without a vote, as {@code server.4=...:observer} says. */
@Tag("slow")
class ObserverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<PinfoldServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(PinfoldServer::close);
    }

    @Test
    void servesWhetherItStartsBeforeTheOthersOrAfterThem() throws Exception {
        List<MemberAddress> members = new ArrayList<>();
        for (int id = 1; id <= 5; id++) {
            members.add(new MemberAddress(id, "127.0.0.1", LoopbackPorts.pick(), 0, id == 1 || id == 5, ""));
        }
        for (int id : List.of(1, 2, 3, 4)) {
            start(id, members);
        }
        for (PinfoldServer server : servers) {
            assertTrue(server.awaitServing(PATIENCE), () -> "member " + server.memberId());
        }
        PinfoldServer late = start(5, members);
        assertTrue(late.awaitServing(PATIENCE));
        assertFalse(late.isLeader() || servers.get(0).isLeader());

        String state = FourLetterWordsTest.ask(late, "mntr");
        assertTrue(state.contains("zk_server_state\tobserver\n"), state);
        assertTrue(state.contains("zk_peer_state\tobserving - broadcast\n"), state);
        PinfoldServer leader =
                servers.stream().filter(PinfoldServer::isLeader).findFirst().orElseThrow();
        String followers = FourLetterWordsTest.ask(leader, "mntr");
        assertTrue(followers.contains("zk_synced_non_voting_followers\t0\n"), followers);
        assertTrue(followers.contains("zk_pending_syncs\t0\n"), followers);
    }

    private PinfoldServer start(int id, List<MemberAddress> members) throws IOException {
        PinfoldServer server = PinfoldServer.start(ServerConfig.standalone()
                .withMemberId(id)
                .withMembers(members)
                .withClientPort(0)
                .withFourLetterWords(Set.of("mntr")));
        servers.add(server);
        return server;
    }
}
