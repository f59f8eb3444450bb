package io.pinfold.simulator.recipes;

import io.pinfold.CreateMode;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.Permits;
import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Programs that acquire some of a few permits. In some simulations the number of permits changes; in others some
 * programs use Apache Curator, which has its own number. Confined to the simulation thread.
 */
final class SemaphoreWorkload implements RecipeWorkload {
    private static final String PATH = "/permits/one";
    private static final String LEASES = PATH + "/leases";
    private static final String PROMISE = "permits";
    private static final int SIZE = 3;
    private static final int LARGEST = 5;
    private static final int PROGRAMS = 4;

    private final WorkloadContext context;
    private final ProgramGroup programs = new ProgramGroup();
    /** Whether some programs use Curator. */
    private final boolean mixed;
    /** Whether the number of permits changes. */
    private final boolean resized;

    /** Whether all programs want a single permit, so that they count at the same time. */
    private final boolean singles;

    private int given;

    SemaphoreWorkload(WorkloadContext context) {
        this.context = context;
        singles = context.mistake() == null && context.environment().below("permits.singles", 2) == 0;
        for (int i = 0; i < (singles ? 2 * PROGRAMS : PROGRAMS); i++) {
            programs.add(new AcquiringProgram<>(context, "worker" + i, PATH, Acquisition::new));
        }
        int curators = Math.max(0, context.environment().below("permits.curators", 4) - 1);
        for (int i = curators; i > 0; i--) {
            programs.add(new CuratorProgram(
                    context.environment(),
                    "porter" + i,
                    (process, granted) -> new CuratorPermit(context, process, PATH, SIZE, granted)));
        }
        mixed = curators > 0;
        resized = !mixed && context.mistake() == null;
        if (resized) {
            programs.add(new Program(context.environment(), "resizer", this::resize));
        }
        context.environment().onCommit(this::checkLimit);
    }

    /** Curator's programs create the znode first and then wait, so with them the number of znodes means nothing. */
    private void checkLimit() {
        CommittedZnode leases = context.environment().committed(LEASES);
        CommittedZnode size = context.environment().committed(PATH);
        if (leases == null || size == null || size.data().isEmpty() || mixed) {
            return;
        }
        int now = leases.children().size();
        int limit = Integer.parseInt(size.data().split(" ")[0]);
        if (now > given && now > limit) {
            context.environment().violated(PROMISE, now + " permits of " + limit + " are held");
        }
        given = now;
    }

    private void resize(ProgramRun run) {
        if (!run.isCalm()) {
            DistributedSemaphore.at(run.client(), PATH).resizeAsync(2 + run.below("size", LARGEST - 1));
            run.within("resize", 1500, () -> resize(run));
        }
    }

    /** One acquisition of some permits. */
    private final class Acquisition implements AcquiringProgram.Acquisition<Lease> {
        private final ProgramRun run;
        private final int count;
        private final DistributedSemaphore semaphore;

        Acquisition(ProgramRun run) {
            this.run = run;
            this.count = singles ? 1 : 1 + run.below("count", SIZE);
            this.semaphore = DistributedSemaphore.builder(run.client(), PATH)
                    .permits(SIZE)
                    .build();
        }

        @Override
        public CompletableFuture<? extends Lease> ask() {
            if (context.has(Mistake.ONE_PERMIT_BY_ONE)) {
                return more(semaphore.acquireAsync(), count - 1);
            }
            if (context.has(Mistake.TURN_NOT_AWAITED)) {
                return takeOutOfTurn();
            }
            return semaphore.permits(count).acquireAsync();
        }

        @Override
        public CompletableFuture<? extends Optional<? extends Lease>> ask(Duration timeout) {
            return semaphore.permits(count).tryAcquireAsync(timeout);
        }

        private CompletableFuture<Permits> more(CompletableFuture<Permits> first, int others) {
            return others == 0 ? first : first.thenCompose(one -> more(semaphore.acquireAsync(), others - 1));
        }

        /** Counts and takes one permit without the lock. */
        private CompletableFuture<Permits> takeOutOfTurn() {
            AsyncClient calls = run.client().async();
            return semaphore
                    .acquireAsync()
                    .thenCompose(own -> calls.children(LEASES, null)
                            .thenCompose(children -> children.names().size() < SIZE
                                    ? calls.create(
                                                    LEASES + "/_c_x-lease-",
                                                    new byte[0],
                                                    CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL))
                                            .thenApply(created -> own)
                                    : CompletableFuture.completedFuture(own)));
        }

        @Override
        public void granted(Lease permits) {
            context.holders()
                    .gained(
                            PATH,
                            run.holder(),
                            permits.fencingToken(),
                            count,
                            resized ? LARGEST : SIZE,
                            () -> LeaseClaims.of(run, permits.state()));
            if (permits.isHeld() && context.mistake() == null) {
                requireAll(permits);
            }
        }

        /** Permits that were acquired together were created by one transaction, so all of them exist or none. */
        private void requireAll(Lease permits) {
            CommittedZnode leases = context.environment().committed(LEASES);
            long taken = leases == null
                    ? 0
                    : leases.children().stream()
                            .map(name -> context.environment().committed(LEASES + '/' + name))
                            .filter(node -> node != null && node.czxid() == permits.fencingToken())
                            .count();
            boolean gone = taken == 0; // the session has just expired
            if (taken != count && !gone) {
                context.environment().violated(PROMISE, run.holder() + " got " + taken + " of " + count + " permits");
            }
        }

        @Override
        public void release(Lease permits) {
            permits.close();
        }
    }

    @Override
    public ProgramGroup programs() {
        return programs;
    }

    @Override
    public void requireDone() {
        programs.requireDone();
        Queues.requireEmpty(context.environment(), LEASES);
        Queues.requireEmpty(context.environment(), PATH + "/locks");
    }

    @Override
    public long successes() {
        return programs.grants();
    }
}
