package io.pinfold.simulator.recipes;

import io.pinfold.framework.Contention;
import io.pinfold.framework.Lease;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.framework.Ranking;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.WriteLease;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Readers and writers of one lock, some of them with Apache Curator; sometimes a writer downgrades its lock. Confined
 * to the simulation thread.
 */
final class ReadWriteLockWorkload implements RecipeWorkload {
    private static final String PATH = "/books/one";
    private static final PlaceNames READERS = new PlaceNames("__READ__");
    private static final PlaceNames WRITERS = new PlaceNames("__WRIT__");
    private static final List<String> MARKERS = List.of(READERS.marker(), WRITERS.marker());
    private static final int PROGRAMS = 4;
    /** The share of a writer; a reader has one part of it. */
    private static final int WHOLE = 1000;

    private final WorkloadContext context;
    private final ProgramGroup programs = new ProgramGroup();
    private long lastWriter;
    private long nestedReads;

    ReadWriteLockWorkload(WorkloadContext context) {
        this.context = context;
        for (int i = 0; i < PROGRAMS; i++) {
            programs.add(new AcquiringProgram<>(context, "clerk" + i, PATH, Acquisition::new));
        }
        if (context.environment().below("book.nested", 2) == 0) {
            programs.add(
                    new NestedReaderProgram((SimCluster) context.environment(), "nester", PATH, this::readsNested));
        }
        for (int i = context.environment().below("book.curators", 3); i > 0; i--) {
            programs.add(new CuratorProgram(context.environment(), "scribe" + i, this::acquisition));
        }
    }

    /** The checker tells shares apart by their tokens, but a nested read can have that of the outer one. */
    private void readsNested(ProgramRun run, Lease lease) {
        nestedReads++;
        context.holders().gained(PATH, run.holder(), -nestedReads, 1, WHOLE, () -> LeaseClaims.of(run, lease.state()));
        if (lease.isHeld()) {
            Queues.requireTurn(context.environment(), lease.path(), List.of(WRITERS));
        }
    }

    private void granted(String holder, boolean writing, Lease lease, ProgramRun run) {
        context.holders()
                .gained(
                        PATH,
                        holder,
                        lease.fencingToken(),
                        writing ? WHOLE : 1,
                        WHOLE,
                        () -> LeaseClaims.of(run, lease.state()));
        if (lease.isHeld()) {
            lastWriter = writing ? Math.max(lastWriter, lease.fencingToken()) : lastWriter;
            Queues.requireTurn(
                    context.environment(), lease.path(), writing ? List.of(READERS, WRITERS) : List.of(WRITERS));
        }
    }

    /** One acquisition for reading or writing. */
    private final class Acquisition implements AcquiringProgram.Acquisition<Lease> {
        private final ProgramRun run;
        private final boolean writing;
        private final DistributedReadWriteLock lock;

        Acquisition(ProgramRun run) {
            this.run = run;
            this.writing = run.oneIn("writes", 3);
            this.lock = DistributedReadWriteLock.at(run.client(), PATH);
        }

        @Override
        public CompletableFuture<? extends Lease> ask() {
            if (context.has(Mistake.WRITERS_OVERLOOKED) && !writing) {
                PlaceTerms options =
                        PlaceTerms.exclusive(PATH, READERS).withRanking((own, names) -> Ranking.Standing.HELD);
                return Contention.enter(run.client(), options).toFuture(Optional::orElseThrow);
            }
            return writing ? lock.write().acquireAsync() : lock.read().acquireAsync();
        }

        @Override
        public CompletableFuture<? extends Optional<? extends Lease>> ask(Duration timeout) {
            return writing ? lock.write().tryAcquireAsync(timeout) : lock.read().tryAcquireAsync(timeout);
        }

        @Override
        public void granted(Lease lease) {
            ReadWriteLockWorkload.this.granted(run.holder(), writing, lease, run);
        }

        @Override
        public void release(Lease lease) {
            if (lease instanceof WriteLease written && run.oneIn("downgrades", 2)) {
                downgrade(written);
            } else {
                lease.close();
            }
        }

        private void downgrade(WriteLease written) {
            if (context.has(Mistake.DOWNGRADED_WITH_A_GAP)) {
                written.close();
                lock.read().acquireAsync().thenAccept(reader -> reading(written.fencingToken(), reader));
                return;
            }
            written.downgradeAsync().whenComplete((reader, failure) -> {
                if (reader != null) {
                    reading(written.fencingToken(), reader);
                } else {
                    written.close();
                }
            });
        }

        private void reading(long token, Lease reader) {
            context.holders().gained(PATH, run.holder(), token, 1, WHOLE, () -> LeaseClaims.of(run, reader.state()));
            if (reader.isHeld() && !run.isOver() && lastWriter > token) {
                context.environment()
                        .violated(
                                "downgrade",
                                "writer " + lastWriter + " was admitted while writer " + token + " became a reader");
            }
            run.within("reads", 40, reader::close);
        }
    }

    private CuratorProgram.Acquisition acquisition(CuratorProcess process, Runnable granted) {
        boolean writing = process.oneIn("writes", 3);
        PlaceNames names = writing ? WRITERS : READERS;
        CuratorLockQueue.Rule rule = writing ? CuratorLockQueue.FIRST : ReadWriteLockWorkload::firstWriter;
        return new CuratorLockQueue(process, PATH, names.marker(), MARKERS, rule, queue -> {
            CuratorSequentialNode place = queue.place();
            lastWriter = writing ? Math.max(lastWriter, place.czxid()) : lastWriter;
            context.holders().gained(PATH, place.name(), place.czxid(), writing ? WHOLE : 1, WHOLE, queue::claim);
            granted.run();
        });
    }

    private static Optional<String> firstWriter(int own, List<String> queue) {
        return queue.subList(0, own).stream()
                .filter(name -> name.contains(WRITERS.marker()))
                .findFirst();
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void requireDone() {
        programs.requireDone();
        Queues.requireEmpty(context.environment(), PATH);
    }

    @Override
    public long successes() {
        return programs.grants();
    }
}
