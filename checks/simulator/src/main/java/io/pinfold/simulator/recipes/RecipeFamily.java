package io.pinfold.simulator.recipes;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The recipes that the programs of the simulation use. */
public enum RecipeFamily {
    /** The exclusive lock. */
    LOCKS(LockWorkload::new),
    /** The read-write lock. */
    READ_WRITE(ReadWriteLockWorkload::new),
    /** The semaphore. */
    SEMAPHORE(SemaphoreWorkload::new),
    /** The set of locks. */
    LOCK_SET(LockSetWorkload::new),
    /** The guard of a periodic job. */
    JOBS(JobWorkload::new),
    /** The election of a leader. */
    ELECTION(ElectionWorkload::new),
    /** The work queue. */
    QUEUE(QueueWorkload::new),
    /** The work queue with a backlog, and consumers of batches. */
    BATCHES(BatchWorkload::new),
    /** The replacement of queue items by their key. */
    REPLACE(ReplaceWorkload::new),
    /** The counter and the id generator. */
    COUNTER(CounterWorkload::new),
    /** The configuration. */
    CONFIG(ConfigWorkload::new),
    /** The group membership. */
    GROUP(GroupWorkload::new),
    /** The service registry. */
    REGISTRY(RegistryWorkload::new),
    /** The partitioner. */
    PARTITION(PartitionWorkload::new),
    /** The barrier. */
    BARRIER(BarrierWorkload::new),
    /** The double barrier. */
    DOUBLE_BARRIER(DoubleBarrierWorkload::new),
    /** The cyclic barrier. */
    CYCLIC_BARRIER(CyclicBarrierWorkload::new),
    /** The latch. */
    LATCH(LatchWorkload::new),
    /** The rate limiter. */
    RATE_LIMITER(RateLimiterWorkload::new);

    private final RecipeWorkload.Maker maker;

    RecipeFamily(RecipeWorkload.Maker maker) {
        this.maker = maker;
    }

    RecipeWorkload in(WorkloadContext context) {
        return maker.in(context);
    }

    /** {@return the name on the command line} */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** {@return all families} */
    public static Set<RecipeFamily> all() {
        return EnumSet.allOf(RecipeFamily.class);
    }

    /**
     * {@return the family with that name, if there is one}
     *
     * @param label the {@link #label}
     */
    public static Optional<RecipeFamily> labelled(String label) {
        return Arrays.stream(values())
                .filter(family -> family.label().equals(label))
                .findFirst();
    }

    /**
     * {@return a list of families for the command line}
     *
     * @param families the families
     */
    public static String labels(Set<RecipeFamily> families) {
        return List.copyOf(families).stream().map(RecipeFamily::label).sorted().collect(Collectors.joining(","));
    }
}
