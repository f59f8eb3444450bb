package io.pinfold.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.config.Migrations;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.framework.OwnedNode;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.Partitioner;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Writes the znodes of every recipe for a stored sample, and lists them as its own release reads them. It ends without closing its
 * session, so that the sample also has the ephemeral znodes. The script {@code samples/write} runs this file as a program.
 */
final class SampleWriter {
    static final Instant JOB_TIME = Instant.parse("2020-01-01T12:30:00Z");
    static final List<String> SHARDS = List.of("a", "b", "c");
    static final String TRACE_PARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    /** The empty name, an escaped one, and one that is stored as a hash. */
    static final List<String> TENANTS = List.of("", "größer/eu", "x".repeat(200));
    /** The session must outlive any test that opens the sample. */
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final PinfoldClient client;
    /** The client may release a lease that nothing refers to. */
    private final List<Object> held = new ArrayList<>();

    private SampleWriter(PinfoldClient client) {
        this.client = client;
    }

    /** Takes the connect string, and the directory of the sample. */
    public static void main(String[] args) throws Exception {
        PinfoldClient client =
                PinfoldClient.builder(args[0]).sessionTimeout(TIMEOUT).build();
        SampleWriter writer = new SampleWriter(client);
        writer.locks();
        writer.failedJob();
        writer.rateLimiter();
        writer.groups();
        writer.values(Path.of(args[1], "last-good"));
        writer.plainZnodes();
        writer.queues();
        Files.write(Path.of(args[1], "znodes.txt"), list(client));
        Runtime.getRuntime().halt(0);
    }

    /** {@return one line for each znode, with its data, its metadata and its ACL} */
    static List<String> list(PinfoldClient client) {
        client.sync("/");
        List<String> lines = new ArrayList<>();
        list(client, "/", lines);
        return lines;
    }

    private static void list(PinfoldClient client, String path, List<String> lines) {
        Node node = client.get(path);
        String data = node.data() == null ? "null" : HexFormat.of().formatHex(node.data());
        List<String> acl = client.getAcl(path).stream()
                .map(entry -> entry.scheme() + ":" + entry.id() + ":" + entry.permissions())
                .toList();
        lines.add(path + " " + data + " " + node.stat() + " " + acl);
        List<String> names = new ArrayList<>();
        client.children(path).forEach(names::add);
        names.stream()
                .sorted()
                .map(name -> (path.equals("/") ? "" : path) + "/" + name)
                .filter(child -> !child.equals("/zookeeper")) // it has the addresses of the members
                .forEach(child -> list(client, child, lines));
    }

    private void locks() throws Exception {
        held.add(
                DistributedLock.builder(client, "/lock").owner("holder").build().acquire());
        held.add(
                DistributedLock.builder(client, "/lock").owner("waiter").build().acquireAsync());
        held.add(DistributedReadWriteLock.at(client, "/read-write").read().acquire());
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/semaphore").permits(3).build();
        held.add(semaphore.acquire(2));
        semaphore.resize(4);
        job(client, "/job").owner("runner").build().runIfDue(run -> {});
        held.add(LeaderElection.builder(client, "/election")
                .candidate("leader")
                .build()
                .campaign());
    }

    private void failedJob() throws InterruptedException {
        try {
            job(client, "/failed-job").owner("runner").build().runIfDue(run -> {
                throw new IOException("not stored");
            });
        } catch (IOException expected) {
            client.get("/failed-job/failure"); // fails if the sample would lack it
        }
    }

    static JobGuard.Builder job(PinfoldClient client, String path) {
        return JobGuard.builder(client, path).period(Duration.ofHours(1)).clock(() -> JOB_TIME);
    }

    private void rateLimiter() throws InterruptedException {
        for (String tenant : TENANTS) {
            limiter(client).named(tenant).acquire(2);
            limiter(client).named(tenant).acquire(1);
        }
    }

