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

    private final SimCluster cluster;

    /** The time by which each zxid was known to be committed. */
    private final TreeMap<Long, Long> committed = new TreeMap<>();

    private final Map<Integer, Integer> disconnections = new HashMap<>();
    private final Map<Integer, Long> maxStalenessNanos = new HashMap<>();

    Readers(SimCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.members().forEach(this::connect);
        recordCommits();
    }

    /** {@return the age of the oldest committed write that a reply of a member has lacked since the previous call} */
    long takeMaxStalenessNanos(int member) {
        return Objects.requireNonNullElse(maxStalenessNanos.remove(member), 0L);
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
        cluster.after(PRECISION, this::recordCommits);
    }

    private void connect(int member) {
        Reader reader = new Reader(member);
        reader.connection = ConnectionRecorder.connect(cluster, "reader" + member, member, reader);
    }

    private void onReply(int member, long zxid, long pausedNanos) {
        maxStalenessNanos.merge(member, ageOfWriteAfter(zxid) - pausedNanos, Math::max);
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
        private long sentNanos;

        /** The longest wait for a reply. A member that is paused cannot close connections, so that time is excused. */
        private long pausedNanos;

        Reader(int member) {
            this.member = member;
        }

        @Override
        public void opened() {
            int timeoutMillis = (int) Clients.DEFAULT_SESSION.toMillis();
            JuteWriter out = new JuteWriter();
            int frame = out.beginFrame();
            new ConnectRequest(0, 0, timeoutMillis, 0, new byte[FrameLimits.PASSWORD_BYTES], false, true).write(out);
            out.endFrame(frame);
            connection.send(out.array(), out.size());
        }

        @Override
        public void received(byte[] bytes) {
            frames.feed(bytes, bytes.length);
            for (byte[] frame = frames.next(); frame != null; frame = frames.next()) {
                if (hasSession) {
                    pausedNanos = Math.max(pausedNanos, cluster.nowNanos() - sentNanos);
                    onReply(member, zxidOf(frame), pausedNanos);
                }
                hasSession = true;
                cluster.after(READ_INTERVAL, this::read);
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
            sentNanos = cluster.nowNanos();
            JuteWriter out = new JuteWriter();
            RequestCodec.writeFrame(out, ++xid, new Request.Exists("/", false));
            connection.send(out.array(), out.size());
        }

        @Override
        public void closed(String reason) {
            if (hasSession) {
                disconnections.merge(member, 1, Integer::sum);
            }
            cluster.after(4 * READ_INTERVAL, () -> connect(member));
        }
    }
}
