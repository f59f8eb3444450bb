package io.pinfold.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A proxy on the loopback interface between clients and one server, which simulates network faults. It cuts
 * connections, refuses new ones, makes one or both directions silent while the connections stay open, and drops a
 * chosen request or reply. It recognizes the frames of the Apache ZooKeeper protocol, so it always cuts a connection
 * between two frames.
 *
 * <p>Thread-safe: any thread may inject faults while clients are connected.
 */
public final class FaultProxy implements AutoCloseable {
    private final ServerSocket listener;
    private final int upstreamPort;
    private final Set<ProxyLink> links = ConcurrentHashMap.newKeySet();
    private final Queue<FrameDrop> losses;
    private final FrameGate requests = new FrameGate();
    private final FrameGate replies = new FrameGate();
    /** Held during the call that accepts a connection. The port stays in use until that call has returned. */
    private final ReentrantLock accepting = new ReentrantLock();

    private volatile boolean refusing;
    private volatile boolean closed;

    private FaultProxy(int port, int upstreamPort, Queue<FrameDrop> losses) throws IOException {
        this.upstreamPort = upstreamPort;
        this.losses = losses;
        this.listener = new ServerSocket(port, 128, InetAddress.getLoopbackAddress());
        Thread acceptor = new Thread(this::accept, "fault-proxy-" + listener.getLocalPort());
        acceptor.setDaemon(true);
        acceptor.start();
    }

    /**
     * {@return a proxy without faults}
     *
     * @param upstreamPort the port of the server on the loopback interface
     */
    public static FaultProxy to(int upstreamPort) {
        return to(upstreamPort, 0);
    }

    /**
     * {@return a proxy without faults}
     *
     * @param upstreamPort the port of the server on the loopback interface
     * @param port the port for clients to connect to; 0 for any free port
     */
    public static FaultProxy to(int upstreamPort, int port) {
        return open(port, upstreamPort, new ConcurrentLinkedQueue<>());
    }

    /**
     * {@return a proxy to another server for the same clients: requests and replies that are to be dropped here are
     * dropped there if they pass there first; all other faults are independent}
     *
     * @param otherPort the port of the other server on the loopback interface
     */
    public FaultProxy beside(int otherPort) {
        return beside(otherPort, 0);
    }

    /**
     * {@return a proxy as from {@link #beside(int)}; this one may be closed already}
     *
     * @param otherPort the port of the other server on the loopback interface
     * @param port the port for clients to connect to; 0 for any free port
     */
    public FaultProxy beside(int otherPort, int port) {
        return open(port, otherPort, losses);
    }

    private static FaultProxy open(int port, int upstreamPort, Queue<FrameDrop> losses) {
        try {
            return new FaultProxy(port, upstreamPort, losses);
        } catch (IOException e) {
            throw new UncheckedIOException("Port " + port + " of the loopback interface cannot be opened", e);
        }
    }

    /** {@return the port for clients to connect to, on the loopback interface} */
    public int port() {
        return listener.getLocalPort();
    }

    /** {@return the connect string for clients of this proxy} */
    public String connectString() {
        return "127.0.0.1:" + port();
    }

    /** {@return the number of present connections} */
    public int connections() {
        return links.size();
    }

    /**
     * {@return whether a client is connected through this proxy}
     *
     * @param session the id of the client's session
     */
    public boolean connects(long session) {
        return session != 0 && links.stream().anyMatch(link -> link.session() == session);
    }

    /** Cuts every connection. Clients may reconnect at once, unless connections are {@linkplain #refuse refused}. */
    public void cut() {
        links.forEach(ProxyLink::close);
    }

    /**
     * Sets whether new connections are closed at once.
     *
     * @param refuse whether to close them
     */
    public void refuse(boolean refuse) {
        refusing = refuse;
    }

    /** Cuts every connection and refuses new ones until {@link #restore()}. */
    public void isolate() {
        refuse(true);
        cut();
    }

    /** Holds back all data from clients; the connections stay open. */
    public void stallRequests() {
        requests.shut();
    }

    /** Holds back all data from the server; the connections stay open. */
    public void stallReplies() {
        replies.shut();
    }

    /** Holds back all data in both directions; to each side the other one seems to have vanished. */
    public void stall() {
        stallRequests();
        stallReplies();
    }

    /** Delivers the data that was held back, and accepts new connections. */
    public void restore() {
        refusing = false;
        requests.open();
        replies.open();
    }

