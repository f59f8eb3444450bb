package com.example.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.NodeExistsException;
import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Lease;
import io.pinfold.framework.WatchedTree;
import io.pinfold.locks.DistributedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** After the migration. */
public final class PinfoldRegistry implements Registry {
    private final PinfoldClient client;
    private final List<WatchedTree> trees = new ArrayList<>();

    public PinfoldRegistry(String servers, String login) {
        client = PinfoldClient.builder(servers + "/scheduler")
                .acl(path -> Acl.CREATOR_ALL)
                .build();
        client.addAuth("digest", login.getBytes(UTF_8));
        client.awaitConnected(Duration.ofSeconds(30));
    }

    @Override
    public void put(String key, String value, boolean ephemeral) {
        CreateMode mode = ephemeral ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT;
        try {
            client.create(key, value.getBytes(UTF_8), CreateOptions.of(mode).withParents());
        } catch (NodeExistsException e) {
            client.set(key, value.getBytes(UTF_8));
        }
    }

    @Override
    public void changeIfPresent(String key, String value, String condition) {
        client.multi(Op.check(condition), Op.set(key, value.getBytes(UTF_8)));
    }

    @Override
    public String add(String key, String value) {
        return client.create(
                        key,
                        value.getBytes(UTF_8),
                        CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL).withParents())
                .path();
    }

    @Override
    public Optional<String> get(String key) {
        try {
            return Optional.of(new String(client.get(key).data(), UTF_8));
        } catch (NoNodeException e) {
            return Optional.empty(); // the key does not exist
        }
    }

    @Override
    public List<String> children(String key) {
        try {
            return client.children(key);
        } catch (NoNodeException e) {
            return List.of(); // a missing key has no children
        }
    }

    @Override
    public void delete(String key) {
        try {
            client.deleteRecursively(key);
        } catch (NoNodeException e) {
            // deleted already
        }
    }

    @Override
    public void follow(String key, Consumer<String> changed) {
        WatchedTree tree = WatchedTree.at(client, key);
        tree.onChange(change -> change.changes().forEach(node -> changed.accept(node.path())));
        trees.add(tree);
    }

    @Override
    public void onAvailability(Consumer<Boolean> available) {
        client.addSessionListener((session, state) -> available.accept(state == SessionState.CONNECTED));
    }

    @Override
    public <T> T withLock(String key, Callable<T> body) throws Exception {
        try (Lease lease = DistributedLock.at(client, key).acquire()) {
            return body.call();
        }
    }

    @Override
    public <T> T asLeader(String key, Callable<T> body) throws Exception {
        try (LeaderElection election = LeaderElection.at(client, key);
                Leadership leadership = election.campaign()) {
            return body.call();
        }
    }

    @Override
    public void close() {
        trees.forEach(WatchedTree::close);
        client.close();
    }
}
