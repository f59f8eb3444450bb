package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.ReadOp;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.Session;
import io.pinfold.framework.Failures;
import io.pinfold.internal.FailureKind;
import io.pinfold.queue.format.Envelope;
import io.pinfold.queue.format.Item;
import io.pinfold.queue.format.QueueNames;
import io.pinfold.queue.format.StoredItem;
import io.pinfold.queue.source.ItemSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to claim several items with one transaction. The results are ordinary claims, which share their czxid.
 *
 * <p>The items are read first, because a batch ends before an item that has to come alone, or that would make it too large. The claim's
 * own znode is sequential, and the transaction checks its number, so it fails if the item has been claimed since the read. Whatever is
 * unusual is left to a {@link ClaimAttempt} for each item. Confined to the queue's executor.
 */
final class BatchAttempt {
    /** The result of the attempt. The source has been told about each item that is not passed to one of these methods. */
    interface Outcome {
        /** {@return whether a worker still waits, now that the items have been read} If so, the transaction is sent. */
        boolean isStillWanted();

        void claimed(List<Member> members, Session session, long token);

        /** The transaction may have been committed, or its claims must be withdrawn. */
        void unclear(List<Member> members);

        /** This consumer has none of the items. The cause is null unless it should wait before it tries again. */
        void failed(@Nullable PinfoldException outage);
    }

    /** An item of the batch, with the paths of its claim's own znode and of its marker. */
    record Member(ClaimedItem content, String claim, String marker) {}

    /** The length of the number that the server appends to the name of a sequential znode. */
    private static final int SEQUENCE_DIGITS = 10;

    private static final int OPS_PER_ITEM = 3;
    /** A generous estimate for an item's operations and metadata, without the paths. */
    private static final int OVERHEAD_BYTES = 400;

    private static final ReadResult MISSING = new ReadResult.Failed(ErrorCode.NO_NODE);

    private final QueueContext context;
    private final ItemSource source;
    private final BatchLimit limit;
    private final RepeatedItems repeated;
    private final byte[] consumer;
    private final Outcome outcome;
    private final String guid;
    private final List<Member> members = new ArrayList<>();

    BatchAttempt(
            QueueContext context,
            ItemSource source,
            BatchLimit limit,
            RepeatedItems repeated,
            byte[] consumer,
            Outcome outcome) {
        this.context = context;
        this.source = source;
        this.limit = limit;
        this.repeated = repeated;
        this.consumer = consumer;
        this.outcome = outcome;
        this.guid = context.runtime().newGuid();
    }

    void start(List<Item> items) {
        List<String> paths = items.stream().map(context.layout()::item).toList();
        var _ = readWithPause(paths).whenComplete((found, failure) -> {
            if (failure != null) {
                limit.readFailed();
                failed(items, Failures.causeOf(failure));
            } else if (DeliverySwitch.wasPaused(found.getLast(), Long.MAX_VALUE)) {
                source.paused();
                giveUp(items, null);
            } else if (select(items, paths, found) && outcome.isStillWanted()) {
                claim();
            } else {
                giveUp(items(), null);
            }
        });
    }

    /** The last result is that of the znode that pauses the queue. */
    private CompletableFuture<List<ReadResult>> readWithPause(List<String> paths) {
        List<ReadOp> reads = new ArrayList<>(paths.size() + 1);
        paths.forEach(path -> reads.add(new ReadOp.GetData(path)));
        reads.add(new ReadOp.GetData(new DeliverySwitch(context).path()));
        return context.async().multiRead(reads);
    }

