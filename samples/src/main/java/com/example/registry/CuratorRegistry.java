package com.example.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/** Before the migration. */
public final class CuratorRegistry implements Registry {
    private final CuratorFramework client;
    private final List<CuratorCache> caches = new ArrayList<>();

    public CuratorRegistry(String servers, String login) throws Exception {
        client = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .namespace("scheduler")
                .sessionTimeoutMs(30_000)
                .retryPolicy(new ExponentialBackoffRetry(100, 10, 1000))
                .authorization("digest", login.getBytes(UTF_8))
                .aclProvider(new ACLProvider() {
                    @Override
                    public List<ACL> getDefaultAcl() {
                        return ZooDefs.Ids.CREATOR_ALL_ACL;
                    }

                    @Override
                    public List<ACL> getAclForPath(String path) {
                        return ZooDefs.Ids.CREATOR_ALL_ACL;
                    }
                })
                .build();
        client.start();
        if (!client.blockUntilConnected(30, TimeUnit.SECONDS)) {
            client.close();
            throw new IllegalStateException("No server answers");
        }
    }

    @Override
    public void put(String key, String value, boolean ephemeral) throws Exception {
        client.create()
                .orSetData()
                .creatingParentsIfNeeded()
                .withMode(ephemeral ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT)
                .forPath(key, value.getBytes(UTF_8));
    }

    @Override
    public void changeIfPresent(String key, String value, String condition) throws Exception {
        client.transaction()
                .forOperations(
                        client.transactionOp().check().forPath(condition),
                        client.transactionOp().setData().forPath(key, value.getBytes(UTF_8)));
    }

    @Override
    public String add(String key, String value) throws Exception {
        return client.create()
                .creatingParentsIfNeeded()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath(key, value.getBytes(UTF_8));
    }

    @Override
    public Optional<String> get(String key) throws Exception {
        try {
            return Optional.of(new String(client.getData().forPath(key), UTF_8));
        } catch (KeeperException.NoNodeException e) {
            return Optional.empty(); // the key does not exist
        }
    }

    @Override
    public List<String> children(String key) throws Exception {
        try {
            return client.getChildren().forPath(key);
        } catch (KeeperException.NoNodeException e) {
            return List.of(); // a missing key has no children
        }
    }

    @Override
    public void delete(String key) throws Exception {
        client.delete().quietly().deletingChildrenIfNeeded().forPath(key);
    }

    @Override
    public void follow(String key, Consumer<String> changed) {
        CuratorCache cache = CuratorCache.build(client, key);
        cache.listenable()
                .addListener(
                        (type, before, after) -> changed.accept(after == null ? before.getPath() : after.getPath()));
        cache.start();
        caches.add(cache);
    }

    @Override
    public void onAvailability(Consumer<Boolean> available) {
        client.getConnectionStateListenable().addListener((same, state) -> available.accept(state.isConnected()));
    }

    @Override
    public <T> T withLock(String key, Callable<T> body) throws Exception {
        InterProcessMutex lock = new InterProcessMutex(client, key);
        lock.acquire();
        try {
            return body.call();
        } finally {
            lock.release();
        }
    }

    @Override
    public <T> T asLeader(String key, Callable<T> body) throws Exception {
        try (LeaderLatch latch = new LeaderLatch(client, key)) {
            latch.start();
            latch.await();
            return body.call();
        }
    }

    @Override
    public void close() {
        caches.forEach(CuratorCache::close);
        client.close();
    }
}
