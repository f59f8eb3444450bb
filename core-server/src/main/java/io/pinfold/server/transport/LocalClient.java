package io.pinfold.server.transport;

import io.pinfold.AuthId;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import io.pinfold.server.engine.ClientLink;
import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.Engine;
import io.pinfold.wire.FrameDecoder;
import io.pinfold.wire.MalformedFrameException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client in this process, connected without a socket. It acts for a person who connected to the web console and proved there
 * who it is. Access control lists, the audit log and the limits of connections see the person's address. The engine's side is confined to
 * the node loop, the other side to the client's loop.
 */
public final class LocalClient implements ServerConnection, FrameDecoder.FrameConsumer {
    private final NodeLoop node;
    private final ClientAcceptor acceptor;
    private final String address;
    private final List<AuthId> proven;
    private final Executor loop;
    private final ServerConnectionListener listener;
    private final FrameDecoder frames;
    /** Confined to the node loop. */
    private @Nullable Connection connection;
    /** Confined to the client's loop. */
    private boolean isClosed;

    /**
     * Makes a client that is not connected yet.
     *
     * @param address of the person
     * @param proven who the person is, besides that address
     * @param loop the client's loop, which calls the listener
     */
    public LocalClient(
            NodeLoop node,
            ClientAcceptor acceptor,
            String address,
            List<AuthId> proven,
            Executor loop,
            ServerConnectionListener listener) {
        this.node = node;
        this.acceptor = acceptor;
        this.address = address;
        this.proven = List.copyOf(proven);
        this.loop = loop;
        this.listener = listener;
        this.frames = new FrameDecoder(acceptor.maxFrameBytes());
    }

    /** Connects the client. Called on the client's loop. */
    public ServerConnection connect() {
        if (acceptor.admit(address)) {
            input(this::open);
        } else {
            tell(() -> end("the server has too many connections from " + address));
        }
        return this;
    }

    private void open(Engine engine) {
        connection = engine.onConnected(new Link(), address);
        tell(() -> {
            listener.connected();
            listener.turnEnded();
        });
    }

    // ---- the client's side ----

    @Override
    public void send(byte[] bytes, int length) {
        byte[] copy = Arrays.copyOf(bytes, length);
        input(engine -> take(() -> frames.accept(copy, 0, length, this)));
    }

    @Override
    public void close() {
        isClosed = true;
        input(this::disconnect);
    }

    private void end(String reason) {
        isClosed = true;
        listener.disconnected(reason);
    }

    /** Tells the client something, unless it has closed the connection. */
    private void tell(Runnable event) {
        if (!run(event)) {
            input(this::disconnect);
        }
    }

    /** {@return whether the client's loop runs this, and has not ended} */
    private boolean run(Runnable event) {
        try {
            loop.execute(() -> {
                if (!isClosed) {
                    event.run();
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            return false; // the loop has ended
        }
    }

    // ---- the engine's side ----

    private void input(Consumer<Engine> event) {
        try {
            node.inputLater(event);
        } catch (RejectedExecutionException e) {
            run(() -> end("the server has stopped"));
        }
    }

    private void disconnect(Engine engine) {
        Connection gone = connection;
        connection = null;
        frames.clear();
        if (gone != null) {
            acceptor.leave(address);
            engine.onDisconnected(gone);
        }
    }

    /** Takes requests out of received bytes. */
    private interface Taking {
        void run() throws MalformedFrameException;
    }

    private void take(Taking requests) {
        try {
            if (connection != null) {
                requests.run();
            }
        } catch (MalformedFrameException e) {
            input(this::disconnect);
            tell(() -> end(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public boolean isReady() {
        return connection != null && node.turn().takes(connection);
    }

    @Override
    public boolean onFrame(byte[] bytes, int offset, int length) {
        if (connection != null) {
            node.turn().onFrame(connection, bytes, offset, length);
        }
        return connection != null;
    }

    /** What the engine asks for. */
    private final class Link implements ClientLink {
        @Override
        public void send(byte[] bytes, int length) {
            byte[] copy = Arrays.copyOf(bytes, length);
            tell(() -> {
                listener.received(copy, 0, length);
                listener.turnEnded();
            });
        }

        @Override
        public void close(String reason, boolean orderly) {
            input(LocalClient.this::disconnect);
            tell(() -> end(reason));
        }

        @Override
        public void read(boolean wanted) {
            if (wanted) {
                input(engine -> take(() -> frames.resume(LocalClient.this)));
            }
        }

        @Override
        public boolean isOperator() {
            return true;
        }

        @Override
        public List<AuthId> proven() {
            return proven;
        }
    }
}
