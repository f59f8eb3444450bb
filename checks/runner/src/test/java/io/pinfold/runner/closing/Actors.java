package io.pinfold.runner.closing;

import io.pinfold.ClientClosedException;
import io.pinfold.PinfoldException;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.groups.Partitioner;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.runner.closing.History.EmptyTake;
import io.pinfold.runner.closing.History.Kind;
import io.pinfold.runner.closing.History.Span;
import io.pinfold.runner.closing.Program.Actor;
import io.pinfold.testing.kit.Body;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Plays the role of one {@link Actor}, in the way in which an ordinary application uses the recipes. */
final class Actors {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int THREADS = 3;

    private final Application app;
    private final SimulatedEnsemble ensemble;
    private final Actor actor;
    private final String path;
    private final String name;
    private final Set<String> received = new HashSet<>();

    Actors(Application app, Actor actor, String path) {
        this.app = app;
        this.ensemble = app.ensemble;
        this.actor = actor;
        this.path = path;
        this.name = actor.role() + " at " + path;
    }

    void start() throws InterruptedException {
        switch (actor.role()) {
            case REQUESTS -> repeat(() -> inThread(this::request));
            case ASYNC_REQUESTS -> repeat(this::asyncRequest);
            case JOB -> repeat(() -> job(Kind.LOCKED_WORK));
            case AT_MOST_ONCE_JOB -> repeat(() -> job(Kind.AT_MOST_ONCE_JOB));
            case HANDLERS -> queue().consume(2, task -> inThread(task::run), item -> work(Kind.HANDLER, item));
            case SUBSCRIBER -> queue().deliveries().subscribe(new Subscriber());
            case TAKE_LOOP -> {
                WorkQueue<String> queue = queue();
                inThread(() -> takeLoop(queue));
            }
            case ACQUIRE_BLOCKS -> repeat(() -> inThread(this::acquireBlock));
            case LEADER -> inThread(this::lead);
            case STANDBY -> standBy();
            case PARTITIONS -> ownPartitions();
        }
    }

    private void inThread(Body body) {
        var _ = app.thread(body);
    }

    /** Like a web server or a scheduler, it knows nothing of the signal and survives exceptions. */
    private void repeat(Body body) {
        inThread(() -> {
            while (true) {
                ensemble.await(app.thread(body).exceptionally(failure -> null));
                ensemble.advance(actor.pause());
            }
        });
    }

    private void work(Kind kind, Lease lease) {
        app.work(actor, app.begin(name, kind, app.now(), lease), lease);
    }

    private void request() throws InterruptedException {
        DistributedLock.at(app.client, app.newPath()).withLock(lease -> work(Kind.LOCKED_WORK, lease));
    }

    private void asyncRequest() {
        var _ = DistributedLock.at(app.client, app.newPath()).withLockAsync(lease -> {
            Span span = app.begin(name, Kind.LOCKED_WORK, app.now(), lease);
            CompletableFuture<Void> done = new CompletableFuture<>();
            var unusedLoss = lease.lost().thenRun(() -> done.complete(null));
            app.client.runtime().schedule(actor.work(), () -> done.complete(null));
            return done.thenRun(() -> span.end = app.now());
        });
    }

    private void job(Kind kind) throws InterruptedException {
        long requested = app.now();
        app.job(path, kind == Kind.AT_MOST_ONCE_JOB)
                .runIfDue(run -> app.work(actor, app.begin(name, kind, requested, run.lease()), run.lease()));
    }

    private void acquireBlock() throws InterruptedException {
        try (Lease lease = DistributedLock.at(app.client, app.newPath()).acquire()) {
            work(Kind.OTHER_LEASE, lease);
        }
    }

    // ---- queues ----------------------------------------------------------------------------------------------------

    private WorkQueue<String> queue() throws InterruptedException {
        if (actor.backlog() > 0) {
            WorkQueue.at(app.other, path, Codec.TEXT).putAll(Collections.nCopies(actor.backlog(), "item"));
        }
        return WorkQueue.at(app.client, path, Codec.TEXT);
    }

