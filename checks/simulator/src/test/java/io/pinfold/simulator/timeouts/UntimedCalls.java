package io.pinfold.simulator.timeouts;

import static io.pinfold.framework.Waiting.forever;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.config.Migrations;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.OwnedNode;
import io.pinfold.framework.Waiting;
import io.pinfold.framework.WatchedTree;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.WorkQueue;
import io.pinfold.simulator.timeouts.TimedCalls.Action;
import io.pinfold.simulator.timeouts.TimedCalls.Setup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Calls without a timeout that need a server, on recipes that are already in use. They complement {@link TimedCalls}. */
final class UntimedCalls {
    private static final String PATH = "/recipe";
    private static final Duration LONG = Duration.ofDays(1);
    private static final ServiceInstance INSTANCE = ServiceInstance.of("payments", "host", 80);

    /** @param blocks whether the call would wait forever on a healthy server */
    record Row<R>(String method, boolean blocks, Setup<R> setup, Action<R> call) {}

    private final List<Row<?>> rows = new ArrayList<>();

    static List<Row<?>> all() {
        UntimedCalls table = new UntimedCalls();
        table.framework();
        table.values();
        table.configurations();
        table.locks();
        table.elections();
        table.groups();
        table.queues();
        return table.rows;
    }

    private <R> void returns(String method, Setup<R> setup, Action<R> call) {
        rows.add(new Row<>(method, false, setup, call));
    }

    private <R> void blocks(String method, Setup<R> setup, Action<R> call) {
        rows.add(new Row<>(method, true, setup, call));
    }

    private static <R> Setup<R> after(Setup<R> setup, Action<R> firstUse) {
        return client -> {
            R recipe = setup.with(client);
            firstUse.on(recipe);
            return recipe;
        };
    }

    private void framework() {
        Setup<WatchedTree> tree = after(client -> WatchedTree.at(client, PATH), copy -> forever(copy.ready()));
        blocks("WatchedTree.when", tree, copy -> forever(copy.when(snapshot -> false)));
        returns("WatchedTree.upToDate", tree, copy -> forever(copy.upToDate()));
        returns(
                "OwnedNode.update",
                after(client -> OwnedNode.builder(client, PATH).build(), node -> forever(node.created())),
                node -> forever(node.update(new byte[1])));
    }

    private void values() {
        Setup<DistributedCounter> counter =
                after(client -> DistributedCounter.at(client, PATH), DistributedCounter::incrementAndGet);
        returns("DistributedCounter.get", counter, DistributedCounter::get);
        returns("DistributedCounter.incrementAndGet", counter, DistributedCounter::incrementAndGet);
        returns("DistributedCounter.raiseTo", counter, number -> number.raiseTo(5));
        returns(
                "AtomicValue.updateAsync",
                client -> AtomicValue.at(client, PATH, Codec.TEXT, ""),
                value -> forever(value.updateAsync(text -> text + 'x')));
        returns("IdGenerator.next", client -> IdGenerator.blocksOf(1, client, PATH), IdGenerator::next);
        returns("Migrations.run", client -> Migrations.at(client, PATH).step("1", List.of()), Migrations::run);
    }

    private void configurations() {
        Setup<ConfigTree> tree = after(client -> ConfigTree.at(client, PATH), copy -> forever(copy.ready()));
        returns("ConfigTree.publish", tree, copy -> copy.publish(Map.of("key", new byte[1])));
        returns("ConfigTree.set", tree, copy -> copy.set("key", Codec.TEXT, "a", -1));
        returns("ConfigTree.update", tree, copy -> copy.update("key", Codec.TEXT, "", text -> text + 'x'));
        returns("ConfigTree.refusals", tree, ConfigTree::refusals);
        returns("Rollout.stage", tree, copy -> copy.rollout("key", Codec.TEXT).stage("a", 50));
        Setup<ConfigCache> cache = client -> {
            tree.with(client).publish(Map.of("key", new byte[1]));
            ConfigCache loaded = ConfigCache.bounded(client, PATH, 1_000);
            forever(loaded.ready());
            return loaded;
        };
        returns("ConfigCache.getAsync", cache, copy -> forever(copy.getAsync("key")));
    }

    private void locks() {
        held("DistributedLock", client -> DistributedLock.at(client, PATH));
        held(
                "DistributedLock with local hand-off",
                client -> DistributedLock.builder(client, PATH).localHandOff(4).build());
        held(
                "DistributedSemaphore",
                client -> DistributedSemaphore.builder(client, PATH).permits(1).build());
        held("LockSet", client -> LockSet.of(client, "/a", "/b"));
        held("write lock", client -> DistributedReadWriteLock.at(client, PATH).write());
        returns(
                "ThreadOwnedLock.lock",
                client -> DistributedLock.at(client, PATH).asJavaLock(),
                lock -> lock.lock());
        Setup<JobGuard> job =
                client -> JobGuard.builder(client, PATH).period(LONG).build();
        returns("JobGuard.runIfDue", job, guard -> guard.runIfDue(run -> {}));
        returns("JobGuard.inspect", job, JobGuard::inspect);
        Setup<DistributedRateLimiter> limiter =
                after(client -> DistributedRateLimiter.at(client, PATH, 2, LONG), DistributedRateLimiter::acquire);
        returns("DistributedRateLimiter.tryAcquire", limiter, DistributedRateLimiter::tryAcquire);
        blocks("DistributedRateLimiter.acquire", limiter, each -> each.acquire(2));
    }

