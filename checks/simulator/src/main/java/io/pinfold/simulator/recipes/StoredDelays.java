package io.pinfold.simulator.recipes;

import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.framework.Waiting;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The retry delays that a queue stores on the server, the operator who ends them, and the check that nothing else does. A
 * delay is longer than a run, so only the operator or a jump of the leader's clock ends it. Confined to the simulation
 * thread, with which the operator's thread takes turns.
 */
final class StoredDelays {
    static final String NOT_EARLY = "QueueKeepsDelays";
    static final String NOT_COUNTED = "QueuePostponesUncounted";

    private static final Duration DELAY = Duration.ofSeconds(90);
    /** The checker reads a leader's clock when a transaction is committed, which can take seconds. */
    private static final Duration TOLERANCE = Duration.ofSeconds(20);

    private static final int DEPLOYMENT_MILLIS = 2_000;
    /** The name of an item that has come back from the dead letters. */
    private static final String NO_DUE_TIME = "\\d{3}\\.0\\..*";
    /** The name of an item after {@code retryNow}. */
    private static final String MADE_DUE = "\\d{3}\\.1\\..*";

    /**
     * A call of {@code nack} or {@code postpone} for the item with this name.
     *
     * @param counted how many deliveries count up to then
     */
    private record Nack(String name, long atNanos, int counted) {}

    private final WorkloadContext context;
    private final SimCluster cluster;
    private final Programs threads;
    private final Map<String, Nack> nacks = new HashMap<>();
    /** The fencing token of each item's latest delivery. A paused consumer can report an earlier one after it. */
    private final Map<String, Long> tokens = new HashMap<>();
    /** The latest time at which a call of {@code retryNow} may have been under way. */
    private long retriedUntilNanos = -1;

    StoredDelays(WorkloadContext context) {
        this.context = context;
        this.cluster = (SimCluster) context.environment();
        this.threads = new Programs(cluster);
    }

    /** Returns an item with a long delay. If the consumer still has the claim a little later, it is deployed again. */
    void giveBack(ProgramRun run, Delivery<String> delivery, boolean postpones) {
        if (isLatest(delivery)) {
            nacks.put(
                    delivery.item(),
                    new Nack(nameOf(delivery), cluster.nowNanos(), delivery.count() - (postpones ? 1 : 0)));
        }
        if (postpones && !context.has(Mistake.FAILED_INSTEAD_OF_POSTPONED)) {
            delivery.postpone(DELAY);
        } else {
            delivery.nack(DELAY);
        }
        CompletableFuture<Void> ended = delivery.closeAsync();
        run.after(DEPLOYMENT_MILLIS, () -> {
            if (!ended.isDone()) {
                run.killAndRestart();
            }
        });
    }

    /** An item with its old name had no stored delay, so its delay has ended with the consumer's session. */
    void delivered(ProgramRun run, Delivery<String> delivery) {
        Nack nack = isLatest(delivery) ? nacks.remove(delivery.item()) : null;
        String name = nameOf(delivery);
        if (nack == null || name.equals(nack.name()) || name.matches(NO_DUE_TIME)) {
            return;
        }
        Duration waited = Duration.ofNanos(cluster.nowNanos() - nack.atNanos());
        Duration excused = TOLERANCE.plusMillis(cluster.checker().clockSpreadMillis());
        boolean wasRetried = name.matches(MADE_DUE) && retriedUntilNanos >= nack.atNanos();
        if (!wasRetried && waited.plus(excused).compareTo(DELAY) < 0) {
            cluster.violated(NOT_EARLY, delivery.item() + " was delivered as " + name + " after only " + waited);
        }
        if (excused.compareTo(DELAY) < 0) { // otherwise retryNow may have renamed the item after further claims
            checkCount(run, delivery, nack.counted());
        }
    }

    /** Only the claims of the item's new znode may have been added. The server counts both their creations and their deletions. */
    private void checkCount(ProgramRun run, Delivery<String> delivery, int counted) {
        var _ = run.client()
                .async()
                .exists(ZnodePath.parent(delivery.path()), null)
                .thenAccept(found -> found.filter(item -> item.czxid() < delivery.fencingToken())
                        .map(item -> counted + (item.cversion() + item.numChildren()) / 2)
                        .filter(max -> delivery.isHeld() && delivery.count() > max)
                        .ifPresent(max -> cluster.violated(
                                NOT_COUNTED,
                                delivery.item() + " came as delivery " + delivery.count() + ", not " + max)));
    }

    private boolean isLatest(Delivery<String> delivery) {
        return tokens.merge(delivery.item(), delivery.fencingToken(), Math::max) == delivery.fencingToken();
    }

    private static String nameOf(Delivery<String> delivery) {
        return ZnodePath.name(ZnodePath.parent(delivery.path()));
    }

    /** Calls {@code retryNow} from time to time, and once more when the faults are over. */
    void operate(ProgramRun run, WorkQueue<String> queue) {
        threads.begin(run.holder(), run::run, () -> {
            for (boolean isLast = false; !isLast; ) {
                isLast = run.isCalm();
                Waiting.atMost(new CompletableFuture<Void>(), Duration.ofMillis(run.below("rest", 3_000)));
                retryNow(queue);
            }
        });
    }

    private void retryNow(WorkQueue<String> queue) throws InterruptedException {
        reportRetryUntil(Long.MAX_VALUE);
        try {
            queue.retryNow();
        } catch (PinfoldException e) {
            // A transaction of a failed call can still take effect, but only on items that the call has listed.
        }
        reportRetryUntil(cluster.nowNanos());
    }

    private void reportRetryUntil(long nanos) {
        if (!context.has(Mistake.DELAY_CUT_SHORT)) {
            retriedUntilNanos = nanos;
        }
    }

    void end() {
        threads.end();
    }
}
