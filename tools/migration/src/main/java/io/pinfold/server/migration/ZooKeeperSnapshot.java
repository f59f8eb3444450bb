package io.pinfold.server.migration;

import io.pinfold.Acl;
import io.pinfold.server.storage.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import java.util.zip.GZIPInputStream;

/** Reads and writes snapshot files of Apache ZooKeeper. Stateless. */
final class ZooKeeperSnapshot {
    private static final int MAGIC = 0x5a4b534e;
    private static final int VERSION = 2;
    /** Stands where ZooKeeper has the number of a database, -1, which it never reads. */
    private static final long BY_PINFOLD = 0x50494e464f4c44L; // "PINFOLD"

    private static final long OPEN_ACL = -1;
    private static final int DIGEST_VERSION = 2;
    private static final int SEAL_BYTES = 13;
    private static final int DIGEST_SECTION_BYTES = 20 + SEAL_BYTES;
    private static final int MOST_END_BYTES = DIGEST_SECTION_BYTES + 8 + SEAL_BYTES;
    /** Of a znode. */
    private static final long BYTES_BESIDE_PATH_AND_DATA = 76;

    private static final String SEAL = "/";

    private ZooKeeperSnapshot() {}

    /**
     * What a snapshot holds.
     *
     * @param tree its znodes and sessions, as of the zxid in its name or a little later
     * @param digestZxid from when on the tree must have the digest; 0 if there is none
     * @param digest of the tree as of that zxid
     * @param isExport whether Pinfold wrote it
     */
    record Read(ZooKeeperTree tree, long digestZxid, long digest, boolean isExport) {}

    /** Gets znodes, parents before their children. */
    interface NodeSink {
        void accept(ZooKeeperNode node) throws IOException;
    }

    /** Hands over the same znodes each time, parents before their children. */
    interface NodeSource {
        void forEach(NodeSink sink) throws IOException;
    }

    // ---- reading ----

    /**
     * {@return what a file holds}
     *
     * @throws IOException if it is damaged, or compressed in a way that is not known here
     */
    static Read read(Path file, long zxid, LongConsumer progress) throws IOException {
        ZooKeeperTree tree = new ZooKeeperTree(zxid);
        return read(file, tree, into(tree, progress));
    }

    /** As {@link #read(Path, long, LongConsumer)}, but keeps no znode: the tree of the result has only sessions. */
    static Read scan(Path file, NodeSink sink) throws IOException {
        return read(file, new ZooKeeperTree(0), sink);
    }

    private static Read read(Path file, ZooKeeperTree tree, NodeSink sink) throws IOException {
        try (InputStream raw = new BufferedInputStream(open(file), 1 << 16)) {
            CheckedInputStream checked = new CheckedInputStream(raw, new Adler32());
            DataInputStream in = new DataInputStream(checked);
            if (in.readInt() != MAGIC || in.readInt() != VERSION) {
                throw new IOException("it is not a snapshot of a supported version");
            }
            boolean isExport = in.readLong() == BY_PINFOLD;
            readTree(in, tree.sessions, sink);
            checkSeal(in, checked);
            return readEnd(raw, in, checked, new Read(tree, 0, 0, isExport));
        } catch (IOException e) {
            String why = e instanceof EOFException ? "it is truncated" : e.getMessage();
            throw new IOException("The snapshot " + file + " cannot be read: " + why, e);
        }
    }

    /** {@return the sessions and znodes that follow; a leader sends them in the same form as the files have them} */
    static ZooKeeperTree readTree(DataInputStream in, long zxid, LongConsumer progress) throws IOException {
        ZooKeeperTree tree = new ZooKeeperTree(zxid);
        readTree(in, tree.sessions, into(tree, progress));
        return tree;
    }

    private static void readTree(DataInputStream in, Map<Long, Integer> sessions, NodeSink sink) throws IOException {
        for (int count = in.readInt(); count > 0; count--) {
            long session = in.readLong();
            sessions.put(session, in.readInt());
        }
        readNodes(in, readAcls(in), sink);
    }

