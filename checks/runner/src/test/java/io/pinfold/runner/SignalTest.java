package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.ClientClosedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What needs a real JVM and a real signal. The grace period is an hour, so a process that exits has not sat it out. */
@PinfoldTest
@Tag("slow")
class SignalTest {
    private static final int BATCH = 4;

    private String servers;
    private PinfoldClient operator;
    private String path;
    private WorkQueue<String> queue;
    private Process process;

    @BeforeEach
    void connect(LiveEnsemble ensemble, PinfoldClient client) {
        servers = ensemble.connectString();
        operator = client;
        path = "/" + client.runtime().newGuid();
        queue = WorkQueue.at(client, path, Codec.TEXT);
    }

    @AfterEach
    void kill() {
        process.destroyForcibly();
    }

    @ParameterizedTest
    @ValueSource(strings = {"batches", "flag"})
    void workerFlushesItsBatchAndExitsAtOnce(String style) throws Exception {
        queue.putAll(List.of("1", "2", "3", "4", "5", "6"));
        start(style);
        await().until(() ->
                queue.size() == 2 && operator.exists(path + "-took-6").isPresent());

        process.destroy();

        assertThat(exitCode()).isEqualTo(143);
        assertThat(queue.size()).isZero();
    }

    @Test
    void ownHooksWaitForATakenItemButNotForALock() throws Exception {
        queue.put("1");
        start("hooks");
        await().until(() -> operator.exists(path + "-took-1").isPresent());

        process.destroy();

        assertThat(exitCode()).isEqualTo(143);
        assertThat(queue.size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"finished-job", "running-job"})
    void minimumHoldOfAnAtMostOnceJobDoesNotDelayTheExit(String style) throws Exception {
        start(style);
        await().until(() -> operator.exists(path + "-ready").isPresent());

        process.destroy();

        assertThat(exitCode()).isEqualTo(143);
        assertThat(operator.exists(path + "-done")).isPresent();
    }

    @Test
    void leaderThatResignsAtShutdownExitsAtOnce() throws Exception {
        start("leader");
        await().until(() -> operator.exists(path + "-leads").isPresent());

        process.destroy();

        assertThat(exitCode()).isEqualTo(143);
        assertThat(LeaderElection.at(operator, path).tryCampaign(Duration.ZERO)).isPresent();
    }

    @Test
    void handlerThatCallsExitFreesItsItemAtOnce() throws Exception {
        queue.put("fatal");

        start("exit");

        assertThat(exitCode()).isEqualTo(3);
        assertThat(queue.tryTake()).isPresent();
    }

    private void start(String style) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        process = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        Service.class.getName(),
                        servers,
                        path,
                        style)
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target", "signal-" + style + ".log").toFile())
                .start();
    }

    private int exitCode() throws InterruptedException {
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the process exits").isTrue();
        return process.exitValue();
    }

    /** The application, in a JVM of its own. */
    static final class Service {
        private final Thread worker = Thread.currentThread();
        private final List<Delivery<String>> batch = new ArrayList<>();
        private final PinfoldClient client;
        private final WorkQueue<String> rows;
        private volatile boolean isRunning = true;

        private Service(String servers, String path) {
            client = PinfoldClient.builder(servers)
                    .closeAtShutdown(Duration.ofHours(1))
                    .build();
            rows = WorkQueue.at(client, path, Codec.TEXT);
        }

        public static void main(String[] args) throws InterruptedException {
            Service service = new Service(args[0], args[1]);
            switch (args[2]) {
                case "batches" -> service.acknowledgeInBatches();
                case "flag" -> service.endOnAFlag();
                case "hooks" -> service.closeInOwnHooks();
                case "finished-job" -> service.runAJob(false);
                case "running-job" -> service.runAJob(true);
                case "leader" -> service.lead();
                default -> service.exitInAHandler();
            }
        }

        private void acknowledgeInBatches() throws InterruptedException {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                rows.close(); // ends the take
                join(worker);
            }));
            try {
                while (true) {
                    batch.add(rows.take());
                    flushIfFull(batch);
                }
            } catch (ClientClosedException e) {
                // The process is shutting down.
            } finally {
                flush(batch); // also acknowledges the items
            }
        }

        private void endOnAFlag() throws InterruptedException {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                isRunning = false;
                rows.close();
                join(worker);
            }));
            try {
                while (isRunning) {
                    rows.take(Duration.ofMillis(100)).ifPresent(batch::add);
                    flushIfFull(batch);
                }
            } catch (ClientClosedException e) {
                // The process is shutting down.
            } finally {
                flush(batch);
            }
        }

        /** There are many hooks, so that one of them starts before the client's own. */
        private void closeInOwnHooks() throws InterruptedException {
            List<Thread> hooks = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                hooks.add(new Thread(client::close));
            }
            hooks.forEach(Runtime.getRuntime()::addShutdownHook);
            DistributedLock.at(client, rows.path() + "-lock").acquire();
            batch.add(rows.take());
            flushIfFull(batch);
            while (!hooks.stream().allMatch(hook -> hook.getState() == Thread.State.TIMED_WAITING)) {
                LockSupport.parkNanos(1_000_000);
            }
            flush(batch);
        }

        private void runAJob(boolean spansSignal) throws InterruptedException {
            Thread hook = new Thread(client::close);
            Runtime.getRuntime().addShutdownHook(hook);
            JobGuard job = JobGuard.builder(client, rows.path() + "-job")
                    .period(Duration.ofDays(1))
                    .holdAtLeast(Duration.ofHours(1))
                    .atMostOnce()
                    .build();
            job.runIfDue(run -> {
                if (spansSignal) {
                    client.create(rows.path() + "-ready", new byte[0]);
                    while (hook.getState() != Thread.State.TIMED_WAITING) {
                        LockSupport.parkNanos(1_000_000);
                    }
                }
                client.create(rows.path() + "-done", new byte[0]);
            });
            if (!spansSignal) {
                client.create(rows.path() + "-ready", new byte[0]);
            }
            new CountDownLatch(1).await();
        }

        private void lead() throws InterruptedException {
            LeaderElection.builder(client, rows.path())
                    .closeAtShutdown()
                    .build()
                    .run(leadership -> {
                        client.create(rows.path() + "-leads", new byte[0]);
                        new CountDownLatch(1).await();
                    });
        }

        private void exitInAHandler() throws InterruptedException {
            rows.consume(1, row -> System.exit(3));
            new CountDownLatch(1).await();
        }

        private void flushIfFull(List<Delivery<String>> items) {
            for (Delivery<String> item : items) {
                String sign = rows.path() + "-took-" + item.item();
                if (client.exists(sign).isEmpty()) {
                    client.create(sign, new byte[0]);
                }
            }
            if (items.size() == BATCH) {
                flush(items);
            }
        }

        private static void flush(List<Delivery<String>> items) {
            items.forEach(Delivery::ack);
            items.clear();
        }

        private static void join(Thread thread) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
