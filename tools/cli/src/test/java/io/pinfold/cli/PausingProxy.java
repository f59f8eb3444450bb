package io.pinfold.cli;

import io.pinfold.testing.OpType;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs an action after a client has sent its nth transaction, and before the server receives it. Thread-safe. */
final class PausingProxy implements AutoCloseable {
    private final InetAddress loopback = InetAddress.getLoopbackAddress();
    private final ServerSocket listener = new ServerSocket(0, 0, loopback);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger remaining;
    private final Runnable action;

    PausingProxy(int serverPort, int nth, Runnable action) throws IOException {
        this.remaining = new AtomicInteger(nth);
        this.action = action;
        threads.execute(() -> accept(serverPort));
    }

    String connectString() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept(int serverPort) {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(loopback, serverPort);
                threads.execute(() -> pass(client, server, true));
                threads.execute(() -> pass(server, client, false));
            }
        } catch (IOException e) {
            // The proxy was closed.
        }
    }

    private void pass(Socket from, Socket to, boolean areRequests) {
        try (from;
                to) {
            DataInputStream in = new DataInputStream(from.getInputStream());
            for (boolean isHandshake = true; ; isHandshake = false) {
                int length = in.readInt();
                ByteBuffer frame = ByteBuffer.allocate(4 + length).putInt(length);
                in.readFully(frame.array(), 4, length);
                boolean isTransaction = areRequests && !isHandshake && OpType.MULTI.includes(frame.getInt(8));
                if (isTransaction && remaining.decrementAndGet() == 0) {
                    action.run();
                }
                to.getOutputStream().write(frame.array());
            }
        } catch (IOException e) {
            // One side has closed its connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
