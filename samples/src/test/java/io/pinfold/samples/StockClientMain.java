package io.pinfold.samples;

import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/** Uses a server through the ZooKeeper client on the class path, and writes the name of its jar and all results to a file. */
public final class StockClientMain {
    private static final int SESSION_MILLIS = 30_000;
    private static final byte[] DATA = {7};

    private final List<String> lines = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final Watcher watcher = event -> {
        if (event.getType() != Watcher.Event.EventType.None) {
            events.add(event.getType() + " " + event.getPath());
        }
    };

    private StockClientMain() {}

    public static void main(String[] arguments) throws Exception {
        StockClientMain main = new StockClientMain();
        Path jar = Path.of(ZooKeeper.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        main.lines.add(String.valueOf(jar.getFileName()));
        ZooKeeper client = new ZooKeeper(arguments[0], SESSION_MILLIS, event -> {});
        client.create("/app", DATA, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        main.readAndWrite(client);
        main.useSecondSession(client, new ZooKeeper(arguments[0] + "/app", SESSION_MILLIS, event -> {}));
        client.close();
        Files.write(Path.of(arguments[1]), main.lines);
    }

    private void readAndWrite(ZooKeeper client) throws Exception {
        note(() -> client.create("/app", DATA, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        note(() -> client.create("/app/item-", DATA, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
        note(() -> client.create("/app/container", DATA, OPEN_ACL_UNSAFE, CreateMode.CONTAINER));
        note(() -> client.getData("/app", watcher, null)[0]);
        note(() -> client.setData("/app", DATA, 5));
        note(() -> client.setData("/app", DATA, 0).getVersion());
        note(events::take);
        note(() -> types(client.multi(List.of(Op.check("/app", 1), Op.delete("/app/container", -1)))));
        note(() -> types(client.multi(List.of(Op.setData("/app", DATA, -1), Op.delete("/missing", -1)))));
        note(() -> types(client.multi(List.of(Op.getData("/app"), Op.getChildren("/app"), Op.getData("/missing")))));
        note(() -> client.getChildren("/app", false));
        note(() -> client.getAllChildrenNumber("/app"));
    }

    /** @param chrooted a client whose root is {@code /app} */
    private void useSecondSession(ZooKeeper client, ZooKeeper chrooted) throws Exception {
        chrooted.addAuthInfo("digest", "alice:secret".getBytes(StandardCharsets.UTF_8));
        note(() -> chrooted.setACL("/item-0000000000", CREATOR_ALL_ACL, -1).getAversion());
        note(() -> chrooted.getACL("/item-0000000000", null));
        note(() -> client.getData("/app/item-0000000000", false, null));
        client.addWatch("/app", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
        note(() -> chrooted.create("/ephemeral", DATA, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
        note(events::take);
        note(() -> client.exists("/app/ephemeral", false).getEphemeralOwner() == chrooted.getSessionId());
        chrooted.close();
        note(events::take);
    }

    private static List<Integer> types(List<OpResult> results) {
        return results.stream().map(OpResult::getType).toList();
    }

    private void note(Callable<?> call) throws Exception {
        try {
            lines.add(String.valueOf(call.call()));
        } catch (KeeperException e) {
            lines.add(e.code() + " " + e.getPath());
        }
    }
}
