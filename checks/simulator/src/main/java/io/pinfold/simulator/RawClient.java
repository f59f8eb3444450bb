package io.pinfold.simulator;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.WatchEvent;
import io.pinfold.testing.sim.ConnectionRecorder;
import io.pinfold.testing.sim.Frames;
import io.pinfold.testing.sim.SimConnection;
import io.pinfold.testing.sim.SimConnectionListener;
import io.pinfold.testing.sim.SimContext;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.ConnectResponse;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyHeader;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import io.pinfold.wire.WatcherEvent;
import io.pinfold.wire.Xid;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A client on the wire, like those of other vendors. It pipelines, moves between members, restores its watches, reads
 * slowly, or sends random bytes, as its {@link ClientBehavior} determines. It does not check the answers; the
 * invariants do.
 *
 * <p>Confined to the simulation thread.
 */
public final class RawClient {
    private static final long MILLI = 1_000_000;
    private static final long RETRY_NANOS = 20 * MILLI;

    private record Sent(int xid, Request request) {}

    private final SimContext context;
    private final String name;
    private final ClientBehavior behavior;
    private final RequestGenerator generator;
    private final RawWatches watches = new RawWatches();
    private final ArrayDeque<Sent> underWay = new ArrayDeque<>();

    private @Nullable Line line;
    private long session;
    private byte[] password = new byte[16];
    private int timeoutMillis;
    private long lastZxid;
    private int xid;
    private int left;
    private boolean stopped;

    /**
     * Creates a client without starting it.
     *
     * @param context the simulation
     * @param name the client's name
     * @param behavior its behaviour
     */
    public RawClient(SimContext context, String name, ClientBehavior behavior) {
        this.context = context;
        this.name = name;
        this.behavior = behavior;
        this.generator = new RequestGenerator(context, name, behavior.grammar());
        this.timeoutMillis = behavior.timeoutMillis();
        this.left = behavior.requests();
    }

    /** Starts to connect and to send requests. */
    public void start() {
        connect();
    }

    /** Sends no further requests, but keeps its session alive. */
    public void calm() {
        stopped = true;
    }

    /** Ends the process: its connections break, and the client never returns. */
    public void die() {
        stopped = true;
        Line dying = line;
        line = null;
        if (dying != null) {
            dying.connection.close();
        }
    }

    /** {@return the number of pending requests} */
    public int underWay() {
        return underWay.size();
    }

    private void connect() {
        Line next = new Line();
        line = next;
        int member = context.members()
                .get(context.below(name + ".member", context.members().size()));
        next.connection = ConnectionRecorder.connect(context, name, member, next);
        context.after(timeoutMillis * MILLI / 3, () -> next.requireWelcome());
    }

    private void reconnectLater() {
        line = null;
        underWay.clear();
        if (behavior.xidsRestart()) {
            xid = 0;
        }
        // Often at once, while the last requests are still on their way.
        context.after(context.below(name + ".again", 2) * RETRY_NANOS, () -> {
            if (line == null) {
                connect();
            }
        });
    }

    private void startOver() {
        session = 0;
        password = new byte[16];
        timeoutMillis = behavior.timeoutMillis();
        lastZxid = 0;
        watches.clear();
    }

    /** One connection. */
    private final class Line implements SimConnectionListener {
        private final Frames frames = new Frames();
        private SimConnection connection = SimConnection.NONE;
        private boolean welcomed;
        private boolean closing;
        private boolean asleep;
        private long lastContactNanos = context.nowNanos();

        private boolean isCurrent() {
            return line == this;
        }

        private void giveUp() {
            connection.close();
            reconnectLater();
        }

        void requireWelcome() {
            if (isCurrent() && !welcomed) {
                giveUp();
            }
        }

        @Override
        public void opened() {
            if (!isCurrent()) {
                return;
            }
            JuteWriter out = new JuteWriter();
            int frame = out.beginFrame();
            new ConnectRequest(0, lastZxid, timeoutMillis, session, password, false, true, true).write(out);
            out.endFrame(frame);
            connection.send(out.array(), out.size());
        }

        @Override
        public void closed(String reason) {
            if (isCurrent()) {
                if (closing) {
                    startOver();
                }
                reconnectLater();
            }
        }

        @Override
        public void received(byte[] bytes) {
            frames.feed(bytes, bytes.length);
            for (byte[] frame = frames.next(); frame != null && isCurrent(); frame = frames.next()) {
                lastContactNanos = context.nowNanos();
                try {
                    take(new JuteReader(frame));
                } catch (MalformedFrameException e) {
                    throw new IllegalStateException("A member sent what is no reply", e);
                }
            }
        }

