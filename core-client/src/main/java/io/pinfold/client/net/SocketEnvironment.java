package io.pinfold.client.net;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The environment of a process that asks one question and ends: the JVM's own sockets, without TLS, of which each has a thread. Java loads
 * a quarter fewer classes for that than with Netty. Thread-safe where the interface says so.
 */
public final class SocketEnvironment extends SystemEnvironment {

    private final ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(
            1, new DaemonThreads("pinfold-client-io"), new ThreadPoolExecutor.DiscardPolicy());
    private final Executor blocking = Executors.newCachedThreadPool(new DaemonThreads("pinfold-client-callback"));

    private final HostLookups lookups = new HostLookups(HostLookups.Resolver.SYSTEM, blocking, this::nanoTime);

    /** Creates the environment for one client. */
    public SocketEnvironment() {}

    /**
     * Begins to load what each connection needs, on another thread: a process that reads its arguments meanwhile is sooner connected.
     * Only classes of Java, because two threads that initialize classes which need each other would wait forever.
     */
    public static void prepare() {
        new DaemonThreads("pinfold-prepare")
                .newThread(SocketEnvironment::openNothing)
                .start();
    }

    private static void openNothing() {
        try (Socket socket = new Socket()) {
            socket.setTcpNoDelay(true);
            InetAddress.getLoopbackAddress().getHostAddress();
            var _ = CompletableFuture.completedFuture("")
                    .thenApply(text -> text.chars().allMatch(c -> c > 0));
        } catch (IOException e) {
            // whoever connects says so
        }
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        ScheduledFuture<?> scheduled = loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    @Override
    public ServerConnection connect(String host, int port, ServerConnectionListener listener) {
        SocketConnection connection = new SocketConnection(listener);
        blocking.execute(() -> connection.run(host, port));
        return connection;
    }

    @Override
    public Executor callbacks() {
        return blocking;
    }

    @Override
    public long randomLong() {
        return ThreadLocalRandom.current()
                .nextLong(); // for a few names and pauses; a secure one takes a tenth of the time
    }

    @Override
    public void close() {
        loop.shutdown();
    }

    /** One socket. Confined to the loop, but for the thread that opens and reads the socket. */
    private final class SocketConnection implements ServerConnection {
        private final ServerConnectionListener listener;
        private volatile Socket socket = new Socket();
        private volatile boolean closed;

        SocketConnection(ServerConnectionListener listener) {
            this.listener = listener;
        }

        /** Opens the socket, and reads it until it ends. */
        private void run(String host, int port) {
            String reason = "the server closed the connection";
            String hint = "";
            try {
                open(host, port);
                hint = CLOSED_BEFORE_HANDSHAKE;
                loop.execute(this::opened);
                InputStream in = socket.getInputStream();
                byte[] bytes = new byte[1 << 13];
                for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
                    hint = "";
                    byte[] arrived = Arrays.copyOf(bytes, length);
                    loop.execute(() -> received(arrived));
                }
            } catch (IOException e) {
                reason = describe(e);
            }
            String why = reason + hint;
            loop.execute(() -> ended(why));
        }

        /** Tries one address after the other. */
        private void open(String host, int port) throws IOException {
            List<InetAddress> addresses = resolve(host);
            for (int i = 0; !closed; i++) {
                boolean isLast = i == addresses.size() - 1;
                Socket next = new Socket();
                socket = next;
                try {
                    next.setTcpNoDelay(true);
                    next.connect(
                            new InetSocketAddress(addresses.get(i), port),
                            isLast ? GIVE_UP_MILLIS : NEXT_ADDRESS_MILLIS);
                    if (closed) {
                        next.close(); // close() may have seen only the socket before this one
                    }
                    return;
                } catch (IOException e) {
                    next.close();
                    if (isLast) {
                        throw e;
                    }
                }
            }
        }

        private List<InetAddress> resolve(String host) throws UnknownHostException {
            loop.execute(() -> resolving(true));
            List<InetAddress> addresses = lookups.resolve(host).join();
            loop.execute(() -> resolving(false));
            if (!closed) {
                lookups.used(host);
            }
            if (addresses.isEmpty()) {
                throw new UnknownHostException(UNKNOWN_HOST);
            }
            return addresses;
        }

        private void resolving(boolean isUnderWay) {
            if (!closed) {
                listener.resolving(isUnderWay);
            }
        }

        private void opened() {
            if (!closed) {
                listener.connected();
                listener.turnEnded();
            }
        }

        private void received(byte[] bytes) {
            try {
                if (!closed) {
                    listener.received(bytes, 0, bytes.length);
                    listener.turnEnded();
                }
            } catch (OutOfMemoryError e) {
                // The loop's executor would hide the error in a future, and the next attempt would fail in the same
                // way.
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
                ended(e.toString());
            }
        }

        private void ended(String reason) {
            if (!closed) {
                close();
                listener.disconnected(reason);
            }
        }

        @Override
        public void send(byte[] bytes, int length) {
            try {
                socket.getOutputStream().write(bytes, 0, length);
            } catch (IOException e) {
                ended(describe(e));
            }
        }

        @Override
        public void close() {
            closed = true;
            try {
                socket.close();
            } catch (IOException e) {
                return; // nothing is sent or read any more
            }
        }
    }
}
