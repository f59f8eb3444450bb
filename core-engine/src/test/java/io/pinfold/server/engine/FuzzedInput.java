package io.pinfold.server.engine;

import io.pinfold.Acl;
import io.pinfold.server.consensus.Message;
import io.pinfold.server.consensus.MessageCodec;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.wire.ConnectRequest;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes up what clients, peers and operators may send: sound frames of every type, most of them with a few bytes, lengths or counts
 * changed. The same for the same seed. Confined to one thread.
 */
public final class FuzzedInput {
    private static final OpCode[] REQUESTS =
            Arrays.stream(OpCode.values()).filter(OpCode::isRequest).toArray(OpCode[]::new);
    private static final String[] PLACES = {
        "/",
        "/a",
        "/a/b",
        "/a/b/c",
        "/Aa",
        "/BB",
        "/a/seq-",
        "/zookeeper",
        "/zookeeper/config",
        "/zookeeper/quota/a",
        "/zookeeper/quota/a/zookeeper_limits",
        "/zookeeper/quota/a/zookeeper_stats",
        "",
        "no path",
        "/a//b"
    };
    private static final String[] COMMANDS = {
        "/commands",
        "/commands/wchp",
        "/commands/stat",
        "/commands/dump",
        "/metrics",
        "/livez",
        "/readyz",
        "/commands/cons?a=b"
    };

    private final Random random;
    private final int longest;
    /** What the frame that is being made may still take. */
    private int room;

