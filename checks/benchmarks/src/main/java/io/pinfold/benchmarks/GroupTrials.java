package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.Group;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.utils.CloseableUtils;
import org.apache.zookeeper.CreateMode;

/** The speed of barriers and groups, compared with Curator's, on both servers. */
final class GroupTrials {
    private static final int PROCESSES = 10;
    private static final int MEMBERS = 1000;
    /** Curator's double barrier can hang. Such a pass counts with its timeout, which leaves the median as it is. */
    private static final int CURATOR_TIMEOUT_SECONDS = 5;

    private GroupTrials() {}

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        for (int clients : new int[] {50, 100, 200}) {
            comparison.row(
                    "double barrier: enter and leave, " + clients + " clients",
                    Map.of(
                            Library.PINFOLD,
                            (servers, path) -> new Barriers(ours(servers, clients), path),
                            Library.CURATOR,
                            (servers, path) -> new Barriers(curators(servers, clients), path)));
        }
        comparison.row(
                "group: " + MEMBERS + " join at once, until " + PROCESSES + " processes see all",
                Map.of(Library.PINFOLD, OurGroup::new, Library.CURATOR, CuratorsGroup::new));
    }

    /** Passes a barrier. */
    private interface Passage {
        void enterAndLeave(String path) throws Exception;
    }

    /** A client that passes barriers. */
    private record Walker(Passage passage, Runnable close) {}

    private static List<Walker> ours(String servers, int count) {
        List<Walker> walkers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            PinfoldClient client = Connected.pinfold(servers);
            walkers.add(new Walker(
                    path -> DistributedDoubleBarrier.at(client, path, count)
                            .enter()
                            .leave(),
                    client::close));
        }
        return walkers;
    }

    private static List<Walker> curators(String servers, int count) {
        List<Walker> walkers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            CuratorFramework client = Connected.curator(servers);
            walkers.add(new Walker(
                    path -> {
                        var barrier = new org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier(
                                client, path, count);
                        if (!barrier.enter(CURATOR_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                || !barrier.leave(CURATOR_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                            System.err.println("A party of Curator has timed out at " + path);
                        }
                    },
                    client::close));
        }
        return walkers;
    }

    /** Each client is a thread; measures the time from the start until all have left. */
    private record Barriers(List<Walker> walkers, String path) implements Trial {
        @Override
        public void run(Round round) throws Exception {
            int times = 10;
            CyclicBarrier turn = new CyclicBarrier(walkers.size(), new Stopwatch(round));
            AtomicReference<Exception> failure = new AtomicReference<>();
            List<Thread> threads = new ArrayList<>();
            for (Walker walker : walkers) {
                Thread thread = new Thread(() -> {
                    try {
                        walk(walker.passage(), turn, times);
                    } catch (Exception e) {
                        failure.compareAndSet(null, e);
                    }
                });
                thread.setDaemon(true);
                thread.start();
                threads.add(thread);
            }
            for (Thread thread : threads) {
                thread.join();
            }
            if (failure.get() != null) {
                throw failure.get();
            }
        }

        private void walk(Passage passage, CyclicBarrier turn, int times) throws Exception {
            turn.await();
            for (int i = 0; i < times; i++) {
                passage.enterAndLeave(path + "/" + i);
                turn.await();
            }
        }

        @Override
        public void close() {
            ConcurrentClose.all(walkers, walker -> walker.close().run());
        }
    }

    /** Measures the time between two rounds. The last process to arrive runs it alone. */
    private static final class Stopwatch implements Runnable {
        private final Round round;
        private long last;

        Stopwatch(Round round) {
            this.round = round;
        }

        @Override
        public void run() {
            long now = System.nanoTime();
            if (last != 0) {
                round.record(now - last);
            }
            last = now;
        }
    }

    private static final class OurGroup implements Trial {
        private final List<PinfoldClient> clients = new ArrayList<>();
        private final List<Group<String>> groups = new ArrayList<>();
        private final CountDownLatch complete = new CountDownLatch(PROCESSES);

        OurGroup(String servers, String path) {
            for (int i = 0; i < PROCESSES; i++) {
                PinfoldClient client = Connected.pinfold(servers);
                clients.add(client);
                Group<String> group = Group.at(client, path, Codec.TEXT);
                groups.add(group);
                group.onChange(change -> {
                    if (change.members().size() == MEMBERS) {
                        complete.countDown();
                    }
                });
                group.ready().join();
            }
        }

        @Override
        public void run(Round round) throws InterruptedException {
            long start = System.nanoTime();
            for (int i = 0; i < MEMBERS; i++) {
                var _ = groups.get(i % PROCESSES).joinAsync("member-" + i, "10.0.0." + i);
            }
            complete.await();
            round.record(System.nanoTime() - start);
        }

        @Override
        public void close() {
            clients.forEach(PinfoldClient::close);
        }
    }

    /** One cache for each process, like Pinfold's; Curator's {@code GroupMember} would use one for each member. */
    private static final class CuratorsGroup implements Trial {
        private final List<CuratorFramework> clients = new ArrayList<>();
        private final List<PersistentNode> members = new ArrayList<>();
        private final CountDownLatch complete = new CountDownLatch(PROCESSES * MEMBERS);
        private final String path;

        CuratorsGroup(String servers, String path) throws Exception {
            this.path = path;
            for (int i = 0; i < PROCESSES; i++) {
                CuratorFramework client = Connected.curator(servers);
                clients.add(client);
                CuratorCache cache = CuratorCache.build(client, path);
                CountDownLatch ready = new CountDownLatch(1);
                cache.listenable()
                        .addListener(CuratorCacheListener.builder()
                                .forInitialized(ready::countDown)
                                .build());
                cache.listenable()
                        .addListener(CuratorCacheListener.builder()
                                .forCreates(node -> count(node.getPath()))
                                .build());
                cache.start();
                ready.await();
            }
        }

        private void count(String created) {
            if (created.length() > path.length()) {
                complete.countDown();
            }
        }

        @Override
        public void run(Round round) throws InterruptedException {
            long start = System.nanoTime();
            for (int i = 0; i < MEMBERS; i++) {
                byte[] payload = ("10.0.0." + i).getBytes(StandardCharsets.UTF_8);
                PersistentNode member = new PersistentNode(
                        clients.get(i % PROCESSES), CreateMode.EPHEMERAL, false, path + "/member-" + i, payload);
                members.add(member);
                member.start();
            }
            complete.await();
            round.record(System.nanoTime() - start);
        }

        @Override
        public void close() {
            // A node that outlives its client keeps trying to create itself, which would slow down the next trials.
            members.forEach(CloseableUtils::closeQuietly);
            ConcurrentClose.all(clients, CuratorFramework::close);
        }
    }
}
