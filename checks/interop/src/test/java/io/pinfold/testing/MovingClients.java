package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * One client of each server that follows. Each writes all the time, and tries to get a lock that the first client holds. Used by one
 * thread; has threads of its own.
 */
final class MovingClients implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int SESSION_MILLIS = 60_000;
    private static final String LOCK = "/lock";

    private final List<ZooKeeper> clients = new ArrayList<>();
    private final List<AtomicInteger> answered = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<String> problem = new AtomicReference<>("");
    private volatile boolean isOver;

    private MovingClients() {}

    static MovingClients connect(Followers followers) throws IOException {
        MovingClients moving = new MovingClients();
        for (int server = 0; server < 3; server++) {
            moving.clients.add(new ZooKeeper(followers.address(server), SESSION_MILLIS, event -> {}));
            moving.answered.add(new AtomicInteger());
        }
        return moving;
    }

    /** Gets the lock, and begins to write. */
    void begin() throws KeeperException, InterruptedException {
        clients.get(0).create(LOCK, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        for (int i = 0; i < clients.size(); i++) {
            int number = i;
            Thread thread = new Thread(() -> run(number), "client-" + i);
            thread.start();
            threads.add(thread);
        }
        awaitWrites();
    }

    private void run(int number) {
        ZooKeeper client = clients.get(number);
        try {
            while (!isOver) {
                String path = "/c" + number + "-" + answered.get(number).get();
                if (write(client, path, CreateMode.PERSISTENT) != Answer.NONE) {
                    answered.get(number).incrementAndGet();
                }
                if (number != 0 && write(client, LOCK, CreateMode.EPHEMERAL) == Answer.CREATED) {
                    problem.compareAndSet("", "client " + number + " has the lock of client 0");
                }
            }
        } catch (KeeperException | InterruptedException e) {
            problem.compareAndSet("", "client " + number + ": " + e);
        }
    }

    private enum Answer {
        CREATED,
        /** After a lost connection, the client may have created the znode itself. */
        EXISTS,
        /** The writing ended before the server answered. */
        NONE
    }

    private Answer write(ZooKeeper client, String path, CreateMode mode) throws KeeperException, InterruptedException {
        while (!isOver) {
            try {
                client.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, mode);
                return Answer.CREATED;
            } catch (KeeperException.NodeExistsException e) {
                return Answer.EXISTS;
            } catch (KeeperException.ConnectionLossException e) {
                // again: the session goes on
            }
        }
        return Answer.NONE;
    }

    void write(String path) throws KeeperException, InterruptedException {
        write(clients.get(0), path, CreateMode.PERSISTENT);
    }

    /** Waits until each client had more writes answered. */
    void awaitWrites() {
        awaitWritesOf(0, 1, 2);
    }

    void awaitWritesOf(int... numbers) {
        for (int number : numbers) {
            int before = answered.get(number).get();
            await("client " + number)
                    .atMost(PATIENCE)
                    .until(() -> answered.get(number).get() > before + 2
                            || !problem.get().isEmpty());
        }
        assertEquals("", problem.get());
    }

    /** Ends the writing. Each answered write must be there, and the lock must be where it was. */
    void checkNothingLost() throws KeeperException, InterruptedException {
        isOver = true;
        for (Thread thread : threads) {
            thread.join();
        }
        assertEquals("", problem.get());
        for (ZooKeeper client : clients) {
            client.sync("/", (code, path, context) -> {}, null);
            Set<String> names = new HashSet<>(client.getChildren("/", false));
            for (int number = 0; number < clients.size(); number++) {
                for (int i = 0; i < answered.get(number).get(); i++) {
                    assertTrue(
                            names.contains("c" + number + "-" + i),
                            "lost: write " + i + " of client " + number + "; the clients had these numbers of answers: "
                                    + answered);
                }
            }
            assertEquals(
                    clients.get(0).getSessionId(), client.exists(LOCK, false).getEphemeralOwner());
        }
    }

    @Override
    public void close() throws InterruptedException {
        isOver = true;
        for (ZooKeeper client : clients) {
            client.close();
        }
    }
}
