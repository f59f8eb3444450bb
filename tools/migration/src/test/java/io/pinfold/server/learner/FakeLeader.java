package io.pinfold.server.learner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.Acl;
import io.pinfold.server.migration.TreeDigest;
import io.pinfold.server.migration.ZooKeeperCopy;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leader of a ZooKeeper ensemble, as an observer sees it. Its changes create znodes. Confined to the thread of the test. */
final class FakeLeader implements AutoCloseable {
    private static final int CREATE = 1;
    private static final int DIGEST_VERSION = 2;
    private static final int MILLIS = 30_000;

    /**
     * What an observer says when it joins.
     *
     * @param epoch that it reports
     * @param votedEpoch that it would vote for
     * @param lastZxid from which on it needs changes
     */
    record Joined(long epoch, int votedEpoch, long lastZxid) {}

    private final ServerSocket listening = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final ServerSocket clients = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private volatile long lastZxid;
    private final ZooKeeperCopy data = ZooKeeperCopy.fresh();
    private final List<byte[]> history = new ArrayList<>();
    private @Nullable Socket observer;
    private @Nullable DataOutputStream out;

    FakeLeader() throws IOException {
        listening.setSoTimeout(MILLIS);
        Thread answering = new Thread(this::answer);
        answering.setDaemon(true);
        answering.start();
    }

    /** Tells operators, and whoever else asks on the port for clients, the last change. */
    private void answer() {
        while (true) {
            try (Socket socket = clients.accept()) {
                socket.getInputStream().readNBytes(4);
                socket.getOutputStream().write(("Zxid: 0x" + Long.toHexString(lastZxid) + "\n").getBytes(UTF_8));
            } catch (IOException e) {
                return;
            }
        }
    }

    /** {@return its port for other servers} */
    int port() {
        return listening.getLocalPort();
    }

    /** {@return the line of its server in a configuration file} */
    String configuration() {
        return "server.1=127.0.0.1:" + listening.getLocalPort() + ":1;" + clients.getLocalPort() + "\n";
    }

    /** Waits for an observer, and sends what it lacks. */
    Joined accept() throws IOException {
        disconnect();
        Socket socket = listening.accept();
        socket.setSoTimeout(MILLIS);
        observer = socket;
        DataInputStream in = new DataInputStream(socket.getInputStream());
        DataOutputStream to = new DataOutputStream(socket.getOutputStream());
        out = to;
        long epoch = QuorumPacket.read(in).zxid();
        new QuorumPacket(QuorumPacket.LEADER_INFO, 1L << 32, new byte[4]).write(to);
        QuorumPacket ack = QuorumPacket.read(in);
        new QuorumPacket(QuorumPacket.DIFF, data.zxid(), null).write(to);
        for (byte[] change : history) {
            long zxid = ZooKeeperCopy.zxidOf(change);
            if (zxid > ack.zxid()) {
                new QuorumPacket(QuorumPacket.PROPOSAL, zxid, change).write(to);
                new QuorumPacket(QuorumPacket.COMMIT, zxid, null).write(to);
            }
        }
        new QuorumPacket(QuorumPacket.NEW_LEADER, 1L << 32, null).write(to);
        QuorumPacket.read(in);
        new QuorumPacket(QuorumPacket.UP_TO_DATE, 0, null).write(to);
        QuorumPacket.read(in);
        return new Joined(epoch, ByteBuffer.wrap(ack.data()).getInt(), ack.zxid());
    }

    /** Commits a change, and sends it to the observer. */
    void create(String path) throws IOException {
        create(path, 0);
    }

    /** Commits a change, and sends it with a digest that is wrong by a number. */
    void create(String path, long error) throws IOException {
        long zxid = 1L << 32 | history.size() + 1;
        data.apply(record(zxid, path, 0));
        long digest = TreeDigest.of(data.toDataTree(new byte[0]));
        history.add(record(zxid, path, digest));
        lastZxid = zxid;
        DataOutputStream to = out;
        if (to != null) {
            new QuorumPacket(QuorumPacket.INFORM, zxid, record(zxid, path, digest + error)).write(to);
        }
    }

    private static byte[] record(long zxid, String path, long digest) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream record = new DataOutputStream(bytes);
        record.writeLong(0);
        record.writeInt(0);
        record.writeLong(zxid);
        record.writeLong(1_000);
        record.writeInt(CREATE);
        writeText(path, record);
        record.writeInt(0);
        record.writeInt(1);
        record.writeInt(Acl.OPEN.get(0).permissions());
        writeText("world", record);
        writeText("anyone", record);
        record.writeBoolean(false);
        record.writeInt((int) zxid);
        record.writeInt(DIGEST_VERSION);
        record.writeLong(digest);
        return bytes.toByteArray();
    }

    private static void writeText(String text, DataOutputStream out) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    void disconnect() throws IOException {
        Socket former = observer;
        if (former != null) {
            former.close();
        }
        out = null;
    }

    @Override
    public void close() throws IOException {
        disconnect();
        listening.close();
        clients.close();
    }
}
