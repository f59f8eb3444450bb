package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.framework.AbandonedMarkers;
import io.pinfold.internal.SyncedRead;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A producer's own znode, whose version counts its transactions. After a lost reply it shows whether the last one took
 * effect, even in another session.
 *
 * <p>Confined to the queue's executor, except for {@link #leave}.
 */
final class ProducerMark {
    /** What became of the transaction under way. */
    enum Fate {
        /** It has had no effect yet. */
        OPEN,
        COUNTED,
        /** It can never take effect, see {@link #block}. */
        BLOCKED,
        /** Somebody deleted or changed the znode. */
        UNKNOWN
    }

    /**
     * What the znode shows.
     *
     * @param fate what became of the transaction under way
     * @param leaderMillis the leader's time of that transaction, if it was counted
     */
    record Outcome(Fate fate, long leaderMillis) {}

    private static final int NOT_MADE = -1;
    /** The data that a block writes; a put writes none. */
    private static final byte[] BLOCK = {1};

    private final QueueContext context;
    private final int lastVersion;
    private String path = "";
    private int version = NOT_MADE;
    /**
     * The path while no transaction is under way. Only the thread that removes it from here may change or delete the
     * znode.
     */
    private final AtomicReference<@Nullable String> idle = new AtomicReference<>();

    /** A path that must stay: without its znode, a blocked transaction could create it and take effect. */
    private volatile @Nullable String kept;

    ProducerMark(QueueContext context) {
        this(context, Integer.MAX_VALUE);
    }

    /** @param lastVersion the version at which another znode takes over, because servers differ in how versions wrap around */
    ProducerMark(QueueContext context, int lastVersion) {
        this.context = context;
        this.lastVersion = lastVersion;
    }

    String path() {
        return path;
    }

    /** {@return the operation that counts the next transaction} */
    Op next() {
        if (version == lastVersion) {
            leave();
        }
        if (idle.getAndSet(null) == null) {
            path = context.layout().producers() + '/' + context.runtime().newGuid();
            version = NOT_MADE;
        }
        return count(QueueContext.NOTHING);
    }

    /** {@return an operation that takes the place of the transaction under way; at most one of them takes effect} */
    Op block() {
        if (version == NOT_MADE) {
            kept = path;
        }
        return count(BLOCK);
    }

    private Op count(byte[] data) {
        return version == NOT_MADE ? context.create(path, data, CreateMode.PERSISTENT) : Op.set(path, data, version);
    }

    /** The transaction or its block took effect. */
    void counted() {
        version++;
        idle.set(path);
    }

    /** The transaction had no effect yet. If it has one later, the next one with the same path and version fails. */
    void notCounted() {
        idle.set(path);
    }

    /**
     * {@return whether a refusal of {@link #next} with this code means that an earlier attempt took effect} Other codes
     * do not tell, for example that the disk is full.
     */
    static boolean isCountedAlready(ErrorCode code) {
        return code == ErrorCode.NODE_EXISTS || code == ErrorCode.BAD_VERSION;
    }

    /** {@return what became of the transaction under way} */
    CompletableFuture<Outcome> outcome() {
        return SyncedRead.exists(context.async(), path).thenApply(stat -> {
            int now = stat.map(Stat::version).orElse(NOT_MADE);
            if (now != version + 1) {
                return new Outcome(now == version ? Fate.OPEN : Fate.UNKNOWN, 0);
            }
            Stat written = stat.orElseThrow();
            return new Outcome(written.dataLength() == 0 ? Fate.COUNTED : Fate.BLOCKED, written.mtime());
        });
    }

    /** Deletes the znode, unless a transaction is under way; any thread. */
    void leave() {
        String left = idle.getAndSet(null);
        if (left != null && !left.equals(kept)) {
            context.async().deleteGuaranteed(left);
        }
    }

    /** Deletes the znodes of producers that ended without closing their queue, in the background. */
    void deleteAbandoned() {
        // The own znode was written just now, so it has the leader's current time.
        context.async()
                .exists(path, null)
                .thenAccept(own -> own.ifPresent(stat -> AbandonedMarkers.delete(
                        context.async(), context.layout().producers(), name -> true, stat.mtime())));
    }
}
