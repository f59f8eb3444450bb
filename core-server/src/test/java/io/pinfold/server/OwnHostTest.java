package io.pinfold.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.server.storage.InMemoryDisk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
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

    /** This way of starting skips the first wait, as if the name had vanished during the recovery. No resolver accepts an empty label. */
    @Test
    void memberWaitsIfItsNameIsGoneWhenItOpensThePeerPort() throws InterruptedException {
        ServerConfig config = ServerConfig.standalone()
                .withMemberId(1)
                .withMembers(List.of(MemberAddress.parse(1, "no..name:2888:3888")));
        FutureTask<PinfoldServer> start =
                new FutureTask<>(() -> PinfoldServer.start(config, new InMemoryDisk("memory")));
        Thread thread = new Thread(start);
        try (ServerWords words = new ServerWords()) {
            thread.start();
            await().atMost(Duration.ofMinutes(1)).until(() -> start.isDone() || words.contain("host-unknown member=1"));
        } finally {
            thread.interrupt();
            thread.join();
        }

        assertInstanceOf(
                InterruptedIOException.class,
                assertThrows(ExecutionException.class, start::get).getCause());
    }
}
