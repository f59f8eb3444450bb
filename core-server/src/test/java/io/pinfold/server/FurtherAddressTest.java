package io.pinfold.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ports.LoopbackPorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member with two addresses for its peers. */
@Timeout(180)
@Tag("slow")
class FurtherAddressTest {
    @Test
    void memberListensOnTheSecondAddressAsSoonAsThatIsPossible() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = other.getLocalPort();
            MemberAddress member =
                    MemberAddress.parse(1, "127.0.0.1:" + LoopbackPorts.pick() + ":0|127.0.0.1:" + port + ":0");
            try (PinfoldServer server = PinfoldServer.start(
                    ServerConfig.standalone().withMemberId(1).withClientPort(0).withMembers(List.of(member)))) {
                assertTrue(server.awaitServing(Duration.ofMinutes(1)));

                other.close();

                await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
                    try (Socket peer = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        return peer.isConnected();
                    }
                });
            }
        }
    }
}
