package io.pinfold.simulator.recipes;

import io.pinfold.LeaseLostException;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.Waiting;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * A program that takes a read lock inside the same read lock, and pauses in between so that writers can arrive. Only
 * blocking calls nest, so it has a thread that takes turns with the simulation thread.
 */
final class NestedReaderProgram implements ProgramGroup.Actor {
    private static final int MAX_DEPTH = 3;
    private static final Duration LONGER_THAN_A_RUN = Duration.ofHours(1);

    private final SimCluster cluster;
    private final Programs threads;
    private final Program program;
    private final String path;
    private final BiConsumer<ProgramRun, Lease> onGranted;
    private int grants;
    private boolean done;

    NestedReaderProgram(SimCluster cluster, String name, String path, BiConsumer<ProgramRun, Lease> onGranted) {
        this.cluster = cluster;
        this.path = path;
        this.onGranted = onGranted;
        this.threads = new Programs(cluster);
        this.program = new Program(cluster, name, run -> threads.begin(run.holder(), run::run, () -> repeat(run)));
    }

    private void repeat(ProgramRun run) {
        while (!run.isCalm()) {
            try {
                pause(run);
                read(run, 1);
            } catch (LeaseLostException expected) {
                // The next round needs a new lease anyway.
            } catch (InterruptedException | RuntimeException e) {
                cluster.violated("nested read", run.holder() + " failed with " + e);
                return;
            }
        }
        done = true;
    }

    private void read(ProgramRun run, int depth) throws InterruptedException {
        Acquirable<Lease> lock = DistributedReadWriteLock.at(run.client(), path).read();
        Acquirable.Work<Lease, InterruptedException> work = lease -> {
            grants++;
            onGranted.accept(run, lease);
            run.run(() -> RandomCrash.survived(run));
            pause(run);
            if (depth < MAX_DEPTH && run.oneIn("nests", depth)) {
                read(run, depth + 1);
                if (lease.state() == LeaseState.RELEASED) {
                    cluster.violated("nested read", "the inner call has released " + lease);
                }
                pause(run);
            }
        };
        if (run.oneIn("untimed", 2)) {
            lock.withLock(work);
        } else if (!lock.tryWithLock(LONGER_THAN_A_RUN, work)) {
            cluster.violated("nested read", run.holder() + " timed out early");
        }
    }

    private static void pause(ProgramRun run) throws InterruptedException {
        Waiting.inTime(new CompletableFuture<>(), Duration.ofMillis(1 + run.below("work", 60)));
    }

    @Override
    public void start() {
        program.start();
    }

    @Override
    public void calm() {
        program.calm();
    }

    @Override
    public int grants() {
        return grants;
    }

    @Override
    public void requireDone() {
        if (!done) {
            throw new AssertionError(program.run().holder() + " is stuck in its reads: " + cluster.committed(path));
        }
    }

    @Override
    public void end() {
        threads.end();
    }
}
