package io.pinfold.benchmarks;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;

/**
 * The speed at which configurations follow the server, compared with Curator's cache, on both servers; see
 * docs/performance.md.
 */
final class ConfigTrials {
    private static final int MOST_CLIENTS = 100;
    private static final int DIRECTORIES = 100;
    private static final int NODES = 100_000;

    private final Set<String> filled = new HashSet<>();

    private ConfigTrials() {}

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        ConfigTrials trials = new ConfigTrials();
        for (int caches : new int[] {1, 100, 1000}) {
            int times = caches == 1 ? 500 : 10_000 / caches;
            comparison.row(
                    "cache: an update, until " + caches + " have it",
                    Map.of(
                            Library.PINFOLD,
                            (servers, path) -> new Updates(servers, path, caches, times, ConfigTrials::ours),
                            Library.CURATOR,
                            (servers, path) -> new Updates(servers, path, caches, times, ConfigTrials::curators)));
        }
        comparison.row(
                "cache: cold load of " + NODES + " znodes",
                Map.of(Library.PINFOLD, trials::ourLoad, Library.CURATOR, trials::curatorsLoad));
    }

    /** Opens caches of a path that release a permit for each update. */
    private interface Caches {
        List<AutoCloseable> open(String servers, String path, int count, Semaphore seen) throws Exception;
    }

    /** One writer with many caches; measures the time from the write until all have reported it. */
    private static final class Updates implements Trial {
        private final PinfoldClient writer;
        private final Semaphore seen = new Semaphore(0);
        private final List<AutoCloseable> opened;
        private final String path;
        private final int caches;
        private final int times;

        Updates(String servers, String path, int caches, int times, Caches opening) throws Exception {
            this.path = path;
            this.caches = caches;
            this.times = times;
            this.writer = Connected.pinfold(servers);
            writer.create(path, new byte[0]);
            writer.create(path + "/key", new byte[0]);
            this.opened = opening.open(servers, path, caches, seen);
            seen.acquire(caches); // of the initial state
        }

        @Override
        public void run(Round round) throws InterruptedException {
            for (int i = 0; i < times; i++) {
                byte[] value = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
                long start = System.nanoTime();
                var _ = writer.async().set(path + "/key", value, -1);
                seen.acquire(caches);
                round.record(System.nanoTime() - start);
            }
        }

        @Override
        public void close() {
            closeAll(opened);
            writer.close();
        }
    }

    private static List<AutoCloseable> ours(String servers, String path, int count, Semaphore seen) {
        List<AutoCloseable> opened = new ArrayList<>();
        List<PinfoldClient> clients = new ArrayList<>();
        for (int i = 0; i < Math.min(MOST_CLIENTS, count); i++) {
            clients.add(Connected.pinfold(servers));
        }
        opened.addAll(clients);
        for (int i = 0; i < count; i++) {
            ConfigTree tree = ConfigTree.at(clients.get(i % clients.size()), path);
            opened.add(tree);
            tree.onChange(change -> seen.release());
        }
        return opened;
    }

    private static List<AutoCloseable> curators(String servers, String path, int count, Semaphore seen) {
        List<AutoCloseable> opened = new ArrayList<>();
        List<CuratorFramework> clients = new ArrayList<>();
        for (int i = 0; i < Math.min(MOST_CLIENTS, count); i++) {
            clients.add(Connected.curator(servers));
        }
        opened.addAll(clients);
        for (int i = 0; i < count; i++) {
            CuratorCache cache = CuratorCache.build(clients.get(i % clients.size()), path);
            opened.add(cache);
            cache.listenable()
                    .addListener(CuratorCacheListener.builder()
                            .forInitialized(seen::release)
                            .build());
            cache.listenable()
                    .addListener(CuratorCacheListener.builder()
                            .forChanges((before, after) -> seen.release())
                            .build());
            cache.start();
        }
        return opened;
    }

    private Trial ourLoad(String servers, String path) {
        fill(servers);
        PinfoldClient client = Connected.pinfold(servers);
        return loading(List.of(client), () -> {
            try (ConfigTree tree = ConfigTree.at(client, "/cold")) {
                return tree.ready().join().keys().size();
            }
        });
    }

    private Trial curatorsLoad(String servers, String path) {
        fill(servers);
        CuratorFramework client = Connected.curator(servers);
        return loading(List.of(client), () -> {
            try (CuratorCache cache = CuratorCache.build(client, "/cold")) {
                CountDownLatch loaded = new CountDownLatch(1);
                cache.listenable()
                        .addListener(CuratorCacheListener.builder()
                                .forInitialized(loaded::countDown)
                                .build());
                cache.start();
                loaded.await();
                return cache.size();
            }
        });
    }

    private static Trial loading(List<AutoCloseable> opened, Callable<Integer> load) {
        return new Trial() {
            @Override
            public void run(Round round) throws Exception {
                long start = System.nanoTime();
                int size = load.call();
                round.record(System.nanoTime() - start);
                if (size < NODES) {
                    throw new IllegalStateException("Loaded " + size);
                }
            }

            @Override
            public void close() {
                closeAll(opened);
            }
        };
    }

    private void fill(String servers) {
        if (!filled.add(servers)) {
            return;
        }
        try (PinfoldClient client = Connected.pinfold(servers)) {
            client.create("/cold", new byte[0]);
            byte[] value = new byte[100];
            for (int d = 0; d < DIRECTORIES; d++) {
                List<Op> ops = new ArrayList<>();
                ops.add(new Op.Create("/cold/" + d, value, Acl.OPEN, CreateMode.PERSISTENT, -1));
                for (int n = 0; n < NODES / DIRECTORIES; n++) {
                    ops.add(new Op.Create("/cold/" + d + "/key-" + n, value, Acl.OPEN, CreateMode.PERSISTENT, -1));
                }
                client.async().multi(ops).join();
            }
        }
    }

    private static void closeAll(List<AutoCloseable> opened) {
        for (int i = opened.size() - 1; i >= 0; i--) {
            try {
                opened.get(i).close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
