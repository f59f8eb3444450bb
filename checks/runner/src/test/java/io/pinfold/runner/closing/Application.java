package io.pinfold.runner.closing;

import static io.pinfold.runner.closing.History.NEVER;

import io.pinfold.ClientClosedException;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.DistributedCounter;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseLost.Reason;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.runner.closing.History.Kind;
import io.pinfold.runner.closing.History.Span;
import io.pinfold.runner.closing.Program.Actor;
import io.pinfold.runner.closing.Program.Ending;
import io.pinfold.testing.kit.Body;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The process that runs a {@link Program}: its client, its threads, the work of its actors, and its end. */
final class Application {
    static final int BATCH = 4;

    private static final Duration SLICE = Duration.ofMillis(250);

    final SimulatedEnsemble ensemble;
    final PinfoldClient client;
    /** The client of another process. */
    final PinfoldClient other;

    final History history = new History();
    final CompletableFuture<Void> signal = new CompletableFuture<>();

    private final Program program;
    private final DistributedCounter shared;
    private long sharedClosed = NEVER;
    private long latestEndOfWork;
    private int names;

    Application(SimulatedEnsemble ensemble, Program program) {
        this.ensemble = ensemble;
        this.program = program;
        this.client = ensemble.client("application", builder -> builder.closeAtShutdown(program.grace()));
        this.other = ensemble.client("other");
        this.shared = DistributedCounter.at(client, "/counter");
    }

    /** {@return what happened until the process halted} */
    History run() throws Exception {
        for (Actor actor : program.actors()) {
            new Actors(this, actor, newPath()).start();
        }
        ensemble.advance(program.lifetime());
        if (program.isAtEndOfWork()) {
            long jitter = Math.floorMod(ensemble.seed(), 21L) - 10;
            ensemble.advance(Duration.ofMillis(Math.max(0, latestEndOfWork + jitter - now())));
        }
        history.signal = now();
        List<CompletableFuture<Void>> hooks = new ArrayList<>();
        if (program.ending() != Ending.CLOSE) {
            hooks.add(thread(() -> LeaseRunner.shutdown(client.runtime())
                    .closeAfterGrace(program.grace().toNanos())));
        }
        if (program.ending() != Ending.SIGNAL) {
            hooks.add(thread(this::ownHook));
        }
        signal.complete(null);
        var _ = thread(this::injectFault);
        for (CompletableFuture<Void> hook : hooks) {
            ensemble.await(hook);
        }
        history.halt = now();
        return history;
    }

    private void ownHook() throws InterruptedException {
        if (program.ending() == Ending.SIGNAL_AND_HOOK) {
            ensemble.advance(program.hookDelay().plusNanos(1));
            history.spans.add(hookRuns());
        }
        history.hook = now();
        close();
    }

    /** The JVM cannot exit before the hook has done its own work. */
    private Span hookRuns() {
        Span hook = new Span("the hook", Kind.OTHER_LEASE, history.signal, history.signal);
        hook.end = now();
        return hook;
    }

    void close() {
        sharedClosed = Math.min(sharedClosed, now());
        shared.close();
        client.close();
    }

    private void injectFault() throws InterruptedException {
        ensemble.advance(program.faultDelay());
        switch (program.fault()) {
            case NONE -> {}
            case LOST_CONNECTION -> ensemble.faults().disconnect(client);
            case EXPIRED_SESSION -> ensemble.faults().expire(client);
            case OUTAGE -> ensemble.faults().isolate(client);
        }
    }

    long now() {
        return ensemble.elapsed().toMillis();
    }

    String newPath() {
        return "/p" + names++;
    }

    /** {@return the end of a new thread} As in a real application, an exception of Pinfold ends only that thread. */
    CompletableFuture<Void> thread(Body body) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        ensemble.start("thread-" + names++, () -> {
            try {
                body.run();
                end.complete(null);
            } catch (PinfoldException e) {
                end.completeExceptionally(e);
            }
        });
        return end;
    }

    /** {@return a span that has just begun under a lease, and that the caller ends} */
    Span begin(String actor, Kind kind, long requested, Lease lease) {
        Span span = new Span(actor, kind, requested, now());
        history.spans.add(span);
        var _ = lease.lost().thenAccept(why -> {
            if (why.reason() == Reason.CLIENT_CLOSED) {
                span.cutOff(now(), "its lease was lost");
            } else {
                span.lostToFault = now();
            }
        });
        return span;
    }

    /** Does one piece of an actor's work, which stops early if its lease is over. */
    void work(Actor actor, Span span, Lease lease) {
        long end = now() + actor.work().toMillis();
        latestEndOfWork = end;
        try {
            while (now() < end && !lease.isOver()) {
                ensemble.advance(Duration.ofMillis(Math.min(SLICE.toMillis(), end - now())));
            }
            if (!lease.isOver()) {
                lastStep(actor, span);
            }
        } catch (InterruptedException e) {
            // The lease was lost, which the span records.
        } finally {
            span.end = now();
        }
    }

    private void lastStep(Actor actor, Span span) throws InterruptedException {
        boolean isRunByRecipe = span.kind != Kind.TAKEN_ITEM && span.kind != Kind.OTHER_LEASE;
        boolean hasSignal = program.ending() != Ending.CLOSE;
        switch (actor.lastStep()) {
            case NOTHING -> {}
            case SHARED_RECIPE -> {
                long usable = Math.max(10_000, program.grace().toMillis());
                boolean isDue = span.kind != Kind.OTHER_LEASE
                        && span.start < sharedClosed
                        && (sharedClosed == NEVER || now() < sharedClosed + usable);
                need(span, isDue, "the shared recipe", shared::incrementAndGet);
            }
            case LOCK_IN_HELPER_THREAD -> {
                boolean isDue = hasSignal
                        && span.start <= history.signal
                        && (span.kind != Kind.OTHER_LEASE || history.hook == NEVER);
                DistributedLock lock = DistributedLock.at(client, newPath());
                need(span, isDue, "the helper's lock", () -> ensemble.await(thread(() -> lock.withLock(lease -> {}))));
            }
            case AT_MOST_ONCE_JOB -> {
                if (isRunByRecipe) {
                    need(span, true, "its job", () -> job(newPath(), true).runIfDue(run -> {}));
                }
            }
        }
    }

    /** Runs a step of some work. If the promises cover the step, its refusal cuts the work off. */
    private void need(Span span, boolean isCovered, String what, Body step) throws InterruptedException {
        try {
            step.run();
        } catch (ClientClosedException e) {
            if (isCovered) {
                span.cutOff(now(), what + " was refused");
            }
        } catch (PinfoldException e) {
            span.lostToFault = Math.min(span.lostToFault, program.fault() == Program.Fault.NONE ? NEVER : now());
            span.cutOff(now(), what + " failed with " + e);
        } catch (InterruptedException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    JobGuard job(String path, boolean isAtMostOnce) {
        JobGuard.Builder job = JobGuard.builder(client, path).period(Duration.ofMillis(100));
        return (isAtMostOnce ? job.atMostOnce() : job).build();
    }
}
