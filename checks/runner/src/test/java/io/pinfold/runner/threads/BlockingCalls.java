package io.pinfold.runner.threads;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.ReadOp;
import io.pinfold.WatchMode;
import io.pinfold.WatcherType;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Watcher;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.config.Migrations;
import io.pinfold.config.Rollout;
import io.pinfold.election.LeaderBody;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.GuardedWrites;
import io.pinfold.framework.Lease;
import io.pinfold.framework.WatchedTree;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.groups.TypedServiceRegistry;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.NamedLocks;
import io.pinfold.locks.ThreadOwnedLock;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.KeyItems;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Every blocking call of the client and the recipes. Each entry gets an empty namespace, and needs no other thread of its caller. */
final class BlockingCalls {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final byte[] DATA = {1};

    /** The calls of one recipe. */
    interface Calls {
        void make(PinfoldClient client) throws Exception;
    }

    private BlockingCalls() {}

    static Map<String, Calls> all(String servers) {
        Map<String, Calls> all = new LinkedHashMap<>();
        all.put("session", _ -> session(servers));
        all.put("writes", BlockingCalls::writes);
        all.put("reads", BlockingCalls::reads);
        all.put("locks", BlockingCalls::locks);
        all.put("named-locks", BlockingCalls::namedLocks);
        all.put("shared-locks", BlockingCalls::sharedLocks);
        all.put("rate-limiter", BlockingCalls::rateLimiter);
        all.put("job", BlockingCalls::job);
        all.put("election", BlockingCalls::election);
        all.put("puts", BlockingCalls::puts);
        all.put("takes", BlockingCalls::takes);
        all.put("groups", BlockingCalls::groups);
        all.put("services", BlockingCalls::services);
        all.put("barriers", BlockingCalls::barriers);
        all.put("values", BlockingCalls::values);
        all.put("config", BlockingCalls::config);
        return all;
    }

    private static void session(String servers) {
        try (PinfoldClient client = PinfoldClient.connect(servers)) {
            client.awaitConnected(LONG);
            client.addAuth("digest", Codec.TEXT.encode("user:password"));
            client.whoAmI();
        }
    }

    private static void writes(PinfoldClient client) throws Exception {
        client.create("/a/b", DATA, CreateOptions.PERSISTENT.withParents());
        client.create("/a/c", DATA, CreateMode.EPHEMERAL);
        client.create("/a/d", DATA);
        client.set("/a/b", DATA, 0);
        client.set("/a/b", DATA);
        client.setAcl("/a/b", Acl.OPEN, 0);
        client.setAcl("/a/b", Acl.OPEN);
        client.multi(Op.check("/a"));
        client.multi(List.of(Op.check("/a")));
        client.multiOnce(List.of(Op.set("/a", DATA)), "/markers");
        client.delete("/a/c", 0);
        client.delete("/a/d");
        try (Lease lease = DistributedLock.at(client, "/lock").acquire()) {
            GuardedWrites.under(client, lease).set("/a", DATA, -1);
        }
        client.deleteRecursively("/a");
        assertThatThrownBy(() -> client.reconfigure(null, "99", null, 0)).isInstanceOf(PinfoldException.class);
    }

    private static void reads(PinfoldClient client) throws Exception {
        client.create("/a/b", DATA, CreateOptions.PERSISTENT.withParents());
        Watcher watcher = _ -> {};
        client.sync("/a");
        client.get("/a");
        client.get("/a", watcher);
        client.exists("/a");
        client.exists("/a", watcher);
        client.children("/a");
        client.children("/a", watcher);
        client.childrenWithStat("/a");
        client.childrenWithStat("/a", watcher);
        client.isWatched("/a", WatcherType.ANY);
        client.removeWatcher("/a", watcher);
        client.watch("/a", WatchMode.PERSISTENT, watcher).close();
        client.getAcl("/a");
        client.countDescendants("/a");
        client.ephemerals("/a");
        client.multiRead(List.of(new ReadOp.GetData("/a")));
        client.async().get("/a", null).join();
        try (WatchedTree tree = WatchedTree.at(client, "/a")) {
            tree.awaitReady(LONG);
        }
    }

    private static void acquirable(Acquirable<? extends AutoCloseable> lock) throws Exception {
        lock.acquire().close();
        lock.tryAcquire(LONG).orElseThrow().close();
        lock.acquireAsync().get().close();
        lock.acquireAsync().join().close();
        lock.tryAcquireAsync(LONG).thenApply(Optional::orElseThrow).join().close();
        lock.tryWithLock(LONG, _ -> {});
        lock.callWithLock(_ -> true);
        lock.tryCallWithLock(LONG, _ -> true);
        lock.withLock(_ -> {});
        Optional<? extends AutoCloseable> lease = lock.tryAcquire(); // the last release may still be under way
        if (lease.isPresent()) {
            lease.get().close();
        }
    }

