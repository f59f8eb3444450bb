package io.pinfold.server.engine;

import io.pinfold.ErrorCode;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.JuteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.function.Consumer;

/**
 * Collects the replies and events of each connection until the end of the turn. Confined to the node loop.
 */
final class ReplyBuffer {
    /**
     * The most that all connections may collect in one turn. Small requests of many clients could otherwise ask for more than
     * fits into the memory, and one change can have many watchers.
     */
    private static final int MOST_BYTES = 1024 * 1024;

    private static final int LEAST_SHARE_BYTES = 4096;
    /** Larger buffers are not reused. */
    static final int KEPT_BYTES = 64 * 1024;

    private final DataTree tree;
    private ArrayList<Connection> dirty = new ArrayList<>();
    private ArrayList<Connection> flushing = new ArrayList<>();
    /** Free buffers, which are lent to connections for a turn. */
    private final ArrayDeque<JuteWriter> spare = new ArrayDeque<>();

    private int spareBytes;

    ReplyBuffer(DataTree tree) {
        this.tree = tree;
    }

    /** Begins a successful reply; the body follows, then {@link JuteWriter#endFrame}. {@return the frame's mark} */
    int beginReply(Connection connection, int xid) {
        return beginFrame(connection, xid, tree.lastZxid(), 0);
    }

    /** Sends a successful reply. The frequent reads use {@link #beginReply}, which allocates nothing. */
    void reply(Connection connection, int xid, Consumer<JuteWriter> body) {
        int mark = beginReply(connection, xid);
        body.accept(connection.out);
        connection.out.endFrame(mark);
    }

    /** Sends a reply without a body. */
    void reply(Connection connection, int xid, ErrorCode code) {
        reply(connection, xid, tree.lastZxid(), code);
    }

    void reply(Connection connection, int xid, long zxid, ErrorCode code) {
        int mark = beginFrame(connection, xid, zxid, connection.onWire(code).number());
        connection.out.endFrame(mark);
    }

    int beginFrame(Connection connection, int xid, long zxid, int error) {
        touch(connection);
        connection.traffic.onSent();
        JuteWriter out = connection.out;
        int mark = out.beginFrame();
        out.writeInt(xid);
        out.writeLong(Math.min(zxid, connection.maxReplyZxid));
        out.writeInt(error);
        return mark;
    }

    /** Closes a connection because of an error, after the replies that were written so far. */
    void close(Connection connection, String reason) {
        close(connection, reason, false);
    }

    /** Closes a connection without an error, after the replies that were written so far. */
    void closeOrderly(Connection connection, String reason) {
        close(connection, reason, true);
    }

    /** Closes a connection without sending its buffer, which may end with half a frame. */
    void abandon(Connection connection, String reason) {
        connection.out.reset();
        close(connection, reason);
    }

    private void close(Connection connection, String reason, boolean orderly) {
        if (connection.isOpen()) {
            connection.closing = reason;
            connection.orderly = orderly;
            touch(connection);
        }
    }

    /** Marks a connection that has something to send. */
    void touch(Connection connection) {
        if (!connection.dirty) {
            connection.dirty = true;
            dirty.add(connection);
            if (!connection.hasBuffer()) {
                connection.out = lend();
            }
        }
    }

    /** {@return how many connections have something to send at the end of this turn} */
    int touchedConnections() {
        return dirty.size();
    }

    private JuteWriter lend() {
        JuteWriter last = spare.pollLast();
        if (last == null) {
            return new JuteWriter(256);
        }
        spareBytes -= last.array().length;
        return last;
    }

    private void takeBack(Connection connection) {
        if (connection.dirty) {
            return; // the close of another connection wrote to this one
        }
        JuteWriter lent = connection.returnBuffer();
        int size = lent.array().length;
        if (size <= KEPT_BYTES && spareBytes + size <= MOST_BYTES) {
            spare.addLast(lent);
            spareBytes += size;
        }
    }

    /** Sends the buffer of a connection before the end of the turn if it is larger than its share. */
    void flushIfLarge(Connection connection) {
        int size = connection.out.size();
        if (size > LEAST_SHARE_BYTES && size > MOST_BYTES / Math.max(1, dirty.size())) {
            connection.send();
        }
    }

    /** Sends the buffers of all connections. */
    void flush() {
        ArrayList<Connection> batch = dirty;
        dirty = flushing;
        flushing = batch;
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).flush();
            takeBack(batch.get(i));
        }
        batch.clear();
    }
}
