package io.pinfold.runner;

import static io.pinfold.runner.RunnerUser.inThread;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.ElectionState;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.election.LeadershipListener;
import io.pinfold.election.TermEnd;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.groups.Partitioner;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.NamedLocks;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.queue.WorkQueueBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Every way in which a recipe runs code under a lease. */
enum RecipeUser implements RunnerUser {
    WITH_LOCK(true),
    TRY_WITH_LOCK(true),
    WITH_LOCK_ASYNC(true),
    READ_LOCK(true),
    WRITE_LOCK(true),
    DOWNGRADED(true),
    SEMAPHORE(true),
    LOCK_SET(true),
    NAMED_LOCKS(true),
    JOB(true),
    UNINTERRUPTED_JOB(false),
    HANDLER(false),
    KEYED_HANDLER(true),
    UNINTERRUPTED_KEYED_HANDLER(false),
    INTERRUPTIBLE_HANDLER(true),
    LEADER_BODY(true),
    LEADER_TASK(false),
    ELECTED(false),
    ASSIGNED(true),
    UNINTERRUPTED_ASSIGNED(false),
    STOP_REVOKED(false),
    STOP_REVOKING(false);

    private final boolean interrupts;

    RecipeUser(boolean interrupts) {
        this.interrupts = interrupts;
    }

    @Override
    public boolean interrupts() {
        return interrupts;
    }

    @Override
    public Stop stop() {
        return switch (this) {
            case ELECTED -> Stop.ONLY_AFTER_A_RETURN;
            case ASSIGNED, UNINTERRUPTED_ASSIGNED -> Stop.ALSO_AFTER_AN_EXCEPTION;
            default -> Stop.NONE;
        };
    }

    @Override
    public Set<String> warningsOfAHang() {
        return switch (this) {
            case WITH_LOCK_ASYNC, ASSIGNED, UNINTERRUPTED_ASSIGNED, STOP_REVOKING -> Set.of(CALLBACK_BLOCKED);
            case LEADER_TASK, ELECTED, STOP_REVOKED -> Set.of(CALLBACK_BLOCKED, LEADER_WORKS_ON);
            case LEADER_BODY -> Set.of(LEADER_WORKS_ON);
            default -> Set.of();
        };
    }

    @Override
    public void start(PinfoldClient client, PinfoldClient operator, String root, Code code, Started started)
            throws Exception {
        switch (this) {
            case JOB, UNINTERRUPTED_JOB -> {
                JobGuard.Builder job = JobGuard.builder(client, root).period(FOREVER);
                started.recorded = () -> RunnerUser.hasRun(operator, root);
                inThread(
                        started,
                        () -> (interrupts ? job : job.interruptOnLoss(false))
                                .build()
                                .runIfDue(run -> started.run(run.lease(), code)));
            }
            case HANDLER, KEYED_HANDLER, UNINTERRUPTED_KEYED_HANDLER, INTERRUPTIBLE_HANDLER -> {
                WorkQueue<String> outside = WorkQueue.at(operator, root, Codec.TEXT);
                outside.put("item", name().contains("KEYED") ? PutOptions.DEFAULT.withKey("key") : PutOptions.DEFAULT);
                outside.close();
                started.recorded = () -> outside.inspect().size() == 0;
                WorkQueueBuilder<String> queue = WorkQueue.builder(client, root, Codec.TEXT);
                if (name().contains("INTERRUPT")) {
                    queue.interruptOnLoss(interrupts);
                }
                started.closer.complete(queue.build().consume(1, item -> started.run(item, code))::close);
            }
            case LEADER_BODY, LEADER_TASK, ELECTED, STOP_REVOKED ->
                elect(LeaderElection.at(client, root), code, started);
            case ASSIGNED, UNINTERRUPTED_ASSIGNED, STOP_REVOKING -> {
                Partitioner.Builder member = Partitioner.builder(client, root)
                        .resources(List.of("shard"))
                        .settleFor(Duration.ZERO);
                if (runsAtTheEnd()) {
                    member.onAssigned(shard -> started.holds.complete(null)).onRevoking(shard -> code.run());
                } else {
                    member.onAssigned(shard -> code.run()).onRevoking(shard -> started.stops.incrementAndGet());
                }
                Partitioner joined =
                        (this == UNINTERRUPTED_ASSIGNED ? member.interruptOnLoss(false) : member).join("member");
                started.saysHeld = () -> !joined.owned().isEmpty();
                started.closer.complete(joined::close);
            }
            default -> lock(client, root, code, started);
        }
        started.closer.complete(() -> {});
    }

    private void lock(PinfoldClient client, String root, Code code, Started started) {
        switch (this) {
            case WITH_LOCK ->
                inThread(started, () -> DistributedLock.at(client, root).withLock(lease -> started.run(lease, code)));
            case TRY_WITH_LOCK ->
                inThread(
                        started,
                        () -> DistributedLock.at(client, root).tryWithLock(FOREVER, lease -> started.run(lease, code)));
            case WITH_LOCK_ASYNC ->
                started.result = DistributedLock.at(client, root).withLockAsync(lease -> {
                    started.run(lease, code);
                    return completedFuture(true);
                });
            case READ_LOCK ->
                inThread(
                        started,
                        () -> DistributedReadWriteLock.at(client, root)
                                .read()
                                .withLock(lease -> started.run(lease, code)));
            case WRITE_LOCK ->
                inThread(
                        started,
                        () -> DistributedReadWriteLock.at(client, root)
                                .write()
                                .withLock(lease -> started.run(lease, code)));
            case DOWNGRADED ->
                inThread(
                        started,
                        () -> DistributedReadWriteLock.at(client, root).write().withLock(writing -> {
                            try (Lease reading = writing.downgrade()) {
                                started.run(reading, code);
                            }
                        }));
            case SEMAPHORE ->
                inThread(
                        started,
                        () -> DistributedSemaphore.builder(client, root)
                                .permits(1)
                                .build()
                                .withLock(permit -> started.run(permit, code)));
            case LOCK_SET ->
                inThread(
                        started,
                        () -> LockSet.of(client, root + "/a", root + "/b")
                                .withLock(leases -> started.run(leases.lease(root + "/b"), code)));
            case NAMED_LOCKS -> {
                NamedLocks locks = NamedLocks.at(client, root);
                inThread(
                        started,
                        () -> locks.withLock(
                                "a", outer -> locks.withLock(List.of("a"), set -> started.run(set.lease("a"), code))));
            }
            default -> throw new AssertionError(this);
        }
    }

    private void elect(LeaderElection election, Code code, Started started) {
        started.closer.complete(election::close);
        started.saysHeld = () -> election.hasLeadership() || election.state() == ElectionState.LEADING;
        if (this == LEADER_BODY) {
            inThread(new Started(), () -> election.run(leadership -> code.run()));
        } else if (this == LEADER_TASK) {
            var _ = election.runAsync(leadership -> {
                code.runUnchecked();
                return completedFuture(null);
            });
        } else {
            var _ = election.start(new LeadershipListener() {
                @Override
                public void elected(Leadership leadership) {
                    started.holds.complete(null);
                    if (!runsAtTheEnd()) {
                        code.runUnchecked();
                    }
                }

                @Override
                public void revoked(TermEnd end) {
                    started.stops.incrementAndGet();
                    if (runsAtTheEnd()) {
                        code.runUnchecked();
                    }
                }
            });
        }
    }
}
