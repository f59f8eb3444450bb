package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses a real socket, because the reuse depends on how Netty asks for its buffers. */
@Tag("slow")
class HeapAllocatorTest {
    @Test
    void largeReplyArrivesIntactWithoutAnArrayForEachRead() throws Exception {
        byte[] reply = new byte[8 << 20];
        new Random(1).nextBytes(reply);
        Recorder recorder = new Recorder();
        NettyEnvironment environment = new NettyEnvironment(null);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback)) {
            environment.execute(() -> environment.connect(loopback.getHostAddress(), server.getLocalPort(), recorder));
            try (Socket socket = server.accept()) {
                socket.getOutputStream().write(reply);
            }
            assertArrayEquals(reply, recorder.result.get());
        } finally {
            environment.close();
        }

        long allocated =
                recorder.arrays.stream().mapToLong(array -> array.length).sum();
        assertTrue(allocated < reply.length / 10, allocated + " bytes were allocated");
    }

    private static final class Recorder implements ServerConnectionListener {
        final Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        final CompletableFuture<byte[]> result = new CompletableFuture<>();
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();

        @Override
        public void connected() {}

        @Override
        public void received(byte[] bytes, int offset, int length) {
            arrays.add(bytes);
            received.write(bytes, offset, length);
        }

        @Override
        public void turnEnded() {}

        @Override
        public void disconnected(String reason) {
            result.complete(received.toByteArray());
        }
    }
}
