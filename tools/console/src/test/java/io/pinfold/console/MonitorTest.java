package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.PinfoldException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.FourLetterClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.ConfigException;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The alarms and the metrics of recipes of one server, whose console is off unless a test needs it. */
@Timeout(180)
@Tag("slow")
class MonitorTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final List<Acl> SECRET = List.of(new Acl(Acl.ALL & ~Acl.READ, "world", "anyone"));

    @TempDir
    private Path dir;

    private PinfoldServer server;
    private PinfoldClient client;

    private ServerConfig config(String settings) throws IOException {
        String lines = "clientPort=0\nadmin.serverPort=0\npinfold.jmx=false\npinfold.alarmDelaySeconds=1\n"
                + "pinfold.alarmWaitSeconds=1\nforceSync=no\ndataDir=" + dir.resolve("data") + "\n";
        return ServerConfig.load(Files.writeString(dir.resolve("zoo.cfg"), lines + settings));
    }

    private void start(String settings) throws IOException {
        server = PinfoldServer.start(config(settings));
        client = PinfoldClient.connect(server.connectString());
    }

    @AfterEach
    void stop() {
        if (server != null) {
            client.close();
            server.close();
        }
    }

    private String get(String path) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:"
                + Objects.requireNonNull(server.adminAddress()).getPort() + path);
        return HTTP.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** {@return an answer that has all these parts} */
    private String awaitAnswer(String path, String... parts) {
        return await().atMost(Duration.ofSeconds(90))
                .until(() -> get(path), text -> List.of(parts).stream().allMatch(text::contains));
    }

    /** Makes the znodes of a lock without its recipe, which needs to read them. */
    private void places(String path, int count) {
        client.create(path, null, CreateOptions.PERSISTENT.withParents());
        List<? extends CompletableFuture<?>> places = IntStream.range(0, count)
                .mapToObj(i -> client.async()
                        .create(
                                path + "/lock-",
                                ("app-" + i).getBytes(UTF_8),
                                CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL)))
                .toList();
        places.forEach(CompletableFuture::join);
    }

    private WorkQueue<byte[]> deadLetter(String path) throws InterruptedException {
        WorkQueue<byte[]> queue =
                WorkQueue.builder(client, path, Codec.BYTES).bucketSize(2).build();
        queue.put(new byte[1]);
        queue.take().reject("broken");
        return queue;
    }

    @Test
    void recipesAndQuotasHaveMetrics() throws Exception {
        start("");
        places("/locks/\"a\\", 3);
        client.create("/leader", null);
        client.create("/leader/latch-", null, CreateMode.EPHEMERAL_SEQUENTIAL);
        client.create("/leader/latch-", null, CreateMode.EPHEMERAL_SEQUENTIAL);
        client.create("/zookeeper/quota/leader", null);
        client.create("/zookeeper/quota/leader/zookeeper_limits", "count=12,bytes=-1".getBytes(UTF_8));
        client.create("/zookeeper/quota/leader/zookeeper_stats", null);
        try (WorkQueue<byte[]> queue = deadLetter("/mail")) {
            for (int i = 0; i < 5; i++) {
                queue.put(new byte[1]);
            }
            queue.take();

            awaitAnswer(
                    "/metrics",
                    "pinfold_lock_holders{path=\"/locks/\\\"a\\\\\"} 1\n",
                    "pinfold_lock_waiters{path=\"/locks/\\\"a\\\\\"} 2\n",
                    "pinfold_election_leaders{path=\"/leader\"} 1\n",
                    "pinfold_election_candidates{path=\"/leader\"} 1\n",
                    "pinfold_queue_items{path=\"/mail\"} 5\n",
                    "pinfold_queue_claimed_items{path=\"/mail\"} 1\n",
                    "pinfold_queue_dead_letters{path=\"/mail\"} 1\n",
                    "pinfold_quota_used_ratio{path=\"/leader\"} 0.25\n",
                    "pinfold_alarms{name=\"dead-letters\",severity=\"warning\"} 1\n");
        }
    }

    @Test
    @Tag("long")
    void labelsAndAlarmsAreLimitedAndTheRestIsCounted() throws Exception {
        start("");
        IntStream.range(0, 60).forEach(lock -> places("/locks/" + lock, 2));

        awaitAnswer("/alarms", "long-wait other paths", "true of 55 more paths");
        String metrics = get("/metrics");

        assertEquals(
                51,
                metrics.lines()
                        .filter(line -> line.startsWith("pinfold_lock_waiters{"))
                        .count());
        assertTrue(metrics.contains("pinfold_lock_waiters{path=\"other\"} 10\n"), metrics);
    }

    @Test
    void pathsThatNotEverybodyMayReadAreShownNowhere() throws Exception {
        start("pinfold.console=read\n");
        places("/secret-lock", 2);
        places("/secret-parent/open", 2);
        client.setAcl("/secret-lock", SECRET);
        client.setAcl("/secret-parent", SECRET);

        String metrics = awaitAnswer(
                "/metrics", "pinfold_lock_waiters{path=\"other\"} 2\n", "severity=\"warning\",subject=\"\"}");

        String load = FourLetterClient.say(
                "load", new InetSocketAddress(InetAddress.getLoopbackAddress(), server.clientPort()), 30_000);
        for (String text : List.of(metrics, load, get("/alarms"), get("/status"))) {
            assertTrue(text.contains("not readable by everyone"), text);
            assertFalse(text.contains("secret-") || text.contains("app-0"), text);
        }
    }

    @Test
    void aRootThatNotEverybodyMayReadHidesAllPaths() throws Exception {
        start("");
        client.setAcl("/", SECRET);
        deadLetter("/mail").close();

        String metrics = awaitAnswer("/metrics", "name=\"dead-letters\",severity=\"warning\"} 1\n");

        assertFalse(metrics.contains("/mail"), metrics);
    }

    @Test
    void recipesAreFoundBelowZnodesThatOnlyLookLikeRecipes() throws Exception {
        start("");
        for (String path : List.of("/app/leases", "/app/locks", "/shop/claims", "/shop/items/books/1")) {
            client.create(path, null, CreateOptions.PERSISTENT.withParents());
        }
        deadLetter("/app/mail").close();
        deadLetter("/shop/mail").close();

        String metrics = awaitAnswer("/metrics", "subject=\"/app/mail\"", "subject=\"/shop/mail\"");

        assertFalse(metrics.contains("pinfold_queue_items{path=\"/shop\"} 1"), metrics);
    }

    @Test
    void aChildWithAHugeNameIsNotCopiedAsAPlace() throws Exception {
        start("");
        places("/lock", 2);
        client.create("/lock/_c_" + "x".repeat(100_000) + "-lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL);
        deadLetter("/mail").close();

        String metrics = awaitAnswer("/metrics", "subject=\"/mail\"");

        assertTrue(metrics.matches("(?s).*\\npinfold_lock_waiters\\{[^}]*} 1\\n.*"), metrics);
    }

    @Test
    void aVeryDeepTreeIsLeftOutAndSaidToBe() throws Exception {
        start("");
        places("/deep".repeat(250), 1);

        awaitAnswer("/alarms", "? Locks, queues and quotas with paths of more than 1000 bytes are not checked");
    }

    @Test
    void noPathIsPublicWhereClientsMustLogIn() throws Exception {
        start("enforce.auth.enabled=true\nenforce.auth.schemes=digest\n");
        client.addAuth("digest", "ada:secret".getBytes(UTF_8));
        deadLetter("/mail").close();

        assertFalse(awaitAnswer("/metrics", "pinfold_queue_dead_letters{path=\"other\"} 1\n")
                .contains("/mail"));
    }

    @Test
    void ignoredSubtreesRaiseNoAlarmButHaveMetrics() throws Exception {
        start("pinfold.alarmIgnoredPaths=/standby, /mail\n");
        deadLetter("/mail/out").close();
        deadLetter("/mailbox").close();

        String metrics = awaitAnswer("/metrics", "subject=\"/mailbox\"", "dead_letters{path=\"/mail/out\"} 1");

        assertFalse(metrics.contains("subject=\"/mail/out\""), metrics);
        assertThrows(ConfigException.class, () -> config("pinfold.alarmIgnoredPaths=mail/*\n"));
    }

    @Test
    void anItemThatAConsumerWorksOnDoesNotWait() throws Exception {
        start("");
        try (WorkQueue<byte[]> queue = WorkQueue.at(client, "/mail", Codec.BYTES)) {
            queue.put(new byte[1]);
            queue.take();

            awaitAnswer("/metrics", "claimed_items{path=\"/mail\"} 1\n", "oldest_item_seconds{path=\"/mail\"} 0\n");
        }
    }

    @Test
    void itemsThatWaitForARetryOrBehindOneAreNoBacklog() throws Exception {
        start("pinfold.console=read\n");
        try (WorkQueue<String> queue = WorkQueue.builder(client, "/hooks", Codec.TEXT)
                .redeliveryPause(Duration.ofHours(1))
                .build()) {
            queue.putAll(List.of("failing", "behind"), PutOptions.DEFAULT.withKey("shop"));
            try (var _ = queue.consume(1, hook -> {
                throw new IllegalStateException("a secret");
            })) {
                awaitAnswer(
                        "/metrics", "delayed_items{path=\"/hooks\"} 1\n", "oldest_item_seconds{path=\"/hooks\"} 0\n");
            }
            String items = awaitAnswer("/console/api/items?path=/hooks", "\"deliveries\":1", "\"due\":");
            assertFalse(items.contains("a secret"), items);

            queue.put("unattended", PutOptions.DEFAULT.withKey("other"));

            awaitAnswer("/alarms", "1 item is waiting", "Start the consumers");
        }
    }

    @Test
    void itemWithANewDueTimeIsNotCountedAsRemoved() throws Exception {
        start("pinfold.console=read\n");
        try (WorkQueue<String> queue = WorkQueue.at(client, "/hooks", Codec.TEXT)) {
            queue.putAll(List.of("done", "failed"));
            awaitAnswer("/console/api/queues", "\"waiting\":2");
            queue.take().ack();
            var failed = queue.take();
            failed.nack(Duration.ofHours(1));
            failed.closeAsync().join();
            queue.retryNow();
            queue.putAll(List.of("seen after", "all of the above"));

            String row = awaitAnswer("/console/api/queues", "\"waiting\":3");

            assertTrue(row.contains("\"perMinute\":1}"), row);
        }
    }

    @Test
    void alarmsOfAQueueNameTheirCommands() throws Exception {
        start("");
        try (WorkQueue<byte[]> queue = deadLetter("/mail")) {
            queue.pause();
            queue.put(new byte[1]);

            awaitAnswer(
                    "/alarms",
                    "pinfold queue list /mail --dead",
                    "pinfold queue retry /mail ",
                    "pinfold queue resume /mail ");
        }
    }

    @Test
    void backlogCountsFromTheItemThatWasDueFirst() throws Exception {
        start("pinfold.console=read\n");
        try (WorkQueue<byte[]> queue = WorkQueue.at(client, "/mail", Codec.BYTES)) {
            queue.put(new byte[1], PutOptions.DEFAULT.withDelay(Duration.ofSeconds(2)));
            queue.put(new byte[1]);
            long afterPuts = System.currentTimeMillis();

            String row = awaitAnswer("/console/api/queues", "\"waiting\":2", "\"name\":\"backlog\"");

            assertTrue(Long.parseLong(row.replaceAll(".*\"dueSince\":(\\d+).*", "$1")) <= afterPuts, row);
        }
    }

    @Test
    void alarmIsRaisedIfTheConnectionsOfAFailedMemberWouldNotFit() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (Ensemble ensemble = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(anyPort).withMaxConnections(12))
                .start()) {
            server = ensemble.server(1);
            List<PinfoldClient> clients = Stream.generate(() -> PinfoldClient.connect(server.connectString()))
                    .limit(9)
                    .toList();
            client = clients.get(0);
            try {
                awaitAnswer(
                        "/alarms",
                        "limit-reached member 1",
                        "could not take the clients of a failed member",
                        "connections (");
            } finally {
                clients.forEach(PinfoldClient::close);
            }
        }
    }

    @Test
    void alarmIsRaisedWellBeforeTheDataLimitAndAgainWhenWritesAreRejected() throws Exception {
        start("pinfold.dataLimit=16777216\n");
        IntStream.range(0, 140).forEach(i -> client.create("/" + i, new byte[100_000]));

        assertFalse(awaitAnswer("/alarms", "! data-nearly-full ensemble").contains("limit-reached"));

        assertThrows(
                PinfoldException.class,
                () -> IntStream.range(140, 170).forEach(i -> client.create("/" + i, new byte[100_000])));
        awaitAnswer("/alarms", "! limit-reached member 1", "at the limit data (");
    }

    @Test
    @Tag("long")
    void theNameOfAHolderCannotAddLines() throws Exception {
        start("");
        DistributedLock.builder(client, "/lock").owner("app\nready\tx").build().acquire();
        var _ = DistributedLock.builder(client, "/lock").owner("other").build().acquireAsync();

        awaitAnswer("/status", "behind app?ready?x (session");
    }

    @Test
    @Tag("long")
    void aCopyThatCannotFollowItsZooKeeperEnsembleIsBehind() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path old =
                    Files.writeString(dir.resolve("old.cfg"), "server.1=127.0.0.1:" + silent.getLocalPort() + ":1\n");
            server = PinfoldServer.start(config("").withFollowedEnsemble(old));
            client = PinfoldClient.connect(server.connectString());

            awaitAnswer(
                    "/alarms", "! member-behind member 1", "ZooKeeper ensemble that it follows", "? Member 1 lacks");
        }
    }

    @Test
    void theRowOfALockItsDiagnosisAndThePageOfASessionSayTheSame() throws Exception {
        start("pinfold.console=read\n");
        DistributedLock lock =
                DistributedLock.builder(client, "/lock").owner("app").build();
        lock.acquire();
        var _ = lock.acquireAsync();
        client.create("/lock/lock-0000000007", null);

        String session = "session?id=0x" + Long.toHexString(client.session().id());
        for (String view : List.of("locks", "why?path=/lock", session)) {
            awaitAnswer(
                    "/console/api/" + view,
                    "app both holds and waits at this path",
                    "/lock/lock-0000000007 is named like a lock node but is persistent");
        }
    }

    @Test
    @Tag("long")
    void aHundredThousandWaitersAreCounted() throws Exception {
        start("");
        for (int i = 0; i < 20; i++) {
            places("/many/" + i, 5_000);
        }

        awaitAnswer("/metrics", "pinfold_lock_waiters{path=\"/many/19\"} 4999\n", "true of 15 more paths");
    }
}
