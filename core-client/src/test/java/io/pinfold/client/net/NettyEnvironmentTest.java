package io.pinfold.client.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link NettyEnvironment} with real sockets. */
@Tag("slow")
class NettyEnvironmentTest {
    private final NettyEnvironment environment = new NettyEnvironment(null);
    private final BlockingQueue<String> news = new LinkedBlockingQueue<>();

    private final ServerConnectionListener listener = new ServerConnectionListener() {
        @Override
        public void connected() {
            news.add("connected on " + Thread.currentThread().getName().replaceAll("-[0-9-]*$", ""));
        }

        @Override
        public void received(byte[] bytes, int offset, int length) {
            news.add("received " + new String(bytes, offset, length, java.nio.charset.StandardCharsets.US_ASCII));
        }

        @Override
        public void turnEnded() {
            // no requests were collected
        }

        @Override
        public void disconnected(String reason) {
            news.add("disconnected: " + reason);
        }
    };

    @AfterEach
    void stop() {
        environment.close();
    }

    private String nextNews() throws InterruptedException {
        String next = news.poll(60, TimeUnit.SECONDS);
        assertNotNull(next, "no event arrived");
        return next;
    }

    private ServerConnection connect(String name, int port) {
        CompletableFuture<ServerConnection> link = new CompletableFuture<>();
        environment.execute(() -> link.complete(environment.connect(name, port, listener)));
        return link.join();
    }

    @Test
    void concurrentCallersGetDistinctRandomNumbers() {
        int count = 200_000;

        long distinct = LongStream.range(0, count)
                .parallel()
                .map(index -> environment.randomLong())
                .distinct()
                .count();

        assertEquals(count, distinct);
    }

    @Test
    void queuedTaskRunsAfterTheEnvironmentWasClosed() throws InterruptedException {
        environment.schedule(TimeUnit.MILLISECONDS.toNanos(500), () -> news.add("ran"));

        environment.close();

        assertEquals("ran", nextNews());
    }

    @Test
    void taskThatIsScheduledJustAfterTheClosingRuns() throws InterruptedException {
        environment.close();

        environment.schedule(0, () -> news.add("ran"));

        assertEquals("ran", nextNews());
    }

    /** The heap may still be full when the first attempts to recover run. */
    @Test
    void recoveryIsRepeatedAfterItHasFailedItself() throws InterruptedException {
        Queue<Runnable> attempts = new ArrayDeque<>(List.of(
                () -> {
                    throw new OutOfMemoryError("planted");
                },
                () -> {
                    throw new IllegalStateException("planted");
                }));
        CountDownLatch recovered = new CountDownLatch(1);
        SupervisedLoop loop = new SupervisedLoop(new DaemonThreads("supervised"));
        loop.add(new ClientEnvironment.Supervised() {
            @Override
            public void recover() {
                Objects.requireNonNullElse(attempts.poll(), recovered::countDown)
                        .run();
            }

            @Override
            public void loopDied(Error cause) {}
        });

        try {
            assertTrue(recovered.await(60, TimeUnit.SECONDS), "The client is never recovered after an error");
        } finally {
            var unused = loop.shutDown(0);
        }
    }

