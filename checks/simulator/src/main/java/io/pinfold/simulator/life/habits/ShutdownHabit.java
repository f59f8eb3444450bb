package io.pinfold.simulator.life.habits;

import io.pinfold.PinfoldException;
import io.pinfold.client.Blocking;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.groups.Partitioner;
import io.pinfold.internal.shutdown.BoundedWait;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.simulator.life.Exclusive;
import io.pinfold.simulator.life.LifeWorld;
import io.pinfold.testing.sim.Programs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Short-lived processes that close their client and their recipes in any order, while their code runs. The code ignores
 * interrupts and its lease, so only the waiting of {@code close()} keeps two processes apart.
 */
final class ShutdownHabit implements Habit {
    private static final String PATH = "/app/shutdown";
    private static final String PROMISE = "Closing releases no lease whose code still runs";
    private static final int VISITS_PER_DAY = 6;

    private final AllHabits application;
    private final LifeWorld world;
    private int visitors;

    ShutdownHabit(AllHabits application, LifeWorld world) {
        this.application = application;
        this.world = world;
    }

    @Override
    public void begin(LifeProcess process) {
        AtomicInteger visitsLeft = new AtomicInteger(VISITS_PER_DAY);
        process.repeat("shutdown", () -> {
            if (visitsLeft.getAndDecrement() > 0) {
                visit(process.name() + "-visitor" + ++visitors);
            } else {
                world.pause(Duration.ofMinutes(1));
            }
        });
    }

    private void visit(String name) throws InterruptedException {
        LifeProcess visitor = new LifeProcess(application, world, name, true);
        List<Runnable> closers = new ArrayList<>(List.of(visitor::closeClient));
        try {
            open(visitor.client(), name, closers);
            world.pauseUpTo("shutdown.stay", Duration.ofSeconds(40));
        } finally {
            while (!closers.isEmpty()) {
                closers.remove(world.below("shutdown.order", closers.size())).run();
            }
            visitor.end();
        }
    }

    private void open(PinfoldClient client, String name, List<Runnable> closers) throws InterruptedException {
        DistributedLock lock = DistributedLock.at(client, PATH + "/lock");
        untilClosed(name + ".lock", () -> lock.withLock(lease -> work("lock", name)));

        JobGuard job = JobGuard.builder(client, PATH + "/job")
                .period(Duration.ofSeconds(1))
                .clock(() -> Instant.ofEpochMilli(client.runtime().wallMillis()))
                .build();
        untilClosed(name + ".job", () -> job.runIfDue(run -> work("job", name)));

        LeaderElection election = LeaderElection.at(client, PATH + "/leader");
        closers.add(election::close);
        var _ = election.runAsync(leadership -> {
            Exclusive.Stay stay = enter("leader", name);
            return leadership.ended().thenRun(() -> finish(stay));
        });

        WorkQueue<String> queue = WorkQueue.at(client, PATH + "/queue", Codec.TEXT);
        closers.add(queue::close);
        closers.add(queue.consume(1, item -> work("key", name))::close);
        queue.put(name, PutOptions.DEFAULT.withKey("key"));

        List<Exclusive.Stay> owned = new ArrayList<>();
        closers.add(Partitioner.builder(client, PATH + "/shards")
                .resources(List.of("shard"))
                .onAssigned(shard -> owned.add(enter("shard", name)))
                .onRevoking(shard -> finish(owned.remove(0)))
                .join(name)::close);
    }

    private void untilClosed(String name, Programs.Code once) {
        world.start(name, () -> {
            try {
                while (world.isBusy()) {
                    once.run();
                    world.pauseUpTo("shutdown.pause", Duration.ofSeconds(5));
                }
            } catch (PinfoldException e) {
                world.say(name + " ends: " + e);
            }
        });
    }

    private Exclusive.Stay enter(String what, String name) {
        return Exclusive.of(world, PROMISE, PATH, what).enter(what + " in " + name, () -> true);
    }

    private void work(String what, String name) {
        finish(enter(what, name));
    }

    private void finish(Exclusive.Stay stay) {
        long nanos = Duration.ofMillis(world.below("shutdown.work", 4_000)).toNanos();
        BoundedWait.until(world::nowNanos, Blocking::get, new CompletableFuture<>(), nanos);
        stay.close();
    }

    @Override
    public void requireWork(List<LifeProcess> processes) throws InterruptedException {
        LockHabit.requireFree(world, processes.get(0).client(), PATH + "/lock");
    }
}