    private static NodeSink into(ZooKeeperTree tree, LongConsumer progress) {
        return node -> {
            tree.add(node);
            progress.accept(bytes(node));
        };
    }

    private static InputStream open(Path file) throws IOException {
        String name = file.getFileName().toString();
        if (name.endsWith(".snappy")) {
            throw new IOException("it is compressed with snappy; let the server write one without compression");
        }
        InputStream stream = new BufferedInputStream(Files.newInputStream(file));
        try {
            stream.mark(2);
            boolean isCompressed = (stream.read() | stream.read() << 8) == GZIPInputStream.GZIP_MAGIC;
            stream.reset();
            return isCompressed ? new GZIPInputStream(stream) : stream;
        } catch (IOException e) {
            stream.close();
            throw e;
        }
    }

    private static Map<Long, List<Acl>> readAcls(DataInputStream in) throws IOException {
        Map<Long, List<Acl>> acls = new HashMap<>();
        acls.put(OPEN_ACL, Acl.OPEN);
        for (int count = in.readInt(); count > 0; count--) {
            long id = in.readLong();
            List<Acl> acl = new ArrayList<>();
            for (int entries = in.readInt(); entries > 0; entries--) {
                int permissions = in.readInt();
                acl.add(new Acl(permissions, readText(in), readText(in)));
            }
            acls.put(id, acl);
        }
        return acls;
    }

    private static void readNodes(DataInputStream in, Map<Long, List<Acl>> acls, NodeSink sink) throws IOException {
        for (String path = readText(in); !path.equals(SEAL); path = readText(in)) {
            byte[] data = ZooKeeperTxn.readBuffer(in, "it has a field of an impossible length");
            long aclId = in.readLong();
            // a list that was first used while the snapshot was written is in the log only
            List<Acl> acl = acls.getOrDefault(aclId, ZooKeeperNode.UNKNOWN_ACL);
            ZooKeeperNode node = new ZooKeeperNode(path, data, acl);
            node.czxid = in.readLong();
            node.mzxid = in.readLong();
            node.ctime = in.readLong();
            node.mtime = in.readLong();
            node.version = in.readInt();
            node.cversion = in.readInt();
            node.aversion = in.readInt();
            node.owner = in.readLong();
            node.pzxid = in.readLong();
            sink.accept(node);
        }
    }

    /** Settings of ZooKeeper, and its version, decide which sections follow: a digest, the last zxid, both or none. */
    private static Read readEnd(InputStream raw, DataInputStream in, CheckedInputStream checked, Read start)
            throws IOException {
        raw.mark(MOST_END_BYTES);
        int left = raw.readNBytes(MOST_END_BYTES).length;
        raw.reset();
        Read read = start;
        if (left >= DIGEST_SECTION_BYTES) {
            long zxid = in.readLong();
            int version = in.readInt();
            long digest = in.readLong();
            checkSeal(in, checked);
            if (version == DIGEST_VERSION) {
                read = new Read(start.tree, zxid, digest, start.isExport);
            }
            left -= DIGEST_SECTION_BYTES;
        }
        if (left > 0) {
            in.readLong();
            checkSeal(in, checked);
        }
        return read;
    }

    private static void checkSeal(DataInputStream in, CheckedInputStream checked) throws IOException {
        long sum = checked.getChecksum().getValue();
        if (in.readLong() != sum) {
            throw new IOException("its checksum is wrong");
        }
        if (!readText(in).equals(SEAL)) {
            throw new IOException("its end is damaged");
        }
    }

    private static String readText(DataInputStream in) throws IOException {
        byte[] bytes = ZooKeeperTxn.readBuffer(in, "it has a field of an impossible length");
        return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
    }

    // ---- writing ----

    /** Writes a file that the releases 3.5 to 3.9 load, with their digest; it is durable when this returns. */
    static void write(ZooKeeperTree tree, Path file, LongConsumer progress) throws IOException {
        write(tree.lastZxid(), tree.sessions, tree::forEach, file, progress);
    }

