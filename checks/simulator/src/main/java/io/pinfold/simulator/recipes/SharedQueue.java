package io.pinfold.simulator.recipes;

import io.pinfold.framework.Codec;
import io.pinfold.queue.CuratorQueueKind;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.queue.WorkQueueBuilder;
import io.pinfold.simulator.Holders.Claim;
import io.pinfold.testing.sim.SimContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a simulation: its kind, the shared state of its programs, and their checker. Confined to the simulation
 * thread.
 */
final class SharedQueue {
    static final String PATH = "/queues/work";
    private static final String LOCKS = "/queues/work-locks";
    private static final int ITEMS = 120;
    private static final int KEYS = 3;
    private static final int MANY_DELIVERIES = 1000;
    private static final List<CuratorQueueKind> KINDS =
            List.of(CuratorQueueKind.PLAIN, CuratorQueueKind.PRIORITY, CuratorQueueKind.SIMPLE);

    private final WorkloadContext context;
    private final SimContext simContext;
    private final boolean strict;
    private final @Nullable CuratorQueueKind kind;
    private final int maxDeliveries;
    private final QueueChecker checker;
    private final Set<Delivery<String>> settling = new HashSet<>();
    private final @Nullable StoredDelays delays;
    private int made;

    SharedQueue(WorkloadContext context) {
        this.context = context;
        this.simContext = context.environment();
        boolean foreign = context.has(Mistake.LOCKED_ELSEWHERE);
        boolean shared = foreign || context.has(Mistake.LIMIT_RAISED);
        this.strict = !shared && simContext.below("queue.strict", 3) == 0;
        this.kind = foreign ? CuratorQueueKind.PLAIN : kind(simContext);
        this.maxDeliveries = maxDeliveries();
        this.checker =
                new QueueChecker(simContext::violated, strict, maxDeliveries, this::isQueued, this::isDeadLetter);
        boolean hasOtherMistake = context.mistake() != null
                && !context.has(Mistake.DELAY_CUT_SHORT)
                && !context.has(Mistake.FAILED_INSTEAD_OF_POSTPONED);
        this.delays = strict || kind != null || hasOtherMistake ? null : new StoredDelays(context);
    }

    private @Nullable CuratorQueueKind kind(SimContext simContext) {
        boolean own = context.mistake() != null || simContext.below("queue.curator", 4) > 0;
        return own ? null : KINDS.get(simContext.below("queue.kind", KINDS.size()));
    }

    private int maxDeliveries() {
        // An item that becomes a dead letter stays with the only consumer of a strict queue until then.
        boolean limited = context.has(Mistake.LIMIT_RAISED) || !strict && simContext.below("queue.limited", 2) == 0;
        return limited ? 2 + simContext.below("queue.limit", 2) : MANY_DELIVERIES;
    }

    WorkloadContext context() {
        return context;
    }

    SimContext environment() {
        return simContext;
    }

    QueueChecker checker() {
        return checker;
    }

    /** {@return the stored retry delays; null if the consumers use none, because of the format or the strict order} */
    @Nullable
    StoredDelays delays() {
        return delays;
    }

    /** {@return whether one consumer takes one item at a time, so that the order can be checked} */
    boolean isStrict() {
        return strict;
    }

    /** {@return the format that programs with Apache Curator share, if there are such programs} */
    @Nullable
    CuratorQueueKind curatorKind() {
        return kind;
    }

    /** {@return the directory in which those programs lock items} */
    String locks() {
        return LOCKS;
    }

    WorkQueue<String> queue(ProgramRun run) {
        WorkQueueBuilder<String> builder = WorkQueue.builder(run.client(), PATH, Codec.TEXT)
                .consumer(run.holder())
                .bucketSize(1 << simContext.below("queue.bucket", 8))
                .maxDeliveries(context.has(Mistake.LIMIT_RAISED) ? MANY_DELIVERIES : maxDeliveries);
        if (kind != null) {
            builder.curator(kind, context.has(Mistake.LOCKED_ELSEWHERE) ? LOCKS + "-elsewhere" : LOCKS);
        }
        return builder.build();
    }

    /** {@return options for an item, as far as the queue's kind supports them} */
    PutOptions options(ProgramRun run) {
        if (kind != null) {
            return kind == CuratorQueueKind.PRIORITY
                    ? PutOptions.DEFAULT.withPriority(run.below("priority", 3))
                    : PutOptions.DEFAULT;
        }
        PutOptions options = PutOptions.DEFAULT.withPriority(run.below("priority", 3));
        return switch (run.below("kind", 8)) {
            case 0 -> options.withDelay(Duration.ofMillis(run.below("delay", 500)));
            case 1, 2 -> options.withKey("key" + run.below("key", KEYS));
            case 3, 4 -> options.withDedupKey("once" + run.below("once", KEYS));
            default -> options;
        };
    }

    /** {@return whether no further items must be put} */
    boolean isFull() {
        return made >= ITEMS;
    }

    /** {@return a unique item} */
    String newItem(String producer) {
        return producer + '#' + made++;
    }

    // ---- who has what ----------------------------------------------------------------------------------------------

    /** A program has a delivery, and reports it as held until it settles it. */
    void gained(ProgramRun run, Delivery<String> delivery, boolean letter) {
        String resource = letter
                ? "queue item " + delivery.item()
                : delivery.key().map(key -> "queue key " + key).orElse("queue item " + delivery.item());
        context.holders()
                .gained(
                        resource,
                        run.holder(),
                        delivery.fencingToken(),
                        () -> settling.contains(delivery) ? Claim.OVER : LeaseClaims.of(run, delivery.state()));
    }

    /**
     * The program does not use the item after it has requested the settlement, although the claim exists until the
     * answer.
     */
    void settling(Delivery<String> delivery) {
        settling.add(delivery);
    }

    private boolean isQueued(String item) {
        return isBelow("/items", item);
    }

    private boolean isDeadLetter(String item) {
        return isBelow("/dead/items", item);
    }

    private boolean isBelow(String directory, String item) {
        String buckets = (kind == null ? PATH : PATH + "-pinfold") + directory;
        return CommittedChildren.below(simContext, buckets)
                .flatMap(bucket -> CommittedChildren.below(simContext, bucket))
                .map(simContext::committed)
                .anyMatch(znode -> znode != null && znode.data().endsWith(item));
    }
}
