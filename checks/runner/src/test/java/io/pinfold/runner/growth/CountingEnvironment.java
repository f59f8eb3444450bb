package io.pinfold.runner.growth;

import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.net.NettyEnvironment;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import io.pinfold.wire.Xid;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

/** A real client environment that counts the requests except heartbeats, and the bytes in both directions. */
final class CountingEnvironment implements ClientEnvironment {
    private final ClientEnvironment real = new NettyEnvironment(null);
    private final LongAdder requests;
    private final LongAdder traffic;

    CountingEnvironment(LongAdder requests, LongAdder traffic) {
        this.requests = requests;
        this.traffic = traffic;
    }

    @Override
    public ServerConnection connect(String host, int port, ServerConnectionListener listener) {
        ServerConnection connection = real.connect(host, port, counting(listener));
        return new ServerConnection() {
            @Override
            public void send(byte[] bytes, int length) {
                ByteBuffer frames = ByteBuffer.wrap(bytes);
                for (int at = 0; at < length; at += Integer.BYTES + frames.getInt(at)) {
                    requests.add(frames.getInt(at + Integer.BYTES) == Xid.PING ? 0 : 1);
                }
                traffic.add(length);
                connection.send(bytes, length);
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }

    private ServerConnectionListener counting(ServerConnectionListener listener) {
        return new ServerConnectionListener() {
            @Override
            public void connected() {
                listener.connected();
            }

            @Override
            public void received(byte[] bytes, int offset, int length) {
                traffic.add(length);
                listener.received(bytes, offset, length);
            }

            @Override
            public void turnEnded() {
                listener.turnEnded();
            }

            @Override
            public void disconnected(String reason) {
                listener.disconnected(reason);
            }
        };
    }

    @Override
    public long nanoTime() {
        return real.nanoTime();
    }

    @Override
    public long wallMillis() {
        return real.wallMillis();
    }

    @Override
    public void execute(Runnable task) {
        real.execute(task);
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        return real.schedule(delayNanos, task);
    }

    @Override
    public Executor callbacks() {
        return real.callbacks();
    }

    @Override
    public Executor leaseSteps() {
        return real.leaseSteps();
    }

    @Override
    public Executor notices() {
        return real.notices();
    }

    @Override
    public Executor workers() {
        return real.workers();
    }

    @Override
    public long randomLong() {
        return real.randomLong();
    }

    @Override
    public String processName() {
        return real.processName();
    }

    @Override
    public void close() {
        real.close();
    }
}
