package io.pinfold.runner;

import static io.pinfold.runner.RunnerUser.FOREVER;
import static io.pinfold.runner.RunnerUser.inThread;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.election.LeadershipListener;
import io.pinfold.election.TermEnd;
import io.pinfold.framework.Codec;
import io.pinfold.groups.Partitioner;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Every way in which a holder learns of its loss: by an interrupt, or by code that it has given for that moment. */
enum Holder {
    LOCK,
    LOCK_WITH_MAX_HOLD,
    LOCK_WITH_HAND_OFF,
    TWO_PERMITS,
    LEADER_BODY,
    JOB,
    KEYED_HANDLER,
    STAGE_OF_LOST,
    STAGE_OF_A_SET,
    STAGE_OF_ENDED,
    REVOKED,
    REVOKING;

    /** What the application's code has experienced. */
    static final class Events {
        final CompletableFuture<Void> holds = new CompletableFuture<>();
        /** The thread that has learned of the loss. */
        final CompletableFuture<Thread> told = new CompletableFuture<>();
        /** Whether the holder's future of the loss was done when its interrupt arrived. */
        volatile boolean knewLoss;

        private void tell() {
            told.complete(Thread.currentThread());
        }

        /** Later terms and deliveries return at once, so that nothing delays the client's end. */
        private void workUntilInterrupted(CompletableFuture<?> lost) throws InterruptedException {
            if (!holds.complete(null)) {
                return;
            }
            try {
                new CountDownLatch(1).await();
            } finally {
                knewLoss = lost.isDone();
                tell();
            }
        }

        private CompletableFuture<Void> listen(CompletableFuture<?> lost) {
            CompletableFuture<Void> stage = lost.thenRun(this::tell);
            holds.complete(null);
            return stage;
        }
    }

    boolean isInterrupted() {
        return compareTo(STAGE_OF_LOST) < 0;
    }

    /** {@return the events of a new holder at a path} Its client's end also ends its threads. */
    Events start(PinfoldClient client, String path) {
        Events events = new Events();
        var _ = inThread(() -> hold(client, path, events)).exceptionally(events.holds::completeExceptionally);
        return events;
    }

    private void hold(PinfoldClient client, String path, Events events) throws Exception {
        DistributedLock.Builder lock = DistributedLock.builder(client, path);
        switch (this) {
            case LOCK -> lock.build().withLock(lease -> events.workUntilInterrupted(lease.lost()));
            case LOCK_WITH_MAX_HOLD ->
                lock.maxHold(FOREVER).build().withLock(lease -> events.workUntilInterrupted(lease.lost()));
            case LOCK_WITH_HAND_OFF ->
                lock.localHandOff(4).build().withLock(lease -> events.workUntilInterrupted(lease.lost()));
            case TWO_PERMITS ->
                DistributedSemaphore.builder(client, path)
                        .permits(3)
                        .build()
                        .permits(2)
                        .withLock(permits -> events.workUntilInterrupted(permits.lost()));
            case LEADER_BODY ->
                LeaderElection.at(client, path).run(leadership -> events.workUntilInterrupted(leadership.lost()));
            case JOB -> {
                JobGuard job = JobGuard.builder(client, path).period(FOREVER).build();
                var _ = job.runIfDue(
                        run -> events.workUntilInterrupted(run.lease().lost()));
            }
            case KEYED_HANDLER -> {
                WorkQueue<String> queue = WorkQueue.at(client, path, Codec.TEXT);
                queue.put("item", PutOptions.DEFAULT.withKey("account"));
                var _ = queue.consume(1, item -> events.workUntilInterrupted(item.lost()));
            }
            default -> listen(client, path, events);
        }
    }

    private void listen(PinfoldClient client, String path, Events events) throws Exception {
        switch (this) {
            case STAGE_OF_LOST -> {
                var _ = events.listen(DistributedLock.at(client, path).acquire().lost());
            }
            case STAGE_OF_A_SET -> {
                var _ = events.listen(
                        LockSet.of(client, path + "/a", path + "/b").acquire().lost());
            }
            case STAGE_OF_ENDED -> {
                var _ = LeaderElection.at(client, path).runAsync(leadership -> events.listen(leadership.ended()));
            }
            case REVOKED -> {
                var _ = LeaderElection.at(client, path).start(new LeadershipListener() {
                    @Override
                    public void elected(Leadership leadership) {
                        events.holds.complete(null);
                    }

                    @Override
                    public void revoked(TermEnd end) {
                        events.tell();
                    }
                });
            }
            case REVOKING -> {
                var _ = Partitioner.builder(client, path)
                        .resources(List.of("shard"))
                        .settleFor(Duration.ZERO)
                        .onAssigned(shard -> events.holds.complete(null))
                        .onRevoking(shard -> events.tell())
                        .join("member");
            }
            default -> throw new AssertionError(this);
        }
    }
}
