package io.pinfold.testing;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;

/**
 * A client of the raw protocol. It sends bytes and receives frames, blocks, and does nothing on its own: no pings, no
 * reconnections. For tests that check the bytes or send malformed requests. Not thread-safe, but one thread may send
 * while another receives.
 */
final class RawConnection implements Closeable {
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Socket socket;
    private byte[] received = new byte[8192];
    private int start;
    private int end;

    private RawConnection(Socket socket) {
        this.socket = socket;
    }

    /** Connects a socket and sends nothing. */
    static RawConnection open(int port) throws IOException {
        return open(port, PATIENCE);
    }

    static RawConnection open(int port, Duration timeout) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), (int) timeout.toMillis());
            return new RawConnection(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Sends bytes without a length. */
    void send(byte[] bytes) throws IOException {
        send(bytes, 0, bytes.length);
    }

    void send(byte[] bytes, int offset, int length) throws IOException {
        socket.getOutputStream().write(bytes, offset, length);
    }

    /** Sends the length and the bytes. */
    void sendFrame(byte[] body) throws IOException {
        send(ByteBuffer.allocate(4 + body.length).putInt(body.length).put(body).array());
    }

    /**
     * {@return the body of the next frame}
     *
     * @throws EOFException if the server closed or reset the connection
     * @throws SocketTimeoutException if the frame was not complete in time; the next call continues it
     */
    byte[] receive(Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (end - start < 4 || end - start - 4 < length()) {
            fill(deadline);
        }
        int from = start + 4;
        start = from + length();
        return Arrays.copyOfRange(received, from, start);
    }

    byte[] receive() throws IOException {
        return receive(PATIENCE);
    }

    /** {@return whether the server closes the connection in time without sending another byte} */
    boolean awaitClose(Duration timeout) throws IOException {
        try {
            fill(System.nanoTime() + timeout.toNanos());
            return false;
        } catch (EOFException e) {
            return true; // the server closed it
        } catch (SocketTimeoutException e) {
            return false; // it is still open
        }
    }

    /** Ends the output; if the server has closed the connection, the next read fails. */
    void endOutput() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            return; // the server closed it
        }
    }

    /** Closes the connection with a reset, like the kernel of a crashed process. */
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private int length() {
        return ByteBuffer.wrap(received, start, 4).getInt();
    }

    private void fill(long deadline) throws IOException {
        ensureCapacity();
        long millis = (deadline - System.nanoTime()) / 1_000_000;
        socket.setSoTimeout((int) Math.max(1, millis));
        int count;
        try {
            count = socket.getInputStream().read(received, end, received.length - end);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            throw (EOFException) new EOFException("Connection reset").initCause(e);
        }
        if (count < 0) {
            throw new EOFException("Connection closed");
        }
        end += count;
    }

    private void ensureCapacity() {
        if (start == end) {
            start = 0;
            end = 0;
        }
        if (end < received.length) {
            return;
        }
        byte[] target = start > 0 ? received : new byte[received.length * 2];
        System.arraycopy(received, start, target, 0, end - start);
        end -= start;
        start = 0;
        received = target;
    }
}
