package io.pinfold.testing.curator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.OpType;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What tests written for Curator's own server do works, and so do the faults. */
@Timeout(240)
@Tag("slow")
class TestingServerTest {
    private static CuratorFramework connect(String servers) {
        CuratorFramework client = CuratorFrameworkFactory.newClient(servers, 20_000, 15_000, new RetryForever(50));
        client.start();
        return client;
    }

    @Test
    void restartedServerKeepsPortDataAndSessions() throws Exception {
        try (TestingServer server = new TestingServer();
                CuratorFramework client = connect(server.getConnectString())) {
            client.create().withMode(CreateMode.EPHEMERAL).forPath("/mine", "data".getBytes(UTF_8));
            int port = server.getPort();

            server.stop();
            new ServerSocket(port).close(); // the port is free
            server.restart();

            assertEquals(port, server.getPort());
            assertArrayEquals("data".getBytes(UTF_8), client.getData().forPath("/mine"));
        }
    }

    @Test
    @Tag("long")
    void newServerTakesOverTheDirectoryAndPortOfAStoppedOne() throws Exception {
        TestingServer first = new TestingServer();
        try (CuratorFramework client = connect(first.getConnectString())) {
            client.create().forPath("/kept");
            first.stop();

            try (TestingServer second = new TestingServer(first.getPort(), first.getTempDirectory())) {
                assertEquals(first.getConnectString(), second.getConnectString());
                assertTrue(client.checkExists().forPath("/kept") != null);
            }
        }
        first.close();
        assertFalse(first.getTempDirectory().exists());
    }

    @Test
    void serverServesOnlyBetweenStartAndClose() throws Exception {
        TestingServer server = new TestingServer(false);
        assertThrows(IllegalStateException.class, () -> server.faults().pause(1));
        server.start();
        server.start();
        try (CuratorFramework client = connect(server.getConnectString())) {
            client.create().forPath("/here");
        }
        server.close();
        server.close();

        assertThrows(IllegalStateException.class, server::restart);
    }

    @Test
    void startFailsIfThePortIsTaken() throws Exception {
        try (TestingServer server = new TestingServer()) {
            IOException refused = assertThrows(IOException.class, () -> new TestingServer(server.getPort()));

            assertTrue(refused.getMessage().contains("" + server.getPort()), refused.getMessage());
        }
    }

    @Test
    void droppedReplyRepeatsTheCreateOfThisClientOnly() throws Exception {
        try (TestingServer server = new TestingServer();
                CuratorFramework client = connect(server.getConnectString());
                CuratorFramework other = connect(server.getConnectString())) {
            CompletableFuture<Void> dropped =
                    server.faults().dropReplyOf(client, OpType.CREATE).once();
            other.create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath("/other-");
            assertFalse(dropped.isDone());

            client.create().withMode(CreateMode.PERSISTENT_SEQUENTIAL).forPath("/item-");

            assertTrue(dropped.isDone());
            assertEquals(
                    2,
                    client.getChildren().forPath("/").stream()
                            .filter(name -> name.startsWith("item-"))
                            .count());
        }
    }

    @Test
    void expiredClientLosesItsEphemeralZnodes() throws Exception {
        try (TestingServer server = new TestingServer();
                CuratorFramework client = connect(server.getConnectString());
                CuratorFramework other = connect(server.getConnectString())) {
            CompletableFuture<Void> lost = new CompletableFuture<>();
            client.getConnectionStateListenable().addListener((same, state) -> {
                if (state == ConnectionState.LOST) {
                    lost.complete(null);
                }
            });
            client.create().withMode(CreateMode.EPHEMERAL).forPath("/mine");

            server.faults().expire(client);

            assertEquals(null, other.checkExists().forPath("/mine"));
            lost.get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    @Tag("long")
    void secondExpiryEndsTheNextSession() throws Exception {
        try (TestingServer server = new TestingServer();
                CuratorFramework client = connect(server.getConnectString())) {
            CountDownLatch lost = new CountDownLatch(2);
            client.getConnectionStateListenable().addListener((same, state) -> {
                if (state == ConnectionState.LOST) {
                    lost.countDown();
                }
            });

            server.faults().expire(client);
            server.faults().expire(client);

            assertTrue(lost.await(30, TimeUnit.SECONDS));
        }
    }

    @Test
    @Tag("long")
    void pausedServerCanBeClosed() throws Exception {
        TestingServer server = new TestingServer();
        try (CuratorFramework client = connect(server.getConnectString())) {
            client.blockUntilConnected();
            server.faults().pause(1);

            server.stop();
            server.restart();
            assertEquals(List.of("zookeeper"), client.getChildren().forPath("/"));
            server.faults().pause(1);
        }
        server.close();
    }

    @Test
    void pausedServerAnswersAfterItIsResumed() throws Exception {
        try (TestingServer server = new TestingServer();
                CuratorFramework client = connect(server.getConnectString())) {
            client.blockUntilConnected();
            CompletableFuture<String> created = new CompletableFuture<>();

            server.faults().pause(1);
            client.create()
                    .inBackground((same, event) -> created.complete(event.getPath()))
                    .forPath("/late");
            assertThrows(java.util.concurrent.TimeoutException.class, () -> created.get(100, TimeUnit.MILLISECONDS));
            server.faults().resume(1);

            assertEquals("/late", created.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    @Tag("long")
    void clusterServesAfterTheServerOfAClientWasKilled() throws Exception {
        try (TestingCluster cluster = new TestingCluster(3)) {
            cluster.start();
            try (CuratorFramework client = connect(cluster.getConnectString())) {
                client.create().forPath("/before");
                ZooKeeper handle = client.getZookeeperClient().getZooKeeper();
                InstanceSpec connected = cluster.findConnectionInstance(handle);

                assertTrue(cluster.killServer(connected));
                client.create().forPath("/after");
                assertNotEquals(connected, cluster.findConnectionInstance(client));
                assertTrue(cluster.restartServer(connected));
                cluster.faults().killLeader();
                client.create().forPath("/third");

                cluster.stop();
                for (InstanceSpec instance : cluster.getInstances()) {
                    cluster.restartServer(instance);
                }
                assertEquals(
                        List.of("after", "before", "third"),
                        client.getChildren().forPath("/").stream()
                                .filter(name -> !name.equals("zookeeper"))
                                .sorted()
                                .toList());
            }
        }
    }

    @Test
    @Tag("long")
    void instanceKeepsItsDirectoryIfItIsToldTo() throws Exception {
        InstanceSpec kept = new InstanceSpec(null, -1, -1, -1, false, 7, 50, 10);
        try (TestingServer server = new TestingServer(kept, true);
                CuratorFramework client = CuratorFrameworkFactory.newClient(
                        server.getConnectString(), 60_000, 15_000, new RetryOneTime(100))) {
            client.start();
            client.create().forPath("/kept");
            assertEquals(
                    1000, client.getZookeeperClient().getZooKeeper().getSessionTimeout(), "20 ticks is the longest");
        }
        File directory = kept.getDataDirectory();
        assertTrue(directory.exists());
        new TestingServer(-1, directory).close(); // deletes it
        assertFalse(directory.exists());
    }

    @Test
    void otherObjectsAreNoClients() throws Exception {
        try (TestingServer server = new TestingServer()) {
            assertThrows(IllegalArgumentException.class, () -> server.faults().expire("client"));
        }
    }
}
