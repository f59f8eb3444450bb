package io.pinfold.testing.sim.oracle;

import io.pinfold.OpResult;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.MalformedFrameException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A simple sequential model of the service without failures. Applies the committed entries in order and keeps the
 * resulting states. Confined to the simulation thread.
 */
public final class Model {
    private static final String INVARIANT = "what is committed stays";
    private static final int TRANSACTION = 1;

    /**
     * One committed entry.
     *
     * @param txn the transaction; null for internal entries of the servers
     * @param before the state before the entry
     * @param after the state after the entry
     * @param results the results of its operations
     */
    record Step(LogEntry entry, @Nullable Txn txn, State before, State after, List<OpResult> results) {}

    private final int remembered;
    private final TreeMap<Long, Step> steps = new TreeMap<>();
    private State last = State.initial();
    private long forgottenUpTo = -1;

    /**
     * Creates an empty service.
     *
     * @param remembered the number of states to keep
     */
    public Model(int remembered) {
        this.remembered = remembered;
    }

    long lastZxid() {
        return last.zxid;
    }

    State last() {
        return last;
    }

    /**
     * Applies the next committed entry. An entry that was applied before must be the same.
     *
     * @return the step if the entry is new, or null
     */
    @Nullable
    Step commit(LogEntry entry) {
        if (entry.zxid() <= last.zxid) {
            requireSame(entry);
            return null;
        }
        State after = last.next(entry.zxid());
        Txn txn = decode(entry);
        List<OpResult> results = txn == null ? List.of() : after.apply(txn);
        Step step = new Step(entry, txn, last, after, results);
        last = after;
        steps.put(entry.zxid(), step);
        if (steps.size() > remembered) {
            forgottenUpTo = steps.pollFirstEntry().getKey();
        }
        return step;
    }

    private void requireSame(LogEntry entry) {
        Step old = steps.get(entry.zxid());
        // a copy of a ZooKeeper ensemble may note the beginning of an epoch, which changes nothing
        if (old == null && entry.zxid() > forgottenUpTo && entry.payload().length > 0) {
            throw new Violation(
                    INVARIANT,
                    "0x" + Long.toHexString(entry.zxid()) + " is committed behind 0x" + Long.toHexString(last.zxid));
        }
        if (old != null && !Arrays.equals(old.entry().payload(), entry.payload())) {
            throw new Violation(
                    INVARIANT,
                    "0x" + Long.toHexString(entry.zxid()) + " was committed as " + old.txn() + " and as "
                            + decode(entry));
        }
    }

    private static @Nullable Txn decode(LogEntry entry) {
        byte[] payload = entry.payload();
        if (payload.length == 0 || payload[0] != TRANSACTION) {
            return null;
        }
        try {
            return TxnCodec.decode(entry.zxid(), payload);
        } catch (MalformedFrameException e) {
            throw new Violation(
                    INVARIANT, "0x" + Long.toHexString(entry.zxid()) + " cannot be read: " + e.getMessage());
        }
    }

    /** {@return the state of a member with this last zxid, or null if it is no longer kept} */
    @Nullable
    State at(long zxid) {
        if (zxid >= last.zxid) {
            return last;
        }
        if (zxid <= forgottenUpTo) {
            return null;
        }
        Map.Entry<Long, Step> next = steps.higherEntry(zxid);
        return next == null ? last : next.getValue().before();
    }

    /** {@return the step with this zxid, or null} */
    @Nullable
    Step step(long zxid) {
        return steps.get(zxid);
    }

    /** {@return the steps after one zxid up to another one, in order} */
    Iterable<Step> between(long afterZxid, long upToZxid) {
        return upToZxid <= afterZxid
                ? List.of()
                : steps.subMap(afterZxid, false, upToZxid, true).values();
    }

    boolean remembers(long zxid) {
        return zxid > forgottenUpTo;
    }
}
