package io.pinfold.simulator.liveness;

import static io.pinfold.testing.sim.SimCluster.MILLI;

import io.pinfold.testing.sim.ConnectionRecorder;
import io.pinfold.testing.sim.Frames;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.SimConnection;
import io.pinfold.testing.sim.SimConnectionListener;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.ReplyHeader;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * One client on each member, however sick that is. Like ZooKeeper's client under a steady load, they read and never ping, so only the
 * member can make them leave. Confined to the simulation thread.
 */
final class Readers {
    private static final long READ_INTERVAL = 500 * MILLI;

    /** The ages of writes are too low by up to this time. */
    static final long PRECISION = 100 * MILLI;

    /**
     * For how long a connected client has lacked a committed write.
     *
     * @param withoutPausesNanos the same without the time in which its member was paused, and could not close connections
     */
    record Staleness(long nanos, long withoutPausesNanos) {
        static final Staleness NONE = new Staleness(0, 0);

        Staleness max(Staleness other) {
            return new Staleness(Math.max(nanos, other.nanos), Math.max(withoutPausesNanos, other.withoutPausesNanos));
        }
    }

    private record Pause(int member, long startNanos, long endNanos) {}

    private final SimCluster cluster;
    private final List<Pause> pauses = new ArrayList<>();
    private final Map<Integer, Reader> readers = new HashMap<>();

    /** The time by which each zxid was known to be committed. */
    private final TreeMap<Long, Long> committed = new TreeMap<>();

    private final Map<Integer, Integer> disconnections = new HashMap<>();
    private final Map<Integer, Staleness> maxStaleness = new HashMap<>();

    Readers(SimCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.members().forEach(this::connect);
        recordCommits();
    }

    void onPause(int member, long nanos) {
        pauses.add(new Pause(member, cluster.nowNanos(), cluster.nowNanos() + nanos));
    }

    /** {@return the worst staleness of a member's client since the previous call} */
    Staleness takeMaxStaleness(int member) {
        return Objects.requireNonNullElse(maxStaleness.remove(member), Staleness.NONE);
    }

    /** {@return the age of the oldest committed write that a member has not applied} */
    long lagNanos(int member) {
        return ageOfWriteAfter(cluster.view().applied().get(member - 1));
    }

    /** {@return how often these members have closed a connection that had a session} */
    int disconnections(List<Integer> members) {
        return members.stream()
                .mapToInt(member -> disconnections.getOrDefault(member, 0))
                .sum();
    }

    private void recordCommits() {
        committed.putIfAbsent(Collections.max(cluster.view().applied()), cluster.nowNanos());
        readers.values().forEach(Reader::judgeSilence);
        cluster.after(PRECISION, this::recordCommits);
    }

    private void connect(int member) {
        Reader reader = new Reader(member);
        readers.put(member, reader);
        reader.connection = ConnectionRecorder.connect(cluster, "reader" + member, member, reader);
    }

    private void recordStaleness(int member, long nanos) {
        long now = cluster.nowNanos();
        long paused = pauses.stream()
                .filter(pause -> pause.member == member)
                .mapToLong(
                        pause -> Math.max(0, Math.min(pause.endNanos, now) - Math.max(pause.startNanos, now - nanos)))
                .sum();
        maxStaleness.merge(member, new Staleness(Math.max(0, nanos), nanos - paused), Staleness::max);
    }

    private long ageOfWriteAfter(long zxid) {
        Map.Entry<Long, Long> missed = committed.higherEntry(zxid);
        return missed == null ? 0 : cluster.nowNanos() - missed.getValue();
    }

    /** One connection, with a session of its own. */
    private final class Reader implements SimConnectionListener {
        private final int member;
        private final Frames frames = new Frames();
        private SimConnection connection = SimConnection.NONE;
        private boolean hasSession;
        private int xid;
        /** Whether the member that opened the session still runs, and has not closed the connection. */
        private boolean isServed;

        private long lastZxid;

        Reader(int member) {
            this.member = member;
        }

        @Override
        public void opened() {
            int timeoutMillis = (int) Clients.DEFAULT_SESSION.toMillis();
            JuteWriter out = new JuteWriter();
            int frame = out.beginFrame();
            new ConnectRequest(0, 0, timeoutMillis, 0, new byte[FrameLimits.PASSWORD_BYTES], false, true, true)
                    .write(out);
            out.endFrame(frame);
            connection.send(out.array(), out.size());
        }

        @Override
        public void received(byte[] bytes) {
            frames.feed(bytes, bytes.length);
            for (byte[] frame = frames.next(); frame != null; frame = frames.next()) {
                if (hasSession) {
                    lastZxid = zxidOf(frame);
                    recordStaleness(member, ageOfWriteAfter(lastZxid));
                } else {
                    lastZxid = committed.lastKey();
                    isServed = true;
                }
                hasSession = true;
                cluster.after(READ_INTERVAL, this::read);
            }
        }

        /** A member that stops answering blocks its clients. This client asks only at intervals, which is not the member's fault. */
        void judgeSilence() {
            isServed &= cluster.view().isRunning(member);
            if (isServed) {
                recordStaleness(member, ageOfWriteAfter(lastZxid) - READ_INTERVAL);
            }
        }

        private static long zxidOf(byte[] reply) {
            try {
                return ReplyHeader.read(new JuteReader(reply)).zxid();
            } catch (MalformedFrameException e) {
                throw new IllegalStateException("A member sent a malformed reply", e);
            }
        }

        private void read() {
            JuteWriter out = new JuteWriter();
            RequestCodec.writeFrame(out, ++xid, new Request.Exists("/", false));
            connection.send(out.array(), out.size());
        }

        @Override
        public void closed(String reason) {
            isServed = false;
            if (hasSession) {
                disconnections.merge(member, 1, Integer::sum);
            }
            cluster.after(4 * READ_INTERVAL, () -> connect(member));
        }
    }
}