    /** As {@link #write(ZooKeeperTree, Path, LongConsumer)}, for znodes that are not in memory; reads them twice. */
    static void write(long zxid, Map<Long, Integer> sessions, NodeSource nodes, Path file, LongConsumer progress)
            throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), PrivateFiles.rights(file))) {
            CheckedOutputStream checked = new CheckedOutputStream(
                    new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16), new Adler32());
            DataOutputStream out = new DataOutputStream(checked);
            out.writeInt(MAGIC);
            out.writeInt(VERSION);
            out.writeLong(BY_PINFOLD);
            long digest = writeTree(sessions, nodes, out, progress);
            seal(out, checked);
            out.writeLong(zxid);
            out.writeInt(DIGEST_VERSION);
            out.writeLong(digest);
            seal(out, checked);
            out.writeLong(zxid);
            seal(out, checked);
            out.flush();
            channel.force(true);
        }
    }

    /** Writes sessions and znodes; a leader sends them in the same form as the files have them. {@return the digest of the znodes} */
    static long writeTree(Map<Long, Integer> sessions, NodeSource nodes, DataOutputStream out, LongConsumer progress)
            throws IOException {
        out.writeInt(sessions.size());
        for (Map.Entry<Long, Integer> session : sessions.entrySet()) {
            out.writeLong(session.getKey());
            out.writeInt(session.getValue());
        }
        Map<List<Acl>, Long> acls = writeAcls(nodes, out);
        long[] digest = {0};
        nodes.forEach(node -> {
            writeNode(node, acls, out);
            digest[0] += node.digest();
            progress.accept(bytes(node));
        });
        writeText(SEAL, out);
        return digest[0];
    }

    private static Map<List<Acl>, Long> writeAcls(NodeSource nodes, DataOutputStream out) throws IOException {
        Map<List<Acl>, Long> acls = new LinkedHashMap<>();
        nodes.forEach(node -> {
            if (!node.acl.equals(Acl.OPEN)) {
                acls.putIfAbsent(node.acl, acls.size() + 1L);
            }
        });
        out.writeInt(acls.size());
        for (Map.Entry<List<Acl>, Long> entry : acls.entrySet()) {
            out.writeLong(entry.getValue());
            out.writeInt(entry.getKey().size());
            for (Acl acl : entry.getKey()) {
                out.writeInt(acl.permissions());
                writeText(acl.scheme(), out);
                writeText(acl.id(), out);
            }
        }
        return acls;
    }

    /** {@return about how many bytes a tree takes: all znodes, without their lists} */
    static long bytes(ZooKeeperTree tree) {
        return tree.nodes.values().stream().mapToLong(ZooKeeperSnapshot::bytes).sum();
    }

    private static long bytes(ZooKeeperNode node) {
        return BYTES_BESIDE_PATH_AND_DATA + node.path.length() + (node.data == null ? 0 : node.data.length);
    }

    private static void writeNode(ZooKeeperNode node, Map<List<Acl>, Long> acls, DataOutputStream out)
            throws IOException {
        writeText(node.path, out);
        byte[] data = node.data;
        out.writeInt(data == null ? -1 : data.length);
        if (data != null) {
            out.write(data);
        }
        out.writeLong(acls.getOrDefault(node.acl, OPEN_ACL));
        out.writeLong(node.czxid);
        out.writeLong(node.mzxid);
        out.writeLong(node.ctime);
        out.writeLong(node.mtime);
        out.writeInt(node.version);
        out.writeInt(node.cversion);
        out.writeInt(node.aversion);
        out.writeLong(node.owner);
        out.writeLong(node.pzxid);
    }

    private static void seal(DataOutputStream out, CheckedOutputStream checked) throws IOException {
        out.writeLong(checked.getChecksum().getValue());
        writeText(SEAL, out);
    }

    private static void writeText(String text, DataOutputStream out) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
