package io.pinfold.simulator.recipes;

import io.pinfold.framework.Contention;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.framework.Ranking;
import io.pinfold.locks.DistributedLock;
import io.pinfold.simulator.Holders.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Programs that contend for one lock, some of them with Apache Curator. Confined to the simulation thread. */
final class LockWorkload implements RecipeWorkload {
    private static final String PATH = "/locks/one";
    private static final PlaceNames NAMES = new PlaceNames("lock-");
    private static final int CONTENDERS = 3;
    private static final int CROWDS = 3;

    private final WorkloadContext context;
    private final GuardedWritesChecker guarded;
    private final FencedResource fenced;
    private final ProgramGroup programs = new ProgramGroup();
    private long ownGrants;

    LockWorkload(WorkloadContext context) {
        this.context = context;
        this.guarded = new GuardedWritesChecker(context, "lock");
        this.fenced = new FencedResource(context, "what the lock protects");
        for (int i = 0; i < CONTENDERS; i++) {
            programs.add(new AcquiringProgram<>(context, "locker" + i, PATH, Acquisition::new));
        }
        if (context.environment().below("lock.crowded", 2) == 0) {
            for (int i = 0; i < CROWDS; i++) {
                programs.add(new CrowdProgram<>(context, "crowd" + i, Acquisition::new));
            }
        }
        for (int i = context.environment().below("lock.curators", 3); i > 0; i--) {
            programs.add(new CuratorProgram(context.environment(), "mutex" + i, this::acquisition));
        }
    }

    /** One acquisition of the lock. */
    private final class Acquisition implements AcquiringProgram.Acquisition<Lease> {
        private final ProgramRun run;
        private final DistributedLock lock;

        Acquisition(ProgramRun run) {
            this.run = run;
            this.lock = DistributedLock.at(run.client(), PATH);
        }

        @Override
        public CompletableFuture<Lease> ask() {
            if (context.has(Mistake.TWO_LET_IN)) {
                PlaceTerms options = PlaceTerms.exclusive(PATH, NAMES).withRanking(Ranking.firstOf(NAMES, 2));
                return Contention.enter(run.client(), options).toFuture(place -> place.orElseThrow());
            }
            return lock.acquireAsync();
        }

        @Override
        public CompletableFuture<Optional<Lease>> ask(Duration timeout) {
            return lock.tryAcquireAsync(timeout);
        }

        @Override
        public void granted(Lease lease) {
            long token = context.has(Mistake.OWN_COUNT_AS_TOKEN) ? ++ownGrants % 7 : lease.fencingToken();
            context.holders().gained(PATH, run.holder(), token, () -> claim(lease));
            if (lease.isHeld()) {
                Queues.requireTurn(context.environment(), lease.path(), List.of(NAMES));
            }
            guarded.granted(run, lease);
        }

        private Claim claim(Lease lease) {
            Claim claim = LeaseClaims.of(run, lease.state());
            boolean overlooked = context.has(Mistake.LOSS_OVERLOOKED) && lease.state() == LeaseState.LOST;
            return overlooked && !run.isOver() ? Claim.HELD : claim;
        }

        @Override
        public void work(Lease lease) {
            guarded.write(run, lease);
            fenced.write(run, lease);
        }

        @Override
        public void release(Lease lease) {
            lease.close();
        }
    }

    private CuratorProgram.Acquisition acquisition(CuratorProcess process, Runnable granted) {
        return CuratorLockQueue.exclusive(context, process, PATH, NAMES.marker(), granted);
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