    private void takeLoop(WorkQueue<String> queue) throws InterruptedException {
        try (queue) {
            if (!actor.hasOuterLock()) {
                takeUntilClosed(queue);
                return;
            }
            try (Lease lease = DistributedLock.at(app.client, app.newPath()).acquire()) {
                Span outer = app.begin(name, Kind.OTHER_LEASE, app.now(), lease);
                takeUntilClosed(queue);
                outer.cutOff(app.now(), "its loop ended");
                outer.end = app.now();
            }
        } finally {
            if (actor.ownsClient()) {
                app.close();
            }
        }
    }

    private void takeUntilClosed(WorkQueue<String> queue) throws InterruptedException {
        Deque<CompletableFuture<Void>> pool = new ArrayDeque<>();
        while (true) {
            try {
                List<Delivery<String>> items = take(queue);
                if (items.isEmpty()) {
                    app.history.emptyTakes.add(new EmptyTake(name, app.now(), actor.backlog() - received.size()));
                    ensemble.advance(actor.pause());
                }
                items.forEach(item -> pool.add(process(item)));
                while (pool.size() > (actor.hasPool() ? THREADS : 0)) {
                    ensemble.await(pool.remove().exceptionally(failure -> null));
                }
            } catch (ClientClosedException e) {
                return;
            } catch (PinfoldException e) {
                ensemble.advance(TIMEOUT);
            }
        }
    }

    private List<Delivery<String>> take(WorkQueue<String> queue) throws InterruptedException {
        return switch (actor.take()) {
            case UNTIMED -> List.of(queue.take());
            case TRY -> queue.tryTake().stream().toList();
            case TIMED -> queue.take(TIMEOUT).stream().toList();
            case BATCH -> queue.take(Application.BATCH, TIMEOUT);
            case ASYNC -> List.of(ensemble.await(queue.takeAsync()));
            case ASYNC_TIMED ->
                ensemble.await(queue.takeAsync(TIMEOUT)).stream().toList();
        };
    }

    /** {@return the end of the thread that works on an item and settles it} */
    private CompletableFuture<Void> process(Delivery<String> item) {
        received.add(item.id());
        Span span = app.begin(name, Kind.TAKEN_ITEM, app.now(), item);
        return app.thread(() -> {
            try (item) {
                app.work(actor, span, item);
                span.end = History.NEVER;
                item.ack();
            } finally {
                span.end = app.now();
            }
        });
    }

    private final class Subscriber implements Flow.Subscriber<Delivery<String>> {
        private Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription = given;
            subscription.request(THREADS);
        }

        @Override
        public void onNext(Delivery<String> item) {
            var _ = process(item).whenComplete((done, failure) -> subscription.request(1));
        }

        @Override
        public void onError(Throwable closed) {}

        @Override
        public void onComplete() {}
    }

    // ---- leases without an end -------------------------------------------------------------------------------------

    private void lead() throws InterruptedException {
        LeaderElection.at(app.client, path).run(leadership -> {
            Span term = app.begin(name, Kind.TERM, app.now(), leadership);
            try {
                ensemble.await(leadership.lost());
            } catch (InterruptedException e) {
                // The term has ended.
            } finally {
                term.end = app.now();
            }
        });
    }

    private void standBy() throws InterruptedException {
        Leadership incumbent = LeaderElection.at(app.other, path).campaign();
        inThread(this::lead);
        inThread(() -> {
            ensemble.await(app.signal);
            ensemble.advance(actor.pause());
            incumbent.close();
        });
    }

    private void ownPartitions() throws InterruptedException {
        Map<String, Span> owned = new HashMap<>();
        Partitioner.builder(app.client, path)
                .resources(List.of("a", "b"))
                .onAssigned(partition -> owned.put(
                        partition.resource(), app.begin(name, Kind.OTHER_LEASE, app.now(), partition.lease())))
                .onRevoking(partition -> owned.remove(partition.resource()).end = app.now())
                .join("member");
    }
}
