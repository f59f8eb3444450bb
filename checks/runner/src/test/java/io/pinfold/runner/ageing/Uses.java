package io.pinfold.runner.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.Op;
import io.pinfold.WatchMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.Watcher;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.framework.OwnedNode;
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
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.NamedLocks;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** What applications do for months with the client and each recipe, without accumulating data. All run in simulated time. */
final class Uses {
    private static final Duration SHORT = Duration.ofMillis(15);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final byte[] DATA = {1};

    /** Opens the recipes that live as long as the process. */
    interface Use {
        Cycle open(PinfoldClient client, PinfoldClient other) throws Exception;
    }

    /** One repetition, with its number. */
    interface Cycle {
        void run(int i) throws Exception;
    }

    /** A cycle whose remains are removed by the first repetition after a garbage collection. */
    interface CollectedCycle extends Cycle {}

    private Uses() {}

    static Map<String, Use> all() {
        Map<String, Use> uses = new LinkedHashMap<>();
        addClient(uses);
        addLocks(uses);
        addSharedLocks(uses);
        addRateLimiters(uses);
        addElections(uses);
        addQueues(uses);
        addGroups(uses);
        addBarriers(uses);
        addValues(uses);
        return uses;
    }

    private static void addClient(Map<String, Use> uses) {
        uses.put("znode for each entity", (client, other) -> i -> {
            client.create("/z/" + i + "/x", DATA, CreateOptions.EPHEMERAL.withParents());
            other.get("/z/" + i + "/x", event -> {});
            client.delete("/z/" + i + "/x");
        });
        uses.put(
                "closed persistent watch",
                (client, other) -> i -> client.watch(
                                "/w" + i,
                                i % 2 == 0 ? WatchMode.PERSISTENT : WatchMode.PERSISTENT_RECURSIVE,
                                event -> {})
                        .close());
        uses.put("watcher removed during its read", (client, other) -> {
            Watcher watcher = event -> {};
            return i -> {
                var read = client.async().exists("/w" + i, watcher);
                client.removeWatcher("/w" + i, watcher);
                Waiting.forever(read);
            };
        });
        uses.put("cancelled read with a watcher", (client, other) -> {
            Watcher watcher = event -> {};
            return i -> {
                cancel(i, client.async().exists("/w" + i, watcher));
                client.removeWatcher("/w" + i, watcher);
            };
        });
        uses.put("transaction exactly once", (client, other) -> {
            client.create("/data", DATA);
            return i -> client.multiOnce(List.of(Op.set("/data", DATA)), "/markers");
        });
        uses.put(
                "repeated credentials",
                (client, other) -> i -> client.addAuth("digest", Codec.TEXT.encode("user:password")));
        uses.put(
                "namespace for each tenant",
                (client, other) -> (CollectedCycle) i -> DistributedLock.at(client.namespace("/tenants/" + i), "/lock")
                        .acquire()
                        .close());
        uses.put("watched tree of owned nodes", (client, other) -> {
            var tree = WatchedTree.at(other, "/tree");
            return i -> {
                try (var node = OwnedNode.builder(client, "/tree/" + i).build()) {
                    Waiting.forever(node.created());
                    Waiting.forever(tree.upToDate());
                }
                cancel(i, tree.when(snapshot -> false));
            };
        });
        uses.put("watched tree for each entity", (client, other) -> i -> {
            try (var tree = WatchedTree.at(client, "/trees/" + i)) {
                pause(i % 5);
            }
        });
    }