    private static void locks(PinfoldClient client) throws Exception {
        DistributedLock lock = DistributedLock.at(client, "/lock");
        acquirable(lock);
        acquirable(DistributedLock.builder(client, "/local").localHandOff(2).build());
        acquirable(LockSet.of(client, "/from", "/to"));
        lock.inspect();
        ThreadOwnedLock owned = lock.asJavaLock();
        owned.lock();
        try {
            owned.lease().ensureHeld();
        } finally {
            owned.unlock();
        }
        owned.lockInterruptibly();
        owned.unlock();
        if (owned.tryLock(1, TimeUnit.MINUTES)) {
            owned.unlock();
        }
        if (owned.tryLock()) {
            owned.unlock();
        }
    }

    private static void namedLocks(PinfoldClient client) throws Exception {
        NamedLocks locks = NamedLocks.at(client, "/names");
        locks.withLock("a", _ -> {});
        locks.tryWithLock("a", LONG, _ -> {});
        locks.callWithLock("a", _ -> true);
        locks.tryCallWithLock("a", LONG, _ -> true);
        List<String> both = List.of("a", "b");
        locks.withLock(both, _ -> {});
        locks.tryWithLock(both, LONG, _ -> {});
        locks.callWithLock(both, _ -> true);
        locks.tryCallWithLock(both, LONG, _ -> true);
    }

    private static void sharedLocks(PinfoldClient client) throws Exception {
        DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/lock");
        acquirable(lock.read());
        acquirable(lock.write());
        lock.write().acquire().downgrade().close();
        lock.inspect();
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/semaphore").permits(2).build();
        acquirable(semaphore);
        semaphore.acquire(2).close();
        semaphore.resize(3);
        semaphore.inspect();
    }

