package io.pinfold.benchmarks;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A session of ZooKeeper's protocol that takes next to nothing in this process, so that there can be very many. Confined to one thread.
 */
final class RawSession implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 3_600_000;
    private static final int PASSWORD_BYTES = 16;
    private static final int EXISTS = 3;
    private static final int GET_CHILDREN = 8;
    private static final int EVENT = -1;
    private static final int NO_SUCH_ZNODE = -101;

    private final Socket socket;
    private final DataOutputStream out;
    private final DataInputStream in;

    /** Opens a session that lives for an hour without its connection. */
    RawSession(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 12));
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 10));
        out.write(connectRequest(TIMEOUT_MILLIS, 0, new byte[PASSWORD_BYTES]));
        out.flush();
        in.skipNBytes(in.readInt());
    }

    /** {@return the frame that continues a session, or opens one if the ID is 0} */
    static byte[] connectRequest(int timeoutMillis, long sessionId, byte[] password) {
        int length = 4 + 8 + 4 + 8 + 4 + password.length;
        return ByteBuffer.allocate(4 + length)
                .putInt(length)
                .putInt(0) // version of the protocol
                .putLong(0) // last zxid seen
                .putInt(timeoutMillis)
                .putLong(sessionId)
                .putInt(password.length)
                .put(password)
                .array();
    }

    /** Watches znodes that do not exist: {@code prefix} with each number from 0 on. */
    void watch(String prefix, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            byte[] path = (prefix + i).getBytes(StandardCharsets.US_ASCII);
            out.writeInt(4 + 4 + 4 + path.length + 1);
            out.writeInt(i + 1);
            out.writeInt(EXISTS);
            out.writeInt(path.length);
            out.write(path);
            out.writeBoolean(true);
        }
        out.flush();
        for (int i = 0; i < count; i++) {
            int length = in.readInt();
            in.skipNBytes(4 + 8);
            if (in.readInt() != NO_SUCH_ZNODE) {
                throw new IOException("A znode below " + prefix + " is there, or the server refused to watch it");
            }
            in.skipNBytes(length - 4 - 8 - 4);
        }
    }

    /** {@return the time from a request for the children of a znode to the first byte of the reply} */
    Duration timeUntilListingBegins(String parent) throws IOException {
        byte[] path = parent.getBytes(StandardCharsets.US_ASCII);
        out.writeInt(4 + 4 + 4 + path.length + 1);
        out.writeInt(1);
        out.writeInt(GET_CHILDREN);
        out.writeInt(path.length);
        out.write(path);
        out.writeBoolean(false);
        long start = System.nanoTime();
        out.flush();
        int length = in.readInt();
        Duration time = Duration.ofNanos(System.nanoTime() - start);
        in.skipNBytes(4 + 8);
        if (in.readInt() != 0) {
            throw new IOException("The server refused to list " + parent);
        }
        in.skipNBytes(length - 4 - 8 - 4);
        return time;
    }

    /** Waits until one of the watches tells of a change. */
    void awaitEvent() throws IOException {
        int length = in.readInt();
        if (in.readInt() != EVENT) {
            throw new IOException("The server sent an answer instead of an event");
        }
        in.skipNBytes(length - 4);
    }

    /** Ends the connection, not the session. */
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