    private static void addLocks(Map<String, Use> uses) {
        uses.put("lock with long time limits", (client, other) -> {
            var lock = DistributedLock.builder(client, "/lock")
                    .maxHold(YEAR)
                    .alarmAfter(YEAR, lease -> {})
                    .build();
            return i -> lock.tryWithLock(YEAR, Lease::ensureHeld);
        });
        uses.put("contended lock for each entity", (client, other) -> i -> {
            Lease held = DistributedLock.at(client, "/locks/" + i).acquire();
            var waiter = DistributedLock.at(other, "/locks/" + i).acquireAsync();
            pause(i % 9);
            held.close();
            Waiting.forever(waiter).close();
        });
        uses.put(
                "busy lock",
                (client, other) ->
                        giveUp(DistributedLock.at(other, "/lock").acquire(), DistributedLock.at(client, "/lock")));
        uses.put("busy local hand-off", (client, other) -> {
            var lock = DistributedLock.builder(client, "/lock").localHandOff(5).build();
            return giveUp(lock.acquire(), lock);
        });
        uses.put("re-entered Java lock", (client, other) -> {
            var lock = DistributedLock.at(client, "/lock").asJavaLock();
            assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
            return i -> {
                assertThat(lock.tryLock()).isTrue();
                lock.unlock();
            };
        });
        uses.put("polled lease", (client, other) -> {
            Lease lease = DistributedLock.at(client, "/lock").acquire();
            return i -> Waiting.forever(
                    CompletableFuture.anyOf(lease.lost(), client.async().multi(List.of(lease.checkOp()))));
        });
        uses.put(
                "lock set for each entity",
                (client, other) ->
                        i -> LockSet.of(client, "/from/" + i, "/to/" + i).withLock(leases -> {}));
        uses.put("named lock for each entity", (client, other) -> {
            NamedLocks locks = NamedLocks.at(client, "/customers");
            return i ->
                    locks.withLock("from-" + i, outer -> locks.withLock(List.of("from-" + i, "to-" + i), leases -> {}));
        });
    }

    private static void addSharedLocks(Map<String, Use> uses) {
        uses.put("nested read and downgrade", (client, other) -> {
            var lock = DistributedReadWriteLock.at(client, "/lock");
            return i -> {
                lock.read().withLock(outer -> lock.read().withLock(Lease::ensureHeld));
                lock.write().acquire().downgrade().close();
            };
        });
        uses.put(
                "busy read lock",
                (client, other) -> giveUp(
                        DistributedReadWriteLock.at(other, "/lock").write().acquire(),
                        DistributedReadWriteLock.at(client, "/lock").read()));
        uses.put("semaphore", (client, other) -> {
            var permits = semaphore(client, "/permits");
            return i -> permits.withLock(Lease::ensureHeld);
        });
        uses.put(
                "busy semaphore",
                (client, other) -> giveUp(semaphore(other, "/permits").acquire(2), semaphore(client, "/permits")));
        uses.put("job", (client, other) -> {
            var job = JobGuard.builder(client, "/job")
                    .clock(() -> Instant.ofEpochMilli(client.runtime().wallMillis()))
                    .period(Duration.ofSeconds(1))
                    .build();
            return i -> {
                pause(600);
                job.runIfDue(run -> {});
            };
        });
    }

    private static void addElections(Map<String, Use> uses) {
        uses.put("alternating leaders", (client, other) -> {
            var elections = List.of(LeaderElection.at(client, "/election"), LeaderElection.at(other, "/election"));
            for (LeaderElection election : elections) {
                var _ = election.start();
            }
            var observer =
                    LeaderObserver.builder(other, "/election").everyTerm().build();
            return i -> {
                pause(1500);
                observer.awaitLeader(YEAR);
                elections.forEach(LeaderElection::resign);
            };
        });
        uses.put("stable leader", (client, other) -> {
            var term = LeaderElection.at(other, "/election").campaign();
            var rival = LeaderElection.at(client, "/election");
            var observer = LeaderObserver.at(client, "/election");
            return i -> {
                assertThat(rival.tryCampaign(SHORT)).isEmpty();
                term.proclaim("address-" + i);
                term.transferTo("nobody", SHORT);
                observer.onChange(leader -> {}).close();
            };
        });
        uses.put("election for each entity", (client, other) -> i -> {
            try (var election = LeaderElection.at(client, "/elections/" + i);
                    var observer = LeaderObserver.at(other, "/elections/" + i);
                    var term = election.campaign()) {
                observer.awaitLeader(YEAR);
            }
        });
        uses.put("observer without a leader", (client, other) -> {
            var observer = LeaderObserver.at(client, "/election");
            return i -> observer.awaitLeader(SHORT);
        });
    }

