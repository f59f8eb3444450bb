package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Failures;
import io.pinfold.testing.ServerProcess;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A server process with a small heap and default limits, and the means to bring it to these limits. */
final class SmallServer implements AutoCloseable {
    private static final Duration SESSION_TIMEOUT = Duration.ofHours(1);
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int BATCH = 100;
    /** The connections that stay free for operators and for clients that fail over. */
    private static final int SPARE_CONNECTIONS = 20;

    final int port = ServerProcess.freePort();
    final int adminPort = ServerProcess.freePort();
    private final Path config;
    private final ArrayDeque<Socket> idle = new ArrayDeque<>();
    private volatile ServerProcess process;
    private int watches;

    SmallServer(Path home, int id, String settings) throws IOException {
        Path data = Files.createDirectories(home.resolve("data"));
        Files.writeString(data.resolve("myid"), id + "\n");
        config = Files.writeString(home.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=%d
                clientPortAddress=127.0.0.1
                admin.serverAddress=127.0.0.1
                admin.serverPort=%d
                4lw.commands.whitelist=*
                maxSessionTimeout=%d
                maxClientCnxns=0
                forceSync=no
                %s
                """.formatted(
                        data.toString().replace('\\', '/'), port, adminPort, SESSION_TIMEOUT.toMillis(), settings));
    }

    /** Starts a main class whose last argument is the configuration file, and waits until it serves clients. */
    void start(int heapMegabytes, Class<?> main, String firstArgument) {
        List<String> options = new ArrayList<>(ServerJvm.options());
        options.addAll(List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmx" + heapMegabytes + "m"));
        process = ServerProcess.start(options, main.getName(), firstArgument, config.toString());
    }

    ServerProcess process() {
        return process;
    }

    void assertRunning() {
        assertTrue(
                ProcessHandle.of(process.pid()).filter(ProcessHandle::isAlive).isPresent(), process::output);
    }

    /** {@return a client that uses only this server, and whose session outlasts the test} */
    PinfoldClient connect() {
        return PinfoldClient.builder("127.0.0.1:" + port)
                .sessionTimeout(SESSION_TIMEOUT)
                .build();
    }

    /** {@return the body of a successful answer of the admin port} */
    String get(String path) throws IOException {
        URLConnection connection =
                URI.create("http://127.0.0.1:" + adminPort + path).toURL().openConnection();
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    String word(String word) throws IOException {
        try (Socket socket = open()) {
            socket.getOutputStream().write(word.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** {@return a sample of {@code /metrics}, such as {@code pinfold_limit_used}, for one limit} */
    long metric(String name, String limit) throws IOException {
        String prefix = name + "{limit=\"" + limit + "\"} ";
        String line = get("/metrics")
                .lines()
                .filter(one -> one.startsWith(prefix))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(line.substring(prefix.length()));
    }

    /**
     * Opens and abandons a batch of sessions.
     *
     * @param handshakes receives the request with which a connection continues each of them
     * @return whether the server refused none
     */
    boolean addSessions(Queue<byte[]> handshakes) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < BATCH; i++) {
                sockets.add(open());
                sockets.get(i).getOutputStream().write(handshake(0, new byte[16]));
            }
            for (Socket socket : sockets) {
                byte[] next = readWelcome(socket);
                if (next.length == 0) {
                    return false;
                }
                handshakes.add(next);
            }
            return true;
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Continues abandoned sessions on idle connections until the server refuses one, and then closes a few of them. */
    void fillConnections(Iterable<byte[]> handshakes) throws IOException {
        closeIdle(idle.size());
        for (byte[] handshake : handshakes) {
            idle.add(open());
            idle.getLast().getOutputStream().write(handshake);
            if (readWelcome(idle.getLast()).length == 0) {
                closeIdle(Math.min(idle.size(), SPARE_CONNECTIONS));
                return;
            }
        }
        throw new AssertionError("No connection was refused");
    }

    /** {@return whether the server accepted another batch of watches} */
    boolean addWatches(PinfoldClient client) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < 10 * BATCH; i++) {
            calls.add(client.async().exists("/services/orders/instances/" + watches++, event -> {}));
        }
        return fits(CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)));
    }

    /** {@return whether a call succeeded; it may fail only at a limit} */
    static boolean fits(CompletableFuture<?> call) {
        try {
            call.join();
            return true;
        } catch (CompletionException e) {
            PinfoldException cause = Failures.causeOf(e);
            assertEquals(ErrorCode.NO_ROOM, cause.code(), cause::toString);
            return false;
        }
    }

    private Socket open() throws IOException {
        Socket socket = new Socket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setSoLinger(true, 0); // tens of thousands of ports must not stay reserved
        return socket;
    }

    private static byte[] handshake(long sessionId, byte[] password) {
        return ByteBuffer.allocate(49)
                .putInt(45)
                .putInt(0)
                .putLong(0)
                .putInt((int) SESSION_TIMEOUT.toMillis())
                .putLong(sessionId)
                .putInt(password.length)
                .put(password)
                .array();
    }

    /** {@return the handshake that continues the session; empty if the server closed the connection} */
    private static byte[] readWelcome(Socket socket) {
        byte[] reply = new byte[41];
        try {
            new DataInputStream(socket.getInputStream()).readFully(reply);
        } catch (IOException e) {
            return new byte[0];
        }
        byte[] password = new byte[16];
        ByteBuffer.wrap(reply).get(24, password);
        return handshake(ByteBuffer.wrap(reply).getLong(12), password);
    }

    private void closeIdle(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            idle.removeLast().close();
        }
    }

    @Override
    public void close() throws IOException {
        if (process != null) {
            process.close();
        }
        closeIdle(idle.size());
    }
}