    private static void rateLimiter(PinfoldClient client) throws Exception {
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, "/rate", 2, Duration.ofMillis(5));
        limiter.tryAcquire();
        limiter.acquire();
        limiter.acquire(2);
        limiter.tryAcquire(LONG);
        limiter.tryAcquire(2, LONG);
        limiter.decide();
        limiter.decide(2, LONG);
        limiter.acquireAsync().get();
        limiter.decideAsync(1, LONG).join();
    }

    private static void job(PinfoldClient client) throws Exception {
        JobGuard first = JobGuard.builder(client, "/first").period(LONG).build();
        first.runIfDue(_ -> {});
        first.inspect();
        try (JobRun run = JobGuard.builder(client, "/second")
                .period(LONG)
                .build()
                .tryBegin()
                .orElseThrow()) {
            run.complete();
        }
    }

    private static void election(PinfoldClient client) throws Exception {
        try (LeaderElection election = LeaderElection.at(client, "/election");
                LeaderObserver observer = LeaderObserver.at(client, "/election")) {
            election.tryCampaign(LONG).orElseThrow().close();
            try (Leadership term = election.campaign()) {
                term.proclaim("address");
                term.transferTo("nobody", Duration.ofMillis(1));
                observer.awaitLeader(LONG);
                observer.candidates();
            }
        }
        LeaderElection plain = LeaderElection.at(client, "/plain");
        plain.run((LeaderBody) _ -> plain.close());
        LeaderElection throwing = LeaderElection.at(client, "/throwing");
        throwing.run((LeaderBody.Throwing) _ -> throwing.close());
    }

    private static void puts(PinfoldClient client) throws Exception {
        PutOptions keyed = PutOptions.DEFAULT.withKey("key");
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT)) {
            queue.cancel(queue.put("item").id());
            queue.put("item", keyed.withDedupKey("once"));
            queue.cancelByDedupKey("once");
            queue.putUnlessWaiting("item", keyed);
            queue.putUnlessWaiting("item", keyed, LONG);
            queue.replace("item", keyed);
            queue.replace("item", keyed, LONG);
            queue.cancelWaiting("key");
            queue.put("item", keyed, LONG);
            queue.putWith("item", keyed, Op.check("/queue"));
            queue.putWith("item", keyed, LONG, Op.check("/queue"));
            queue.putAll(List.of("item"));
            queue.putAll(List.of("item"), keyed);
            queue.putAll(List.of("item"), keyed, LONG);
            var _ = queue.offer("item");
            var _ = queue.offer("item", keyed);
            var _ = queue.offer("item", keyed, LONG);
            queue.size();
            queue.list();
            queue.inspect();
            queue.pause();
            queue.resume();
            KeyItems<String> items = queue.itemsOf("key");
            items.list();
            items.retryNow();
            items.retryDeadLetters();
            items.purge(LONG);
            items.purge();
            queue.purge(LONG);
            queue.purge();
        }
    }

    private static void takes(PinfoldClient client) throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
                WorkQueue<String> next = WorkQueue.at(client, "/next", Codec.TEXT)) {
            queue.putAll(Collections.nCopies(10, "item"));
            queue.take().ack();
            queue.take(LONG).orElseThrow().ack(LONG);
            queue.take(1, LONG).getFirst().ackWith(Op.check("/queue"));
            queue.tryTake().orElseThrow().moveTo(next);
            queue.takeAsync().get().moveTo(next, LONG);
            queue.take().reject("invalid");
            queue.take().reject("invalid", LONG);
            queue.take().nack();
            Delivery<String> delivery = queue.take();
            delivery.extend(LONG);
            delivery.nack(LONG);
            queue.retryNow();
            queue.retryDeadLetter("none");
            queue.retryDeadLetters();
            Consumption workers = queue.consume(1, _ -> {});
            workers.close();
            workers.awaitHandlers(LONG);
        }
    }

    private static void groups(PinfoldClient client) throws Exception {
        try (Group<String> group = Group.at(client, "/group", Codec.TEXT)) {
            group.awaitReady(LONG);
            group.join("first", "").close();
            try (var _ = group.join("second", "", LONG)) {
                group.awaitSize(1, LONG);
            }
        }
        Partitioner.Builder partitioner = Partitioner.builder(client, "/partitions")
                .resources(List.of("a"))
                .onAssigned(_ -> {});
        partitioner.join("first").close();
        partitioner.join("second", LONG).close();
    }

    private static void services(PinfoldClient client) throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, "/services");
        registry.register(ServiceInstance.of("shop", "first", 80)).close();
        try (var _ = registry.register(ServiceInstance.of("shop", "second", 80), LONG);
                ServicePool pool = registry.pool("shop").build()) {
            pool.awaitReady(LONG);
            registry.services();
        }
        TypedServiceRegistry<String> typed = TypedServiceRegistry.at(client, "/typed", String.class);
        typed.register(ServiceInstance.of("shop", "first", 80), "payload").close();
        typed.register(ServiceInstance.of("shop", "second", 80), "payload", LONG)
                .close();
        typed.services();
    }

    private static void barriers(PinfoldClient client) throws Exception {
        DistributedBarrier barrier = DistributedBarrier.at(client, "/barrier");
        barrier.lower();
        barrier.raise();
        barrier.awaitRaised();
        barrier.awaitRaised(LONG);
        DistributedLatch latch = DistributedLatch.open(client, "/latch", 1);
        latch.countDown("part");
        latch.counted();
        latch.await();
        latch.await(LONG);
        DistributedCyclicBarrier rounds = DistributedCyclicBarrier.at(client, "/rounds", 1);
        rounds.await();
        rounds.await(LONG);
        DistributedDoubleBarrier.at(client, "/first", 1).enter().leave();
        DistributedDoubleBarrier.at(client, "/second", 1)
                .enter(LONG)
                .orElseThrow()
                .leave(LONG);
    }

    private static void values(PinfoldClient client) {
        try (DistributedCounter counter = DistributedCounter.at(client, "/counter");
                AtomicValue<String> value = AtomicValue.at(client, "/value", Codec.TEXT, "");
                IdGenerator ids = IdGenerator.blocksOf(1, client, "/ids")) {
            counter.set(1);
            counter.incrementAndGet();
            counter.decrementAndGet();
            counter.addAndGet(2);
            counter.raiseTo(5);
            counter.compareAndSet(counter.get(), 6);
            value.set("first");
            value.update(_ -> "second");
            value.compareAndSet(value.get(), "third");
            ids.next();
        }
    }

    private static void config(PinfoldClient client) throws Exception {
        try (ConfigTree tree = ConfigTree.at(client, "/config");
                ConfigCache cache = ConfigCache.bounded(client, "/config", 1000)) {
            tree.value("missing", Codec.TEXT, "").get();
            tree.awaitReady(LONG);
            tree.publish(Map.of("undone", DATA)).undo();
            int version = tree.update("key", Codec.TEXT, "", _ -> "first").version();
            tree.set("key", Codec.TEXT, "second", version);
            tree.refusals();
            Rollout<String> rollout = tree.rollout("key", Codec.TEXT);
            rollout.stage("third", 50);
            rollout.withdraw();
            rollout.stage("fourth", 50);
            rollout.finish();
            cache.awaitReady(LONG);
            cache.get("key", Codec.TEXT);
        }
        Migrations.at(client, "/migrations")
                .step("first", List.of(Op.check("/config")))
                .run();
    }
}