    private static void addQueues(Map<String, Use> uses) {
        uses.put("items with keys", (client, other) -> {
            var producer = queue(client);
            var consumer = queue(other);
            return i -> {
                producer.put("item", PutOptions.DEFAULT.withKey("key-" + i).withDedupKey("dedup-" + i));
                consumer.take().ack();
            };
        });
        uses.put("rescheduled items for workers", (client, other) -> {
            var producer = queue(client);
            queue(other).consume(2, delivery -> {});
            return i -> {
                var options = PutOptions.DEFAULT.withKey("key-" + i).withDelay(SHORT.multipliedBy(2));
                producer.replace("first", options);
                producer.replace("second", options);
                if (i % 3 == 0) {
                    producer.cancelWaiting("key-" + i);
                }
            };
        });
        uses.put("redeliveries and dead letters", (client, other) -> {
            var queue = queue(client);
            return i -> {
                queue.put("item");
                queue.take().nack(SHORT);
                queue.take().reject("invalid");
                queue.retryDeadLetters();
                queue.take().ack();
            };
        });
        uses.put("batches with a postponed item", (client, other) -> {
            var producer = queue(client);
            var postponesNext = new AtomicBoolean();
            queue(other).consumeBatches(2, 10, batch -> {
                if (postponesNext.getAndSet(false)) {
                    batch.getFirst().postpone(SHORT);
                }
            });
            return i -> {
                postponesNext.set(true);
                producer.putAll(List.of("first", "second", "third"));
            };
        });
        uses.put("empty queue", (client, other) -> {
            var queue = queue(client);
            return i -> {
                assertThat(queue.take(SHORT)).isEmpty();
                cancel(i, queue.takeAsync());
                queue.consume(1, delivery -> {}).close();
            };
        });
        uses.put("full queue", (client, other) -> {
            var queue =
                    WorkQueue.builder(client, "/queue", Codec.TEXT).maxItems(1).build();
            queue.put("item");
            return i -> {
                var _ = queue.offer("more", PutOptions.DEFAULT, SHORT);
                cancel(i, queue.putAsync("more"));
            };
        });
        uses.put("queue object for each request", (client, other) -> i -> {
            try (var queue = queue(client)) {
                queue.put("item");
                queue.take().ack();
            }
        });
    }

    private static void addGroups(Map<String, Use> uses) {
        uses.put("changing members", (client, other) -> {
            var group = Group.at(client, "/group", Codec.TEXT);
            group.onSettled(SHORT, change -> {});
            return i -> {
                try (var member = group.join("pod-" + i, "starting")) {
                    Waiting.forever(member.update("ready"));
                    group.awaitSize(2, SHORT);
                }
            };
        });
        uses.put("group for each entity", (client, other) -> i -> {
            try (var group = Group.at(client, "/groups/" + i, Codec.TEXT)) {
                cancel(i, group.joinAsync("member", ""));
            }
        });
        uses.put("changing service instances", (client, other) -> {
            var registry = ServiceRegistry.at(client, "/services");
            var pool = ServiceRegistry.at(other, "/services")
                    .pool("shop")
                    .keepFor(SHORT)
                    .sticky()
                    .build();
            return i -> {
                try (var instance = registry.register(ServiceInstance.of("shop", "host-" + i, 80))) {
                    pause(15);
                    pool.choose().ifPresent(pool::noteFailure);
                }
            };
        });
        uses.put("changing owners of partitions", (client, other) -> {
            partitioner(other).join("permanent");
            return i -> {
                try (var member = partitioner(client).join("pod-" + i)) {
                    pause(i % 7 * 20);
                }
            };
        });
    }

    private static void addBarriers(Map<String, Use> uses) {
        uses.put("closed barrier and latch", (client, other) -> {
            var barrier = DistributedBarrier.at(client, "/barrier");
            barrier.lower();
            var latch = DistributedLatch.open(client, "/latch", 2);
            return i -> {
                barrier.awaitRaised(SHORT);
                latch.await(SHORT);
                cancel(i, barrier.whenRaised());
                cancel(i, latch.whenOpen());
            };
        });
        uses.put("rounds of a cyclic barrier", (client, other) -> {
            var first = DistributedCyclicBarrier.at(client, "/rounds", 2);
            var second = DistributedCyclicBarrier.at(other, "/rounds", 2);
            return i -> Waiting.forever(CompletableFuture.allOf(first.arrive(), second.arrive()));
        });
        uses.put("double barrier for each run", (client, other) -> i -> {
            var first = DistributedDoubleBarrier.at(client, "/runs/" + i, 2).enterAsync();
            var second = DistributedDoubleBarrier.at(other, "/runs/" + i, 2).enterAsync();
            Waiting.forever(CompletableFuture.allOf(first, second));
            Waiting.forever(CompletableFuture.allOf(
                    first.join().leaveAsync(), second.join().leaveAsync()));
        });
        uses.put(
                "incomplete double barrier",
                (client, other) -> i ->
                        DistributedDoubleBarrier.at(client, "/runs/" + i, 2).enter(SHORT));
    }

