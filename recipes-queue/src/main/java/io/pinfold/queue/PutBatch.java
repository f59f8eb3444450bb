package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.mistakes.MistakeLog;
import io.pinfold.queue.format.Item;
import io.pinfold.queue.format.ItemNameParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Several puts with their common transaction. The operations check that the bucket is open, count the transaction in
 * the producer's znode, make the changes of each put, and check that the {@link QuotaReserve} exists. Immutable.
 */
final class PutBatch {
    /** The indexes of the operations that belong to no put. */
    static final int BUCKET = 0;

    static final int MARK = 1;

    private static final MistakeLog LOG = new MistakeLog(PutBatch.class);

    private final QueueContext context;
    private final long sentNanos;
    /** The copy of the leader's time from which the due times were calculated; null if no item is delayed. */
    private final @Nullable ClockReading datedBy;

    private final List<PendingPut> puts;
    private final List<Op> ops = new ArrayList<>();
    /** The index of the put for each operation. */
    private final List<Integer> owners = new ArrayList<>();

    private final List<Integer> firsts = new ArrayList<>();

    PutBatch(QueueContext context, List<PendingPut> puts, int bucket, Op mark, boolean keepsReserve) {
        this.context = context;
        this.sentNanos = context.now();
        this.datedBy =
                puts.stream().anyMatch(PendingPut::isDelayed) ? context.clock().copy() : null;
        this.puts = List.copyOf(puts);
        add(-1, context.layout().checkOfBucket(bucket));
        add(-1, mark);
        for (int i = 0; i < puts.size(); i++) {
            PendingPut pending = puts.get(i);
            for (Op op : pending.roomCheckOps()) {
                add(i, op);
            }
            firsts.add(ops.size());
            for (Op op : pending.along) {
                add(i, op);
            }
            if (pending.dedupKey != null) {
                byte[] id = pending.id.getBytes(StandardCharsets.UTF_8);
                String entry = context.layout().dedup(pending.dedupKey);
                boolean isFree = pending.staleEntry == DedupEntry.NONE;
                add(
                        i,
                        isFree
                                ? context.create(entry, id, CreateMode.PERSISTENT)
                                : Op.set(entry, id, pending.staleEntry));
            }
            for (PendingPut.Part part : pending.parts) {
                add(i, item(context, bucket, pending, part));
            }
        }
        if (keepsReserve && !puts.stream().allMatch(pending -> pending.isDeadLetter || pending.skipsReserve)) {
            context.layout().reserve().forEach(znode -> add(-1, Op.check(znode)));
        }
    }

    private void add(int owner, Op op) {
        ops.add(op);
        owners.add(owner);
    }

    private static Op item(QueueContext context, int bucket, PendingPut pending, PendingPut.Part part) {
        long delay = pending.options.delay().toMillis();
        long due = delay == 0 ? 0 : context.clock().atMost(pending.since) + delay;
        String name = context.layout().request(pending.options, due, part.id());
        String path = ZnodePath.child(context.layout().bucket(bucket), name);
        return context.create(path, part.data(), CreateMode.PERSISTENT_SEQUENTIAL);
    }

    /**
     * Checks the copy of the leader's time against the time at which the transaction took effect, and logs the items that
     * were misdated. They are not rewritten, because that would race with consumers.
     */
    void verifyTime(long leaderMillis) {
        ClockReading reply = new ClockReading(sentNanos, context.now(), leaderMillis);
        context.clock().verify(reply);
        long step = datedBy == null ? 0 : datedBy.stepUntil(reply);
        if (Math.abs(step) > ServerClock.MAX_SKEW_MILLIS) {
            LOG.warn(
                    "queue-item-misdated path={} items={} reason=the leader's clock jumped before the put, so these"
                            + " items are due at least {} ms too {}. If that matters, cancel them and put them again",
                    context.layout().root(),
                    puts.stream()
                            .filter(PendingPut::isDelayed)
                            .flatMap(pending -> pending.parts.stream())
                            .map(PendingPut.Part::id)
                            .collect(Collectors.joining(",")),
                    Math.abs(step),
                    step > 0 ? "early" : "late");
        }
    }

    List<PendingPut> puts() {
        return puts;
    }

    List<Op> ops() {
        return ops;
    }

    /** {@return the put to which an operation belongs; empty if it belongs to none} */
    Optional<PendingPut> owner(int op) {
        int owner = owners.get(op);
        return owner < 0 ? Optional.empty() : Optional.of(puts.get(owner));
    }

    /** {@return the index of an operation among the caller's own operations of its put; negative for its room check} */
    int placeWithin(int op) {
        return op - firsts.get(owners.get(op));
    }

    /** {@return the leader's time of the transaction; ZooKeeper omits it when it creates the producer's znode} */
    static Optional<Long> leaderMillis(List<OpResult> results) {
        OpResult mark = results.get(MARK);
        Stat stat = mark instanceof OpResult.Created created ? created.stat() : ((OpResult.DataSet) mark).stat();
        return Optional.ofNullable(stat).map(Stat::mtime);
    }

    /** {@return the largest sequence number that the server assigned; 0 if there is none} */
    static int lastSequence(List<OpResult> results) {
        int last = 0;
        for (OpResult result : results) {
            if (result instanceof OpResult.Created created) {
                last = ItemNameParser.parse(0, ZnodePath.name(created.path()))
                        .map(Item::sequence)
                        .orElse(last);
            }
        }
        return last;
    }
}
