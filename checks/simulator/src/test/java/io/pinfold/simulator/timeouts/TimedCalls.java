package io.pinfold.simulator.timeouts;

import static io.pinfold.framework.Waiting.forever;
import static io.pinfold.queue.PutOptions.DEFAULT;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Contention;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.framework.Waiting;
import io.pinfold.framework.WatchedTree;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.groups.TypedServiceRegistry;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.NamedLocks;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Every public method with a timeout, in a situation in which a fast server would let it succeed at once. */
final class TimedCalls {
    static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final String PATH = "/recipe";
    private static final ServiceInstance INSTANCE = ServiceInstance.of("payments", "host", 80);

    /** What the timeout of a method means. */
    enum Rule {
        /** The call ends at its timeout, unless its first answer is under way on a live connection. */
        WAIT,
        /** Like {@link #WAIT}, but the call times out instead of failing while its session is suspended. */
        OBSERVE,
        /** The call ends by its timeout plus a second for the answer. */
        WRITE,
        /** The call ends by its timeout, and its result does not claim an answer of the server. */
        DEADLINE
    }

    /** Creates a recipe while the server is healthy. */
    interface Setup<R> {
        R with(PinfoldClient client) throws Exception;
    }

    /** Calls a method; false and an empty {@link Optional} mean that it timed out. */
    interface Call<R> {
        Object on(R recipe) throws Exception;
    }

    /** Calls a method without a result. */
    interface Action<R> {
        void on(R recipe) throws Exception;
    }

    record Row<R>(String method, Rule rule, Setup<R> setup, Call<R> call) {}

    private final List<Row<?>> rows = new ArrayList<>();

    static List<Row<?>> all() {
        TimedCalls table = new TimedCalls();
        table.framework();
        table.copies();
        table.locks();
        table.rateLimiters();
        table.elections();
        table.barriers();
        table.groups();
        table.queues();
        return table.rows;
    }

    private <R> void waits(String method, Setup<R> setup, Call<R> call) {
        rows.add(new Row<>(method, Rule.WAIT, setup, call));
    }

    private void waits(String method, Call<PinfoldClient> call) {
        waits(method, client -> client, call);
    }

    private <R> void observes(String method, Setup<R> setup, Call<R> call) {
        rows.add(new Row<>(method, Rule.OBSERVE, setup, call));
    }

    private <R> void writes(String method, Setup<R> setup, Action<R> action) {
        rows.add(new Row<>(method, Rule.WRITE, setup, recipe -> {
            action.on(recipe);
            return true;
        }));
    }

    private <R> void ends(String method, Setup<R> setup, Call<R> call) {
        rows.add(new Row<>(method, Rule.DEADLINE, setup, call));
    }

    private void framework() {
        ends("PinfoldClient.awaitConnected(Duration)", client -> client, client -> {
            client.awaitConnected(TIMEOUT);
            return true;
        });
        waits("Contention.await(Duration)", client -> contend(client).await(TIMEOUT));
        waits(
                "Contention.within(Duration)",
                client -> forever(contend(client).within(TIMEOUT).result()));
        waits("PendingAcquire.await(Duration)", client -> grantedBySync(client).await(TIMEOUT));
        waits(
                "PendingAcquire.within(Duration)",
                client -> forever(grantedBySync(client).within(TIMEOUT).result()));
        waits(
                "Waiting.atMost(RecipeClient,String,Duration,Function)",
                client -> Waiting.atMost(
                        client, PATH, TIMEOUT, notYet -> sync(client).thenApply(done -> true)));
        waits(
                "Waiting.inTime(RecipeClient,String,Duration,Function)",
                client -> Waiting.inTime(client, PATH, TIMEOUT, notYet -> sync(client)));
        ends(
                "Waiting.atMost(CompletableFuture,Duration)",
                client -> client,
                client -> Waiting.atMost(sync(client).thenApply(done -> true), TIMEOUT));
        ends(
                "Waiting.inTime(CompletableFuture,Duration)",
                client -> client,
                client -> Waiting.inTime(sync(client), TIMEOUT));
        writes(
                "Waiting.forChange(Supplier,String,Duration)",
                client -> client,
                client -> Waiting.forChange(() -> client.async().set("/", null, -1), "/", TIMEOUT));
    }