    /** The permits must count in any test that opens the sample. */
    static DistributedRateLimiter limiter(PinfoldClient client) {
        return DistributedRateLimiter.at(client, "/rate-limiter", 5, Duration.ofDays(36_500));
    }

    private void groups() throws Exception {
        held.add(Group.at(client, "/group", Codec.TEXT).join("member", "payload"));
        ServiceInstance instance =
                ServiceInstance.of("payments", "10.0.0.7", 8080).withMeta("zone", "eu-1");
        held.add(ServiceRegistry.at(client, "/services").register(instance));
        Partitioner partitioner = Partitioner.builder(client, "/partitions")
                .resources(SHARDS)
                .balanced()
                .join("owner");
        while (partitioner.owned().size() < SHARDS.size()) {
            client.sync("/");
        }
        held.add(partitioner);
        DistributedBarrier.at(client, "/barrier").lower();
        DistributedLatch.open(client, "/latch", 2).countDown("first");
        held.add(DistributedCyclicBarrier.at(client, "/cyclic", 2).arrive());
        held.add(DistributedDoubleBarrier.at(client, "/double", 1).enter());
        OwnedNode owned =
                OwnedNode.builder(client, "/owned").data(bytes("address")).build();
        owned.created().join();
        held.add(owned);
    }

    private void values(Path lastGood) throws Exception {
        DistributedCounter.at(client, "/counter").addAndGet(42);
        IdGenerator.blocksOf(100, client, "/ids").next();
        AtomicValue.at(client, "/value", Codec.TEXT, "").set("größer");
        Migrations.at(client, "/migrations")
                .step("first", List.of(Op.check("/")))
                .run();
        try (ConfigTree config = ConfigTree.at(client, "/config")) {
            config.publish(Map.of("cart/limit", bytes("50"), "greeting", bytes("Grüße")));
            config.rollout("cart/limit", Codec.INT_TEXT).stage(80, 100);
        }
        held.add(ConfigTree.builder(client, "/config").lastGood(lastGood).build());
        while (!Files.exists(lastGood)) {
            client.sync("/");
        }
    }

    /** Writes enough for a snapshot, so that the other recipes are in the snapshot and the queues only in the log. */
    private void plainZnodes() {
        client.create("/plain", null);
        client.setAcl("/plain", List.of(new Acl(Acl.ALL, "ip", "127.0.0.0/8")), -1);
        for (int i = 0; i < 120; i++) {
            client.create("/plain/item-", bytes("value " + i), CreateMode.PERSISTENT_SEQUENTIAL);
        }
        client.delete("/plain/item-0000000119");
    }

    private void queues() throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("dead");
        queue.take().reject("malformed");
        queue.put("claimed");
        held.add(queue.take());
        queue.put("first", PutOptions.DEFAULT.withKey("customer"));
        queue.put("second", PutOptions.DEFAULT.withKey("customer"));
        queue.put("urgent", PutOptions.DEFAULT.withPriority(0).withDedupKey("once"));
        queue.put("distant", PutOptions.DEFAULT.withDelay(Duration.ofDays(36_500)));

        WorkQueue.at(client, "/slots", Codec.TEXT).replace("old", PutOptions.DEFAULT.withKey("slot"));

        WorkQueue<String> retries = WorkQueue.at(client, "/retries", Codec.TEXT);
        retries.put("failed");
        Delivery<String> failed = retries.take();
        failed.nack(Duration.ofDays(1));
        while (retries.inspect().delayed() == 0) {
            client.sync("/");
        }

        WorkQueue<String> traced = WorkQueue.at(client, "/traced", Codec.TEXT);
        traced.putAll(List.of("dead", "postponed", "new"), PutOptions.DEFAULT.withTraceParent(TRACE_PARENT));
        traced.take().reject("malformed");
        traced.take().postpone(Duration.ofDays(1));
        while (traced.inspect().delayed() == 0) {
            client.sync("/");
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
