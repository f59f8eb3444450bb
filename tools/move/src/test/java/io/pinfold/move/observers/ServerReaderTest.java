package io.pinfold.move.observers;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("slow")
class ServerReaderTest {
    @TempDir
    private Path dir;

    /** A member of an ensemble shows a change as soon as a majority has it, while its own disk may be slower. */
    @Test
    void changeThatTheServerShowsIsReadWhenItsDiskHasIt() throws Exception {
        try (PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withDataDir(dir));
                PinfoldClient client = PinfoldClient.connect(server.connectString());
                ServerSocket member = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            client.create("/first", null);
            long next = client.exists("/first").orElseThrow().czxid() + 1;
            try (ServerReader reader =
                    new ServerReader(dir, (InetSocketAddress) member.getLocalSocketAddress(), 1 << 20)) {
                CompletableFuture<String> reading = CompletableFuture.supplyAsync(() -> read(reader), NEW_THREAD);
                try (Socket question = member.accept()) {
                    question.getInputStream().readNBytes(4);
                    question.getOutputStream()
                            .write(("Zxid: 0x" + Long.toHexString(next) + "\nMode: follower\n").getBytes(US_ASCII));
                }
                assertThrows(TimeoutException.class, () -> reading.get(200, TimeUnit.MILLISECONDS));

                client.create("/second", null);

                assertEquals("follower", reading.join());
                assertEquals(next, reader.changes().lastZxid());
            }
        }
    }

    /** Observers would get no change any more, and nobody would notice. */
    @Test
    void serverThatMayNotSayWhatItCommittedIsNoIdleOne() throws Exception {
        try (PinfoldServer server = PinfoldServer.start(
                        ServerConfig.standalone().withDataDir(dir).withFourLetterWords(Set.of("ruok")));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/new", null);
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.clientPort());
            try (ServerReader reader = new ServerReader(dir, address, 1 << 20)) {
                IOException refusal = assertThrows(IOException.class, reader::readCommitted);

                assertTrue(String.valueOf(refusal.getMessage()).contains("4lw.commands.whitelist"), refusal::toString);
            }
        }
    }

    private static String read(ServerReader reader) {
        try {
            return reader.readCommitted();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
