package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ResourceLock(ServerWords.LOG)
class OwnHostTest {
    /** The other member's address is reserved for documentation, and the check opens no connection. */
    @ParameterizedTest
    @CsvSource({"192.0.2.2, false, true", "192.0.2.2, true, false", "127.0.0.2, false, false"})
    void ownNameOnLoopbackIsNamedIfOtherMembersAreElsewhere(
            String other, boolean listensOnAll, boolean isWarned, @TempDir Path dir) throws IOException {
        Files.writeString(dir.resolve("myid"), "1");
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"),
                String.join(
                        "\n",
                        "dataDir=" + dir,
                        "clientPort=2181",
                        "pinfold.allowPlaintext=all",
                        "quorumListenOnAllIPs=" + listensOnAll,
                        "server.1=localhost:2888:3888",
                        "server.2=" + other + ":2889:3889"));
        try (ServerWords words = new ServerWords()) {
            ConfigCheck.check(ServerConfig.load(file));

            assertEquals(
                    isWarned, words.contain("host-is-loopback member=1 host=localhost", "/etc/hosts"), words::toString);
        }
    }
}