    /** {@return whether the members should be claimed} */
    private boolean select(List<Item> items, List<String> paths, List<ReadResult> found) {
        int room = Math.max(1, context.markers().room());
        long bytes = 0;
        int measured = 0;
        boolean hasEnded = false;
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            if (!(found.get(i) instanceof ReadResult.Data node) || StoredItem.isHeld(node.stat())) {
                notAvailable(item, found.get(i));
                continue;
            }
            bytes += node.stat().dataLength()
                    + (long) OPS_PER_ITEM * paths.get(i).length()
                    + OVERHEAD_BYTES;
            measured++;
            ClaimedItem content = nextDelivery(item, node);
            boolean isTooLarge = bytes > BatchLimit.MAX_BYTES && !members.isEmpty();
            hasEnded |= content == null || members.size() == room || isTooLarge;
            if (content == null) {
                source.unfitForBatch(item);
            } else if (hasEnded) {
                source.abandoned(item);
            } else {
                members.add(member(content, paths.get(i), node.stat()));
            }
        }
        boolean wasSample = measured > 0 && limit.measured(measured, bytes);
        return !wasSample && !members.isEmpty();
    }

    private void notAvailable(Item item, ReadResult read) {
        if (read instanceof ReadResult.Data || read.equals(MISSING)) {
            source.lostFromBatch(item, read instanceof ReadResult.Data);
        } else {
            source.unfitForBatch(item);
        }
    }

    /** {@return what a claim of the item would get; null if it must come alone, or is not a valid item} */
    private @Nullable ClaimedItem nextDelivery(Item item, ReadResult.Data node) {
        Stat stat = node.stat();
        Envelope envelope;
        try {
            envelope = context.layout().read(item, node.data() == null ? QueueContext.NOTHING : node.data());
        } catch (IllegalArgumentException _) {
            return null; // the attempt for this item alone makes it a dead letter
        }
        ClaimedItem content = ClaimedItem.of(item, envelope, stat, StoredItem.countedClaims(stat) + 1);
        return repeated.mayShare(content.deliveries()) ? content : null;
    }

    /** The child version of an unclaimed item has counted the creation and the deletion of each earlier claim. */
    private Member member(ClaimedItem content, String itemPath, Stat item) {
        String claim = itemPath
                + '/'
                + QueueNames.CLAIM_PREFIX
                + guid
                + '-'
                + Item.padded(item.cversion() / 2, SEQUENCE_DIGITS);
        return new Member(content, claim, context.layout().marker(content.item()));
    }

    private void claim() {
        List<Op> ops = new ArrayList<>(OPS_PER_ITEM * members.size());
        for (Member member : members) {
            context.markers().begin(member.marker);
            String prefix = member.claim.substring(0, member.claim.length() - SEQUENCE_DIGITS);
            ops.add(context.create(member.marker, consumer, CreateMode.EPHEMERAL));
            ops.add(context.create(prefix, QueueContext.NOTHING, CreateMode.EPHEMERAL_SEQUENTIAL));
            ops.add(Op.check(member.claim));
        }
        CompletableFuture<?> claims = context.async().multi(ops);
        CompletableFuture<List<ReadResult>> reads = readWithPause(List.of(members.getFirst().claim));
        var _ = claims.whenComplete((results, failure) -> {
            if (failure == null) {
                var _ = reads.whenComplete((found, trouble) -> examine(found));
            } else if (Failures.causeOf(failure) instanceof OutcomeUnknownException) {
                limit.refused(members.size()); // a large request may keep breaking a slow link
                outcome.unclear(members);
            } else {
                members.forEach(member -> context.markers().end(member.marker));
                refused(Failures.causeOf(failure));
            }
        });
    }

    private void examine(@Nullable List<ReadResult> found) {
        Session session = context.client().session();
        if (found != null
                && found.getFirst() instanceof ReadResult.Data own
                && own.stat().ephemeralOwner() == session.id()
                && !DeliverySwitch.wasPaused(found.getLast(), own.stat().czxid())) {
            outcome.claimed(members, session, own.stat().czxid());
        } else {
            outcome.unclear(members);
        }
    }

    private void refused(PinfoldException cause) {
        if (cause instanceof TransactionFailedException refusal
                && (cause.code() == ErrorCode.NODE_EXISTS || cause.code() == ErrorCode.NO_NODE)) {
            Item taken =
                    members.remove(refusal.failedOp() / OPS_PER_ITEM).content.item();
            if (cause.code() == ErrorCode.NO_NODE && refusal.failedOp() % OPS_PER_ITEM == 0) {
                source.unfitForBatch(taken); // the directory of the markers is missing
            } else {
                source.lostFromBatch(taken, cause.code() == ErrorCode.NODE_EXISTS);
            }
            giveUp(items(), null);
        } else {
            failed(items(), cause);
        }
    }

    /** A smaller batch may fit. If none does, the attempt for a single item reports why. */
    private void failed(List<Item> items, PinfoldException cause) {
        boolean isOutage = FailureKind.of(cause).isOutage();
        if (!isOutage) {
            limit.refused(items.size());
        }
        giveUp(items, isOutage ? cause : null);
    }

    private void giveUp(List<Item> items, @Nullable PinfoldException outage) {
        items.forEach(source::abandoned);
        outcome.failed(outage);
    }

    private List<Item> items() {
        return members.stream().map(member -> member.content.item()).toList();
    }
}