        private void take(JuteReader frame) throws MalformedFrameException {
            if (!welcomed) {
                welcome(ConnectResponse.read(frame));
                return;
            }
            ReplyHeader header = ReplyHeader.read(frame);
            if (header.zxid() > lastZxid) {
                lastZxid = header.zxid();
            }
            if (header.xid() == Xid.EVENT) {
                WatcherEvent event = WatcherEvent.read(frame);
                WatchEvent.Type type = event.knownType();
                if (type != null) {
                    watches.fired(type, event.path());
                }
            } else if (header.xid() != Xid.PING) {
                answered(header, frame);
            }
        }

        private void welcome(ConnectResponse response) {
            welcomed = true;
            if (response.sessionId() == 0) {
                startOver();
                giveUp();
                return;
            }
            session = response.sessionId();
            password = response.password();
            timeoutMillis = response.timeoutMillis();
            if (!watches.isEmpty()) {
                ask(Xid.SET_WATCHES, watches.renewal(lastZxid));
            }
            tick();
            context.after(0, this::burst);
        }

        private void answered(ReplyHeader header, JuteReader body) throws MalformedFrameException {
            Sent sent = underWay.poll();
            if (sent == null) {
                return;
            }
            if (sent.request().opCode() == OpCode.CLOSE_SESSION) {
                startOver();
                giveUp();
                return;
            }
            if (header.err() == 0 && sent.request() instanceof Request.Create create && isNumbered(create)) {
                generator.created(body.readPath());
            }
            boolean absent = header.code() == ErrorCode.NO_NODE;
            if (header.err() == 0 || absent) {
                watches.answered(sent.request(), absent);
            }
            if (underWay.isEmpty()) {
                long mean = behavior.thinkNanos();
                context.after(mean / 2 + context.below(name + ".think", (int) mean), this::burst);
            }
        }

        private static boolean isNumbered(Request.Create create) {
            CreateMode mode = CreateMode.ofFlag(create.flags());
            return mode != null && mode.isSequential();
        }

        private void burst() {
            if (!isCurrent() || stopped || left <= 0 || !underWay.isEmpty()) {
                return;
            }
            if (oneIn("close", behavior.closeOneIn())) {
                closing = true;
                ask(++xid, Request.CloseSession.INSTANCE);
                return;
            }
            if (oneIn("wild", behavior.wildOneIn())) {
                rave();
                return;
            }
            int count = 1 + context.below(name + ".burst", behavior.depth());
            left -= count;
            for (int i = 0; i < count; i++) {
                ask(++xid, generator.next());
            }
            if (oneIn("move", behavior.moveOneIn())) {
                giveUp(); // the outcome of the sent requests is unknown
            } else if (oneIn("sleep", behavior.sleepOneIn())) {
                sleep();
            } else if (behavior.slowNanos() > 0 && oneIn("slow", 10)) {
                connection.read(false);
                context.after(behavior.slowNanos(), () -> connection.read(true));
            }
        }

        /** For approximately the lifetime of the session. */
        private void sleep() {
            asleep = true;
            connection.read(false);
            long timeout = timeoutMillis * MILLI;
            context.after(timeout / 2 + context.below(name + ".sleep", (int) timeout), () -> {
                asleep = false;
                lastContactNanos = context.nowNanos();
                connection.read(true);
            });
        }

        private void rave() {
            byte[] rubbish = new byte[4 + context.below(name + ".rubbish", 60)];
            for (int i = 0; i < rubbish.length; i++) {
                rubbish[i] = (byte) context.draw(name + ".rubbish");
            }
            if (connection instanceof ConnectionRecorder recorder) {
                recorder.sendGarbage(rubbish);
            }
            context.after(behavior.thinkNanos(), () -> {
                if (isCurrent()) {
                    giveUp();
                }
            });
        }

        private boolean oneIn(String what, int bound) {
            return bound > 0 && context.below(name + '.' + what, bound) == 0;
        }

        private void ask(int number, Request request) {
            underWay.add(new Sent(number, request));
            sendFrame(number, request);
        }

        private void sendFrame(int number, Request request) {
            JuteWriter out = new JuteWriter();
            RequestCodec.writeFrame(out, number, request);
            connection.send(out.array(), out.size());
        }

        /** Sends pings, and moves to another member after a silence. */
        private void tick() {
            if (!isCurrent()) {
                return;
            }
            long timeout = timeoutMillis * MILLI;
            if (!asleep && context.nowNanos() - lastContactNanos > timeout * 2 / 3) {
                giveUp();
                return;
            }
            if (!asleep) {
                sendFrame(Xid.PING, Request.Ping.INSTANCE);
            }
            context.after(timeout / 4, this::tick);
        }
    }
}
