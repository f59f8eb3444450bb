package io.pinfold.cli;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three members with small heaps stay at their limits of data, sessions, watches and connections, while an operator polls them and
 * the leader is killed every minute. {@code -Dpinfold.soak.seconds=1200} sets the duration after the limits are reached.
 */
@Tag("long")
@Tag("safety")
@Tag("tunable")
class SoakTest {
    private static final long SECONDS = Long.getLong("pinfold.soak.seconds", 20);
    /** A short run would spend most of its time filling a larger heap. */
    private static final int HEAP_MEGABYTES = SECONDS < 60 ? 64 : 128;

    private static final Duration ROUND = Duration.ofSeconds(Math.min(60, SECONDS));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int BATCH = 100;
    private static final List<String> POLLED = List.of(
            "/console/api/overview",
            "/metrics",
            "/console/api/locks",
            "/commands/dump",
            "/console/api/queues",
            "/status",
            "/console/api/sessions");

    private interface Step {
        void run() throws Exception;
    }

    @TempDir
    private Path directory;

    private final List<SmallServer> members = new ArrayList<>();
    private final List<PinfoldClient> clients = new ArrayList<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(6);
    private final List<Future<?>> loads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Map<Step, Exception> expected = new ConcurrentHashMap<>();
    private final List<Queue<byte[]>> sessions = new ArrayList<>();

    /** The batches of znodes whose creation or deletion was acknowledged. Confined to the writer. */
    private final TreeSet<Integer> created = new TreeSet<>();

    private final TreeSet<Integer> deleted = new TreeSet<>();
    private int batches;
    private int polled;
    private final AtomicLong lastToken = new AtomicLong();
    private final AtomicLong lastHolder = new AtomicLong();
    private final AtomicLong handovers = new AtomicLong();
    private final AtomicLong consumed = new AtomicLong();
    private final AtomicLong polls = new AtomicLong();

