package io.pinfold.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** One loopback address for several servers, which get new connections in turn. It passes bytes on unread, so TLS works. Thread-safe. */
final class LoadBalancer implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    /** The server's port for each open connection of a client. */
    private final Map<Socket, Integer> connections = new ConcurrentHashMap<>();

    private volatile List<Integer> ports = List.of();

    LoadBalancer() throws IOException {
        threads.execute(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Sets the servers for new connections. Existing connections stay. */
    void route(List<Integer> serverPorts) {
        ports = List.copyOf(serverPorts);
    }

    long connectionsTo(int port) {
        return connections.values().stream().filter(used -> used == port).count();
    }

    private void accept() {
        for (int turn = 0; !listener.isClosed(); turn++) {
            try {
                Socket client = listener.accept();
                List<Integer> current = ports;
                int port = current.get(turn % current.size());
                threads.execute(() -> connect(client, port));
            } catch (IOException e) {
                // The balancer is closed.
            }
        }
    }

    private void connect(Socket client, int port) {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            connections.put(client, port);
            threads.execute(() -> copy(client, server));
            copy(server, client);
        } catch (IOException e) {
            // The server is down, so the client tries again.
        } finally {
            connections.remove(client);
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // One side has gone, and the other one is closed now too.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
        for (Socket client : connections.keySet()) {
            client.close();
        }
    }
}