    private void held(String type, Setup<Acquirable<?>> setup) {
        Setup<Acquirable<?>> held = after(setup, lock -> forever(lock.acquireAsync()));
        blocks(type + ".acquireAsync", held, lock -> forever(lock.acquireAsync()));
        blocks(type + ".withLock", held, lock -> lock.withLock(lease -> {}));
    }

    private void elections() {
        Setup<LeaderElection> follower = client -> {
            LeaderElection.at(client, PATH).campaign();
            return LeaderElection.builder(client, PATH).candidate("next").build();
        };
        blocks("LeaderElection.campaign", follower, LeaderElection::campaign);
        blocks("LeaderElection.run", follower, election -> election.run(leadership -> {}));
        blocks("LeaderElection.start", follower, election -> forever(election.start()));
        blocks(
                "LeaderElection.run of the leader",
                client -> LeaderElection.at(client, PATH),
                election -> forever(election.runAsync(Leadership::ended)));
        Setup<LeaderObserver> observer = client -> LeaderObserver.at(client, PATH);
        blocks("LeaderObserver.awaitLeader", observer, copy -> copy.awaitLeader(LONG));
        returns("LeaderObserver.candidates", observer, LeaderObserver::candidates);
    }

    private void groups() {
        Setup<Group<String>> group = client -> Group.at(client, PATH, Codec.TEXT);
        blocks("Group.awaitSize", group, members -> members.awaitSize(1, LONG));
        returns("Membership.update", client -> group.with(client).join("a", ""), member -> forever(member.update("b")));
        Setup<ServiceRegistry> registry = client -> ServiceRegistry.at(client, PATH);
        returns("ServiceRegistry.services", registry, ServiceRegistry::services);
        returns(
                "Registration.update",
                client -> registry.with(client).register(INSTANCE),
                registration -> forever(registration.update(instance -> instance.withEnabled(false))));
        Setup<DistributedBarrier> barrier =
                after(client -> DistributedBarrier.at(client, PATH), DistributedBarrier::lower);
        blocks("DistributedBarrier.awaitRaised", barrier, DistributedBarrier::awaitRaised);
        returns("DistributedBarrier.raise", barrier, DistributedBarrier::raise);
        blocks(
                "DistributedCyclicBarrier.await",
                client -> DistributedCyclicBarrier.at(client, PATH, 2),
                DistributedCyclicBarrier::await);
        blocks(
                "DistributedDoubleBarrier.enter",
                client -> DistributedDoubleBarrier.at(client, PATH, 2),
                DistributedDoubleBarrier::enter);
        Setup<DistributedLatch> latch = client -> DistributedLatch.open(client, PATH, 1);
        blocks("DistributedLatch.await", latch, DistributedLatch::await);
        returns("DistributedLatch.countDown", latch, closed -> closed.countDown("a"));
    }

    private void queues() {
        Setup<WorkQueue<String>> queue = client -> WorkQueue.at(client, PATH, Codec.TEXT);
        Setup<WorkQueue<String>> used = after(queue, items -> {
            items.put("item");
            items.take().ack();
        });
        blocks("WorkQueue.take", queue, WorkQueue::take);
        blocks("WorkQueue.take of a queue in use", used, WorkQueue::take);
        blocks("WorkQueue.consume", used, UntimedCalls::consume);
        blocks("WorkQueue.take of a paused queue", after(used, WorkQueue::pause), WorkQueue::take);
        returns("WorkQueue.tryTake", used, WorkQueue::tryTake);
        returns("WorkQueue.putAsync", used, items -> forever(items.putAsync("a")));
        returns("WorkQueue.size", used, WorkQueue::size);
        returns("WorkQueue.list", used, items -> items.list().forEach(item -> {}));
        returns("WorkQueue.purge", used, WorkQueue::purge);
        returns("WorkQueue.retryDeadLetter", used, any -> any.retryDeadLetter("none"));
        returns("WorkQueue.retryDeadLetters", used, WorkQueue::retryDeadLetters);
        blocks("WorkQueue.put into a full queue", UntimedCalls::fullQueue, items -> items.put("b"));
    }

    private static WorkQueue<String> fullQueue(PinfoldClient client) throws InterruptedException {
        WorkQueue<String> queue =
                WorkQueue.builder(client, PATH, Codec.TEXT).maxItems(1).build();
        queue.put("a");
        return queue;
    }

    /** Throws what has ended the consumption. */
    private static void consume(WorkQueue<String> queue) throws InterruptedException {
        Consumption consumption = queue.consume(1, delivery -> {});
        while (!consumption.isClosed()) {
            Waiting.atMost(new CompletableFuture<>(), Duration.ofMillis(100));
        }
        throw consumption.failure().orElseThrow();
    }
}
