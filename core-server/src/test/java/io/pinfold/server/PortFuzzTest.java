package io.pinfold.server;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.FuzzedInput;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.Request;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Strangers say what is nearly right at all three ports of a server, while a client wants each of its answers within ten seconds,
 * which is far more than a server needs, and covers what a busy machine adds. {@code -Dpinfold.fuzz.seconds=600} does so for ten
 * minutes and tells how long that client waited at most.
 */
@Tag("slow")
@Tag("tunable")
class PortFuzzTest {
    private static final long SEED = Long.getLong("pinfold.fuzz.seed", 1);
    private static final int SECONDS = Integer.getInteger("pinfold.fuzz.seconds", 1);
    private static final int LONGEST = SECONDS == 1 ? 50_000 : 1_000_000;
    private long endNanos;
    private final AtomicBoolean over = new AtomicBoolean();

    private interface Stranger {
        void speak(FuzzedInput input) throws IOException;
    }

    @Test
    void strangersAtAllPortsKeepNobodyWaiting() throws Exception {
        int peerPort = Ensemble.freePorts(1).get(0);
        ServerConfig config = ServerConfig.standalone()
                .withMembers(List.of(new MemberAddress(1, "127.0.0.1", peerPort)))
                .withMinSessionTimeout(Duration.ofSeconds(60))
                .withMaxSessionTimeout(Duration.ofSeconds(60))
                .withAdminAddress(new InetSocketAddress("127.0.0.1", 0));
        try (PinfoldServer server = PinfoldServer.start(config)) {
            assertTrue(server.awaitServing(Duration.ofSeconds(20)));
            endNanos = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
            InetSocketAddress admin = server.adminAddress();
            CompletableFuture<Long> client = CompletableFuture.supplyAsync(() -> slowestMillis(server), NEW_THREAD);
            List<CompletableFuture<Void>> strangers = new ArrayList<>();
            strangers.add(repeat(0, input -> askAsClient(server.clientPort(), input)));
            strangers.add(repeat(1, input -> speakAsPeer(peerPort, server.epoch(), input)));
            strangers.add(repeat(2, input -> askAsOperator(admin, input)));
            strangers.forEach(CompletableFuture::join);
            over.set(true);

            long slowest = client.join();
            if (SECONDS > 1) {
                System.out.println("the client waited at most " + slowest + " ms for an answer");
            }
            assertTrue(server.isServing());
            assertFalse(server.failure().isDone());
        }
    }

    private long slowestMillis(PinfoldServer server) {
        long slowest = 0;
        try (RawClient client = new RawClient(server.clientPort())) {
            for (int i = 0; !over.get(); i++) {
                long begun = System.nanoTime();
                assertEquals(0, client.call(i % 2 == 0 ? Request.WhoAmI.INSTANCE : new Request.Sync("/")));
                slowest = Math.max(slowest, System.nanoTime() - begun);
            }
        } catch (IOException e) {
            throw new AssertionError("the client lost its connection", e);
        }
        return slowest / 1_000_000;
    }

    private CompletableFuture<Void> repeat(int number, Stranger stranger) {
        return CompletableFuture.runAsync(
                () -> {
                    FuzzedInput input = new FuzzedInput(SEED * 3 + number, LONGEST);
                    while (System.nanoTime() < endNanos) {
                        try {
                            stranger.speak(input);
                        } catch (IOException e) {
                            continue; // hung up on, as it should be
                        }
                    }
                },
                NEW_THREAD);
    }

    private static void askAsClient(int port, FuzzedInput input) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(20);
            byte[] greeting = input.below(5) == 0 ? input.handshake() : new byte[45];
            socket.getOutputStream().write(framed(greeting));
            for (int i = input.below(200); i > 0; i--) {
                socket.getOutputStream().write(framed(input.request()));
            }
            socket.getInputStream().readNBytes(input.below(100_000));
        }
    }

    private static void speakAsPeer(int port, long epoch, FuzzedInput input) throws IOException {
        JuteWriter hello = new JuteWriter();
        hello.writeByte(1);
        hello.writeInt(0x504e4644);
        hello.writeInt(2);
        hello.writeInt(9);
        hello.writeInt(1);
        hello.writeLong(1);
        hello.writeLong(2);
        hello.writeLong(3);
        hello.writeBool(false);
        hello.writeBool(input.below(2) == 0);
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.getOutputStream().write(checked(hello.toByteArray()));
            for (int i = input.below(50); i > 0; i--) {
                socket.getOutputStream().write(checked(input.peerFrame(epoch)));
            }
        }
    }

    private static void askAsOperator(InetSocketAddress address, FuzzedInput input) throws IOException {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(20);
            for (int i = input.below(5); i >= 0; i--) {
                socket.getOutputStream().write(input.http());
            }
            socket.getInputStream().readNBytes(input.below(100_000));
        }
    }

    private static byte[] framed(byte[] body) {
        return ByteBuffer.allocate(4 + body.length)
                .putInt(body.length)
                .put(body)
                .array();
    }

    private static byte[] checked(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        return framed(ByteBuffer.allocate(4 + body.length)
                .putInt((int) checksum.getValue())
                .put(body)
                .array());
    }
}
