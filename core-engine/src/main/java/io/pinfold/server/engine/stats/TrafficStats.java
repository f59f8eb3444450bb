package io.pinfold.server.engine.stats;

import io.pinfold.wire.OpCode;
import java.nio.ByteBuffer;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/** Counts the requests and replies of a connection, and how long the replies take. Confined to the node loop. */
public final class TrafficStats {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final @Nullable TrafficStats all;
    private long received;
    private long sent;
    private long receivedBytes;
    private long sentBytes;
    /** The statistics of all connections together. */
    private final SizeStats sizes;

    private LongSummaryStatistics answerMillis = new LongSummaryStatistics();

    private @Nullable OpCode lastOp;
    private int lastXid = -1;
    private long lastZxid;
    private long lastAnswerNanos;
    private long lastMillis;

    /** Creates statistics that also count for the given total, if there is one. */
    public TrafficStats(@Nullable TrafficStats all) {
        this.all = all;
        this.sizes = all == null ? new SizeStats() : all.sizes;
    }

    public void onReceived(int bytes) {
        received++;
        receivedBytes += bytes;
        if (all != null) {
            all.onReceived(bytes);
        }
    }

    public void onSent() {
        sent++;
        if (all != null) {
            all.onSent();
        }
    }

    /** The flushed bytes are frames, each after its length. */
    public void onFlushed(byte[] frames, int bytes) {
        sentBytes += bytes;
        if (all != null) {
            all.sentBytes += bytes;
        }
        ByteBuffer lengths = ByteBuffer.wrap(frames, 0, bytes);
        for (int at = 0; at < bytes; at += Integer.BYTES + sizes.last()) {
            sizes.add(lengths.getInt(at));
        }
    }

    public void onAnswered(@Nullable OpCode op, int xid, long zxid, long arrivedNanos, long nowNanos) {
        if (all != null) {
            all.onAnswered(op, xid, zxid, arrivedNanos, nowNanos);
        }
        lastMillis = (nowNanos - arrivedNanos) / NANOS_PER_MILLI;
        answerMillis.accept(lastMillis);
        lastOp = op;
        lastXid = xid < 0 ? lastXid : xid;
        lastZxid = zxid;
        lastAnswerNanos = nowNanos;
    }

    /** Resets the statistics. */
    public void reset() {
        received = 0;
        sent = 0;
        receivedBytes = 0;
        sentBytes = 0;
        if (all == null) {
            sizes.reset();
        }
        answerMillis = new LongSummaryStatistics();
        lastMillis = 0;
        lastOp = null;
        lastXid = -1;
    }

    /** {@return the number of frames received} */
    public long received() {
        return received;
    }

    /** {@return the number of replies and events sent} */
    public long sent() {
        return sent;
    }

    /** {@return the number of bytes received, without the lengths of the frames} */
    public long receivedBytes() {
        return receivedBytes;
    }

    /** {@return the number of bytes sent} */
    public long sentBytes() {
        return sentBytes;
    }

    /** {@return the sizes of the replies and events of all connections} */
    public SizeStats sizes() {
        return sizes;
    }

    /** {@return the shortest time to an answer, in milliseconds; 0 without answers} */
    public long minMillis() {
        return answerMillis.getCount() == 0 ? 0 : answerMillis.getMin();
    }

    /** {@return the mean time to an answer, in milliseconds; 0 without answers} */
    public double averageMillis() {
        return answerMillis.getAverage();
    }

    /** {@return the longest time to an answer, in milliseconds} */
    public long maxMillis() {
        return Math.max(0, answerMillis.getMax());
    }

    /** {@return the operation that was answered last; null before the first, or if the request was malformed} */
    public @Nullable OpCode lastOp() {
        return lastOp;
    }

    /** {@return the xid of the request that was answered last, without pings; -1 before the first} */
    public int lastXid() {
        return lastXid;
    }

    /** {@return the zxid in the last answer} */
    public long lastZxid() {
        return lastZxid;
    }

    /** {@return when the last answer was made, on the engine's clock} */
    public long lastAnswerNanos() {
        return lastAnswerNanos;
    }

    /** {@return how long the last answer took, in milliseconds} */
    public long lastMillis() {
        return lastMillis;
    }
}
