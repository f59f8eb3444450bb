package io.pinfold.samples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.BadVersionException;
import io.pinfold.Op;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.Ensemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The tour of {@code pinfold demo}: a sample of every primitive, and the latency of the operations. */
public final class Tour {
    private static final int TURNS = 20;
    private static final int PIPELINE = 100;
    private static final byte[] VALUE = new byte[100];
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final SampleEnvironment environment;
    private final Narrator say;
    private final int rounds;
    private final LatencyTable latencies = new LatencyTable();

    /**
     * Creates a tour.
     *
     * @param environment the servers
     * @param say prints the events
     */
    public Tour(SampleEnvironment environment, Narrator say) {
        this(environment, say, 1000);
    }

    /** Creates a tour with the given number of measurements for each operation. */
    Tour(SampleEnvironment environment, Narrator say, int rounds) {
        this.environment = environment;
        this.say = say;
        this.rounds = rounds;
    }

    /**
     * Runs the tour, in about ten seconds.
     *
     * @throws SampleFailure if a guarantee is violated
     * @throws io.pinfold.PinfoldException if the server cannot be reached
     * @throws InterruptedException if the thread is interrupted
     */
    public void run() throws InterruptedException {
        say.title("pinfold demo", environment.describe());
        say.chapter("znodes", "small values in a tree, each with a version, and transactions");
        say.ok(znodes());
        for (Sample sample : Sample.all()) {
            say.chapter(sample.name(), sample.shows());
            say.ok(sample.run(environment, say));
        }
        say.chapter("crowd", "three clients want the same lock " + TURNS + " times each");
        say.ok(crowd());
        failover();
        say.chapter("latency", "one call at a time, over sockets, with in-memory servers");
        measure();
        next();
    }

    private String znodes() {
        String path = environment.path("account");
        String log = path + "/log";
        try (PinfoldClient ada = PinfoldClient.connect(environment.servers());
                PinfoldClient bob = PinfoldClient.connect(environment.servers())) {
            ada.create(path, "100".getBytes(UTF_8));
            Node seen = ada.get(path);
            say.tell("ada", "reads 100 at version " + seen.version());
            bob.set(path, "70".getBytes(UTF_8), seen.version());
            say.tell("bob", "sets 70; the version becomes " + bob.get(path).version());
            try {
                ada.set(path, "90".getBytes(UTF_8), seen.version());
                SampleFailure.unless(false, "a change with an outdated version is refused");
            } catch (BadVersionException e) {
                say.tell("ada", "tries to set 90 at version " + seen.version() + " and is rejected: " + e.code());
            }
            ada.multi(Op.create(log, "70 -> 60".getBytes(UTF_8)), Op.set(path, "60".getBytes(UTF_8), 1));
            say.tell("ada", "sets 60 and writes a log entry in one transaction");
            try {
                bob.multi(Op.delete(log), Op.set(path, "0".getBytes(UTF_8), 1));
                SampleFailure.unless(false, "a transaction with a failing operation is refused");
            } catch (TransactionFailedException e) {
                say.tell("bob", "sends a transaction whose second operation fails; the first has no effect either");
            }
            SampleFailure.unless(bob.exists(log).isPresent(), "a failed transaction changes nothing");
            bob.multi(Op.delete(log), Op.delete(path));
        }
        return "no lost update, and no partial transaction.";
    }

