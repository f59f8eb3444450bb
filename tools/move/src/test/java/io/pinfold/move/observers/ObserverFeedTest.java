package io.pinfold.move.observers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.server.learner.QuorumPacket;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class ObserverFeedTest {
    @TempDir
    private Path dir;

    /** The leader may have died before it sent that. */
    @Test
    void observerGetsTheEndOfTheEpochBefore() throws Exception {
        ServerData.create(dir);
        InetSocketAddress nobody = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        ExecutorService sending = Executors.newSingleThreadExecutor();
        try (ServerReader server = new ServerReader(dir, nobody, 1 << 20);
                PipedInputStream received = new PipedInputStream()) {
            long known = server.changes().lastZxid();
            long begin = (known >>> 32) + 1 << 32;
            server.changes().add(known + 1, new byte[] {1});
            server.changes().add(begin, new byte[0]);
            DataOutputStream out = new DataOutputStream(new PipedOutputStream(received));
            QuorumPacket greeting = new QuorumPacket(QuorumPacket.OBSERVER_INFO, 0, new byte[20]);
            ObserverFeed feed = new ObserverFeed(server, new DataInputStream(packets(greeting)), out);

            var _ = sending.submit(() -> {
                feed.sendChanges(known);
                return null;
            });

            DataInputStream packets = new DataInputStream(received);
            QuorumPacket last = QuorumPacket.read(packets);
            assertEquals(QuorumPacket.INFORM, last.type());
            assertEquals(known + 1, last.zxid());
            assertEquals(begin, QuorumPacket.read(packets).zxid());
        } finally {
            sending.shutdownNow();
        }
    }

    /** It confirms changes before that, and may be killed in between. */
    @Test
    void observerHasStoredWhatItHadWhenItJoined() throws Exception {
        ServerData.create(dir);
        InetSocketAddress nobody = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        try (ServerReader server = new ServerReader(dir, nobody, 1 << 20)) {
            long known = server.changes().lastZxid();
            long begin = (known >>> 32) + 1 << 32;
            server.changes().add(begin, new byte[0]);
            InputStream answers = packets(
                    new QuorumPacket(QuorumPacket.OBSERVER_INFO, 0, new byte[20]),
                    new QuorumPacket(QuorumPacket.ACK_EPOCH, known, null),
                    new QuorumPacket(QuorumPacket.ACK, begin, null));
            DataOutputStream out = new DataOutputStream(OutputStream.nullOutputStream());
            ObserverFeed feed = new ObserverFeed(server, new DataInputStream(answers), out);
            assertEquals(-1, feed.storedZxid());

            assertEquals(known, feed.start(news -> {}));

            assertEquals(begin, feed.storedZxid()); // the beginning of an epoch is not sent
            feed.store();
            assertThrows(IOException.class, () -> feed.sendChanges(known));
        }
    }

    @Test
    void processThatIsKilledLeavesNoFileWithData() throws IOException {
        try (FileChannel file = ObserverFeed.namelessFile(dir);
                Stream<Path> names = Files.list(dir)) {
            assertEquals(0, names.count());
            assertEquals(3, file.write(ByteBuffer.allocate(3)));
            assertEquals(3, file.read(ByteBuffer.allocate(4), 0));
        }
    }

    private static InputStream packets(QuorumPacket... packets) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (QuorumPacket packet : packets) {
            packet.write(new DataOutputStream(bytes));
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }
}
