package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.TreeCache;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;

/** A {@link TreeCache} and a {@link CuratorCache} of the same settings, on one connection. Not thread-safe. */
@SuppressWarnings("deprecation") // many applications still use TreeCache
final class CuratorCaches implements AutoCloseable {
    private static final String ROOT = "/settings";
    /** Too many for the reserve that connections with few watches may use. */
    private static final List<String> PATHS =
            IntStream.range(0, 200).mapToObj(i -> ROOT + "/" + i).toList();

    private final CuratorFramework client;
    private final TreeCache treeCache;
    private final CuratorCache curatorCache;
    private final AtomicInteger disconnections = new AtomicInteger();
    private int version = 1_000;

    /** Creates the settings, and returns when both caches have them. */
    CuratorCaches(String connectString, PinfoldClient writer) throws Exception {
        writer.create(ROOT, null);
        writer.multi(PATHS.stream().map(path -> Op.create(path, value())).toList());
        client = CuratorFrameworkFactory.newClient(connectString, 60_000, 60_000, new RetryForever(100));
        client.getConnectionStateListenable().addListener((source, state) -> {
            if (state == ConnectionState.SUSPENDED) {
                disconnections.incrementAndGet();
            }
        });
        client.start();
        treeCache = new TreeCache(client, ROOT).start();
        curatorCache = CuratorCache.build(client, ROOT);
        curatorCache.start();
        assertFollowChanges(writer);
    }

    int disconnections() {
        return disconnections.get();
    }

    /** {@return whether it is connected to the server with this client port} */
    boolean isConnectedTo(int port) throws Exception {
        return client.getZookeeperClient().getZooKeeper().toString().contains(":" + port + " lastZxid");
    }

    /** Changes all settings twice without growing the data. The second change needs the watches that the first one has fired. */
    void assertFollowChanges(PinfoldClient writer) {
        for (int change = 0; change < 2; change++) {
            version++;
            writer.multi(PATHS.stream().map(path -> Op.set(path, value())).toList());
            Map<String, String> stored = writer.children(ROOT).stream()
                    .map(name -> ROOT + "/" + name)
                    .collect(Collectors.toMap(
                            path -> path, path -> new String(writer.get(path).data(), UTF_8)));
            await().untilAsserted(() -> {
                Map<String, ChildData> children = treeCache.getCurrentChildren(ROOT);
                assertEquals(
                        stored, contents(children == null ? Stream.of() : children.values().stream()), "TreeCache");
                assertEquals(stored, contents(curatorCache.stream()), "CuratorCache");
            });
        }
    }

    private byte[] value() {
        return Integer.toString(version).getBytes(UTF_8);
    }

    private static Map<String, String> contents(Stream<ChildData> znodes) {
        return znodes.filter(znode -> !znode.getPath().equals(ROOT))
                .collect(Collectors.toMap(ChildData::getPath, znode -> new String(znode.getData(), UTF_8)));
    }

    @Override
    public void close() {
        treeCache.close();
        curatorCache.close();
        client.close();
    }
}