    /**
     * Makes a source.
     *
     * @param longest about how long a frame may be
     */
    public FuzzedInput(long seed, int longest) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.longest = longest;
    }

    /** {@return a number below a limit} */
    public int below(int limit) {
        return random.nextInt(limit);
    }

    // ---- clients ----

    /** {@return the body of a client's first frame} */
    public byte[] handshake() {
        room = longest;
        JuteWriter out = new JuteWriter();
        new ConnectRequest(
                        0,
                        one(0L, 1L, Long.MAX_VALUE),
                        below(50_000),
                        one(0L, random.nextLong()),
                        new byte[16],
                        false,
                        true)
                .write(out);
        return damaged(out.toByteArray(), 0);
    }

    /** {@return the body of a request} */
    public byte[] request() {
        OpCode op = REQUESTS[below(REQUESTS.length)];
        if (op == OpCode.CLOSE_SESSION && below(10) != 0) {
            op = OpCode.PING;
        }
        room = longest;
        JuteWriter out = new JuteWriter();
        out.writeInt(op == OpCode.PING ? -2 : below(1000));
        out.writeInt(op.number());
        request(op).write(out);
        return damaged(out.toByteArray(), 8);
    }

    private Request request(OpCode op) {
        return switch (op) {
            case GET_DATA -> new Request.GetData(path(), random.nextBoolean());
            case EXISTS -> new Request.Exists(path(), random.nextBoolean());
            case SET_DATA -> new Request.SetData(path(), data(), version());
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL ->
                new Request.Create(op, path(), data(), acl(), below(9) - 1, one(-1L, 0L, 1000L, Long.MAX_VALUE));
            case DELETE -> new Request.Delete(path(), version());
            case GET_CHILDREN -> new Request.GetChildren(path(), random.nextBoolean());
            case GET_CHILDREN2 -> new Request.GetChildren2(path(), random.nextBoolean());
            case CHECK -> new Request.Check(path(), version());
            case MULTI ->
                new Request.Multi(several(() -> request(one(
                        OpCode.CREATE, OpCode.CREATE2, OpCode.DELETE, OpCode.SET_DATA, OpCode.CHECK, OpCode.CHECK))));
            case MULTI_READ -> new Request.MultiRead(several(() -> request(one(OpCode.GET_DATA, OpCode.GET_CHILDREN))));
            case SYNC -> new Request.Sync(path());
            case GET_ACL -> new Request.GetAcl(path());
            case SET_ACL -> new Request.SetAcl(path(), acl(), version());
            case ADD_WATCH -> new Request.AddWatch(path(), below(4));
            case CHECK_WATCHES -> new Request.CheckWatches(path(), below(7));
            case REMOVE_WATCHES -> new Request.RemoveWatches(path(), below(7));
            case SET_WATCHES -> new Request.SetWatches(version(), paths(), paths(), paths());
            case SET_WATCHES2 ->
                new Request.SetWatches(OpCode.SET_WATCHES2, version(), paths(), paths(), paths(), paths(), paths());
            case AUTH ->
                new Request.Auth(
                        0, one("digest", "ip", "digest", "x"), text("user:").getBytes(StandardCharsets.UTF_8));
            case SASL -> new Request.Sasl(data());
            case GET_EPHEMERALS -> new Request.GetEphemerals(path());
            case GET_ALL_CHILDREN_NUMBER -> new Request.GetAllChildrenNumber(path());
            case RECONFIG -> new Request.Reconfig(text("server.1="), text("1"), null, version());
            case WHO_AM_I -> Request.WhoAmI.INSTANCE;
            case CLOSE_SESSION -> Request.CloseSession.INSTANCE;
            default -> Request.Ping.INSTANCE;
        };
    }

    /** Long parts are rare, and all of a frame together not much longer than allowed. */
    private int length() {
        int length = below(20) == 0 ? below(1 + Math.max(0, room)) : below(30);
        room -= length;
        return length;
    }

    private String path() {
        return switch (below(20)) {
            case 0 -> "/a".repeat(1 + length() / 2);
            case 1 -> text("/a/");
            default -> one(PLACES);
        };
    }

    private List<String> paths() {
        return several(this::path);
    }

    private String text(String begin) {
        return begin + one("x", "Aa", "\u00e9", "\ud83d\ude00", ":", ",").repeat(length() / 4);
    }

    private byte[] data() {
        byte[] data = new byte[length()];
        random.nextBytes(data);
        return below(10) == 0 ? "count=3,bytes=-1=;byteHardLimit=9".getBytes(StandardCharsets.UTF_8) : data;
    }

    private int version() {
        return one(-1, -1, 0, 1, Integer.MIN_VALUE);
    }

    private List<Acl> acl() {
        return below(4) != 0
                ? Acl.OPEN
                : several(() -> new Acl(
                        below(32),
                        one("world", "ip", "digest", "auth", "sasl"),
                        one("anyone", "127.0.0.1", "10.0.0.0/8", "::1/64", "bob:hash", "")));
    }

    private <T> List<T> several(Supplier<T> what) {
        int most = below(20) == 0 && room > 0 ? room / 50 : 5;
        room -= most * 20;
        return Stream.generate(what).limit(below(1 + most)).toList();
    }

    // ---- peers ----

    /**
     * {@return the body of what a peer says}
     *
     * @param epoch one that the receiver may believe
     */
    public byte[] peerFrame(long epoch) {
        room = longest;
        JuteWriter out = new JuteWriter();
        int kind = below(14);
        long zxid = one(0L, epoch << 32, epoch << 32 | below(100), random.nextLong(), -1L);
        if (kind < 9) {
            MessageCodec.write(out, message(kind, epoch + one(0L, 0L, 1L, -1L, random.nextLong()), zxid));
        } else {
            out.writeByte(23 + kind); // 32 to 36
            out.writeLong(epoch);
            for (int i = below(4); i >= 0; i--) {
                out.writeByte(1 + below(7));
                out.writeLong(i);
                out.writeLong(below(5));
                out.writeLong(one(0L, random.nextLong()));
                out.writeInt(below(100));
                out.writeInt(below(5000));
                OpCode op = one(OpCode.CREATE, OpCode.MULTI, OpCode.SET_DATA, OpCode.CLOSE_SESSION);
                out.writeInt(op.number());
                request(op).write(out);
                out.writeInt(0);
            }
        }
        return damaged(out.toByteArray(), 1);
    }

    private Message message(int kind, long epoch, long zxid) {
        return switch (kind) {
            case 0 -> new Message.VoteRequest(epoch, zxid, random.nextBoolean(), random.nextBoolean(), below(3));
            case 1 -> new Message.VoteReply(epoch, random.nextBoolean(), random.nextBoolean());
            case 2, 3 -> new Message.Append(epoch, zxid, 0, entries(zxid), zxid + below(5), below(5));
            case 4 -> new Message.AppendReply(epoch, random.nextBoolean(), zxid, zxid - below(5), below(9));
            case 5 -> new Message.Committed(epoch, zxid);
            case 6 -> new Message.SnapshotBlock(epoch, zxid, 0, below(3), data(), random.nextBoolean());
            case 7 -> new Message.SnapshotReply(epoch, zxid, below(3) - 1);
            default -> one(new Message.Reminder(epoch, zxid), new Message.TimeoutNow(epoch));
        };
    }

    private List<LogEntry> entries(long after) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = below(4); i > 0; i--) {
            entries.add(new LogEntry(after + entries.size() + 1, data()));
        }
        return entries;
    }

    // ---- operators ----

    /** {@return a request over HTTP} */
    public byte[] http() {
        String text = one("GET", "GET", "GET", "POST", "x") + " " + one(COMMANDS) + " HTTP/1.1\r\nHost: x\r\n"
                + one("", "Content-Length: 5\r\n", "Transfer-Encoding: chunked\r\n", text("X: ") + "\r\n") + "\r\n";
        return damaged(text.getBytes(StandardCharsets.UTF_8), 0);
    }

    // ---- damage ----

    @SafeVarargs
    private <T> T one(T... choices) {
        return choices[below(choices.length)];
    }

    /** Changes a few bytes, a number that may be a length or a count, the end, or the order of two parts; or nothing. */
    private byte[] damaged(byte[] bytes, int from) {
        int length = bytes.length - from;
        if (length < 5) {
            return bytes;
        }
        int at = from + below(length - 4);
        switch (below(12)) {
            case 0 -> bytes[at] ^= (byte) (1 << below(8));
            case 1, 2 ->
                ByteBuffer.wrap(bytes)
                        .putInt(at, one(-1, 0, 1, 2, length, 0x7fffffff, Integer.MIN_VALUE, 0xfffff, random.nextInt()));
            case 3 -> bytes = Arrays.copyOf(bytes, at);
            case 4 -> bytes = Arrays.copyOf(bytes, bytes.length + below(100));
            case 5 -> { // a part comes twice
                byte[] longer = Arrays.copyOf(bytes, bytes.length + bytes.length - at);
                System.arraycopy(bytes, at, longer, bytes.length, bytes.length - at);
                bytes = longer;
            }
            case 6 -> { // two parts change places
                byte[] turned = bytes.clone();
                System.arraycopy(bytes, at, turned, from, bytes.length - at);
                System.arraycopy(bytes, from, turned, from + bytes.length - at, at - from);
                bytes = turned;
            }
            default -> {}
        }
        return bytes;
    }
}