    private void copies() {
        loads("WatchedTree", client -> WatchedTree.at(client, PATH).awaitReady(TIMEOUT));
        loads("ConfigTree", client -> ConfigTree.at(client, PATH).awaitReady(TIMEOUT));
        loads("ConfigCache", client -> ConfigCache.bounded(client, PATH, 1_000).awaitReady(TIMEOUT));
        loads("Group", client -> Group.at(client, PATH, Codec.TEXT).awaitReady(TIMEOUT));
        loads(
                "ServicePool",
                client -> ServiceRegistry.at(client, PATH)
                        .pool("payments")
                        .build()
                        .awaitReady(TIMEOUT));
    }

    private void loads(String type, Action<PinfoldClient> action) {
        ends(type + ".awaitReady(Duration)", client -> client, client -> {
            action.on(client);
            return true;
        });
    }

    private static Contention contend(PinfoldClient client) {
        return Contention.enter(client, PlaceTerms.exclusive(PATH, new PlaceNames("lock-")));
    }

    private static CompletableFuture<Void> sync(PinfoldClient client) {
        return client.async().sync(PATH);
    }

    private static PendingAcquire<Boolean> grantedBySync(PinfoldClient client) {
        PendingAcquire<Boolean> pending = new PendingAcquire<>(client, PATH, granted -> {}, () -> {});
        var _ = sync(client).thenRun(() -> pending.grant(true));
        return pending;
    }

