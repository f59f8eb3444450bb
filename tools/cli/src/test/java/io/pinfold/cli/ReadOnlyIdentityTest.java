package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.NoAuthException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.framework.Codec;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.CuratorQueueKind;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever claims to change nothing gives an identity that may only read the same answer as the owner of the recipes. A new
 * command, method or recipe of this kind belongs here.
 */
@Tag("slow")
@Timeout(300)
class ReadOnlyIdentityTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<String> QUEUES = List.of("/app/retry", "/app/delayed", "/app/retry/dead");

    @TempDir
    private static Path dir;

    private static PinfoldServer server;
    private static PinfoldClient client;

    @BeforeAll
    static void useEachRecipe() throws Exception {
        String settings = "clientPort=0\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\npinfold.jmx=false\n"
                + "znode.container.checkIntervalMs=3600000\n" // the server's own deletions would count as writes
                + "forceSync=no\npinfold.alarmIgnoredPaths=/app\ndataDir=" + dir.resolve("data");
        server = PinfoldServer.start(ServerConfig.load(Files.writeString(dir.resolve("zoo.cfg"), settings)));
        client = PinfoldClient.connect(server.connectString());
        client.addAuth("digest", "shop:example".getBytes(UTF_8));
        DistributedLock.at(client, "/app/lock").acquire();
        var _ = DistributedLock.builder(client, "/app/lock")
                .owner("waiter")
                .build()
                .acquireAsync();
        await().until(() -> client.children("/app/lock").size() == 2);
        DistributedReadWriteLock.at(client, "/app/read-write").read().acquire();
        DistributedSemaphore.builder(client, "/app/semaphore")
                .permits(2)
                .build()
                .acquire();
        job(client).runIfDue(run -> {});
        LeaderElection.at(client, "/app/election").campaign();
        Group.at(client, "/app/group", Codec.TEXT).join("member", "here");
        ServiceRegistry.at(client, "/app/services").register(ServiceInstance.of("mail", "127.0.0.1", 25));
        DistributedBarrier.at(client, "/app/barrier").lower();
        DistributedLatch.open(client, "/app/latch", 2).countDown("first");
        DistributedCounter.at(client, "/app/counter").set(7);
        ConfigTree.at(client, "/app/config").publish(Map.of("limit", "60".getBytes(UTF_8)));
        fillQueues();
        List<Acl> acl = List.of(Acl.CREATOR_ALL.get(0), Acl.READ_ONLY.get(0));
        znodes("/").filter(path -> !path.startsWith("/zookeeper")).forEach(path -> client.setAcl(path, acl));
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
    }

    private static void fillQueues() throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.at(client, "/app/retry", Codec.TEXT);
        queue.putAll(List.of("dead", "failing", "behind"), PutOptions.DEFAULT.withKey("shop"));
        queue.take().reject("broken");
        Delivery<String> failing = queue.take();
        failing.nack(HOUR);
        failing.closeAsync().join();
        queue.put("held");
        queue.take();
        WorkQueue.at(client, "/app/delayed", Codec.TEXT).put("reminder", PutOptions.DEFAULT.withDelay(HOUR));
        curatorQueue(client).put("reminder", PutOptions.DEFAULT.withDelay(HOUR));
    }

    @Test
    void commandsNeedOnlyTheReadPermissionAndWriteNothing() throws IOException {
        String owner =
                " --auth-file " + Files.writeString(Files.createTempFile(dir, "identity", null), "digest:shop:example");
        List<String> commands = new ArrayList<>(List.of("publish --dry-run /app/config limit=70"));
        for (String name : client.children("/app")) {
            Stream.of("why", "why --json", "ls", "get", "stat", "tree", "find")
                    .forEach(command -> commands.add(command + " /app/" + name));
        }
        for (String queue : QUEUES) {
            Stream.of("list", "list --json", "list --dead", "purge", "purge --older-than 0s", "purge --dead")
                    .forEach(command -> commands.add("queue " + command + " " + queue));
        }
        client.create("/app/config/deleted", new byte[0]);
        client.delete("/app/config/deleted");
        Map<String, Stat> before = stats();

        for (String command : commands) {
            Invocation ofReader = run(command);
            assertEquals(run(command + owner), ofReader, command);
            assertTrue(ofReader.exitCode() <= 2 && !ofReader.err().contains("Usage"), command + ": " + ofReader);
        }
        String files = " --data " + dir.resolve("data") + " ";
        for (String command : List.of(
                "backup" + files + dir.resolve("backup"),
                "restore --dry-run --keep " + dir.resolve("backup"),
                "history /app --recursive" + files.stripTrailing())) {
            Invocation result = run(command);
            assertEquals(0, result.exitCode(), result::toString);
        }
        // A dry run also reports what the servers would refuse.
        String undo = "undo /app/config/deleted" + files + "--dry-run";
        assertEquals(
                run(undo + owner).out().lines().limit(2).toList(),
                run(undo).out().lines().toList());
        assertTrue(run(undo).err().contains("the servers would reject"));
        assertEquals(run("status" + owner).exitCode(), run("status").exitCode());

        assertEquals(before, stats());
    }

    @Test
    void methodsNeedOnlyTheReadPermission() throws Exception {
        try (PinfoldClient reader = PinfoldClient.connect(server.connectString())) {
            assertThrows(NoAuthException.class, () -> reader.set("/app/retry/clock", new byte[0]));

            assertEquals(answers(client), answers(reader));
        }
    }

    private static List<Object> answers(PinfoldClient asker) throws Exception {
        List<Object> answers = new ArrayList<>(List.of(
                DistributedLock.at(asker, "/app/lock").inspect(),
                DistributedReadWriteLock.at(asker, "/app/read-write").inspect(),
                DistributedSemaphore.at(asker, "/app/semaphore").inspect(),
                job(asker).inspect(),
                LeaderObserver.at(asker, "/app/election").awaitLeader(TIMEOUT).orElseThrow(),
                Group.at(asker, "/app/group", Codec.TEXT).ready().get().byId(),
                ServiceRegistry.at(asker, "/app/services").services(),
                DistributedBarrier.at(asker, "/app/barrier").awaitRaised(Duration.ZERO),
                DistributedCounter.at(asker, "/app/counter").get(),
                ConfigTree.at(asker, "/app/config").ready().get().get("limit", Codec.TEXT),
                curatorQueue(asker).inspect()));
        ConfigCache cache = ConfigCache.bounded(asker, "/app/config", 1 << 20);
        cache.awaitReady(TIMEOUT);
        answers.add(cache.get("limit", Codec.TEXT));
        for (String path : QUEUES) {
            WorkQueue<String> queue = WorkQueue.at(asker, path, Codec.TEXT);
            answers.addAll(List.of(queue.inspect(), queue.inspectAsync().get(), queue.size()));
        }
        return answers;
    }

    private static JobGuard job(PinfoldClient user) {
        return JobGuard.builder(user, "/app/job").period(Duration.ofDays(1)).build();
    }

    private static WorkQueue<String> curatorQueue(PinfoldClient user) {
        return WorkQueue.builder(user, "/app/curator", Codec.TEXT)
                .curator(CuratorQueueKind.DELAY, "/app/curator-locks")
                .build();
    }

    private static Invocation run(String command) {
        return Invocation.of(command + " --connect " + server.connectString());
    }

    private static Map<String, Stat> stats() {
        Map<String, Stat> stats = new TreeMap<>();
        znodes("/").forEach(path -> stats.put(path, client.exists(path).orElseThrow()));
        return stats;
    }

    private static Stream<String> znodes(String path) {
        return Stream.concat(
                Stream.of(path), client.children(path).stream().flatMap(name -> znodes(ZnodePath.child(path, name))));
    }
}
