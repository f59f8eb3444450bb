package io.pinfold.simulator.recipes;

import io.pinfold.PinfoldException;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Waiting;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.SimContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Producers that replace and cancel the items of a few keys, and consumers that reschedule them. These calls block, so
 * each process has a thread, which takes turns with the simulation.
 */
final class ReplaceWorkload implements RecipeWorkload {
    private static final String PATH = "/queues/replaced";
    private static final int MAX_CALLS = 200;

    private final WorkloadContext context;
    private final SimContext simulation;
    private final ReplaceChecker checker;
    private final Programs threads;
    private final ProgramGroup programs = new ProgramGroup();
    private final List<ProgramRun> producing = new ArrayList<>();
    private final int keys;
    private int calls;

    @FunctionalInterface
    private interface Role {
        void play(ProgramRun run, WorkQueue<String> queue) throws InterruptedException;
    }

    ReplaceWorkload(WorkloadContext context) {
        this.context = context;
        this.simulation = context.environment();
        this.checker = new ReplaceChecker(simulation, PATH);
        this.threads = new Programs((SimCluster) simulation);
        this.keys = 1 + simulation.below("replace.keys", 3);
        for (int i = 0; i < 3; i++) {
            programs.add(new Program(simulation, "replacer" + i, run -> begin(run, this::produce)));
        }
        for (int i = 0; i < 2; i++) {
            programs.add(new Program(simulation, "rescheduler" + i, run -> begin(run, this::consume)));
        }
    }

    private void begin(ProgramRun run, Role role) {
        WorkQueue<String> queue = WorkQueue.builder(run.client(), PATH, Codec.TEXT)
                .consumer(run.holder())
                .bucketSize(1 << run.below("bucket", 8))
                .maxItems(run.below("capacity", 4))
                .maxDeliveries(0)
                .build();
        threads.begin(run.holder(), run::run, () -> {
            try {
                role.play(run, queue);
            } catch (RuntimeException e) {
                simulation.violated("replace by key", run.holder() + " failed with " + e);
            }
        });
    }

    private void produce(ProgramRun run, WorkQueue<String> queue) throws InterruptedException {
        producing.add(run);
        while (mayCall(run)) {
            String key = "key" + run.below("key", keys);
            crashSoonPerhaps(run);
            if (run.oneIn("cancels", 6) && !context.has(Mistake.CANCELLED_AND_PUT)) {
                cancel(queue, key);
            } else {
                put(run, queue, key, run.oneIn("replaces", 2), run.oneIn("timed", 2));
            }
            // The producers wake up together, so that their calls race.
            long millis = simulation.nowNanos() / ProgramRun.MILLI;
            pause(250 - millis % 250 + run.below("rest", 1 << run.below("spread", 7)));
        }
        producing.remove(run);
    }

    private void consume(ProgramRun run, WorkQueue<String> queue) throws InterruptedException {
        while (!run.isOver()) {
            try (Delivery<String> delivery = queue.take()) {
                crashSoonPerhaps(run);
                pause(run.below("work", 1 << run.below("effort", 10)));
                if (run.oneIn("reschedules", 3) && mayCall(run)) {
                    put(run, queue, delivery.key().orElseThrow(), false, true);
                }
                if (!run.oneIn("returns", 6)) {
                    checker.handled(delivery.item());
                    delivery.ack();
                }
            } catch (PinfoldException e) {
                pause(100); // the item is redelivered
            }
        }
    }

    private void put(ProgramRun run, WorkQueue<String> queue, String key, boolean replaces, boolean isTimed)
            throws InterruptedException {
        PutOptions options = PutOptions.DEFAULT
                .withKey(key)
                .withDelay(Duration.ofMillis(run.oneIn("delayed", 2) ? run.below("delay", 500) : 0));
        Duration timeout = isTimed ? Duration.ofMillis(1L + run.below("timeout", 500)) : Duration.ofDays(1);
        ReplaceChecker.Put put = checker.putBegun(key, replaces);
        try {
            if (context.has(Mistake.CANCELLED_AND_PUT)) {
                checker.cancelBegun(key);
                queue.cancelByDedupKey(key);
                checker.putReturned(put, queue.put(put.payload, options.withDedupKey(key), timeout));
            } else if (replaces) {
                checker.putReturned(put, queue.replace(put.payload, options, timeout));
            } else {
                checker.putReturned(put, queue.putUnlessWaiting(put.payload, options, timeout));
            }
        } catch (PinfoldException e) {
            if (Outcome.of(e) == Outcome.REFUSED) {
                checker.putRefused(put);
            }
        }
    }

    private void cancel(WorkQueue<String> queue, String key) {
        ReplaceChecker.Cancellation call = checker.cancelBegun(key);
        try {
            checker.cancelReturned(call, queue.cancelWaiting(key));
        } catch (PinfoldException e) {
            if (Outcome.of(e) == Outcome.REFUSED) {
                checker.cancelEnded(call);
            }
        }
    }

    private boolean mayCall(ProgramRun run) {
        return !run.isCalm() && calls++ < MAX_CALLS;
    }

    private static void crashSoonPerhaps(ProgramRun run) {
        run.within("crash", 20, () -> RandomCrash.survived(run));
    }

    private static void pause(long millis) throws InterruptedException {
        Waiting.inTime(new CompletableFuture<>(), Duration.ofMillis(millis));
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void requireDone() {
        checker.requireDone();
        // Items that a wrong clock has postponed may fill the queue.
        boolean isEmpty =
                CommittedChildren.below(simulation, PATH + "/dedup").findAny().isEmpty();
        if (isEmpty && !producing.stream().allMatch(ProgramRun::isOver)) {
            throw new AssertionError("A call on " + PATH + " has not returned");
        }
    }

    @Override
    public void end() {
        threads.end();
    }

    @Override
    public long successes() {
        return checker.successes();
    }
}
