package io.pinfold.move.observers;

import io.pinfold.ErrorCode;
import io.pinfold.server.learner.QuorumPacket;
import io.pinfold.wire.OpCode;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends all changes to one observer, as its leader. One thread writes, another one reads the answers; any thread may ask what the
 * observer has. Refuses writes of the observer's clients.
 */
final class ObserverFeed {
    /**
     * What a client of the observer waits for.
     *
     * @param after the change that the observer must have before
     * @param isSync whether it is a {@code sync}, and not a write
     * @param cxid the number of the request in its session
     */
    private record Waiting(long after, boolean isSync, long session, int cxid) {}

    private static final int PROTOCOL = 0x10000;
    private static final String SNAPSHOT_END = "BenWasHere";
    private static final String NEW_EPOCH = "the Pinfold servers have elected a leader, so it joins again";
    private static final String STORING = "it stores all changes, and joins again";
    private static final long PING_MILLIS = 500;
    private static final long COUNTER = 0xffff_ffffL;
    /** The type of a transaction that was refused. */
    private static final int ERROR = -1;

    private static final int REFUSAL_BYTES = 36;

    private final ServerReader server;
    private final RecentChanges changes;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final long id;
    private final long epoch;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private volatile long confirmedZxid = -1;
    private volatile long storedZxid = -1;
    private volatile boolean isStoring;

    /** Greets an observer. */
    ObserverFeed(ServerReader server, DataInputStream in, DataOutputStream out) throws IOException {
        this.server = server;
        this.changes = server.changes();
        this.in = in;
        this.out = out;
        this.epoch = changes.lastZxid() >>> 32;
        byte[] self = expect(QuorumPacket.OBSERVER_INFO).data();
        if (self == null || self.length < Long.BYTES) {
            throw new IOException("it does not send its server ID; ZooKeeper 3.6 or newer is needed");
        }
        this.id = ByteBuffer.wrap(self).getLong();
    }

    private QuorumPacket expect(int type) throws IOException {
        QuorumPacket packet = QuorumPacket.read(in);
        if (packet.type() != type) {
            throw new IOException("it sent packet " + packet.type() + " instead of " + type
                    + "; check that its configuration makes it an observer");
        }
        return packet;
    }

    /** {@return the number of the observer} */
    long id() {
        return id;
    }

    /** {@return the last change that the observer has; -1 if that is not known} */
    long confirmedZxid() {
        return confirmedZxid;
    }

    /** {@return the last change that the observer had on its disk when it joined; -1 if that is not known} */
    long storedZxid() {
        return storedZxid;
    }

    /** Disconnects an observer, which confirms changes before they are on its disk, but stores them before it joins again. */
    void store() {
        isStoring = true;
    }

    /**
     * Brings the observer to the present state.
     *
     * @param news is told what happens, as text for an operator
     */
    long start(Consumer<String> news) throws IOException, InterruptedException {
        send(
                QuorumPacket.LEADER_INFO,
                epoch << 32,
                ByteBuffer.allocate(4).putInt(PROTOCOL).array());
        long zxid = expect(QuorumPacket.ACK_EPOCH).zxid();
        if (zxid > changes.lastZxid()) {
            throw new IOException("it has the change 0x" + Long.toHexString(zxid)
                    + ", which this server does not have (yet); if this persists, delete the data of the observer");
        }
        if (changes.reachBackTo(zxid)) {
            send(QuorumPacket.DIFF, zxid, null);
        } else {
            news.accept("gets a snapshot");
            zxid = sendSnapshot();
        }
        if (zxid >>> 32 > epoch) {
            throw new IOException(NEW_EPOCH);
        }
        send(QuorumPacket.NEW_LEADER, epoch << 32, null);
        expect(QuorumPacket.ACK);
        storedZxid = behindEmptyEpochs(zxid);
        send(QuorumPacket.UP_TO_DATE, zxid, null);
        return zxid;
    }

    /** {@return the last change before the next one that is sent} The beginning of an epoch is not. */
    private long behindEmptyEpochs(long zxid) throws IOException, InterruptedException {
        Map.Entry<Long, byte[]> next = changes.after(zxid, 0);
        return next == null || isSent(next.getKey()) ? zxid : behindEmptyEpochs(next.getKey());
    }

