package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.tree.CounterJump;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Advances the counters from which sequential znodes get their numbers. Each created child counts, even if it is deleted in the same
 * transaction. A Pinfold server can also set a counter in one step. Stateless.
 */
final class SequenceCounter {
    /** The name of znodes that are deleted in the transaction that creates them. */
    static final String COUNTED = CounterJump.CHILD;

    private static final int MOST_AT_ONCE = 400;

    private static final long FIRST_NOTICE_NANOS = 1_000_000_000L;
    private static final long NANOS_BETWEEN_NOTICES = 10_000_000_000L;

    private SequenceCounter() {}

    /** {@return how many steps one transaction takes} That is none if the path is very long. */
    static int mostAtOnce(String path, RequestLimit limit) {
        return (int) Math.min(MOST_AT_ONCE, limit.batchBytes() / bytesOfStep(path));
    }

    static long bytesOfStep(String path) {
        return RequestLimit.bytesOf(steps(path, 1));
    }

    static List<Op> steps(String path, long steps) {
        List<Op> ops = new ArrayList<>();
        for (long i = 0; i < steps; i++) {
            ops.addAll(stepWith(ZnodePath.child(path, COUNTED)));
        }
        return ops;
    }

    static List<Op> stepWith(String child) {
        return List.of(Op.create(child, new byte[0]), Op.delete(child));
    }

    /**
     * {@return the creation for a step that does not fit into a transaction} No request creates a child with fewer bytes. If its reply is
     * lost, the child ends with the session.
     */
    static Op.Create shortestStep(String path) {
        return new Op.Create(ZnodePath.child(path, ""), null, Acl.CREATOR_ALL, CreateMode.EPHEMERAL_SEQUENTIAL, -1);
    }

    /** {@return how many children were ever created below a znode, modulo 2^31} The version of the children overflows at half of that. */
    static long of(Stat stat) {
        return Integer.toUnsignedLong(stat.cversion() + stat.numChildren()) / 2;
    }

    /** {@return the operations that set a counter in one step} Where that is not possible, the last one fails with {@code NO_NODE}. */
    static List<Op> jump(String path, long count) {
        return List.of(
                Op.create(CounterJump.request(path, count), new byte[0]), Op.delete(ZnodePath.child(path, COUNTED)));
    }

    /**
     * Advances a counter in as many transactions as it takes.
     *
     * @param notices is told how long that is going to take, and then of the progress
     */
    static void advance(
            PinfoldClient client,
            RequestLimit limit,
            String path,
            long wanted,
            LongSupplier nanoClock,
            Consumer<String> notices)
            throws InterruptedException {
        long count = Math.min(wanted, Integer.MAX_VALUE); // a Stat shows no more
        Progress progress = new Progress(path, count, nanoClock, notices);
        Retries.run(client, attempt -> {
            for (long rest = rest(client, path, count); rest > 0; rest = rest(client, path, count)) {
                progress.report(rest);
                progress.advanced += takeSteps(client, path, Math.min(rest, mostAtOnce(path, limit)));
            }
        });
    }

    private static long rest(PinfoldClient client, String path, long count) {
        return client.exists(path).map(stat -> count - of(stat)).orElse(0L);
    }

    /** Takes the steps in one transaction, or a single step without one if none fits. {@return how many it took} */
    private static long takeSteps(PinfoldClient client, String path, long steps) throws InterruptedException {
        if (steps > 0) {
            client.multi(steps(path, steps));
            return steps;
        }
        Op.Create step = shortestStep(path);
        CreateOptions options = CreateOptions.of(step.mode()).withAcl(step.acl());
        String child = client.create(step.path(), null, options).path();
        SubtreeRestore.await(List.of(client.async().deleteGuaranteed(child)));
        return 1;
    }

    /** Estimates how long the remaining steps of one counter take. */
    private static final class Progress {
        private final String path;
        private final long count;
        private final LongSupplier nanoClock;
        private final Consumer<String> notices;
        private final long begin;
        private long nextNotice;
        private long advanced;

        Progress(String path, long count, LongSupplier nanoClock, Consumer<String> notices) {
            this.path = path;
            this.count = count;
            this.nanoClock = nanoClock;
            this.notices = notices;
            this.begin = nanoClock.getAsLong();
            this.nextNotice = begin + FIRST_NOTICE_NANOS;
        }

        void report(long rest) {
            long now = nanoClock.getAsLong();
            if (advanced > 0 && now - nextNotice > 0) {
                nextNotice = now + NANOS_BETWEEN_NOTICES;
                notices.accept(String.format(
                        Locale.ROOT,
                        "the sequence counter of %s has to be advanced step by step: it is at %,d of %,d, and the rest takes about %,.0f s",
                        path,
                        count - rest,
                        count,
                        (now - begin) / 1e9 * rest / advanced));
            }
        }
    }
}
