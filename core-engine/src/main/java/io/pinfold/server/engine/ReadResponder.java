package io.pinfold.server.engine;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.ErrorCode;
import io.pinfold.ZnodePath;
import io.pinfold.server.tree.Authorizer;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import io.pinfold.server.tree.Znode;
import io.pinfold.server.watch.Watch;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MultiReplyCodec;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyBodyCodec;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import io.pinfold.wire.Xid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers reads from the tree, directly into the buffer of the connection. Confined to the node loop. */
final class ReadResponder {
    /** The largest reply to a batch of reads. Other clients accept a sixteenth of it at most. */
    private static final int MULTI_READ_BYTES = 16 << 20;

    private static final int MANY_CHILDREN = 1_000;
    /** Bytes of a reply besides the names. */
    private static final int STAT_BYTES = 100;
    /** About how long the name of a child is in a reply. */
    private static final int NAME_BYTES = 32;
    /** A lookup of a path costs about as much as so many bytes of a reply. */
    private static final int LOOK_BYTES = 16;

    private final DataTree tree;
    private final WatchManager watches;
    private final ReplyBuffer replies;
    private final Authorizer authorizer;
    private final Limits limits;
    private final int mostBytes;
    /** The identities of the client whose request is being answered. */
    private List<AuthId> identities = List.of();

    ReadResponder(DataTree tree, WatchManager watches, ReplyBuffer replies, EngineOptions options, Limits limits) {
        this.tree = tree;
        this.watches = watches;
        this.replies = replies;
        this.limits = limits;
        this.authorizer = options.policy().authorizer();
        this.mostBytes = (int) Math.min(MULTI_READ_BYTES, options.maxOutstandingBytes() / 2);
    }

    /** {@return about how many bytes a read returns, if its znodes do not change before} */
    long replyBytes(Request request) {
        if (request instanceof Request.MultiRead several) {
            return several.ops().stream().mapToLong(this::replyBytes).sum();
        }
        Znode node = tree.get(request.path());
        if (node == null) {
            return 0;
        }
        return switch (request.opCode()) {
            case GET_DATA -> node.dataLength();
            case GET_CHILDREN, GET_CHILDREN2 -> (long) NAME_BYTES * Math.min(node.childCount(), maxNames(request));
            default -> 0;
        };
    }

    private static int maxNames(Request listing) {
        return listing instanceof Request.GetChildren2 read && read.isPartial() ? read.limit() : Integer.MAX_VALUE;
    }

    void answer(Connection connection, List<AuthId> asWhom, int xid, Request request) {
        identities = asWhom;
        switch (request.opCode()) {
            case GET_DATA -> getData(connection, xid, (Request.GetData) request);
            case EXISTS -> exists(connection, xid, (Request.Exists) request);
            case GET_CHILDREN, GET_CHILDREN2 -> getChildren(connection, xid, (Request.Watching) request);
            case GET_ACL -> getAcl(connection, xid, (Request.GetAcl) request);
            case GET_ALL_CHILDREN_NUMBER -> countDescendants(connection, xid, (Request.GetAllChildrenNumber) request);
            case GET_EPHEMERALS -> getEphemerals(connection, xid, (Request.GetEphemerals) request);
            case MULTI_READ -> multiRead(connection, xid, (Request.MultiRead) request);
            case WHO_AM_I ->
                replies.reply(connection, xid, out -> ReplyFieldCodec.writeAuthIds(out, Authentication.shown(asWhom)));
            case PING -> replies.reply(connection, Xid.PING, ErrorCode.OK);
            case SYNC -> replies.reply(connection, xid, out -> out.writeString(request.path()));
            case MULTI -> replies.reply(connection, xid, out -> MultiReplyCodec.write(out, List.of(), List.of()));
            case ADD_WATCH -> watches.add(connection, xid, (Request.AddWatch) request);
            case CHECK_WATCHES -> watches.check(connection, xid, (Request.CheckWatches) request);
            case REMOVE_WATCHES -> watches.remove(connection, xid, (Request.RemoveWatches) request);
            case SET_WATCHES, SET_WATCHES2 -> watches.restore(connection, xid, (Request.SetWatches) request);
            default -> throw new IllegalStateException(request.opCode() + " is not a read");
        }
    }

    private void getData(Connection connection, int xid, Request.GetData request) {
        Znode node = readable(connection, xid, request.path());
        if (node == null || request.watch() && !watches.watch(connection, xid, request.path(), Watch.DATA)) {
            return;
        }
        int mark = replies.beginReply(connection, xid);
        writeData(connection.out, node);
        connection.out.endFrame(mark);
    }

    /** Writes the same as {@link ReplyBodyCodec#writeData}, without a copy of the data. */
    private static void writeData(JuteWriter out, Znode node) {
        node.writeData(out);
        node.writeStat(out);
    }

    private void exists(Connection connection, int xid, Request.Exists request) {
        if (request.path().indexOf('\0') >= 0) {
            replies.reply(connection, xid, ErrorCode.BAD_ARGUMENTS);
            return;
        }
        Znode node = tree.get(request.path());
        if (node != null && !isReadable(node)) {
            replies.reply(connection, xid, ErrorCode.NO_AUTH);
            return;
        }
        if (request.watch() && !watches.watch(connection, xid, request.path(), Watch.DATA)) {
            return;
        }
        if (node == null) {
            replies.reply(connection, xid, ErrorCode.NO_NODE);
            return;
        }
        int mark = replies.beginReply(connection, xid);
        node.writeStat(connection.out);
        connection.out.endFrame(mark);
    }