    private String crowd() throws InterruptedException {
        String path = environment.path("crowd");
        Section section = new Section();
        long begin = System.nanoTime();
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            PinfoldClient client = PinfoldClient.connect(environment.servers());
            workers.add(takeTurns(DistributedLock.at(client, path), section, TURNS)
                    .whenComplete((done, failure) -> client.close()));
        }
        for (CompletableFuture<Void> worker : workers) {
            await(worker);
        }
        long micros = (System.nanoTime() - begin) / 1000 / (3 * TURNS);
        say.tell(
                "crowd",
                section.entries + " turns in order of arrival, " + micros + " microseconds each; the last token was "
                        + section.newestToken);
        SampleFailure.unless(section.entries.get() == 3 * TURNS, "every client gets all of its turns");
        SampleFailure.unless(section.overlaps.get() == 0, "a lock has one holder at a time, and tokens increase");
        return "one at a time, and every token larger than the one before.";
    }

    private static void await(CompletableFuture<Void> worker) throws InterruptedException {
        try {
            worker.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new SampleFailure("every client gets all of its turns", e);
        }
    }

    /** Each turn begins after the previous one, without a waiting thread. */
    private static CompletableFuture<Void> takeTurns(DistributedLock lock, Section section, int turns) {
        if (turns == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return lock.acquireAsync().thenCompose(lease -> {
            section.enter(lease.fencingToken());
            lease.close();
            return takeTurns(lock, section, turns - 1);
        });
    }

    private void failover() throws InterruptedException {
        Ensemble ensemble = environment.ensemble();
        if (ensemble == null || ensemble.size() < 3) {
            return;
        }
        say.chapter("failover", "the leader is killed while a client writes");
        int leader = ensemble.awaitLeader(PATIENCE);
        String survivor = ensemble.connectString(leader == 1 ? 2 : 1);
        String path = environment.path("survivor");
        try (PinfoldClient ada = PinfoldClient.connect(survivor)) {
            ada.create(path, VALUE);
            say.tell("ada", "writes through member " + (leader == 1 ? 2 : 1) + "; member " + leader + " leads");
            CompletableFuture<Void> kill = CompletableFuture.completedFuture(null);
            long longest = 0;
            for (int i = 1; i <= rounds; i++) {
                if (i == rounds / 2) {
                    say.tell("fault", "member " + leader + " is killed");
                    kill = CompletableFuture.runAsync(() -> ensemble.kill(leader));
                }
                long begin = System.nanoTime();
                ada.set(path, VALUE);
                longest = Math.max(longest, System.nanoTime() - begin);
            }
            await(kill);
            int successor = ensemble.awaitLeader(PATIENCE);
            say.tell(
                    "ada",
                    "wrote " + rounds + " times; member " + successor + " leads, and the longest write took "
                            + longest / 1_000_000 + " ms");
            SampleFailure.unless(ada.get(path).version() == rounds, "every write happens exactly once");
            ensemble.restart(leader);
            ensemble.awaitServing(PATIENCE);
            say.tell("fault", "member " + leader + " has restarted and caught up");
            ada.delete(path);
        } catch (IOException e) {
            throw new SampleFailure("a killed member can be restarted", e);
        }
        say.ok("every write happened once, and the connection was never lost.");
    }

    private void measure() throws InterruptedException {
        String path = environment.path("measured");
        try (PinfoldClient client = PinfoldClient.connect(environment.servers())) {
            DistributedLock lock = DistributedLock.at(client, environment.path("measured-lock"));
            client.create(path, VALUE);
            for (int i = 0; i < rounds; i++) { // lets the JVM compile the measured code
                client.get(path);
                client.set(path, VALUE);
            }
            latencies.measure("read", rounds, () -> client.get(path));
            latencies.measure("write", rounds, () -> client.set(path, VALUE));
            latencies.measure("create and delete", rounds, () -> {
                client.create(path + "/child", VALUE);
                client.delete(path + "/child");
            });
            latencies.measure("transaction of 2", rounds, () -> client.multi(Op.check(path), Op.set(path, VALUE)));
            latencies.measure(
                    "lock and unlock", rounds, () -> lock.acquire().closeAsync().join());
            latencies.measure(PIPELINE + " reads, pipelined", Math.max(1, rounds / 10), () -> {
                List<CompletableFuture<Node>> reads = new ArrayList<>();
                for (int i = 0; i < PIPELINE; i++) {
                    reads.add(client.async().get(path, null));
                }
                reads.get(PIPELINE - 1).join();
            });
            client.delete(path);
        }
        latencies.print(say);
    }

    private void next() {
        say.line("");
        say.heading("Next");
        say.line("  ./pinfold sample            one primitive at a time; each is one file to copy from");
        say.line("  ./pinfold server            a durable server on 127.0.0.1:2181, for any ZooKeeper client");
        say.line("  README.md                   a first program with a lock, and how to add the dependency");
    }

    /** A critical section that detects a second thread inside. Thread-safe. */
    private static final class Section {
        private final AtomicInteger inside = new AtomicInteger();
        private final AtomicInteger entries = new AtomicInteger();
        private final AtomicInteger overlaps = new AtomicInteger();
        private final AtomicLong newestToken = new AtomicLong();

        private void enter(long token) {
            if (inside.incrementAndGet() > 1 || newestToken.getAndSet(token) >= token) {
                overlaps.incrementAndGet();
            }
            Thread.yield(); // gives other threads the chance to enter
            entries.incrementAndGet();
            inside.decrementAndGet();
        }
    }
}
