package io.pinfold.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.LockPlace;
import io.pinfold.locks.LockView;
import io.pinfold.server.Ensemble;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Programs in Java, Python, Go and Node.js, with the samples for the latter three, take turns with one lock. */
@Tag("long")
@Tag("safety")
@Timeout(240)
class LockAcrossLanguagesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path SAMPLES = Path.of("../../samples/shared-lock");
    private static final String PATH = "/locks/shared";

    @TempDir
    private Path dir;

    private Ensemble ensemble;
    private CuratorClients curators;
    private PinfoldClient client;
    private final List<ForeignProgram> programs = new ArrayList<>();

    /** An attempt to get the lock, whether it is granted, and what ends it then. */
    private record Attempt(BooleanSupplier isGranted, Runnable release) {
        void awaitGrant() {
            await().atMost(PATIENCE).until(isGranted::getAsBoolean);
        }
    }

    @BeforeEach
    void start() throws Exception {
        ensemble = Ensemble.builder(1)
                .config(config -> config.withMaxClientCnxns(0).withFourLetterWords(Set.of("wchp")))
                .start();
        curators = new CuratorClients(ensemble);
        client = PinfoldClient.connect(ensemble.connectString());
    }

    @AfterEach
    void stop() {
        programs.forEach(ForeignProgram::close);
        client.close();
        curators.close();
        ensemble.close();
    }

    @Test
    void waiterOfEachKindWaitsForAHolderOfEachOtherKind() throws Exception {
        OtherLanguages languages = new OtherLanguages(dir);
        List<String> python = languages.python(SAMPLES.resolve("lock.py"));
        List<String> go = languages.go(SAMPLES.resolve("lock.go"));
        List<String> node = languages.node(SAMPLES.resolve("lock.js"), "node-zookeeper-client");
        List<Callable<Attempt>> kinds = List.of(
                this::pinfold,
                this::curator,
                () -> program(languages, python),
                () -> program(languages, go),
                () -> program(languages, node));
        Attempt holder = kinds.get(0).call();
        for (Callable<Attempt> next : eachBehindEachOther(kinds)) {
            holder.awaitGrant();

            Attempt waiter = next.call();

            await().atMost(PATIENCE).until(() -> waiter.isGranted().getAsBoolean() || waits());
            assertFalse(waiter.isGranted().getAsBoolean(), "two have the lock");
            holder.release().run();
            holder = waiter;
        }
        holder.awaitGrant();
        holder.release().run();
        await().atMost(PATIENCE).until(() -> client.children(PATH).isEmpty());
    }

    /** {@return an order that begins behind the first kind, and in which each kind is directly behind each other once} */
    private static <T> List<T> eachBehindEachOther(List<T> kinds) {
        List<T> order = new ArrayList<>();
        for (int first = 0; first < kinds.size(); first++) {
            for (int second = first + 1; second < kinds.size(); second++) {
                order.add(kinds.get(first));
                order.add(kinds.get(second));
            }
        }
        order.add(order.remove(0));
        return order;
    }

    /** {@return whether the second in the queue watches the znode of the first} */
    private boolean waits() throws IOException {
        LockView queue = DistributedLock.at(client, PATH).inspect();
        if (queue.holder().isEmpty() || queue.waiters().isEmpty()) {
            return false;
        }
        int port = Integer.parseInt(ensemble.connectString().replaceFirst(".*:", ""));
        String watches = FourLetterWord.ask(port, "wchp", PATIENCE);
        String waiter = "0x" + Long.toHexString(queue.waiters().get(0).sessionId());
        return watches.lines()
                .dropWhile(
                        line -> !line.equals(queue.holder().map(LockPlace::path).orElseThrow()))
                .skip(1)
                .takeWhile(line -> !line.startsWith(ZnodePath.ROOT))
                .anyMatch(line -> line.strip().equals(waiter));
    }

    private Attempt pinfold() {
        CompletableFuture<Lease> lease = DistributedLock.at(client, PATH).acquireAsync();
        return new Attempt(lease::isDone, () -> lease.join().close());
    }

    private Attempt curator() {
        CompletableFuture<Void> granted = new CompletableFuture<>();
        CountDownLatch done = new CountDownLatch(1);
        InterProcessMutex mutex = new InterProcessMutex(curators.connect(), PATH);
        CuratorClients.inThread(() -> {
            mutex.acquire();
            granted.complete(null);
            done.await();
            mutex.release();
            return null;
        });
        return new Attempt(granted::isDone, done::countDown);
    }

    private Attempt program(OtherLanguages languages, List<String> command) throws IOException {
        ForeignProgram program = languages.start(command, ensemble.connectString(), PATH);
        programs.add(program);
        return new Attempt(() -> program.hasPrinted("held"), program::pressEnter);
    }
}
