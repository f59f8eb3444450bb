package io.pinfold.testing;

import io.pinfold.wire.OpCode;
import io.pinfold.wire.Xid;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One connection through a proxy, with a thread for each direction. Data that does not consist of frames is forwarded
 * unchanged. Thread-safe: any thread may close the sockets, and the threads then end.
 */
final class ProxyLink {
    private static final int LONGEST_FRAME = 64 << 20;

    private final FaultProxy proxy;
    private final Socket client;
    private final Socket server;
    /** Requests whose replies must be dropped, by xid. */
    private final Map<Integer, FrameDrop> doomed = new ConcurrentHashMap<>();

    /** 0 until the server has opened the session. */
    private volatile long session;

    private volatile boolean closed;

    ProxyLink(FaultProxy proxy, Socket client, Socket server) throws IOException {
        this.proxy = proxy;
        this.client = client;
        this.server = server;
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
    }

    void start() {
        startPump("requests", () -> pump(client, server, proxy.requests(), this::losesRequest));
        startPump("replies", () -> pump(server, client, proxy.replies(), this::losesReply));
    }

    long session() {
        return session;
    }

    void close() {
        closed = true;
        closeQuietly(client);
        closeQuietly(server);
        proxy.requests().wake();
        proxy.replies().wake();
        proxy.forget(this);
        // Whichever side closed the connection: pending replies are lost now.
        doomed.values().forEach(drop -> drop.happened().complete(null));
    }

    private interface Fate {
        /** {@return the drop for this frame, or null if it may pass} */
        @Nullable
        FrameDrop of(ByteBuffer frame);
    }

    private void startPump(String direction, Runnable pump) {
        Thread thread = new Thread(pump, "fault-proxy-" + proxy.port() + "-" + direction);
        thread.setDaemon(true);
        thread.start();
    }

    private void pump(Socket from, Socket to, FrameGate gate, Fate fate) {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream()))) {
            OutputStream out = to.getOutputStream();
            boolean handshake = true;
            while (!closed) {
                byte[] frame = nextFrame(in);
                gate.pass(() -> closed);
                if (handshake && from == server && frame.length >= 20) {
                    session = ByteBuffer.wrap(frame).getLong(12);
                }
                FrameDrop drop = handshake || frame.length < 12 ? null : fate.of(ByteBuffer.wrap(frame));
                if (drop != null) {
                    close();
                    drop.happened().complete(null);
                    return;
                }
                out.write(frame);
                handshake = false;
                if (!isFramed(ByteBuffer.wrap(frame).getInt(0))) {
                    passRaw(in, out, gate);
                }
            }
        } catch (IOException | InterruptedException e) {
            // one side has closed its connection: close the other one, too
        } finally {
            close();
        }
    }

    /** {@return the next frame with its length, or only the length if it cannot be that of a frame} */
    private static byte[] nextFrame(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] frame = new byte[isFramed(length) ? 4 + length : 4];
        ByteBuffer.wrap(frame).putInt(length);
        in.readFully(frame, 4, frame.length - 4);
        return frame;
    }

    private static boolean isFramed(int length) {
        return length >= 0 && length <= LONGEST_FRAME;
    }

    private void passRaw(InputStream in, OutputStream out, FrameGate gate) throws IOException, InterruptedException {
        byte[] buffer = new byte[8192];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            gate.pass(() -> closed);
            out.write(buffer, 0, count);
        }
    }

    private @Nullable FrameDrop losesRequest(ByteBuffer frame) {
        int xid = frame.getInt(4);
        int opCode = xid == Xid.PING_SYNC ? OpCode.PING.number() : frame.getInt(8); // the application has not sent it
        FrameDrop drop = proxy.lossOf(session, opCode);
        if (drop == null || drop.ofRequest()) {
            return drop;
        }
        doomed.put(xid, drop);
        return null;
    }

    private @Nullable FrameDrop losesReply(ByteBuffer frame) {
        return doomed.isEmpty() ? null : doomed.get(frame.getInt(4));
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // the socket is closed already
        }
    }
}
