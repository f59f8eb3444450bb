package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The role that a member gives itself on the page of the ensemble. */
@Timeout(120)
@Tag("slow")
class ObserverRoleTest {
    @TempDir
    private Path dir;

    private PinfoldServer start(int id, String members) throws IOException {
        Path data = Files.createDirectories(dir.resolve("member" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        return PinfoldServer.start(
                ServerConfig.load(Files.writeString(dir.resolve(id + ".cfg"), members + """
                clientPort=0
                clientPortAddress=127.0.0.1
                admin.serverPort=0
                pinfold.jmx=false
                pinfold.console=read
                dataDir=""" + data)));
    }

    @Test
    void observerCallsItselfAnObserver() throws Exception {
        String members;
        try (ServerSocket one = new ServerSocket(0);
                ServerSocket two = new ServerSocket(0)) {
            members = "server.1=127.0.0.1:%d:0\nserver.2=127.0.0.1:%d:0:observer\n"
                    .formatted(one.getLocalPort(), two.getLocalPort());
        }
        try (PinfoldServer leader = start(1, members);
                PinfoldServer observer = start(2, members)) {
            assertTrue(observer.awaitServing(Duration.ofSeconds(60)));

            assertOwnRole("observer", observer);
            assertOwnRole("leader", leader);
        }
    }

    private static void assertOwnRole(String role, PinfoldServer server) throws IOException {
        String answer =
                new RawHttp(server.adminAddress()).get("/console/api/ensemble").body();
        assertTrue(answer.contains("\"isOwn\":true,\"role\":\"" + role + '"'), answer);
    }
}