    /**
     * Drops a reply: the server executes the request, but the proxy cuts the connection instead of forwarding the
     * reply.
     *
     * @param opCode the protocol's number of the operation, for example 1 for create or 15 for create2
     * @param nth 1 for the next request of this operation, 2 for the one after it, ...
     * @return a future that completes when the reply was dropped
     */
    public CompletableFuture<Void> loseReply(int opCode, int nth) {
        return arm(new FrameDrop(0, op -> op == opCode, nth, false));
    }

    /**
     * Drops a request: the proxy cuts the connection before the request reaches the server.
     *
     * @param opCode the protocol's number of the operation
     * @param nth 1 for the next request of this operation, 2 for the one after it, ...
     * @return a future that completes when the request was dropped
     */
    public CompletableFuture<Void> loseRequest(int opCode, int nth) {
        return arm(new FrameDrop(0, op -> op == opCode, nth, true));
    }

    /**
     * Drops a reply, like {@link #loseReply(int, int)}.
     *
     * @param op the kind of request
     * @param nth 1 for the next request of this kind, 2 for the one after it, ...
     * @return a future that completes when the reply was dropped
     */
    public CompletableFuture<Void> loseReply(OpType op, int nth) {
        return arm(new FrameDrop(0, op::includes, nth, false));
    }

    /**
     * Drops a request, like {@link #loseRequest(int, int)}.
     *
     * @param op the kind of request
     * @param nth 1 for the next request of this kind, 2 for the one after it, ...
     * @return a future that completes when the request was dropped
     */
    public CompletableFuture<Void> loseRequest(OpType op, int nth) {
        return arm(new FrameDrop(0, op::includes, nth, true));
    }

    /**
     * Drops a reply to one client, like {@link #loseReply(OpType, int)}.
     *
     * @param session the id of the client's session; requests of other sessions pass, and do not count
     * @param op the kind of request
     * @param nth 1 for the next request of this kind, 2 for the one after it, ...
     * @return a future that completes when the reply was dropped
     */
    public CompletableFuture<Void> loseReply(long session, OpType op, int nth) {
        return arm(new FrameDrop(session, op::includes, nth, false));
    }

    /**
     * Drops a request of one client, like {@link #loseRequest(OpType, int)}.
     *
     * @param session the id of the client's session; requests of other sessions pass, and do not count
     * @param op the kind of request
     * @param nth 1 for the next request of this kind, 2 for the one after it, ...
     * @return a future that completes when the request was dropped
     */
    public CompletableFuture<Void> loseRequest(long session, OpType op, int nth) {
        return arm(new FrameDrop(session, op::includes, nth, true));
    }

    /** Cancels all pending drops, here and at the proxies {@linkplain #beside beside} this one. */
    public void loseNothing() {
        losses.clear();
    }

    /** Cuts every connection and stops listening; the port is free afterwards. */
    @Override
    public void close() {
        closed = true;
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        accepting.lock();
        accepting.unlock();
        cut();
    }

    private CompletableFuture<Void> arm(FrameDrop drop) {
        losses.add(drop);
        return drop.happened();
    }

    /** {@return the drop for this request, or null} */
    @Nullable
    FrameDrop lossOf(long session, int opCode) {
        for (Iterator<FrameDrop> armed = losses.iterator(); armed.hasNext(); ) {
            FrameDrop drop = armed.next();
            if (drop.countDown(session, opCode)) {
                armed.remove();
                return drop;
            }
        }
        return null;
    }

    FrameGate requests() {
        return requests;
    }

    FrameGate replies() {
        return replies;
    }

    void forget(ProxyLink link) {
        links.remove(link);
    }

    private void accept() {
        while (!closed) {
            try {
                Socket client = nextClient();
                if (refusing) {
                    client.close();
                } else {
                    connect(client);
                }
            } catch (IOException e) {
                // the listener was closed, or the connection was closed while it was accepted
            }
        }
    }

    private Socket nextClient() throws IOException {
        accepting.lock();
        try {
            return listener.accept();
        } finally {
            accepting.unlock();
        }
    }

    private void connect(Socket client) throws IOException {
        try {
            ProxyLink link = new ProxyLink(this, client, new Socket(InetAddress.getLoopbackAddress(), upstreamPort));
            links.add(link);
            link.start();
            if (refusing || closed) {
                link.close();
            }
        } catch (IOException e) {
            client.close();
        }
    }
}
