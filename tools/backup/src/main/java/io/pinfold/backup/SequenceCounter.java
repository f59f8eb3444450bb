package io.pinfold.backup;

import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import java.util.ArrayList;
import java.util.List;

/**
 * Advances the counters from which sequential znodes get their numbers. Each created child counts, even if it is deleted in the same
 * transaction. Stateless.
 */
final class SequenceCounter {
    /** The name of znodes that are deleted in the transaction that creates them. */
    static final String COUNTED = "pinfold-restore";

    private static final int MOST_AT_ONCE = 400;
    private static final int MOST_BYTES = 200 << 10;

    private SequenceCounter() {}

    /** {@return how many steps fit into the transaction that creates the znode} */
    static int mostAtOnce(String path) {
        return Math.max(1, Math.min(MOST_AT_ONCE, MOST_BYTES / bytesOfStep(path)));
    }

    /** {@return about how long the operations are that make one step} */
    static int bytesOfStep(String path) {
        return 2 * (3 * path.length() + 100);
    }

    static void add(String path, long steps, List<Op> ops) {
        String child = ZnodePath.child(path, COUNTED);
        for (long i = 0; i < steps; i++) {
            ops.add(Op.create(child, new byte[0]));
            ops.add(Op.delete(child));
        }
    }

    /** {@return how many children were ever created below a znode} */
    static long of(Stat stat) {
        return ((long) stat.cversion() + stat.numChildren()) / 2;
    }

    /** Advances a counter in as many transactions as it takes. */
    static void advance(PinfoldClient client, String path, long count) throws InterruptedException {
        int failures = 0;
        while (true) {
            try {
                long rest = client.exists(path).map(stat -> count - of(stat)).orElse(0L);
                if (rest <= 0) {
                    return;
                }
                List<Op> ops = new ArrayList<>();
                add(path, Math.min(rest, mostAtOnce(path)), ops);
                client.multi(ops);
            } catch (PinfoldException e) {
                SubtreeRestore.awaitRetry(client, e, ++failures);
            }
        }
    }
}
