package io.pinfold.testing;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Relays between ZooKeeper's followers and their leader. A cut link delivers nothing, not even its end. Thread-safe. */
final class QuorumLinks implements ApacheEnsemble.Network, AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
    private final Queue<Closeable> followers = new ConcurrentLinkedQueue<>();
    private volatile int cutOffServer;

    @Override
    public String route(int from, int to, String addresses) {
        String[] parts = addresses.split(":", -1);
        try {
            ServerSocket relay = new ServerSocket(0, 10, LOOPBACK);
            sockets.add(relay);
            inBackground(() -> {
                while (true) {
                    Socket follower = relay.accept();
                    sockets.add(follower);
                    followers.add(follower);
                    inBackground(() -> connect(follower, Integer.parseInt(parts[1]), from, to));
                }
            });
            return parts[0] + ":" + relay.getLocalPort() + ":" + parts[2];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts all links of the server with this ID. */
    void cutOff(int id) {
        cutOffServer = id;
    }

    /** Cuts all links of the leader with this ID, as a firewall does that rejects packets: only the followers notice it. */
    void rejectFollowersOf(int id) throws IOException {
        cutOff(id);
        for (Closeable follower : followers) {
            follower.close();
        }
    }

    private Void connect(Socket follower, int port, int from, int to) throws IOException {
        Socket leader;
        try {
            leader = new Socket(LOOPBACK, port);
        } catch (IOException notLeadingYet) {
            follower.close();
            return null;
        }
        sockets.add(leader);
        inBackground(() -> copy(leader, follower, from, to));
        return copy(follower, leader, from, to);
    }

    private Void copy(Socket source, Socket target, int from, int to) throws IOException {
        byte[] bytes = new byte[8192];
        try {
            target.setTcpNoDelay(true);
            int count = source.getInputStream().read(bytes);
            while (count > 0 && isUp(from, to)) {
                target.getOutputStream().write(bytes, 0, count);
                count = source.getInputStream().read(bytes);
            }
        } finally {
            if (isUp(from, to)) {
                target.close();
            }
        }
        return null;
    }

    private boolean isUp(int from, int to) {
        return cutOffServer != from && cutOffServer != to;
    }

    /** A task ends with an exception when its socket is closed. */
    private void inBackground(Callable<Void> task) {
        var _ = threads.submit(task);
    }

    @Override
    public void close() throws IOException {
        threads.shutdown();
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
