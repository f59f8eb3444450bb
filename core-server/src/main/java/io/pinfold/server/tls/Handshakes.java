package io.pinfold.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pinfold.server.threads.OnDemandPool;
import io.pinfold.tls.netty.ReloadingSslContext;

/** The threads and the queue that the TLS handshakes of one or more ports share. Thread-safe. */
public final class Handshakes implements AutoCloseable {
    /**
     * A thread computes one handshake while the other waits for its event loop. More permits would delay the handshakes that have begun,
     * because the threads take their tasks in the order of arrival.
     */
    private static final int PERMITS_PER_THREAD = 2;

    private static final int MIN_THREADS = 2;
    /** A container without a CPU limit sees all CPUs of its host. */
    private static final int MAX_THREADS = 16;

    private static final int IDLE_SECONDS = 5;

    /** Is told once of each connection that ends before its handshake is complete. Any thread. */
    public interface Listener {
        /** The handshake has failed, for a reason that concerns this client. */
        void onRefused(Channel channel, String reason);

        /** The server lacked CPU time or threads for a handshake, which is logged once for all clients. */
        void onDropped();
    }

    private final Listener listener;
    private final OnDemandPool threads;
    private final HandshakeQueue queue;

    /** Starts no thread before the first handshake. */
    public Handshakes(Listener listener) {
        int count = threadsFor(NettyRuntime.availableProcessors());
        this.listener = listener;
        this.queue = new HandshakeQueue(PERMITS_PER_THREAD * count, System::nanoTime);
        this.threads = new OnDemandPool(count, IDLE_SECONDS, new DefaultThreadFactory("pinfold-tls", true));
    }

    /** Leaves one CPU to the connected clients. */
    static int threadsFor(int cpus) {
        return Math.max(MIN_THREADS, Math.min(MAX_THREADS, cpus - 1));
    }

    /** {@return the handler that encrypts a new connection} Later handlers see the connection only after a successful handshake. */
    public ChannelHandler newHandler(ReloadingSslContext keys) {
        return new HandshakeGate(keys, queue, threads, listener);
    }

    /** {@return the number of handshakes that wait for a thread} */
    public int waiting() {
        return queue.size();
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