    @AfterEach
    void stop() throws IOException {
        threads.shutdownNow();
        clients.forEach(PinfoldClient::close);
        for (SmallServer member : members) {
            member.close();
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void membersAtTheirLimitsSurviveAndLoseNothing() throws Exception {
        startMembers();
        List<PinfoldClient> watchers =
                members.stream().map(member -> keep(member.connect())).toList();
        PinfoldClient writer = connect();
        List<PinfoldClient> contenders = List.of(connect(), connect());
        WorkQueue<String> queue = WorkQueue.at(connect(), "/app/queue", Codec.TEXT);
        queue.putAll(Collections.nCopies(500, "x".repeat(1000)));
        writer.create("/data", null);
        fill(writer, watchers);

        every(500, () -> churn(writer));
        every(100, () -> queue.put("x".repeat(1000)));
        every(500, () -> consume(queue));
        every(1000, this::poll);
        contenders.forEach(client -> every(100, () -> lock(client)));
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS); System.nanoTime() < end; ) {
            killLeaderOnce(watchers);
        }

        loads.forEach(load -> load.cancel(false));
        threads.shutdown();
        assertTrue(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(List.of(), List.copyOf(failures));
        watchers.forEach(this::assertNothingIsLost);
        members.forEach(SmallServer::assertRunning);
    }

    private void startMembers() throws IOException {
        String servers = IntStream.rangeClosed(1, 3)
                .mapToObj(id ->
                        "server." + id + "=127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort())
                .collect(Collectors.joining("\n"));
        for (int id = 1; id <= 3; id++) {
            members.add(new SmallServer(directory.resolve("member" + id), id, "pinfold.console=read\n" + servers));
            sessions.add(new ConcurrentLinkedQueue<>());
        }
        members.stream()
                .map(member ->
                        CompletableFuture.runAsync(() -> member.start(HEAP_MEGABYTES, Main.class, "server"), threads))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private PinfoldClient connect() {
        String all = members.stream().map(member -> "127.0.0.1:" + member.port).collect(Collectors.joining(","));
        return keep(PinfoldClient.builder(all)
                .sessionTimeout(Duration.ofSeconds(90))
                .build());
    }

    private PinfoldClient keep(PinfoldClient client) {
        clients.add(client);
        return client;
    }

    private void fill(PinfoldClient writer, List<PinfoldClient> watchers) throws Exception {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .pollInSameThread()
                .ignoreExceptions()
                .until(() -> !create(writer));
        int[] turn = {0};
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .pollInSameThread()
                .until(() -> {
                    int i = turn[0]++ % 3;
                    SmallServer member = members.get(i);
                    return !member.addSessions(sessions.get(i))
                            && member.metric("pinfold_limit_rejections_total", "sessions") > 0;
                });
        for (int i = 0; i < 3; i++) {
            fillMember(i, watchers.get(i));
        }
    }

    /** Watches and connections belong to one member, so they are filled again after its restart. */
    private void fillMember(int i, PinfoldClient watcher) {
        SmallServer member = members.get(i);
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .pollInSameThread()
                .ignoreExceptions()
                .until(() -> !member.addWatches(watcher));
        await().atMost(TIMEOUT).pollInSameThread().ignoreExceptions().until(() -> {
            member.fillConnections(sessions.get(i));
            return member.metric("pinfold_limit_rejections_total", "connections") > 0;
        });
    }

    private void killLeaderOnce(List<PinfoldClient> watchers) throws Exception {
        long end = System.nanoTime() + ROUND.toNanos();
        members.forEach(SmallServer::assertRunning);
        int leader = await().atMost(TIMEOUT).ignoreExceptions().until(this::leader, i -> i >= 0);
        members.get(leader).process().kill9();
        awaitProgress();
        members.get(leader).process().restart();
        fillMember(leader, watchers.get(leader));
        while (System.nanoTime() < end) {
            awaitProgress();
            members.forEach(SmallServer::assertRunning);
        }
        // The data keeps making room for what the watches have borrowed, and connections may use that room too.
        await().atMost(TIMEOUT).pollInSameThread().ignoreExceptions().untilAsserted(() -> {
            fillMember(leader, watchers.get(leader));
            report(members.get(leader));
        });
    }

    /** Fails unless the lock changes hands, an item is consumed, and the operator gets an answer. */
    private void awaitProgress() {
        for (AtomicLong counter : List.of(handovers, consumed, polls)) {
            long before = counter.get();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertTrue(counter.get() > before + 1, this::describe));
        }
    }

    private String describe() {
        return counters() + " " + failures + " " + expected
                + members.stream()
                        .map(member ->
                                "\n--- " + member.port + "\n" + member.process().output())
                        .collect(Collectors.joining());
    }

    private String counters() {
        return "handovers=" + handovers + " consumed=" + consumed + " polls=" + polls;
    }

    private void report(SmallServer member) throws IOException {
        StringBuilder line = new StringBuilder("soak: " + counters());
        for (String limit : List.of("data", "sessions", "watches", "connections")) {
            long used = member.metric("pinfold_limit_used", limit);
            long maximum = member.metric("pinfold_limit_max", limit);
            line.append(String.format(Locale.ROOT, " %s=%d/%d", limit, used, maximum));
            assertTrue(used > maximum * 0.95, line::toString);
        }
        System.out.println(line);
    }

    private int leader() throws IOException {
        for (int i = 0; i < 3; i++) {
            if (members.get(i).get("/commands/leader").contains("\"is_leader\" : true")) {
                return i;
            }
        }
        return -1;
    }

    /** Repeats a step with pauses. A rejection or a lost connection is expected; any other failure fails the test. */
    private void every(int millis, Step step) {
        Runnable guarded = () -> {
            try {
                step.run();
            } catch (PinfoldException | IOException e) {
                expected.put(step, e); // the counters show whether there is progress
            } catch (Exception | AssertionError e) {
                failures.add(e);
            }
        };
        loads.add(threads.scheduleWithFixedDelay(guarded, 0, millis, TimeUnit.MILLISECONDS));
    }

    private static String path(int batch, int i) {
        return "/data/" + batch + "-" + i;
    }

    /** {@return whether another batch of znodes fitted} */
    private boolean create(PinfoldClient writer) throws InterruptedException {
        int batch = batches++;
        try {
            writer.multi(IntStream.range(0, BATCH)
                    .mapToObj(i -> Op.create(path(batch, i), new byte[1000]))
                    .toList());
        } catch (PinfoldException e) {
            if (e.code() != ErrorCode.NO_ROOM) {
                throw e;
            }
            return false;
        }
        return created.add(batch);
    }

    /** Writes until a write is rejected, and then deletes the oldest batch. */
    private void churn(PinfoldClient writer) throws InterruptedException {
        if (!create(writer)) {
            int batch = created.first();
            created.remove(batch);
            writer.multi(IntStream.range(0, BATCH)
                    .mapToObj(i -> Op.delete(path(batch, i)))
                    .toList());
            deleted.add(batch);
            create(writer);
        }
    }

    private void consume(WorkQueue<String> queue) throws InterruptedException {
        Optional<Delivery<String>> delivery = queue.take(Duration.ofSeconds(1));
        if (delivery.isPresent()) {
            try (Delivery<String> item = delivery.get()) {
                item.ack();
                consumed.incrementAndGet();
            }
        }
    }

    private void lock(PinfoldClient client) throws InterruptedException {
        try (Lease lease = DistributedLock.at(client, "/app/locks/a").acquire()) {
            assertTrue(lastToken.getAndSet(lease.fencingToken()) < lease.fencingToken());
            long holder = clients.indexOf(client);
            handovers.addAndGet(lastHolder.getAndSet(holder) == holder ? 0 : 1);
        }
    }

    private void poll() throws IOException {
        int turn = polled++;
        members.get(turn % 3).get(POLLED.get(turn % POLLED.size()));
        polls.incrementAndGet();
    }

    private void assertNothingIsLost(PinfoldClient reader) {
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> reader.sync("/"));
        for (int batch = 0; batch < batches; batch++) {
            if (created.contains(batch) || deleted.contains(batch)) {
                boolean exists = reader.async()
                        .exists(path(batch, BATCH - 1), null)
                        .join()
                        .isPresent();
                assertEquals(created.contains(batch), exists, "batch " + batch);
            }
        }
    }
}
