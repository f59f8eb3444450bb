package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OldEnsembleTest {
    @Test
    void serversAreReadFromTheirConfiguration() throws IOException {
        OldEnsemble ensemble = OldEnsemble.of("""
                server.1=127.0.0.1:2888:3888:participant;0.0.0.0:2181
                server.2=[::1]:2889:3889:observer;[::1]:2182
                server.254=127.0.0.3:2890:3890
                version=100000000""");

        assertEquals(3, ensemble.servers().size());
        assertEquals(
                new OldEnsemble.Server(2, "::1", 2889, false, 2182),
                ensemble.servers().get(1));
        assertEquals("[::1]:2182", ensemble.servers().get(1).clientAddress());
        assertTrue(assertThrows(IOException.class, ensemble::checkClientPorts)
                .getMessage()
                .startsWith("server 254 (127.0.0.3) has no clientPort"));
    }

    @Test
    void everyMemberJoinsWithAnIdThatNoServerHas() {
        OldEnsemble ensemble =
                new OldEnsemble(List.of(new OldEnsemble.Server(253, "a", 1, true, 0)), false, false, null);

        assertEquals(254, ensemble.freeId(1));
        assertEquals(252, ensemble.freeId(2));
        assertEquals(1, ensemble.freeId(253));
        assertEquals(254, ensemble.freeId(254));
    }

    @Test
    void serverWithoutOthersIsRefused() {
        IOException refused = assertThrows(IOException.class, () -> OldEnsemble.of("version=0"));

        assertTrue(refused.getMessage().contains("pinfold import"), refused.getMessage());
    }

    @Test
    void ensembleWithTlsBetweenItsServersIsRefused() {
        IOException refused =
                assertThrows(IOException.class, () -> OldEnsemble.of("server.0=a:2888:3888\nsslQuorum=true"));

        assertTrue(refused.getMessage().contains("sslQuorum=true"), refused.getMessage());
    }

    @Test
    void flagsAreReadInAnyCaseAsZooKeeperDoes() throws IOException {
        assertThrows(IOException.class, () -> OldEnsemble.of("server.1=a:1:2\nsslQuorum=True"));
        assertTrue(OldEnsemble.of("server.1=a:1:2\nlocalSessionsEnabled = TRUE").hasLocalSessions());
    }

    @Test
    void serverWithSeveralAddressesHasItsFirstAndItsRole() throws IOException {
        assertEquals(
                List.of(new OldEnsemble.Server(1, "a", 1, false, 2181)),
                OldEnsemble.of("server.1=a:1:2|b:3:4:observer;2181").servers());
    }

    @Test
    void onlyVotersCountForAMajority() throws IOException {
        String servers =
                "server.1=a:1:2\nserver.2=b:1:2:participant;2181\nserver.3=c:1:2\nserver.4=d:1:2:observer;2181\n"
                        + "server.5=e:1:2:Observer\n";

        assertEquals(Set.of(1, 2, 3), OldEnsemble.of(servers).voters());
        assertEquals(2, OldEnsemble.of(servers).majority());
        assertEquals(3, OldEnsemble.of(servers + "weight.1=5\n").majority());
    }
}
