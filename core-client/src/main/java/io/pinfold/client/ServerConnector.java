package io.pinfold.client;

import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import io.pinfold.client.session.AbandonedSession;
import io.pinfold.client.session.ClientSession;
import io.pinfold.client.session.SaslExchange;
import io.pinfold.client.session.ServerAddress;
import io.pinfold.client.session.SessionEffects;
import org.jspecify.annotations.Nullable;

/** Opens and uses the connections of one {@link ClientSession}, and passes their events to it. Confined to the client's loop. */
final class ServerConnector implements SessionEffects {
    private static final String AWAITS_KDC = "no KDC has answered yet";
    private static final String AWAITS_NAME = "the DNS lookup of its name has not finished";
    private static final String AWAITS_TLS = "the TLS handshake has not finished";
    private static final String AWAITS_SERVER = "has not answered yet";

    /** Drives the session. */
    interface Driver {
        ClientSession session();

        /** Runs a task on the loop, and then ends the turn. Any thread. */
        void submit(Runnable task);

        /** A batch of inputs has ended. */
        void endTurn();

        /** The session threw an exception. */
        void failed(RuntimeException bug);

        /** An attempt is under way, and this is what it waits for. */
        default void connecting(ServerAddress address, String state) {}

        /** The server has accepted the connection, but not yet the session. */
        default void connected() {}

        /** An attempt has failed. */
        default void unreachable(ServerAddress address, String reason) {}

        /** An error keeps this process from connecting at all. */
        default void stop(Error error) {
            session().abort();
        }

        default void closeLater(AbandonedSession session) {}
    }

    private final ClientEnvironment environment;
    private final @Nullable SaslExchange login;
    private final Driver driver;
    private @Nullable ServerConnection serverConnection;

    /** The connection that is opened when the login is prepared; 0 for none. */
    private int preparing;

    /** What the attempt waits for before it can contact its server, which is then not to blame for a timeout. */
    private @Nullable String obstacle;

    /** Whether any server has ever answered, which shows that this process is able to connect. */
    private boolean hasReceived;

    ServerConnector(ClientEnvironment environment, @Nullable SaslExchange login, Driver driver) {
        this.environment = environment;
        this.login = login;
        this.driver = driver;
    }

    @Override
    public void connect(int connection, ServerAddress address) {
        if (login != null
                && login.prepare(address, problem -> driver.submit(() -> prepared(connection, address, problem)))) {
            preparing = connection;
            awaits(address, AWAITS_KDC);
        } else {
            open(connection, address);
        }
    }

    private void open(int connection, ServerAddress address) {
        awaits(address, null);
        Events events = new Events(connection, address);
        try {
            serverConnection = environment.connect(address.host(), address.port(), events);
        } catch (Error e) {
            driver.submit(() -> events.failed(e));
        }
    }

    private void awaits(ServerAddress address, @Nullable String what) {
        obstacle = what;
        driver.connecting(address, what == null ? AWAITS_SERVER : what);
    }

    private void prepared(int connection, ServerAddress address, @Nullable String problem) {
        if (preparing != connection) {
            return; // it took too long
        }
        preparing = 0;
        obstacle = null;
        if (problem == null) {
            open(connection, address);
        } else {
            driver.session().disconnected(connection, environment.nanoTime(), problem);
        }
    }

    @Override
    public void send(int connection, byte[] bytes, int length) {
        if (serverConnection != null) {
            serverConnection.send(bytes, length);
        }
    }

    @Override
    public void disconnect(int connection) {
        preparing = 0;
        if (serverConnection != null) {
            serverConnection.close();
            serverConnection = null;
        }
    }

    @Override
    public void unreachable(ServerAddress address, String reason) {
        driver.unreachable(address, obstacle == null ? reason : obstacle);
    }

    @Override
    public void closeLater(AbandonedSession session) {
        driver.closeLater(session);
    }

    /** Receives the events of one connection. */
    private final class Events implements ServerConnectionListener {
        private final int connection;
        private final ServerAddress address;

        Events(int connection, ServerAddress address) {
            this.connection = connection;
            this.address = address;
        }

        @Override
        public void resolving(boolean isUnderWay) {
            awaits(address, isUnderWay ? AWAITS_NAME : null);
        }

        @Override
        public void securing() {
            driver.connected();
            driver.connecting(address, AWAITS_TLS);
            driver.session().securing(connection, environment.nanoTime());
        }

        @Override
        public void connected() {
            awaits(address, null);
            driver.connected();
            try {
                driver.session().connected(connection, environment.nanoTime());
            } catch (RuntimeException e) {
                driver.failed(e);
            }
        }

        @Override
        public void received(byte[] bytes, int offset, int length) {
            hasReceived = true;
            try {
                driver.session().received(connection, environment.nanoTime(), bytes, offset, length);
            } catch (RuntimeException e) {
                driver.failed(e);
            }
        }

        @Override
        public void turnEnded() {
            driver.endTurn();
        }

        @Override
        public void disconnected(String reason) {
            try {
                driver.session().disconnected(connection, environment.nanoTime(), reason);
            } catch (RuntimeException e) {
                driver.failed(e);
            }
            driver.endTurn();
        }

        /** Callers without a timeout would never learn of an error that every attempt repeats. A lack of memory can pass. */
        @Override
        public void failed(Error error) {
            if (hasReceived || error instanceof VirtualMachineError) {
                disconnected(error.toString());
            } else {
                driver.stop(error);
                driver.endTurn();
            }
        }
    }
}
