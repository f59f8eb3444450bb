package io.pinfold.runner;

import io.pinfold.client.RecipeClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.config.Rollout;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** For each recipe, a call that writes the recipe's own znodes and does not wait indefinitely. */
final class RecipeWrites {
    /** Uses the recipe at a path. */
    interface Write {
        void at(RecipeClient client, String path) throws Exception;
    }

    private RecipeWrites() {}

    static Map<String, Write> all(Duration timeout) {
        Map<String, Write> writes = new LinkedHashMap<>();
        addLeases(writes, timeout);
        addValues(writes);
        writes.put(
                "rate limiter",
                (client, path) -> DistributedRateLimiter.at(client, path, 100, Duration.ofDays(1))
                        .tryAcquire(timeout));
        writes.put("barrier", (client, path) -> {
            DistributedBarrier.at(client, path).lower();
            DistributedBarrier.at(client, path).raise();
        });
        writes.put(
                "cyclic barrier",
                (client, path) -> DistributedCyclicBarrier.at(client, path, 1).await(timeout));
        writes.put(
                "latch",
                (client, path) -> DistributedLatch.open(client, path, 1).countDown("part"));
        writes.put("group", (client, path) -> {
            try (Group<String> group = Group.at(client, path, Codec.TEXT)) {
                group.join("member", "", timeout).close();
            }
        });
        writes.put(
                "service",
                (client, path) -> ServiceRegistry.at(client, path)
                        .register(ServiceInstance.of("payments", "host", 80), timeout)
                        .close());
        writes.put("queue", (client, path) -> {
            try (WorkQueue<String> queue = WorkQueue.at(client, path, Codec.TEXT)) {
                var _ = queue.offer("item", PutOptions.DEFAULT, timeout);
            }
        });
        return writes;
    }

    private static void addLeases(Map<String, Write> writes, Duration timeout) {
        writes.put(
                "lock",
                (client, path) -> DistributedLock.at(client, path)
                        .tryAcquire(timeout)
                        .orElseThrow()
                        .close());
        writes.put(
                "read lock",
                (client, path) -> DistributedReadWriteLock.at(client, path)
                        .read()
                        .tryAcquire()
                        .orElseThrow()
                        .close());
        writes.put(
                "semaphore",
                (client, path) -> DistributedSemaphore.builder(client, path)
                        .permits(2)
                        .build()
                        .tryAcquire(timeout)
                        .orElseThrow()
                        .close());
        writes.put(
                "job",
                (client, path) -> JobGuard.builder(client, path)
                        .period(Duration.ofDays(1))
                        .build()
                        .tryBegin()
                        .orElseThrow()
                        .close());
        writes.put("election", (client, path) -> {
            try (LeaderElection election = LeaderElection.at(client, path)) {
                election.tryCampaign(timeout).orElseThrow().close();
            }
        });
    }

    private static void addValues(Map<String, Write> writes) {
        writes.put("counter", (client, path) -> {
            try (DistributedCounter counter = DistributedCounter.at(client, path)) {
                counter.incrementAndGet();
            }
        });
        writes.put("atomic value", (client, path) -> {
            try (AtomicValue<String> value = AtomicValue.at(client, path, Codec.TEXT, "")) {
                value.update(before -> before + "more");
            }
        });
        writes.put("ID generator", (client, path) -> {
            try (IdGenerator ids = IdGenerator.blocksOf(1, client, path)) {
                ids.next();
            }
        });
        writes.put("configuration", (client, path) -> {
            try (ConfigTree config = ConfigTree.at(client, path)) {
                config.publish(Map.of("key", new byte[1]));
                config.publish(Map.of("key", new byte[0])).undo();
                Rollout<String> rollout = config.rollout("key", Codec.TEXT);
                rollout.stage("a longer value", 50);
                rollout.finish();
            }
        });
    }
}
