package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.EPHEMERAL;
import static org.apache.zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** The main class of ZooKeeper's or Curator's client in {@link RefusalsTest}. Its arguments are the server and a name. */
final class JavaAtLimits {
    private static final byte[] LOGIN = ("u".repeat(900) + ":secret").getBytes(UTF_8);

    private final AtomicInteger changes = new AtomicInteger();
    private final CountDownLatch signalled = new CountDownLatch(1);
    private final Watcher signal = event -> {
        if (event.getPath() != null) {
            signalled.countDown();
        }
    };

    private interface BackgroundCall {
        Object start(BackgroundCallback callback) throws Exception;
    }

    private interface Library {
        String perform(String verb, String path, int size) throws Exception;
    }

    public static void main(String[] args) throws Exception {
        JavaAtLimits client = new JavaAtLimits();
        Library library =
                args[1].startsWith("curator") ? client.curator(args[0], args[1]) : client.plain(args[0], args[1]);
        System.out.println("ready");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            String outcome = words[1].equals("await")
                    ? client.awaitSignal()
                    : library.perform(words[1], words[2], Integer.parseInt(words[3]));
            System.out.println(words[0] + " " + outcome + " after " + client.changes + " changes of state");
        }
        System.exit(0);
    }

    private String awaitSignal() throws InterruptedException {
        signalled.await();
        return "accepted";
    }

    private static List<ACL> acl(int entries) {
        return IntStream.range(0, entries)
                .mapToObj(i -> new ACL(ZooDefs.Perms.ALL, new Id("auth", Integer.toString(i))))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private Library plain(String server, String name) throws Exception {
        ZooKeeper client = new ZooKeeper(server, 60_000, event -> {
            if (event.getState() != Watcher.Event.KeeperState.SyncConnected) {
                changes.incrementAndGet();
            }
        });
        client.create("/held/" + name, null, OPEN_ACL_UNSAFE, EPHEMERAL);
        client.exists("/signal", signal);
        client.addAuthInfo("digest", LOGIN);
        return (verb, path, size) -> outcome(() -> switch (verb) {
            case "watch" -> client.exists(path, true);
            case "protect" -> client.setACL(path, acl(size), -1);
            case "read" -> client.multi(Collections.nCopies(size, Op.getData(path)));
            default ->
                size == 0
                        ? client.create(path, null, OPEN_ACL_UNSAFE, EPHEMERAL_SEQUENTIAL)
                        : client.multi(List.of(Op.create(path, new byte[size], OPEN_ACL_UNSAFE, EPHEMERAL_SEQUENTIAL)));
        });
    }

    private static String outcome(Callable<?> call) throws Exception {
        try {
            call.call();
            return "accepted";
        } catch (KeeperException e) {
            return "refused";
        }
    }

    /** Only in the background does Curator derive the state of its connection from an error code. */
    private Library curator(String server, String name) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(server)
                .sessionTimeoutMs(60_000)
                .connectionTimeoutMs(60_000)
                .retryPolicy(new RetryOneTime(10))
                .ensembleTracker(!name.endsWith("without-tracker"))
                .build();
        client.getConnectionStateListenable().addListener((source, state) -> {
            if (state != ConnectionState.CONNECTED) {
                changes.incrementAndGet();
            }
        });
        client.start();
        client.blockUntilConnected();
        client.create().withMode(EPHEMERAL).forPath("/held/" + name);
        client.checkExists().usingWatcher(signal).forPath("/signal");
        client.getZookeeperClient().getZooKeeper().addAuthInfo("digest", LOGIN);
        return (verb, path, size) -> inBackground(done -> switch (verb) {
            case "watch" -> client.checkExists().watched().inBackground(done).forPath(path);
            case "protect" ->
                client.setACL().withACL(acl(size)).inBackground(done).forPath(path);
            default ->
                size == 0
                        ? client.create()
                                .withMode(EPHEMERAL_SEQUENTIAL)
                                .inBackground(done)
                                .forPath(path)
                        : client.transaction()
                                .inBackground(done)
                                .forOperations(client.transactionOp()
                                        .create()
                                        .withMode(EPHEMERAL_SEQUENTIAL)
                                        .forPath(path, new byte[size]));
        });
    }

    private static String inBackground(BackgroundCall call) throws Exception {
        CompletableFuture<Integer> code = new CompletableFuture<>();
        call.start((client, event) -> code.complete(event.getResultCode()));
        return code.get() == 0 || code.get() == KeeperException.Code.NONODE.intValue() ? "accepted" : "refused";
    }
}
