package io.pinfold.server.migration;

import io.pinfold.Acl;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyFieldCodec;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One record in a log of Apache ZooKeeper, which is also how its leader sends a change. Immutable.
 *
 * @param txn what it does: an empty {@link Txn.Multi} for a request that was refused. The oldest records lack the number of
 *     children, which is −1 then, and the ephemeral znodes that end with a session
 * @param digest of the tree behind it; null if the record has none
 * @param errors why the request was refused: one number, or one for each operation of a multi; empty if it was not
 */
public record ZooKeeperTxn(Txn txn, @Nullable Long digest, List<Integer> errors) {
    private static final int DIGEST_VERSION = 2;
    private static final int DIGEST_BYTES = 12;
    private static final int UNKNOWN_COUNT = -1;
    private static final Txn.Body NOTHING = new Txn.Multi(List.of());

    /**
     * Reads a record.
     *
     * @throws MalformedFrameException if it has another form than that of ZooKeeper 3.4 to 3.9
     */
    public static ZooKeeperTxn read(JuteReader in) throws MalformedFrameException {
        long session = in.readLong();
        int cxid = in.readInt();
        long zxid = in.readLong();
        long timeMillis = in.readLong();
        int type = in.readInt();
        List<Integer> errors = new ArrayList<>();
        Txn.Body body = body(type, in, errors);
        Txn txn = new Txn(zxid, timeMillis, session, cxid, body);
        if (in.remaining() < DIGEST_BYTES) {
            return new ZooKeeperTxn(txn, null, errors);
        }
        int version = in.readInt();
        long digest = in.readLong();
        return new ZooKeeperTxn(txn, version == DIGEST_VERSION ? digest : null, errors);
    }

    /** {@return whether a client changed a znode} The server itself ends sessions, and deletes containers without a session. */
    boolean isChangeOfClient() {
        Txn.Body body = txn.body();
        boolean isEmpty = body instanceof Txn.Multi multi && multi.ops().isEmpty();
        return txn.sessionId() != 0
                && !isEmpty
                && !(body instanceof Txn.CreateSession)
                && !(body instanceof Txn.CloseSession);
    }