    private static boolean isSent(long zxid) {
        return (zxid & COUNTER) != 0;
    }

    /** A slow observer must not delay the others, so the data go to a file first. */
    private long sendSnapshot() throws IOException {
        Path directory = Path.of(System.getProperty("java.io.tmpdir"));
        try (FileChannel file = namelessFile(directory)) {
            long zxid;
            try {
                DataOutputStream snapshot =
                        new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
                zxid = server.writeSnapshot(snapshot);
                snapshot.writeInt(SNAPSHOT_END.length());
                snapshot.write(SNAPSHOT_END.getBytes(StandardCharsets.US_ASCII));
                snapshot.flush();
            } catch (IOException e) {
                throw new IOException(
                        "there is no snapshot, because it cannot be written to " + directory + ": " + e.getMessage(),
                        e);
            }
            send(QuorumPacket.SNAP, zxid, null);
            Channels.newInputStream(file.position(0)).transferTo(out);
            return zxid;
        }
    }

    /** {@return a file without a name, so that nothing is left of it however the process ends} */
    static FileChannel namelessFile(Path directory) throws IOException {
        return FileChannel.open(
                Files.createTempFile(directory, "pinfold-snapshot", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Sends each change after another one, until the connection ends. */
    void sendChanges(long after) throws IOException, InterruptedException {
        long zxid = after;
        long sent = after;
        long pinged = -1;
        while (true) {
            if (isStoring) {
                throw new IOException(STORING);
            }
            answerClients(zxid, sent);
            Map.Entry<Long, byte[]> change = changes.after(zxid, pinged == zxid ? PING_MILLIS : 0);
            if (change == null) {
                send(QuorumPacket.PING, zxid, null);
                pinged = zxid;
                continue;
            }
            zxid = change.getKey();
            if (zxid >>> 32 > epoch) { // an observer may also lack the end of earlier ones
                throw new IOException(NEW_EPOCH);
            } else if (isSent(zxid)) {
                send(QuorumPacket.INFORM, zxid, change.getValue());
                sent = zxid;
            }
        }
    }

    /** A refusal comes as a change that changes nothing. It must have a zxid, and may share it with the change before. */
    private void answerClients(long zxid, long sent) throws IOException {
        Waiting next = waiting.peek();
        while (next != null && next.after <= zxid) {
            if (next.isSync) {
                send(QuorumPacket.SYNC, zxid, null);
            } else {
                send(QuorumPacket.INFORM, sent, refusal(next, sent));
            }
            waiting.remove();
            next = waiting.peek();
        }
    }

    private static byte[] refusal(Waiting write, long zxid) {
        return ByteBuffer.allocate(REFUSAL_BYTES)
                .putLong(write.session)
                .putInt(write.cxid)
                .putLong(zxid)
                .putLong(System.currentTimeMillis())
                .putInt(ERROR)
                .putInt(ErrorCode.NOT_READ_ONLY.number())
                .array();
    }

    private void send(int type, long zxid, byte @Nullable [] data) throws IOException {
        new QuorumPacket(type, zxid, data).write(out);
    }

    /**
     * Reads the answers, until the connection ends.
     *
     * @param news is told what happens, as text for an operator
     */
    void readAnswers(Consumer<String> news) throws IOException {
        while (true) {
            QuorumPacket packet = QuorumPacket.read(in);
            if (packet.type() == QuorumPacket.PING) { // the observer answers in order
                confirmedZxid = packet.zxid();
            } else if (packet.type() == QuorumPacket.REQUEST && packet.data() != null) {
                onRequest(ByteBuffer.wrap(packet.data()), news);
            }
        }
    }

    private void onRequest(ByteBuffer request, Consumer<String> news) {
        long session = request.getLong();
        int cxid = request.getInt();
        int type = request.getInt();
        if (type == OpCode.CREATE_SESSION.number()) {
            news.accept("cannot open a session for a client: its configuration needs localSessionsEnabled=true");
        } else {
            boolean isSync = type == OpCode.SYNC.number();
            waiting.add(new Waiting(isSync ? server.committedZxid() : 0, isSync, session, cxid));
        }
    }
}