    private void getChildren(Connection connection, int xid, Request.Watching request) {
        String path = request.path();
        Znode node = readable(connection, xid, path);
        if (node == null || request.watch() && !watches.watch(connection, xid, path, Watch.CHILD)) {
            return;
        }
        int mark = replies.beginReply(connection, xid);
        JuteWriter out = connection.out;
        if (request instanceof Request.GetChildren2 read && read.isPartial()) {
            node.writeChildNames(out, lastChild(node, read), read.limit());
        } else {
            ensureCapacity(out, node);
            node.writeChildNames(out);
        }
        if (request.opCode() == OpCode.GET_CHILDREN2) {
            node.writeStat(out);
        }
        out.endFrame(mark);
    }

    /** {@return the child at which a partial listing ends; null if it does not exist} */
    private @Nullable Znode lastChild(Znode parent, Request.GetChildren2 read) {
        Znode last = read.last().isEmpty() ? parent.lastChild() : tree.get(ZnodePath.child(read.path(), read.last()));
        return last != null && last.parent() == parent ? last : null; // a name with a slash can reach a descendant
    }

    /** Allocates the buffer for a long list at once. Growing it in steps would take three times as much memory. */
    private static void ensureCapacity(JuteWriter out, Znode node) {
        if (node.childCount() > MANY_CHILDREN) {
            out.ensure((int) Math.min(Integer.MAX_VALUE / 2, node.nameBytes() + STAT_BYTES));
        }
    }

    /**
     * Finds the znode of a request. Returns null, and refuses the request, if it does not exist or the client may not read it.
     */
    private @Nullable Znode readable(Connection connection, int xid, String path) {
        Znode node = tree.get(path);
        if (node != null && isReadable(node)) {
            return node;
        }
        replies.reply(connection, xid, node == null ? ErrorCode.NO_NODE : ErrorCode.NO_AUTH);
        return null;
    }

    private boolean isReadable(Znode node) {
        return authorizer.permits(node.acl(), Acl.READ, identities);
    }

    private void getAcl(Connection connection, int xid, Request.GetAcl request) {
        Znode node = tree.get(request.path());
        if (node == null) {
            replies.reply(connection, xid, ErrorCode.NO_NODE);
            return;
        }
        if (!authorizer.permits(node.acl(), Acl.READ | Acl.ADMIN, identities)) {
            replies.reply(connection, xid, ErrorCode.NO_AUTH);
            return;
        }
        List<Acl> shown = authorizer.permits(node.acl(), Acl.ADMIN, identities) ? node.acl() : masked(node.acl());
        replies.reply(connection, xid, out -> ReplyBodyCodec.writeAcl(out, shown, node));
    }

    /** A client that may read an access list, but not change it, does not see hashes of passwords. */
    static List<Acl> masked(List<Acl> acl) {
        List<Acl> masked = new ArrayList<>(acl.size());
        for (Acl entry : acl) {
            int colon = entry.scheme().equals("digest") ? entry.id().indexOf(':') : -1;
            masked.add(
                    colon < 0
                            ? entry
                            : new Acl(entry.permissions(), "digest", entry.id().substring(0, colon) + ":x"));
        }
        return masked;
    }

    private void countDescendants(Connection connection, int xid, Request.GetAllChildrenNumber request) {
        if (readable(connection, xid, request.path()) != null) {
            replies.reply(connection, xid, out -> out.writeInt(tree.countDescendants(request.path())));
        }
    }

    private void getEphemerals(Connection connection, int xid, Request.GetEphemerals request) {
        connection.addWork((long) LOOK_BYTES * tree.sessions().ephemeralCount(connection.sessionId));
        List<String> paths = tree.ephemerals(connection.sessionId, request.prefix());
        replies.reply(connection, xid, out -> ReplyFieldCodec.writeStrings(out, paths));
    }

    /** Limits the reply, because a small request can name a large znode many times. */
    private void multiRead(Connection connection, int xid, Request.MultiRead request) {
        int mark = replies.beginReply(connection, xid);
        JuteWriter out = connection.out;
        int most = mark + mostBytes;
        for (Request op : request.ops()) {
            read(out, op);
            if (out.size() > most) {
                out.truncate(mark);
                limits.reject(Limit.REPLY_SIZE);
                replies.reply(connection, xid, ErrorCode.NO_ROOM);
                return;
            }
        }
        MultiReplyCodec.writeReads(out, List.of());
        out.endFrame(mark);
    }

    private void read(JuteWriter out, Request op) {
        Znode node = tree.get(op.path());
        if (node == null || !isReadable(node)) {
            MultiReplyCodec.writeError(out, node == null ? ErrorCode.NO_NODE : ErrorCode.NO_AUTH);
            return;
        }
        MultiReplyCodec.beginRead(out, op.opCode());
        if (op instanceof Request.GetData) {
            writeData(out, node);
        } else {
            node.writeChildNames(out);
        }
    }
}