    private static Txn.Body body(int type, JuteReader in, List<Integer> errors) throws MalformedFrameException {
        OpCode op = Objects.requireNonNullElse(OpCode.of(type), OpCode.NOTIFICATION); // which is no transaction either
        return switch (op) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> create(op, in);
            case DELETE, DELETE_CONTAINER -> new Txn.Delete(in.readText());
            case SET_DATA, RECONFIG -> new Txn.SetData(in.readText(), in.readBuffer(), in.readInt());
            case SET_ACL -> new Txn.SetAcl(in.readText(), ReplyFieldCodec.readAcls(in), in.readInt());
            case CHECK -> {
                Txn.Body check = new Txn.Check(in.readText());
                in.readInt();
                yield check;
            }
            case MULTI -> multi(in, errors);
            case CREATE_SESSION -> new Txn.CreateSession(in.readInt());
            case CLOSE_SESSION -> new Txn.CloseSession(closedPaths(in));
            case ERROR -> {
                errors.add(in.readInt());
                yield NOTHING;
            }
            default -> throw new MalformedFrameException("a transaction of the unknown type " + type);
        };
    }

    /** The oldest records of the kind lack the number of children ever created. */
    private static Txn.Body create(OpCode op, JuteReader in) throws MalformedFrameException {
        String path = in.readText();
        byte[] data = in.readBuffer();
        List<Acl> acl = ReplyFieldCodec.readAcls(in);
        if (op == OpCode.CREATE_CONTAINER) {
            return new Txn.Create(path, data, acl, NodeKind.CONTAINER, created(in));
        } else if (op == OpCode.CREATE_TTL) {
            return new Txn.Create(path, data, acl, NodeKind.TTL, created(in), in.readLong());
        }
        NodeKind kind = in.readBool() ? NodeKind.EPHEMERAL : NodeKind.PERSISTENT;
        boolean counted = in.remaining() >= 4 && (op == OpCode.CREATE2 || in.remaining() != DIGEST_BYTES);
        return new Txn.Create(path, data, acl, kind, counted ? created(in) : UNKNOWN_COUNT);
    }

    /** The number wraps around in ZooKeeper, but not here. */
    private static long created(JuteReader in) throws MalformedFrameException {
        int count = in.readInt();
        return count == UNKNOWN_COUNT ? UNKNOWN_COUNT : Integer.toUnsignedLong(count);
    }

    /** A failed transaction is in the log, too, with an error among its parts; nothing of it counts. */
    private static Txn.Body multi(JuteReader in, List<Integer> errors) throws MalformedFrameException {
        List<Txn.Body> ops = new ArrayList<>();
        List<Integer> results = new ArrayList<>();
        for (int count = in.readCount(8); count > 0; count--) {
            int type = in.readInt();
            int before = errors.size();
            ops.add(body(type, new JuteReader(in.readBytes()), errors));
            results.add(errors.size() == before ? 0 : errors.get(before));
        }
        if (errors.isEmpty()) {
            return new Txn.Multi(ops);
        }
        errors.clear();
        errors.addAll(results);
        return NOTHING;
    }

    /**
     * {@return the ephemeral znodes that end with a session} Servers before 3.6, and those with {@code closeSessionTxn.enabled=false},
     * name none, and may write a digest at once.
     */
    private static List<String> closedPaths(JuteReader in) throws MalformedFrameException {
        List<String> paths = new ArrayList<>();
        if (in.remaining() == 0) {
            return paths;
        }
        boolean maybeDigest = in.remaining() == DIGEST_BYTES;
        int count = in.readCount(4);
        if (maybeDigest && count == DIGEST_VERSION) {
            return paths; // two paths would be longer; the rest of the digest is not compared
        }
        for (int i = 0; i < count; i++) {
            paths.add(in.readText());
        }
        return paths;
    }

    // ---- writing ----

    /** Writes the record as ZooKeeper 3.6 and newer do. */
    void write(JuteWriter out) {
        out.writeLong(txn.sessionId());
        out.writeInt(txn.cxid());
        out.writeLong(txn.zxid());
        out.writeLong(txn.timeMillis());
        if (errors.isEmpty()) {
            out.writeInt(type(txn.body()).number());
            write(txn.body(), out);
        } else {
            out.writeInt(OpCode.ERROR.number());
            out.writeInt(errors.get(0));
        }
        if (digest != null) {
            out.writeInt(DIGEST_VERSION);
            out.writeLong(digest);
        }
    }

    private static OpCode type(Txn.Body body) {
        return switch (body) {
            case Txn.Create create ->
                switch (create.kind()) {
                    case PERSISTENT, EPHEMERAL -> OpCode.CREATE2;
                    case CONTAINER -> OpCode.CREATE_CONTAINER;
                    case TTL -> OpCode.CREATE_TTL;
                };
            case Txn.Delete _ -> OpCode.DELETE;
            case Txn.SetData _ -> OpCode.SET_DATA;
            case Txn.SetAcl _ -> OpCode.SET_ACL;
            case Txn.Check _ -> OpCode.CHECK;
            case Txn.Multi _ -> OpCode.MULTI;
            case Txn.CreateSession _ -> OpCode.CREATE_SESSION;
            case Txn.CloseSession _ -> OpCode.CLOSE_SESSION;
        };
    }

    private static void write(Txn.Body body, JuteWriter out) {
        switch (body) {
            case Txn.Create create -> writeCreate(create, out);
            case Txn.Delete delete -> out.writeString(delete.path());
            case Txn.SetData set -> {
                out.writeString(set.path());
                out.writeBuffer(set.data());
                out.writeInt(set.version());
            }
            case Txn.SetAcl set -> {
                out.writeString(set.path());
                ReplyFieldCodec.writeAcls(out, set.acl());
                out.writeInt(set.aversion());
            }
            case Txn.Check check -> {
                out.writeString(check.path());
                out.writeInt(-1); // the version was right, and nobody compares it again
            }
            case Txn.Multi multi -> {
                out.writeInt(multi.ops().size());
                for (Txn.Body op : multi.ops()) {
                    out.writeInt(type(op).number());
                    int mark = out.beginFrame();
                    write(op, out);
                    out.endFrame(mark);
                }
            }
            case Txn.CreateSession create -> out.writeInt(create.timeoutMillis());
            case Txn.CloseSession close -> ReplyFieldCodec.writeStrings(out, close.ephemerals());
        }
    }

    private static void writeCreate(Txn.Create create, JuteWriter out) {
        out.writeString(create.path());
        out.writeBuffer(create.data());
        ReplyFieldCodec.writeAcls(out, create.acl());
        if (create.kind() == NodeKind.PERSISTENT || create.kind() == NodeKind.EPHEMERAL) {
            out.writeBool(create.kind() == NodeKind.EPHEMERAL);
        }
        out.writeInt((int) create.parentCreated());
        if (create.kind() == NodeKind.TTL) {
            out.writeLong(create.ttlMillis());
        }
    }

    /**
     * Reads a field of up to 1 GiB from ZooKeeper's packets or snapshots. Its memory grows only as the bytes arrive.
     *
     * @param ifMalformed the message for an invalid length
     * @return the bytes; null for a length of −1
     */
    public static byte @Nullable [] readBuffer(DataInputStream in, String ifMalformed) throws IOException {
        int length = in.readInt();
        if (length < -1 || length > 1 << 30) {
            throw new IOException(ifMalformed);
        }
        byte[] buffer = length == -1 ? null : in.readNBytes(length);
        if (buffer != null && buffer.length < length) {
            throw new EOFException("the input ends within a field");
        }
        return buffer;
    }
}