    private static void addValues(Map<String, Use> uses) {
        uses.put("contended counter", (client, other) -> {
            var counter = DistributedCounter.at(client, "/counter");
            counter.onChange(value -> {});
            return i -> {
                var added = counter.addAsync(1);
                DistributedCounter.at(other, "/counter").incrementAndGet();
                Waiting.forever(added);
            };
        });
        uses.put("ID generator", (client, other) -> {
            var ids = IdGenerator.blocksOf(2, client, "/ids");
            return i -> {
                ids.next();
                cancel(i, ids.nextAsync());
            };
        });
        uses.put("valid and invalid settings", (client, other) -> {
            var publisher = ConfigTree.at(other, "/config");
            var limit = ConfigTree.at(client, "/config").value("limit", Codec.INT_TEXT, 1, value -> value % 2 == 0);
            return i -> {
                limit.onChange((before, after) -> {}).close();
                publisher.publish(Map.of("limit", Codec.INT_TEXT.encode(i)));
            };
        });
        uses.put("cache of temporary settings", (client, other) -> {
            var publisher = ConfigTree.at(other, "/config");
            var cache = ConfigCache.bounded(client, "/config", 1000);
            return i -> {
                var publication = publisher.publish(Map.of("key-" + i, DATA));
                cache.get("key-" + i, Codec.BYTES);
                publication.undo();
            };
        });
        uses.put("missing setting for each user", (client, other) -> {
            var config = ConfigTree.at(client, "/config");
            config.awaitReady(YEAR);
            for (int user = 0; user < 1_000; user++) { // the tree may keep this many
                config.value("earlier/" + user, Codec.INT_TEXT, 1);
            }
            return (CollectedCycle)
                    i -> config.value("limits/" + i, Codec.INT_TEXT, 1).get();
        });
        uses.put("invalid setting in each request", (client, other) -> {
            var config = ConfigTree.at(client, "/config");
            config.publish(Map.of("limit", DATA));
            config.awaitReady(YEAR);
            return (CollectedCycle)
                    i -> config.value("limit", Codec.INT_TEXT, 1).get();
        });
    }

    private static void addRateLimiters(Map<String, Use> uses) {
        uses.put("rate limiter of two processes", (client, other) -> i -> {
            var rival = DistributedRateLimiter.at(other, "/rate", 5, SHORT).acquireAsync();
            DistributedRateLimiter.at(client, "/rate", 5, SHORT).acquire();
            Waiting.forever(rival);
        });
        uses.put("exhausted rate limiter", (client, other) -> {
            var limiter = DistributedRateLimiter.at(client, "/rate", 1, YEAR);
            limiter.acquire();
            var _ = limiter.acquireAsync();
            return i -> cancel(i, limiter.acquireAsync());
        });
    }

    /** {@return a cycle of attempts that time out or are cancelled, because the lease stays held} */
    private static Cycle giveUp(Lease held, Acquirable<?> lock) {
        return i -> {
            assertThat(lock.tryAcquire(SHORT)).isEmpty();
            cancel(i, lock.acquireAsync());
            held.ensureHeld();
        };
    }

    /** Cancels a call after a time that varies with the cycle, so that each of its requests is sometimes in flight. */
    private static void cancel(int i, CompletableFuture<?> call) throws Exception {
        Waiting.atMost(new CompletableFuture<Void>(), Duration.ofNanos(i % 23 * 400_000L));
        if (!call.cancel(false) && call.join() instanceof AutoCloseable result) {
            result.close();
        }
    }

    private static void pause(int millis) throws InterruptedException {
        Waiting.atMost(new CompletableFuture<Void>(), Duration.ofMillis(millis));
    }

    static DistributedSemaphore semaphore(PinfoldClient client, String path) {
        return DistributedSemaphore.builder(client, path).permits(2).build();
    }

    private static WorkQueue<String> queue(PinfoldClient client) {
        return WorkQueue.builder(client, "/queue", Codec.TEXT).bucketSize(5).build();
    }

    private static Partitioner.Builder partitioner(PinfoldClient client) {
        return Partitioner.builder(client, "/partitions")
                .resources(List.of("a", "b", "c"))
                .settleFor(SHORT)
                .onAssigned(partition -> {});
    }
}