    @Test
    void bytesTravelInBothDirectionsAndTheEndIsReported() throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServerConnection connection = connect("127.0.0.1", server.getLocalPort());
            try (Socket accepted = server.accept()) {
                assertEquals("connected on pinfold-client-io", nextNews());
                environment.execute(() -> connection.send(new byte[] {1, 2, 3, 4}, 3));
                assertArrayEquals(
                        new byte[] {1, 2, 3}, accepted.getInputStream().readNBytes(3));
                accepted.getOutputStream().write('x');
                assertEquals("received x", nextNews());
            }
            assertTrue(nextNews().startsWith("disconnected"));
        }
    }

    @Test
    void attemptWithoutAFreeFileDescriptorFailsOnTheLoop() throws IOException {
        Process limited = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 200 && exec \"$0\" -cp \"$1\" " + OutOfFiles.class.getName(),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .redirectErrorStream(true)
                .start();
        String said = new String(limited.getInputStream().readAllBytes(), UTF_8);

        assertTrue(said.contains("disconnected on pinfold-client-io-1"), said);
    }

    @Test
    void hostNamesAreResolved() throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            connect("localhost", server.getLocalPort());

            assertEquals("connected on pinfold-client-io", nextNews());
        }
    }

    /** A backlog of callbacks must not keep the client from reconnecting. */
    @Test
    void hostNamesAreResolvedOnThreadsThatRunNoCallbacks() throws IOException, InterruptedException {
        NettyEnvironment named = new NettyEnvironment(null, null, name -> {
            news.add(Thread.currentThread().getName().replaceAll("-[0-9-]*$", ""));
            return List.of(InetAddress.getLoopbackAddress());
        });
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            named.execute(() -> named.connect("zk", server.getLocalPort(), listener));

            assertEquals("pinfold-client-lookup", nextNews());
        } finally {
            named.close();
        }
    }

    @Test
    void deadFirstAddressDoesNotHideTheOthers() throws IOException, InterruptedException {
        NettyEnvironment several = new NettyEnvironment(
                null, null, name -> List.of(InetAddress.getByName("127.0.0.3"), InetAddress.getByName("127.0.0.2")));
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
            several.execute(() -> several.connect("zk", server.getLocalPort(), listener));

            assertEquals("connected on pinfold-client-io", nextNews());
        } finally {
            several.close();
        }
    }

    /** An address may accept connections without serving any request; only the session notices that. */
    @Test
    void eachAttemptBeginsWithTheNextAddress() throws IOException, InterruptedException {
        InetAddress first = InetAddress.getByName("127.0.0.2");
        InetAddress second = InetAddress.getByName("127.0.0.3");
        NettyEnvironment several = new NettyEnvironment(null, null, name -> List.of(first, second));
        try (ServerSocket one = new ServerSocket(0, 1, first);
                ServerSocket other = new ServerSocket(one.getLocalPort(), 1, second)) {
            for (ServerSocket expected : List.of(one, other, one)) {
                several.execute(() -> several.connect("zk", one.getLocalPort(), listener));
                nextNews();
                expected.setSoTimeout(10_000);
                expected.accept().close();
                assertTrue(nextNews().startsWith("disconnected"));
            }
        } finally {
            several.close();
        }
    }

    @Test
    void failureNamesEachAddressThatWasTried() throws IOException, InterruptedException {
        int port;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
            port = server.getLocalPort();
        }
        NettyEnvironment several = new NettyEnvironment(
                null, null, name -> List.of(InetAddress.getByName("127.0.0.2"), InetAddress.getByName("127.0.0.3")));
        several.execute(() -> several.connect("zk", port, listener));

        String failure = nextNews();
        several.close();

        assertEquals("disconnected: 127.0.0.2: Connection refused; 127.0.0.3: Connection refused", failure);
    }

    @Test
    void closedPortIsReportedOnce() throws IOException, InterruptedException {
        int port;
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            port = server.getLocalPort();
        }

        connect("127.0.0.1", port);

        assertTrue(nextNews().startsWith("disconnected"));
        CompletableFuture<Void> later = new CompletableFuture<>();
        environment.schedule(50_000_000, () -> later.complete(null));
        later.join();
        assertTrue(news.isEmpty(), news.toString());
    }

    @Test
    void connectionClosedByTheClientReportsNothing() throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ServerConnection connection = connect("127.0.0.1", server.getLocalPort());
            try (Socket accepted = server.accept()) {
                nextNews();
                environment.execute(connection::close);

                assertEquals(-1, accepted.getInputStream().read());
                CompletableFuture<Void> turn = new CompletableFuture<>();
                environment.execute(() -> turn.complete(null));
                turn.join();
                assertTrue(news.isEmpty(), news.toString());
            }
        }
    }

    @Test
    void closedEnvironmentIgnoresLaterTasks() {
        NettyEnvironment other = new NettyEnvironment(null);
        other.close();
        other.close();

        other.schedule(1, () -> {}).cancel();
    }
}