    private void locks() {
        acquirable("DistributedLock", client -> DistributedLock.at(client, PATH));
        acquirable(
                "DistributedLock",
                client -> DistributedLock.builder(client, PATH).localHandOff(4).build());
        acquirable(
                "DistributedSemaphore",
                client -> DistributedSemaphore.builder(client, PATH).permits(2).build());
        acquirable("LockSet", client -> LockSet.of(client, "/a", "/b"));
        Setup<NamedLocks> named = client -> NamedLocks.at(client, PATH);
        List<String> names = List.of("a", "b");
        waits(
                "NamedLocks.tryWithLock(String,Duration,Work)",
                named,
                locks -> locks.tryWithLock("a", TIMEOUT, lease -> {}));
        waits(
                "NamedLocks.tryWithLock(Collection,Duration,Work)",
                named,
                locks -> locks.tryWithLock(names, TIMEOUT, set -> {}));
        waits(
                "NamedLocks.tryCallWithLock(String,Duration,Computation)",
                named,
                locks -> locks.tryCallWithLock("a", TIMEOUT, lease -> true));
        waits(
                "NamedLocks.tryCallWithLock(Collection,Duration,Computation)",
                named,
                locks -> locks.tryCallWithLock(names, TIMEOUT, set -> true));
        acquirable(
                "Acquirable",
                client -> DistributedReadWriteLock.at(client, PATH).read());
        acquirable(
                "Acquirable",
                client -> DistributedReadWriteLock.at(client, PATH).write());
        waits(
                "Acquirable.tryCallWithLock(Duration,Computation)",
                client -> DistributedLock.at(client, PATH).tryCallWithLock(TIMEOUT, lease -> true));
        waits(
                "ThreadOwnedLock.tryLock(long,TimeUnit)",
                client -> DistributedLock.at(client, PATH)
                        .asJavaLock()
                        .tryLock(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void acquirable(String type, Setup<Acquirable<?>> setup) {
        waits(type + ".tryAcquire(Duration)", setup, lock -> lock.tryAcquire(TIMEOUT));
        waits(type + ".tryAcquireAsync(Duration)", setup, lock -> forever(lock.tryAcquireAsync(TIMEOUT)));
        waits(type + ".tryWithLock(Duration,Work)", setup, lock -> lock.tryWithLock(TIMEOUT, lease -> {}));
    }

    private void rateLimiters() {
        Setup<DistributedRateLimiter> setup = client -> DistributedRateLimiter.at(client, PATH, 2, Duration.ofDays(1));
        String type = "DistributedRateLimiter.";
        waits(type + "tryAcquire(Duration)", setup, limiter -> limiter.tryAcquire(TIMEOUT));
        waits(type + "tryAcquire(int,Duration)", setup, limiter -> limiter.tryAcquire(2, TIMEOUT));
        waits(
                type + "decide(int,Duration)",
                setup,
                limiter -> limiter.decide(2, TIMEOUT).isGranted());
        waits(type + "tryAcquireAsync(Duration)", setup, limiter -> forever(limiter.tryAcquireAsync(TIMEOUT)));
        waits(type + "tryAcquireAsync(int,Duration)", setup, limiter -> forever(limiter.tryAcquireAsync(2, TIMEOUT)));
        waits(
                type + "decideAsync(int,Duration)",
                setup,
                limiter -> forever(limiter.decideAsync(2, TIMEOUT)).isGranted());
    }

    private void elections() {
        Setup<LeaderElection> election = client -> LeaderElection.at(client, PATH);
        waits("LeaderElection.tryCampaign(Duration)", election, candidate -> candidate.tryCampaign(TIMEOUT));
        waits(
                "LeaderElection.tryCampaignAsync(Duration)",
                election,
                candidate -> forever(candidate.tryCampaignAsync(TIMEOUT)));
        waits(
                "LeaderObserver.awaitLeader(Duration)",
                client -> {
                    election.with(client).campaign();
                    return client;
                },
                client -> LeaderObserver.at(client, PATH).awaitLeader(TIMEOUT));
        Setup<Leadership> leading = client -> {
            Leadership leadership = election.with(client).campaign();
            addSuccessor(client);
            return leadership;
        };
        ends("Leadership.transferTo(String,Duration)", leading, leader -> leader.transferTo("next", TIMEOUT));
        ends(
                "Leadership.transferToAsync(String,Duration)",
                leading,
                leader -> forever(leader.transferToAsync("next", TIMEOUT)));
        ends(
                "LeaderElection.transferTo(String,Duration)",
                client -> {
                    LeaderElection leader = election.with(client);
                    CompletableFuture<Void> leads = new CompletableFuture<>();
                    var _ = leader.runAsync(leadership -> {
                        leads.complete(null);
                        return leadership.ended();
                    });
                    forever(leads);
                    addSuccessor(client);
                    return leader;
                },
                leader -> forever(leader.transferTo("next", TIMEOUT)));
    }

    private static void addSuccessor(PinfoldClient client) {
        var _ = LeaderElection.builder(client, PATH).candidate("next").build().campaignAsync();
    }

    private void barriers() {
        observes(
                "DistributedBarrier.awaitRaised(Duration)",
                client -> client,
                client -> DistributedBarrier.at(client, PATH).awaitRaised(TIMEOUT));
        waits(
                "DistributedCyclicBarrier.await(Duration)",
                client -> DistributedCyclicBarrier.at(client, PATH, 1).await(TIMEOUT));
        waits(
                "DistributedDoubleBarrier.enter(Duration)",
                client -> DistributedDoubleBarrier.at(client, PATH, 1).enter(TIMEOUT));
        waits(
                "DoubleBarrierEntry.leave(Duration)",
                client -> DistributedDoubleBarrier.at(client, PATH, 1).enter(),
                entry -> entry.leave(TIMEOUT));
        observes(
                "DistributedLatch.await(Duration)",
                client -> DistributedLatch.open(client, PATH, 0),
                latch -> latch.await(TIMEOUT));
    }

    private void groups() {
        Setup<Group<String>> group = client -> Group.at(client, PATH, Codec.TEXT);
        waits("Group.join(String,T,Duration)", group, members -> members.join("a", "", TIMEOUT));
        waits("Group.joinAsync(String,T,Duration)", group, members -> forever(members.joinAsync("a", "", TIMEOUT)));
        observes(
                "Group.awaitSize(int,Duration)",
                client -> {
                    group.with(client).join("a", "");
                    return client;
                },
                client -> group.with(client).awaitSize(1, TIMEOUT));
        Setup<Partitioner.Builder> partitions =
                client -> Partitioner.builder(client, PATH).resources(List.of("shard"));
        waits("Partitioner$Builder.join(String,Duration)", partitions, builder -> builder.join("a", TIMEOUT));
        waits(
                "Partitioner$Builder.joinAsync(String,Duration)",
                partitions,
                builder -> forever(builder.joinAsync("a", TIMEOUT)));
        waits(
                "ServiceRegistry.register(ServiceInstance,Duration)",
                client -> ServiceRegistry.at(client, PATH).register(INSTANCE, TIMEOUT));
        waits(
                "ServiceRegistry.registerAsync(ServiceInstance,Duration)",
                client -> forever(ServiceRegistry.at(client, PATH).registerAsync(INSTANCE, TIMEOUT)));
        waits(
                "TypedServiceRegistry.register(ServiceInstance,T,Duration)",
                client -> TypedServiceRegistry.at(client, PATH, String.class).register(INSTANCE, "payload", TIMEOUT));
    }

    private void queues() {
        Setup<WorkQueue<String>> filled = client -> {
            WorkQueue<String> queue = WorkQueue.at(client, PATH, Codec.TEXT);
            queue.put("item");
            return queue;
        };
        waits("WorkQueue.take(Duration)", filled, queue -> queue.take(TIMEOUT));
        waits(
                "WorkQueue.take(int,Duration)",
                filled,
                queue -> !queue.take(2, TIMEOUT).isEmpty());
        waits("WorkQueue.takeAsync(Duration)", filled, queue -> forever(queue.takeAsync(TIMEOUT)));
        writes("WorkQueue.put(T,PutOptions,Duration)", filled, queue -> queue.put("a", DEFAULT, TIMEOUT));
        writes("WorkQueue.putWith(T,PutOptions,Duration,Op...)", filled, queue -> queue.putWith("a", DEFAULT, TIMEOUT));
        writes(
                "WorkQueue.putAll(List,PutOptions,Duration)",
                filled,
                queue -> queue.putAll(List.of("a"), DEFAULT, TIMEOUT));
        writes("WorkQueue.offer(T,PutOptions,Duration)", filled, queue -> queue.offer("a", DEFAULT, TIMEOUT));
        writes(
                "WorkQueue.replace(T,PutOptions,Duration)",
                filled,
                queue -> queue.replace("a", DEFAULT.withKey("k"), TIMEOUT));
        writes(
                "WorkQueue.putUnlessWaiting(T,PutOptions,Duration)",
                filled,
                queue -> queue.putUnlessWaiting("a", DEFAULT.withKey("k"), TIMEOUT));
        Setup<Delivery<String>> taken = client -> filled.with(client).take();
        writes("Delivery.ack(Duration,Op...)", taken, delivery -> delivery.ack(TIMEOUT));
        writes("Delivery.reject(String,Duration)", taken, delivery -> delivery.reject("invalid", TIMEOUT));
        record Move(Delivery<String> delivery, WorkQueue<String> target) {}
        writes(
                "Delivery.moveTo(WorkQueue,Duration)",
                client -> new Move(taken.with(client), WorkQueue.at(client, "/other", Codec.TEXT)),
                move -> move.delivery().moveTo(move.target(), TIMEOUT));
        Setup<Consumption> consuming =
                client -> WorkQueue.at(client, PATH, Codec.TEXT).consume(1, delivery -> {});
        ends("Consumption.awaitHandlers(Duration)", consuming, consumption -> {
            consumption.pause();
            return consumption.awaitHandlers(TIMEOUT);
        });
    }
}
