package io.pinfold.server.learner;

import io.pinfold.server.migration.ZooKeeperCopy;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the leader of a ZooKeeper ensemble, as an observer that nobody configured: it has no vote, delays no commit, and
 * the ensemble forgets it when it closes. Confined to one thread, whose interrupt closes it,
 * except for {@link #send}.
 */
public final class ObserverConnection implements AutoCloseable {
    private static final int CONNECT_MILLIS = 2_000;
    /** How long the leader may be silent while it prepares a snapshot. */
    private static final int SILENCE_MILLIS = 30_000;
    /** Afterwards it sends something every half tick. ZooKeeper's own servers wait as long with usual settings, and serve clients so long. */
    private static final int SILENCE_AFTERWARDS_MILLIS = 10_000;

    private static final int PROTOCOL = 0x10000;
    /** Does not count as a vote for the epoch. */
    private static final int NO_EPOCH = -1;

    private static final String SNAPSHOT_END = "BenWasHere";

    private final Socket socket;
    private final String leader;
    private final int id;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final ArrayDeque<QuorumPacket> proposals = new ArrayDeque<>();
    private final @Nullable ZooKeeperCopy snapshot;
    private final long epoch;
    private boolean isUpToDate;
    private final ReentrantLock writing = new ReentrantLock();
    private Supplier<byte[]> heardSessions = () -> new byte[0];
    private Consumer<QuorumPacket> onAnswer = answer -> {};

    /**
     * Joins. If the leader sends a snapshot, reads that.
     *
     * @param login what the leader wants before anything else; null for nothing
     * @param host of the leader
     * @param port its port for the other servers; only a leader listens there
     * @param id a server id that the ensemble does not use
     * @param lastZxid the last change that is known here; 0 for a snapshot
     * @throws IOException if it does not lead, or wants TLS or another login
     */
    ObserverConnection(Sockets sockets, @Nullable LearnerLogin login, String host, int port, int id, long lastZxid)
            throws IOException {
        this.leader = host + ":" + port;
        this.id = id;
        this.socket = connect(sockets, host, port);
        boolean isJoined = false;
        try {
            socket.setSoTimeout(SILENCE_MILLIS);
            socket.setTcpNoDelay(true);
            if (login != null) {
                login.prove(socket, host);
            }
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
            out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            epoch = greet(id, lastZxid);
            snapshot = start(lastZxid);
            isJoined = true;
        } catch (EOFException e) {
            throw new IOException("it closed the connection: it requires TLS or SASL, or is not a ZooKeeper server", e);
        } finally {
            if (!isJoined) {
                socket.close();
            }
        }
    }

    /** Tells a server that does not lead from a leader that is lost while it sends a snapshot. */
    private static Socket connect(Sockets sockets, String host, int port) throws IOException {
        try {
            return sockets.connect(host, port, CONNECT_MILLIS);
        } catch (IOException e) {
            ConnectException refused = new ConnectException(e.getMessage());
            refused.initCause(e);
            throw refused;
        }
    }

    private long greet(int id, long lastZxid) throws IOException {
        byte[] self =
                ByteBuffer.allocate(20).putLong(id).putInt(PROTOCOL).putLong(0).array();
        // The epoch 0: a leader that is just being elected must not be led to a newer one.
        new QuorumPacket(QuorumPacket.OBSERVER_INFO, 0, self).write(out);
        QuorumPacket answer = QuorumPacket.read(in);
        if (answer.type() != QuorumPacket.LEADER_INFO) {
            throw new IOException(
                    "the leader answers with packet " + answer.type() + "; ZooKeeper 3.6 or newer is needed");
        }
        byte[] noEpoch = ByteBuffer.allocate(4).putInt(NO_EPOCH).array();
        new QuorumPacket(QuorumPacket.ACK_EPOCH, lastZxid, noEpoch).write(out);
        return answer.zxid() >>> 32;
    }

    private @Nullable ZooKeeperCopy start(long lastZxid) throws IOException {
        QuorumPacket start = QuorumPacket.read(in);
        if (start.type() == QuorumPacket.DIFF) {
            return lastZxid == 0 ? ZooKeeperCopy.fresh() : null; // everything that was ever written follows
        } else if (start.type() == QuorumPacket.TRUNC) {
            throw new HistoryLostException("the ensemble does not have the change 0x" + Long.toHexString(lastZxid)
                    + ", which it had committed: its servers lost data, or this is another ensemble");
        } else if (start.type() != QuorumPacket.SNAP) {
            throw new IOException("the leader begins with packet " + start.type() + " instead of a snapshot");
        }
        ZooKeeperCopy read = ZooKeeperCopy.read(in, start.zxid());
        byte[] end = QuorumPacket.readBuffer(in);
        if (end == null || !Arrays.equals(end, SNAPSHOT_END.getBytes(StandardCharsets.US_ASCII))) {
            throw new IOException("the snapshot of the leader is not in the format of ZooKeeper 3.6 to 3.9");
        }
        return read;
    }

    /** {@return the leader's snapshot; null if only the changes follow that were missing here} */
    public @Nullable ZooKeeperCopy snapshot() {
        return snapshot;
    }

    /** {@return the server id that the leader knows this member by} */
    int id() {
        return id;
    }

    /** {@return the epoch of the leader} */
    long epoch() {
        return epoch;
    }

    /** {@return the leader's host and its port for other servers} */
    String leader() {
        return leader;
    }

    /**
     * {@return whether all changes have come that the snapshot may have a part of} The leader writes it while its data change, so a copy
     * is the state of one moment only from then on.
     */
    public boolean isUpToDate() {
        return isUpToDate;
    }

    /** Waits for the next packet, and answers it if it needs that. {@return the change that it contains; null if there is none} */
    public byte @Nullable [] next() throws IOException {
        QuorumPacket packet;
        try {
            packet = QuorumPacket.read(in);
        } catch (SocketTimeoutException e) {
            throw new IOException("the leader has been silent for " + socket.getSoTimeout() / 1000 + " seconds", e);
        } catch (EOFException e) {
            throw new IOException("the leader closed the connection", e);
        }
        switch (packet.type()) {
            case QuorumPacket.INFORM -> {
                return Objects.requireNonNull(packet.data());
            }
            case QuorumPacket.INFORM_AND_ACTIVATE -> {
                return behindLeader(packet.data());
            }
            case QuorumPacket.COMMIT, QuorumPacket.COMMIT_AND_ACTIVATE -> {
                return committed(packet.zxid());
            }
            case QuorumPacket.PROPOSAL -> proposals.add(packet);
            case QuorumPacket.PING -> send(new QuorumPacket(QuorumPacket.PING, packet.zxid(), heardSessions.get()));
            case QuorumPacket.SYNC, QuorumPacket.REVALIDATE -> onAnswer.accept(packet);
            case QuorumPacket.NEW_LEADER, QuorumPacket.UP_TO_DATE -> {
                if (packet.type() == QuorumPacket.UP_TO_DATE) {
                    isUpToDate = true;
                    socket.setSoTimeout(SILENCE_AFTERWARDS_MILLIS);
                }
                send(new QuorumPacket(QuorumPacket.ACK, epoch << 32, null));
            }
            default -> throw new IOException("the leader sent the unexpected packet " + packet.type());
        }
        return null;
    }

    /**
     * Serves clients, too.
     *
     * @param heard the sessions that are alive, for each ping
     * @param answers gets the answers to requests that are no changes, between the changes
     */
    void serve(Supplier<byte[]> heard, Consumer<QuorumPacket> answers) {
        heardSessions = heard;
        onAnswer = answers;
    }

    /** Sends a packet. Any thread. */
    void send(QuorumPacket packet) throws IOException {
        writing.lock();
        try {
            packet.write(out);
        } finally {
            writing.unlock();
        }
    }

    /** In a change of the members, the id of the next leader stands before the change. */
    private static byte[] behindLeader(byte @Nullable [] data) {
        byte[] all = Objects.requireNonNull(data);
        return Arrays.copyOfRange(all, Long.BYTES, all.length);
    }

    private byte[] committed(long zxid) throws IOException {
        QuorumPacket proposal = proposals.poll();
        if (proposal == null || proposal.zxid() != zxid) {
            throw new IOException("the leader commits 0x" + Long.toHexString(zxid) + ", which it did not propose next");
        }
        return Objects.requireNonNull(proposal.data());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
