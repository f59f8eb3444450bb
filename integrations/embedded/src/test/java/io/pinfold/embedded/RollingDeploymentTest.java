package io.pinfold.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What happens to the instances of an application in an hour, without the time between the events: deployments, scaling from 6 to 3 to 9, crashes and pauses
 * of real processes, while all of them compete for a lock. {@code -Dpinfold.embedded.rounds} makes the test longer,
 * {@code -Dpinfold.seed} repeats its choices.
 */
@Tag("long")
@Timeout(3600)
@Tag("tunable")
class RollingDeploymentTest {
    private static final int ROUNDS = Integer.getInteger("pinfold.embedded.rounds", 1);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int USES_BETWEEN_EVENTS = 20;

    private final long seed = Long.getLong("pinfold.seed", 1);
    private final Random random = new Random(seed);
    private final List<String> addresses = IntStream.rangeClosed(1, 9)
            .mapToObj(number -> "127.0.0.1:" + ServerProcess.freePort() + ":" + ServerProcess.freePort())
            .toList();
    private final TreeMap<Integer, ServerProcess> running = new TreeMap<>();
    private final List<String> events = new ArrayList<>();

    @TempDir
    Path directory;

    private GuardedResource resource;

    @Test
    @Tag("safety")
    void lockHasOneHolderAndGrowingTokensWhileInstancesComeAndGo() throws Exception {
        try (GuardedResource guarded = new GuardedResource()) {
            resource = guarded;
            scaleTo(6);
            try (EmbeddedEnsemble observer = EmbeddedEnsemble.builder()
                            .instances(addresses.toArray(String[]::new))
                            .self("127.0.0.1:1:2")
                            .dataDir(directory.resolve("observer"))
                            .start();
                    Lease kept =
                            DistributedLock.at(observer.client(), "/locks/kept").acquire()) {
                for (int round = 0; round < ROUNDS; round++) {
                    deploy(6);
                    scaleTo(3);
                    crash();
                    scaleTo(9);
                    pause();
                    deploy(3);
                    scaleTo(6);
                    pause();
                    assertEquals(LeaseState.HELD, kept.state());
                }
                assertEquals(List.of(), guarded.violations());
            }
        } catch (AssertionError | Exception e) {
            StringBuilder output = new StringBuilder();
            running.forEach(
                    (number, process) -> output.append(number).append(":\n").append(process.output()));
            throw new AssertionError("seed " + seed + ", " + events + "\n" + output, e);
        } finally {
            running.values().forEach(ServerProcess::close);
        }
    }

    /** As in a StatefulSet: the instances know only their own names, and all have the same ports. */
    @Test
    void hostsWithNumbersFindEachOther() throws Exception {
        Path hosts = Files.write(
                directory.resolve("hosts"),
                List.of(
                        "127.0.0.1 localhost",
                        "127.0.0.1 shop-0.shop.svc",
                        "127.0.0.2 shop-1.shop.svc",
                        "127.0.0.3 shop-2.shop.svc"));
        String ports = ":" + ServerProcess.freePort() + ":" + ServerProcess.freePort();
        List<CompletableFuture<ServerProcess>> starting = new ArrayList<>();
        try (GuardedResource guarded = new GuardedResource()) {
            resource = guarded;
            for (int number = 0; number < 3; number++) {
                starting.add(start("shop.svc", "shop-" + number + ports, "-Djdk.net.hosts.file=" + hosts));
            }
            await("The instances are not ready", () -> guarded.arrivals() == 3);
            awaitUse();
            assertEquals(List.of(), guarded.violations());
        } finally {
            starting.forEach(each -> each.join().close());
        }
    }

    private void restart(int number) throws InterruptedException {
        int before = resource.arrivals();
        running.get(number).restart();
        await("Instance " + number + " is not ready", () -> resource.arrivals() > before);
    }

    private void deploy(int count) throws InterruptedException {
        for (int number = 1; number <= count; number++) {
            event("deploy " + number);
            running.get(number).stop();
            restart(number);
        }
    }

    private void scaleTo(int count) throws InterruptedException {
        event("scale to " + count);
        while (running.size() > count) {
            running.pollLastEntry().getValue().stop();
        }
        int before = resource.arrivals();
        List<CompletableFuture<ServerProcess>> starting = IntStream.rangeClosed(running.size() + 1, count)
                .mapToObj(number -> start(String.join(",", addresses), addresses.get(number - 1)))
                .toList();
        for (CompletableFuture<ServerProcess> each : starting) {
            running.put(running.size() + 1, each.join());
        }
        await("New instances are not ready", () -> resource.arrivals() == before + starting.size());
    }

    private CompletableFuture<ServerProcess> start(String instances, String self, String... options) {
        List<String> jvm =
                Stream.concat(Stream.of("-Xmx128m"), Stream.of(options)).toList();
        return CompletableFuture.supplyAsync(
                () -> ServerProcess.start(
                        jvm,
                        InstanceMain.class.getName(),
                        instances,
                        self,
                        directory.resolve(self.replace(':', '-')).toString(),
                        Integer.toString(resource.port())),
                task -> new Thread(task).start());
    }

    private void crash() throws InterruptedException {
        int victim = 1 + random.nextInt(running.size());
        event("kill -9 " + victim);
        running.get(victim).kill9();
        awaitUse();
        restart(victim);
    }

    /** As long as a bad garbage collection. */
    private void pause() throws Exception {
        int victim = 1 + random.nextInt(3);
        event("pause " + victim);
        running.get(victim).pause();
        Pause.of(Duration.ofSeconds(2));
        running.get(victim).resume();
    }

    private void event(String what) throws InterruptedException {
        events.add(what);
        if (running.size() >= 3) {
            awaitUse();
        }
    }

    private void awaitUse() throws InterruptedException {
        int wanted = resource.uses() + USES_BETWEEN_EVENTS;
        await("Nobody gets the lock", () -> resource.uses() >= wanted);
    }

    private static void await(String problem, BooleanSupplier condition) throws InterruptedException {
        long begin = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - begin < TIMEOUT.toNanos(), problem);
            Pause.of(Duration.ofMillis(20));
        }
    }
}
