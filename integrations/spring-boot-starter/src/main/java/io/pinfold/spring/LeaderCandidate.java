package io.pinfold.spring;

import io.pinfold.client.RecipeClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.evidence.Checklist;
import io.pinfold.framework.StalledWork;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stands in one election, and has the leader's work done. Thread-safe. */
final class LeaderCandidate {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCandidate.class);

    /** One leadership with the calls that run during it. */
    private record Term(Leadership leadership, LeasedWork calls) {}

    private final RecipeClient client;
    private final String path;
    private final LeaderBeans beans;
    private final LeaseRunner runner;
    private final Lock lock = new ReentrantLock();
    private @Nullable LeaderElection election;
    /** Completes when the election is closed and the leader's work has ended. */
    private volatile CompletableFuture<Void> run = CompletableFuture.completedFuture(null);

    private volatile @Nullable Term term;
    private volatile boolean hasWork;

    LeaderCandidate(RecipeClient client, String path, InstantSource clock) {
        this.client = client;
        this.path = path;
        this.beans = new LeaderBeans(clock);
        this.runner = new LeaseRunner(client.runtime()).untilClosed();
    }

    /** Something in this instance has {@link LeaderOnly} with the name of the election. */
    void hasWork() {
        hasWork = true;
    }

    LeaderBeans beans() {
        return beans;
    }

    Optional<Leadership> leadership() {
        Term now = term;
        return now == null ? Optional.empty() : Optional.of(now.leadership()).filter(Leadership::isHeld);
    }

    /** Does the work if this candidate leads; the thread is interrupted if the leadership ends meanwhile. */
    void call(Work work) throws Exception {
        Term now = term;
        if (now != null && now.leadership().isHeld()) {
            now.calls().tryRun(work::run);
        }
    }

    /** Answers whether the leader's work is done as far as this instance is concerned. */
    void answer(Checklist checks, String check) {
        Optional<StalledWork> refusal = StalledWork.of(client).stream()
                .filter(work -> work.path().equals(path))
                .findFirst();
        if (refusal.isPresent()) {
            checks.bad(
                    check,
                    "this instance cannot take part in the election " + path + ": "
                            + refusal.get().reason());
        } else if (!hasWork && leadership().isPresent()) {
            checks.unknown(check, "this instance leads in " + path + ", but has no @LeaderOnly method or bean for it");
        } else {
            beans.answer(checks, check);
        }
    }

    /** Campaigns again and again; does nothing more if it does already. */
    void start() {
        lock.lock();
        try {
            if (election == null) {
                LeaderElection begun = LeaderElection.at(client, path);
                election = begun;
                run = begun.runAsync(this::lead);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Leaves the election. Does not block. */
    void stop() {
        lock.lock();
        try {
            LeaderElection running = election;
            election = null;
            if (running != null) {
                var unused = running.closeAsync();
            }
        } finally {
            lock.unlock();
        }
    }

    /** {@return whether the work has ended in time, or the calling thread does it; call {@link #stop} first} Does not wait for the servers. */
    boolean awaitStop(Duration timeout) {
        return runner.await(run, timeout);
    }

    /** Ends with the leadership, or fails when a bean could not be started; then another candidate has its turn. */
    private CompletionStage<?> lead(Leadership leadership) {
        LOG.info("leadership-began election={} token={}", path, leadership.fencingToken());
        Term begun = new Term(leadership, runner.begin(leadership));
        term = begun;
        CompletableFuture<Void> working = beans.run(leadership, begun.calls(), "leader" + path);
        return CompletableFuture.anyOf(leadership.ended(), working)
                .handle((end, thrown) -> thrown == null ? end : thrown)
                .thenCompose(reason -> {
                    LOG.info("leadership-ended election={} reason={}", path, reason);
                    term = null;
                    begun.calls().interrupt();
                    var unused = working.whenComplete(
                            (stopped, thrown) -> begun.calls().close());
                    return CompletableFuture.allOf(begun.calls().ended(), working);
                });
    }
}
