package io.pinfold.simulator.life;

import io.pinfold.ErrorCode;
import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import io.pinfold.testing.sim.SimClientEnvironment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The process of a program: its wall clock can be set, its link can be slow, and servers refuse some of its requests for a while. Confined to the simulation
 * thread.
 */
public final class LifeEnvironment implements ClientEnvironment {
    private static final int LENGTH_BYTES = 4;
    private static final int EXISTS = 3;
    /** Nobody creates it, so that asking for it changes nothing and returns no data. */
    private static final byte[] NOWHERE = "/nowhere".getBytes(StandardCharsets.UTF_8);

    /** What servers refuse. */
    public enum Refusal {
        NOTHING(ErrorCode.OK),
        /** No session may set more watches. */
        WATCHES(ErrorCode.QUOTA_EXCEEDED),
        /** A quota is full. */
        CREATIONS(ErrorCode.QUOTA_EXCEEDED),
        /** A permission is missing. */
        READS_AND_CREATIONS(ErrorCode.NO_AUTH);

        private final ErrorCode error;

        Refusal(ErrorCode error) {
            this.error = error;
        }

        private boolean concerns(ByteBuffer request) {
            int op = request.getInt(LENGTH_BYTES);
            boolean creates = op == 1 || op == 15 || op == 19;
            boolean reads = op == EXISTS || op == 4 || op == 8 || op == 12;
            boolean watches = op == 106 || reads && request.get(request.limit() - 1) == 1;
            return switch (this) {
                case NOTHING -> false;
                case WATCHES -> watches;
                case CREATIONS -> creates;
                case READS_AND_CREATIONS -> creates || reads || watches;
            };
        }
    }

    private final SimClientEnvironment process;
    private final @Nullable Executor callbacks;
    private Refusal refusal = Refusal.NOTHING;
    private long clockOffMillis;
    private Duration replyDelay = Duration.ZERO;

    /** @param callbacks runs callbacks, which may block; null if they do not */
    public LifeEnvironment(SimClientEnvironment process, @Nullable Executor callbacks) {
        this.process = process;
        this.callbacks = callbacks;
    }

    public void refuse(Refusal now) {
        refusal = now;
    }

    /** Delays what the servers send from now on, without changing its order. */
    void delayReplies(Duration delay) {
        replyDelay = delay;
    }

    /** Sets the wall clock forward, or back if the time is negative. */
    void stepClock(Duration time) {
        clockOffMillis += time.toMillis();
    }

    @Override
    public long nanoTime() {
        return process.nanoTime();
    }

    @Override
    public long wallMillis() {
        return process.wallMillis() + clockOffMillis;
    }

    @Override
    public void execute(Runnable task) {
        process.execute(task);
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        return process.schedule(delayNanos, task);
    }

    @Override
    public ServerConnection connect(String host, int port, ServerConnectionListener listener) {
        Wire wire = new Wire(listener);
        wire.below = process.connect(host, port, wire);
        return wire;
    }

    @Override
    public Executor callbacks() {
        return callbacks == null ? process.callbacks() : callbacks;
    }

    @Override
    public long randomLong() {
        return process.randomLong();
    }

    @Override
    public String processName() {
        return process.processName();
    }

    @Override
    public void close() {
        process.close();
    }

    /** Bytes that are cut into frames. */
    private static final class Stream {
        private byte[] rest = {};

        void add(byte[] bytes, int offset, int length) {
            int old = rest.length;
            rest = Arrays.copyOf(rest, old + length);
            System.arraycopy(bytes, offset, rest, old, length);
        }

        /** {@return the next frame without its length; null if it is not complete} */
        byte @Nullable [] next() {
            int length = rest.length < LENGTH_BYTES
                    ? Integer.MAX_VALUE
                    : ByteBuffer.wrap(rest).getInt();
            if (length > rest.length - LENGTH_BYTES) {
                return null;
            }
            byte[] frame = Arrays.copyOfRange(rest, LENGTH_BYTES, LENGTH_BYTES + length);
            rest = Arrays.copyOfRange(rest, LENGTH_BYTES + length, rest.length);
            return frame;
        }
    }

    /** A connection on which a refused request is replaced by a question about nothing, whose reply gets the error. */
    private final class Wire implements ServerConnection, ServerConnectionListener {
        private final ServerConnectionListener listener;
        private final Stream requests = new Stream();
        private final Stream replies = new Stream();
        private final Map<Integer, ErrorCode> refused = new HashMap<>();
        private final ArrayDeque<byte[]> delayed = new ArrayDeque<>();
        private boolean greeted;
        private boolean welcomed;

        private @Nullable ServerConnection below;

        Wire(ServerConnectionListener listener) {
            this.listener = listener;
        }

        private ServerConnection below() {
            if (below == null) {
                throw new IllegalStateException("not connected yet");
            }
            return below;
        }

        @Override
        public void send(byte[] bytes, int length) {
            requests.add(bytes, 0, length);
            for (byte[] frame = requests.next(); frame != null; frame = requests.next()) {
                ByteBuffer request = ByteBuffer.wrap(frame);
                if (greeted && refusal.concerns(request)) {
                    int xid = request.getInt(0);
                    refused.put(xid, refusal.error);
                    request = ByteBuffer.allocate(3 * LENGTH_BYTES + NOWHERE.length + 1)
                            .putInt(xid)
                            .putInt(EXISTS)
                            .putInt(NOWHERE.length)
                            .put(NOWHERE);
                }
                greeted = true;
                byte[] whole = whole(request.array());
                below().send(whole, whole.length);
            }
        }

        private static byte[] whole(byte[] frame) {
            return ByteBuffer.allocate(LENGTH_BYTES + frame.length)
                    .putInt(frame.length)
                    .put(frame)
                    .array();
        }

        @Override
        public void close() {
            delayed.clear();
            below().close();
        }

        @Override
        public void connected() {
            listener.connected();
        }

        @Override
        public void received(byte[] bytes, int offset, int length) {
            replies.add(bytes, offset, length);
            for (byte[] frame = replies.next(); frame != null; frame = replies.next()) {
                ErrorCode error =
                        welcomed ? refused.remove(ByteBuffer.wrap(frame).getInt(0)) : null;
                welcomed = true;
                if (error != null) {
                    ByteBuffer.wrap(frame).putInt(LENGTH_BYTES + Long.BYTES, error.number());
                }
                byte[] whole = whole(frame);
                if (replyDelay.isZero() && delayed.isEmpty()) {
                    listener.received(whole, 0, whole.length);
                } else {
                    delayed.add(whole);
                    process.schedule(replyDelay.toNanos(), this::deliverOldest);
                }
            }
        }

        private void deliverOldest() {
            byte[] frame = delayed.poll();
            if (frame != null) {
                listener.received(frame, 0, frame.length);
                listener.turnEnded();
            }
        }

        @Override
        public void turnEnded() {
            listener.turnEnded();
        }

        @Override
        public void disconnected(String reason) {
            delayed.clear();
            listener.disconnected(reason);
        }
    }
}
