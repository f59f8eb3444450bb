package io.pinfold.client.net;

import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** Connects a client to a server in the same process, without a socket. Thread-safe where the interface says so. */
public final class LocalEnvironment extends NettyEnvironment {
    private final BiFunction<Executor, ServerConnectionListener, ServerConnection> server;

    /**
     * Creates an environment for one client.
     *
     * @param server opens a connection, whose listener it calls on the given loop
     */
    public LocalEnvironment(BiFunction<Executor, ServerConnectionListener, ServerConnection> server) {
        super(null);
        this.server = server;
    }

    @Override
    public ServerConnection connect(String host, int port, ServerConnectionListener listener) {
        return server.apply(this::execute, listener);
    }
}
