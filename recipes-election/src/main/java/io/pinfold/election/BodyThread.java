package io.pinfold.election;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.UserCode;
import io.pinfold.election.TermEnd.Reason;
import io.pinfold.framework.SharedFuture;
import io.pinfold.internal.Futures;
import io.pinfold.internal.core.MdcSnapshot;
import io.pinfold.internal.lease.InterruptOrigin;
import io.pinfold.internal.lease.LeasedWork;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The thread that called {@link LeaderElection#run}, which runs the body of each term. Thread-safe.
 */
final class BodyThread {
    /** A term whose body is to run. */
    private record Term(ElectedLeadership leadership, LeasedWork work, CompletableFuture<Void> stopped) {}

    /**
     * The next body would miss the late report of an interrupt that the last one has caught, so it waits for that. Bodies that return more
     * often than this do not wait, because they usually end by themselves.
     */
    private static final long SHORT_TERM_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LeaderBody body;
    private final ClientRuntime runtime;
    /** The next terms; empty after the last one. */
    private final Queue<Optional<Term>> terms = new ConcurrentLinkedQueue<>();

    /** Completes when there may be another term; replaced by the thread itself. */
    private volatile CompletableFuture<Void> more = new CompletableFuture<>();

    private volatile boolean gone;
    /** Whether another thread has interrupted this one. The body may have caught that, and returned before it was known. */
    private volatile boolean wasInterrupted;

    BodyThread(LeaderBody body, ClientRuntime runtime) {
        this.body = body;
        this.runtime = runtime;
    }

    /** {@return a future that completes when the body of this term has returned; any thread} */
    CompletableFuture<Void> lead(ElectedLeadership leadership, LeasedWork work) {
        Term term = new Term(leadership, work, new CompletableFuture<>());
        SharedFuture.beforeCallers(leadership.ended(), end -> {
            if (leadership.wasTaken()) { // a leader that resigned knows already
                work.interrupt();
            }
        });
        add(Optional.of(term));
        if (gone) {
            skipWaitingTerms();
        }
        return term.stopped();
    }

    /** There will be no more terms; any thread. */
    void noMore() {
        add(Optional.empty());
    }

    private void add(Optional<Term> term) {
        terms.add(term);
        more.complete(null);
    }

    private void interrupted() {
        wasInterrupted = true;
        more.complete(null);
    }

    /** The thread checks for terms after it has replaced the future, and before it waits, so it misses none. */
    private Optional<Term> take(long earliestNanos) throws InterruptedException {
        while (true) {
            Blocking.failIfInterrupted();
            if (wasInterrupted) {
                throw new InterruptedException();
            }
            Optional<Term> next = terms.peek();
            long early = earliestNanos - runtime.nanoTime();
            if (next != null && (next.isEmpty() || early <= 0)) {
                return terms.remove();
            }
            try {
                if (next == null) {
                    Blocking.get(more);
                } else {
                    Blocking.get(more, early);
                }
            } catch (TimeoutException _) {
                // The next term may begin now.
            } catch (ExecutionException e) {
                throw new IllegalStateException("This future never fails", e);
            }
            more = new CompletableFuture<>();
        }
    }

    /** Runs the bodies until there are no more terms; called by the thread itself. */
    void serve(ElectionRun run) throws InterruptedException {
        try {
            Optional<Term> next = take(runtime.nanoTime());
            long lastReturn = runtime.nanoTime() - SHORT_TERM_NANOS;
            while (next.isPresent()) {
                Runnable endReports = InterruptOrigin.report(this::interrupted);
                try {
                    perform(run, next.get());
                    long now = runtime.nanoTime();
                    next = take(now - lastReturn < SHORT_TERM_NANOS ? now : now + InterruptOrigin.REPORT_NANOS);
                    lastReturn = now;
                } finally {
                    endReports.run();
                }
            }
        } catch (InterruptedException e) {
            run.stop(Reason.INTERRUPTED);
            throw e;
        } finally {
            gone = true;
            skipWaitingTerms();
        }
    }

    private void skipWaitingTerms() {
        terms.forEach(waiting -> waiting.ifPresent(term -> term.stopped().complete(null)));
    }

    private void perform(ElectionRun run, Term term) throws InterruptedException {
        AtomicBoolean interruptedByOthers = new AtomicBoolean();
        MdcSnapshot previous = MdcSnapshot.take();
        CompletableFuture<Boolean> done = UserCode.call(() -> term.work().tryRun(() -> {
            try {
                body.lead(term.leadership());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                if (Thread.interrupted() && !term.work().wasInterrupted()) {
                    interruptedByOthers.set(true);
                }
            }
        }));
        previous.restore();
        boolean isPending = Thread.interrupted();
        boolean endsRun = wasInterrupted || isPending || interruptedByOthers.get();
        if (endsRun) {
            run.stop(Reason.INTERRUPTED);
        }
        done.whenComplete((result, thrown) -> Futures.complete(term.stopped(), null, thrown));
        if (endsRun) {
            throw new InterruptedException();
        }
    }
}
