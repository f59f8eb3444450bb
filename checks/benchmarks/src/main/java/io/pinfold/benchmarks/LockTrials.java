package io.pinfold.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Measures locks. Stateless. */
final class LockTrials {
    private static final int CLIENTS = 10;
    private static final int TURNS = 2000;
    private static final int THREADS = 64;
    private static final int FRONT = 100;
    private static final int CROWD = 10_000;

    /** Takes turns with others. */
    private interface Turn {
        /** {@return the acquired lock, which closing releases} */
        AutoCloseable hold() throws Exception;
    }

    /** A client of one library. */
    private interface Client extends AutoCloseable {
        Turn contender(String path);

        /** {@return the contenders of one thread, by path} */
        default Function<String, Turn> contenders() {
            return this::contender;
        }

        @Override
        void close();
    }

    private interface Connect {
        Client to(String servers);
    }

    private LockTrials() {}

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        MutualTls tls = comparison.tls();
        comparison.row(
                "lock: acquire and release",
                with(tls, connect -> (servers, path) -> new Alone(connect.to(servers), path, false)));
        comparison.row(
                "lock: a new path each time, 1 thread",
                with(tls, connect -> (servers, path) -> new Alone(connect.to(servers), path, true)));
        comparison.row(
                "lock: a new path each time, " + THREADS + " threads",
                with(tls, connect -> (servers, path) -> new NewPaths(connect.to(servers), path)));
        for (int contenders : new int[] {2, 10, 100}) {
            int ofEach = 2 * TURNS / contenders;
            comparison.row(
                    "lock: hand-over, " + contenders + " contenders",
                    with(tls, connect -> (servers, path) -> new Crowd(connect, servers, path, contenders, ofEach)));
        }
        if (tls != null) {
            return; // the remaining rows measure the cost of long queues
        }
        for (int contenders : new int[] {100, 1000, CROWD}) {
            comparison.row(
                    "lock: hand-over in a standing queue of " + contenders + " contenders",
                    Map.of(
                            Library.PINFOLD,
                            (servers, path) -> new StandingQueue(Pinfold::new, servers, path, contenders),
                            Library.CURATOR,
                            (servers, path) -> new StandingQueue(Curator::new, servers, path, contenders)));
        }
        // The first waiters compete; behind them are znodes that only wait, like those of thousands of other clients.
        comparison.row(
                "lock: hand-over, the first " + FRONT + " of " + CROWD + " waiters",
                Map.of(
                        Library.PINFOLD,
                        (servers, path) -> new Crowd(Pinfold::new, servers, path, FRONT, 1).before(CROWD - FRONT),
                        Library.CURATOR,
                        (servers, path) -> new Crowd(Curator::new, servers, path, FRONT, 1).before(CROWD - FRONT)));
    }

    private static Map<Library, Trial.Opening> with(@Nullable MutualTls tls, Function<Connect, Trial.Opening> trial) {
        return Map.of(
                Library.PINFOLD, trial.apply(servers -> new Pinfold(servers, tls)),
                Library.CURATOR, trial.apply(servers -> new Curator(servers, tls)),
                Library.REDISSON, trial.apply(Redisson::new),
                Library.JETCD, trial.apply(Etcd::new));
    }

    /** One thread that acquires the same lock repeatedly, or a new one each time. */
    private record Alone(Client client, String path, boolean hasNewPaths) implements Trial {
        @Override
        public void run(Round round) throws Exception {
            Function<String, Turn> contenders = client.contenders();
            Turn reused = contenders.apply(path);
            reused.hold().close();
            for (int i = 0; i < TURNS; i++) {
                long start = System.nanoTime();
                Turn turn = hasNewPaths ? contenders.apply(path + "-orders/" + i) : reused;
                turn.hold().close();
                round.record(System.nanoTime() - start);
            }
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /** Threads of one client that lock each path only once, as with one lock for each order. Measures the total time per lock. */
    private record NewPaths(Client client, String path) implements Trial {
        @Override
        public void run(Round round) throws Exception {
            int locks = 5 * TURNS;
            AtomicInteger orders = new AtomicInteger();
            List<Callable<Void>> threads = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                Function<String, Turn> contenders = client.contenders();
                threads.add(() -> {
                    for (int order = orders.getAndIncrement(); order < locks; order = orders.getAndIncrement()) {
                        contenders.apply(path + "/orders/" + order).hold().close();
                    }
                    return null;
                });
            }
            ExecutorService pool = Executors.newFixedThreadPool(THREADS);
            try {
                long start = System.nanoTime();
                for (Future<Void> ended : pool.invokeAll(threads)) {
                    ended.get();
                }
                round.record(System.nanoTime() - start, locks);
            } finally {
                pool.shutdownNow();
            }
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /** Many waiters, each a thread; measures the time from a release until the next one holds the lock. */
    private static final class Crowd implements Trial {
        private final List<Client> clients = new ArrayList<>();
        private final AtomicReference<Exception> failure = new AtomicReference<>();
        private final String path;
        private final int contenders;
        private final int turnsOfEach;
        private final String servers;
        private final List<Thread> threads = new ArrayList<>();
        private int behind;
        /** The client of the waiters behind the contenders. */
        private @Nullable PinfoldClient others;
        /** Keeps the contenders waiting until the measurement begins. */
        private AutoCloseable first = () -> {};
        /** Guarded by the measured lock. */
        private volatile long released;

        Crowd(Connect connect, String servers, String path, int contenders, int turnsOfEach) {
            this.path = path;
            this.contenders = contenders;
            this.turnsOfEach = turnsOfEach;
            this.servers = servers;
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(connect.to(servers));
            }
        }

        Crowd before(int waiters) {
            behind = waiters;
            return this;
        }

        @Override
        public void setUp(Round round) throws Exception {
            first = clients.get(0).contender(path).hold();
            for (int i = 0; i < contenders; i++) {
                Turn turn = clients.get(i % CLIENTS).contender(path);
                Thread thread = new Thread(() -> take(turn, round), "contender-" + i);
                thread.setDaemon(true);
                thread.start();
                threads.add(thread);
            }
            if (behind > 0) {
                others = Connected.pinfold(servers);
                queueUpBehind(others);
            }
        }

        @Override
        public void run(Round round) throws Exception {
            first.close();
            for (Thread thread : threads) {
                thread.join();
            }
            if (failure.get() != null) {
                throw failure.get();
            }
        }

        private void queueUpBehind(PinfoldClient others) {
            Awaitility.await().until(() -> others.children(path).size() == contenders + 1);
            List<CompletableFuture<String>> made = new ArrayList<>();
            for (int i = 0; i < behind; i++) {
                String name = path + "/_c_" + UUID.randomUUID() + "-lock-";
                made.add(others.async()
                        .create(name, new byte[0], CreateOptions.EPHEMERAL_SEQUENTIAL)
                        .thenApply(node -> name));
            }
            CompletableFuture.allOf(made.toArray(new CompletableFuture<?>[0])).join();
        }

        private void take(Turn turn, Round round) {
            try {
                for (int n = 0; n < turnsOfEach; n++) {
                    AutoCloseable held = turn.hold();
                    if (released != 0) {
                        round.record(System.nanoTime() - released);
                    }
                    released = System.nanoTime();
                    held.close();
                }
            } catch (Exception e) {
                failure.compareAndSet(null, e);
            }
        }

        @Override
        public void close() {
            if (others != null) {
                others.close();
            }
            ConcurrentClose.all(clients, Client::close);
        }
    }

    /**
     * Waiters, each a thread, that have all queued before the measurement begins. Each queues again after its turn, so
     * the queue keeps its length.
     */
    private static final class StandingQueue implements Trial {
        private static final int HAND_OVERS = 1000;
        private static final int ARRIVING = 100;

        private final List<Client> clients = new ArrayList<>();
        private final List<Thread> threads = new ArrayList<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final String servers;
        private final String path;
        private final int contenders;
        /** Keeps the contenders waiting until the measurement begins. */
        private AutoCloseable first = () -> {};
        /** Guarded by the measured lock. */
        private volatile long released;

        StandingQueue(Connect connect, String servers, String path, int contenders) {
            this.servers = servers;
            this.path = path;
            this.contenders = contenders;
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(connect.to(servers));
            }
        }

        @Override
        public void setUp(Round round) throws Exception {
            first = clients.get(0).contender(path).hold();
            try (PinfoldClient onlooker = Connected.pinfold(servers)) {
                for (int i = 1; i <= contenders; i++) {
                    Turn turn = clients.get(i % CLIENTS).contender(path);
                    Thread thread = new Thread(() -> take(turn, round), "contender-" + i);
                    thread.setDaemon(true);
                    thread.start();
                    threads.add(thread);
                    int started = i;
                    if (started % ARRIVING == 0) {
                        Awaitility.await()
                                .until(() -> onlooker.exists(path).orElseThrow().numChildren() > started);
                    }
                }
            }
        }

        @Override
        public void run(Round round) throws Exception {
            first.close();
            ended.get();
        }

        private void take(Turn turn, Round round) {
            try {
                while (true) {
                    AutoCloseable held = turn.hold();
                    if (released != 0) {
                        round.record(System.nanoTime() - released);
                    }
                    if (round.operations() >= HAND_OVERS) {
                        ended.complete(null); // keeps the lock, so that the others stay in the queue
                        return;
                    }
                    released = System.nanoTime();
                    held.close();
                }
            } catch (Exception e) {
                ended.completeExceptionally(e);
            }
        }

        @Override
        public void close() {
            ConcurrentClose.all(clients, Client::close);
            threads.forEach(Thread::interrupt);
        }
    }

    /** Its fair lock, which hands over in the order of arrival, as the others do. */
    private static final class Redisson implements Client {
        private final RedissonClient client;

        Redisson(String servers) {
            Config config = new Config();
            config.useSingleServer().setAddress("redis://" + servers);
            client = org.redisson.Redisson.create(config);
        }

        @Override
        public Turn contender(String path) {
            RLock lock = client.getFairLock(path);
            return () -> {
                lock.lock();
                return lock::unlock;
            };
        }

        @Override
        public void close() {
            client.shutdown();
        }
    }

    private static final class Etcd implements Client {
        private final io.etcd.jetcd.Client client;

        Etcd(String servers) {
            client = io.etcd.jetcd.Client.builder()
                    .endpoints("http://" + servers)
                    .build();
            var _ = client.getKVClient().get(ByteSequence.from("/", UTF_8)).join(); // it connects at its first request
        }

        @Override
        public Turn contender(String path) {
            return contenders().apply(path);
        }

        /** One lease holds a lock only once, so each thread needs its own. */
        @Override
        public Function<String, Turn> contenders() {
            long own = client.getLeaseClient().grant(600).join().getID();
            return path -> () -> {
                ByteSequence name = ByteSequence.from(path, UTF_8);
                ByteSequence key = client.getLockClient().lock(name, own).get().getKey();
                return () -> client.getLockClient().unlock(key).get();
            };
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private static final class Pinfold implements Client {
        private final PinfoldClient client;

        Pinfold(String servers) {
            this(servers, null);
        }

        Pinfold(String servers, @Nullable MutualTls tls) {
            client = Connected.pinfold(MutualTls.pinfoldClient(servers, tls).build());
        }

        @Override
        public Turn contender(String path) {
            DistributedLock lock = DistributedLock.at(client, path);
            return () -> {
                Lease lease = lock.acquire();
                lease.ensureHeld();
                return lease;
            };
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private static final class Curator implements Client {
        private final CuratorFramework client;

        Curator(String servers) {
            this(servers, null);
        }

        Curator(String servers, @Nullable MutualTls tls) {
            client = Connected.curator(CuratorFrameworkFactory.newClient(
                    servers, 30_000, 30_000, new RetryOneTime(50), MutualTls.zooKeeperClient(tls)));
        }

        @Override
        public Turn contender(String path) {
            InterProcessMutex mutex = new InterProcessMutex(client, path);
            return () -> {
                mutex.acquire();
                return mutex::release;
            };
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
