package io.pinfold.testing.sim;

import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The process of one client: event loop, clock, network and randomness are simulated. It can be suspended and killed
 * like a real process. Confined to the simulation thread.
 *
 * <p>The members have the host names that {@link #connectString} returns.
 */
public final class SimClientEnvironment implements ClientEnvironment {
    private static final String HOST_NAME = "member-";
    private static final int PORT = 2181;

    private final SimContext context;
    private final String name;
    private final ArrayDeque<Runnable> inbox = new ArrayDeque<>();
    private final List<SimConnection> wires = new ArrayList<>();
    private long heldUntilNanos;
    private long latestCallbackNanos;
    /** When the request was sent that was answered last. */
    private long answeredNanos;

    private long longestSilenceNanos;
    private long wallAheadMillis;
    private boolean draining;
    private boolean dead;

    /**
     * Starts a process.
     *
     * @param context the simulation
     * @param name the name of the client
     */
    public SimClientEnvironment(SimContext context, String name) {
        this.context = context;
        this.name = name;
        this.latestCallbackNanos = context.latestCallbackNanos();
        this.answeredNanos = context.nowNanos();
    }

    /** {@return the longest time, so far, in which no server has answered this process} A late answer counts from its request. */
    public long longestSilenceNanos() {
        return Math.max(longestSilenceNanos, context.nowNanos() - answeredNanos);
    }

    /** {@return the connect string for all members} */
    public static String connectString(SimContext context) {
        return connectString(context.members());
    }

    /** {@return the connect string for some members} */
    public static String connectString(List<Integer> members) {
        StringBuilder text = new StringBuilder();
        for (int member : members) {
            text.append(text.length() == 0 ? "" : ",")
                    .append(HOST_NAME)
                    .append(member)
                    .append(':')
                    .append(PORT);
        }
        return text.toString();
    }

    /**
     * Suspends the process: its events wait until it resumes.
     *
     * @param nanos the duration
     */
    public void holdUp(long nanos) {
        heldUntilNanos = Math.max(heldUntilNanos, context.nowNanos() + nanos);
    }

    /**
     * Delays callbacks from now on, as in a busy process.
     *
     * @param nanos the longest delay of a callback; 0 for none
     */
    public void delayCallbacks(long nanos) {
        latestCallbackNanos = nanos;
    }

    /**
     * Sets the wall clock forward.
     *
     * @param millis by how much; negative to set it back
     */
    public void setWallClockForward(long millis) {
        wallAheadMillis += millis;
    }

    /** Kills the process: its connections break, and none of its code runs any more. */
    public void kill() {
        dead = true;
        inbox.clear();
        close();
    }

    /** {@return whether the process was killed} */
    public boolean isDead() {
        return dead;
    }

    private void enter(Runnable task) {
        if (dead) {
            return;
        }
        inbox.add(task);
        if (!draining) {
            draining = true;
            context.after(Math.max(0, heldUntilNanos - context.nowNanos()), this::drain);
        }
    }

    private void drain() {
        long held = heldUntilNanos - context.nowNanos();
        if (held > 0 && !dead) {
            context.after(held, this::drain);
            return;
        }
        draining = false;
        for (int left = inbox.size(); left > 0 && !inbox.isEmpty(); left--) {
            inbox.remove().run();
            if (heldUntilNanos > context.nowNanos()) {
                break;
            }
        }
        if (!inbox.isEmpty() && !draining) {
            draining = true;
            context.after(0, this::drain);
        }
    }

    @Override
    public long nanoTime() {
        return context.nowNanos();
    }

    @Override
    public long wallMillis() {
        return context.nowNanos() / 1_000_000 + wallAheadMillis;
    }

    @Override
    public void execute(Runnable task) {
        enter(task);
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        Runnable[] due = {task}; // a cancelled timer releases its task at once, like a real one
        context.after(Math.max(0, delayNanos), () -> enter(() -> due[0].run()));
        return () -> due[0] = () -> {};
    }

    @Override
    public ServerConnection connect(String host, int port, ServerConnectionListener listener) {
        int member = Integer.parseInt(host.substring(HOST_NAME.length()));
        SimLink link = new SimLink(listener);
        link.connection = ConnectionRecorder.connect(context, name, member, link);
        wires.add(link.connection);
        return link;
    }

    @Override
    public Executor callbacks() {
        return this::call;
    }

    /** Like threads of a pool: later callbacks may run earlier. */
    private void call(Runnable callback) {
        if (latestCallbackNanos == 0) {
            enter(callback);
        } else {
            long wait = Long.remainderUnsigned(context.draw(name + ".callback"), latestCallbackNanos);
            context.after(wait, () -> enter(callback));
        }
    }

    @Override
    public long randomLong() {
        return context.draw(name + ".random");
    }

    @Override
    public String processName() {
        return name;
    }

    /** The client is closed, but its process continues: callers that wait for the client are notified. */
    @Override
    public void close() {
        List.copyOf(wires).forEach(SimConnection::close);
        wires.clear();
    }

    /** A connection whose events run on the loop in order. */
    private final class SimLink implements ServerConnection, SimConnectionListener {
        private final ServerConnectionListener listener;
        private SimConnection connection = SimConnection.NONE;
        private boolean closed;
        private boolean awaitsAnswer;
        /** When the first bytes were sent since the last answer. */
        private long askedNanos;

        SimLink(ServerConnectionListener listener) {
            this.listener = listener;
        }

        @Override
        public void send(byte[] bytes, int length) {
            if (!closed && !dead) {
                askedNanos = awaitsAnswer ? askedNanos : context.nowNanos();
                awaitsAnswer = true;
                connection.send(bytes, length);
            }
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                wires.remove(connection);
                connection.close();
            }
        }

        private void hear(Runnable news) {
            enter(() -> {
                if (!closed) {
                    news.run();
                }
            });
        }

        @Override
        public void opened() {
            hear(() -> {
                listener.connected();
                listener.turnEnded();
            });
        }

        @Override
        public void received(byte[] bytes) {
            hear(() -> {
                longestSilenceNanos = longestSilenceNanos();
                answeredNanos = askedNanos;
                awaitsAnswer = false;
                listener.received(bytes, 0, bytes.length);
                listener.turnEnded();
            });
        }

        @Override
        public void closed(String reason) {
            hear(() -> {
                closed = true;
                wires.remove(connection);
                listener.disconnected(reason);
            });
        }
    }
}
