package io.pinfold.runner.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.GuardedWrites;
import io.pinfold.framework.Lease;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.Group;
import io.pinfold.groups.Membership;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.locks.LockSet;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A stage of a recipe's future makes a blocking call of the same recipe. That call would never return if the future completed on the serial
 * executor that runs the recipe's own steps.
 */
@PinfoldTest
@Tag("slow")
class PublicFuturesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private interface Probe {
        void call() throws Exception;
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    /** Holds back the client's callbacks until a stage has been added, so that the stage does not run in the test's thread. */
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    private PinfoldClient client;

    @BeforeEach
    void connect() {
        client = PinfoldClient.builder(EnsembleExtension.current().orElseThrow().connectString())
                .callbacks(task -> {
                    var _ = gate.thenRunAsync(task, threads);
                })
                .build();
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        client.close();
    }

    @Test
    void stageAfterTheLastAsynchronousAckCanPut() throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("last");
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        Consumption workers = queue.consume(1, item -> {
            begun.countDown();
            mayEnd.await();
            var _ = item.ackAsync();
        });
        begun.await();

        CompletableFuture<Void> stage = stage(workers.closeAsync(), () -> queue.put("report"));
        mayEnd.countDown();

        assertThat(stage).succeedsWithin(LONG);
    }

    @Test
    void queue() throws Exception {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        WorkQueue<String> next = WorkQueue.at(client, "/next", Codec.TEXT);
        queue.putAll(Collections.nCopies(8, "item"));
        Probe probe = () -> {
            queue.put("more");
            next.put("more");
            queue.take().ack();
        };
        check(() -> queue.putAsync("item"), probe);
        check(() -> queue.putAllAsync(List.of("item")), probe);
        check(queue::takeAsync, probe);
        check(queue::inspectAsync, probe);
        String id = queue.put("item").id();
        check(() -> queue.cancelAsync(id), probe);
        check(() -> queue.cancelByDedupKeyAsync("none"), probe);
        check(queue.take()::ackAsync, probe);
        check(queue.take()::closeAsync, probe);
        Delivery<String> rejected = queue.take();
        check(() -> rejected.rejectAsync("invalid"), probe);
        Delivery<String> moved = queue.take();
        check(() -> moved.moveAsync(next), probe);
    }

    @Test
    void locks() throws Exception {
        DistributedLock local =
                DistributedLock.builder(client, "/local").localHandOff(2).build();
        DistributedReadWriteLock shared = DistributedReadWriteLock.at(client, "/shared");
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, "/semaphore").permits(1).build();
        for (Acquirable<? extends Lease> lock :
                List.of(DistributedLock.at(client, "/lock"), local, shared.write(), semaphore)) {
            Probe probe = () -> lock.acquire().close();
            check(lock.acquire()::closeAsync, probe);
            check(() -> lock.acquireAsync().thenAccept(Lease::close), probe);
            check(() -> lock.withLockAsync(Lease::closeAsync), probe);
        }
        LockSet set = LockSet.of(client, "/from", "/to");
        check(set.acquire()::closeAsync, () -> set.acquire().close());
        check(shared.write().acquire()::downgradeAsync, () -> shared.read().acquire());
        check(() -> semaphore.resizeAsync(2), () -> semaphore.resize(3));
        GuardedWrites writes = GuardedWrites.under(client, local.acquire());
        check(() -> writes.multiAsync(List.of(Op.check("/local"))), () -> writes.multi(Op.check("/local")));
    }

    @Test
    void rateLimiter() {
        DistributedRateLimiter limiter = DistributedRateLimiter.at(client, "/rate", 1, Duration.ofMillis(5));
        check(limiter::acquireAsync, limiter::acquire);
        check(() -> limiter.tryAcquireAsync(LONG), limiter::acquire);
        check(() -> limiter.decideAsync(1, LONG), limiter::acquire);
    }

    /** A burst of slow stages would otherwise fill the callback threads, and delay the notice of a lost lease. */
    @Test
    void stagesOfOneObjectRunInOrderAndOneAtATime() throws Exception {
        ConfigTree.at(client, "/many").publish(Map.of("1", new byte[1], "2", new byte[1], "3", new byte[1]));
        ConfigCache cache = ConfigCache.bounded(client, "/many", 1 << 20);
        cache.ready().get();
        GuardedWrites writes =
                GuardedWrites.under(client, DistributedLock.at(client, "/lock").acquire());
        List<Op> ops = List.of(Op.check("/many"));

        checkOrder(() -> cache.getAsync("1"), () -> cache.getAsync("2"), () -> cache.get("3", Codec.BYTES));
        checkOrder(() -> writes.multiAsync(ops), () -> writes.multiAsync(ops), () -> writes.multi(Op.check("/many")));
    }

    private void checkOrder(Supplier<CompletableFuture<?>> first, Supplier<CompletableFuture<?>> second, Probe later) {
        gate = new CompletableFuture<>();
        CompletableFuture<?> earlier = first.get();
        CompletableFuture<?> next = second.get();
        CompletableFuture<Void> stage = stage(earlier, () -> {
            later.call();
            assertThat(next).isNotDone();
        });
        gate.complete(null);

        assertThat(stage).succeedsWithin(LONG);
        assertThat(next).succeedsWithin(LONG);
    }

    @Test
    void job() throws Exception {
        JobGuard job =
                JobGuard.builder(client, "/job").period(Duration.ofDays(3650)).build();
        JobRun run = job.tryBegin().orElseThrow();
        check(run::completeAsync, () -> {
            run.complete();
            run.closeAsync().get();
        });
        check(job::tryBeginAsync, job::tryBegin);
        check(job::inspectAsync, job::inspect);
    }

    @Test
    void election() throws Exception {
        LeaderElection election = LeaderElection.at(client, "/election");
        LeaderObserver observer = LeaderObserver.at(client, "/election");
        Leadership term = election.campaign();
        check(() -> term.proclaimAsync("first"), () -> term.proclaim("second"));
        check(() -> term.transferToAsync("nobody", Duration.ZERO), () -> term.proclaim("third"));
        check(observer::candidatesAsync, observer::candidates);
        check(term::closeAsync, () -> election.campaign().close());
        check(
                () -> election.campaignAsync().thenAccept(Leadership::close),
                () -> election.campaign().close());
    }

    @Test
    void groups() throws Exception {
        Group<String> group = Group.at(client, "/group", Codec.TEXT);
        Membership<String> member = group.join("first", "");
        check(() -> group.joinAsync("second", ""), () -> group.awaitSize(2, LONG));
        check(() -> member.update("a"), () -> member.update("b").get());
        check(member::closeAsync, () -> group.join("first", "", LONG));
        DistributedLatch latch = DistributedLatch.open(client, "/latch", 2);
        check(() -> latch.countDownAsync("first"), () -> latch.countDown("second"));
        check(latch::whenOpen, latch::await);
        DistributedBarrier barrier = DistributedBarrier.at(client, "/barrier");
        check(barrier::lowerAsync, barrier::raise);
        check(barrier::whenRaised, barrier::awaitRaised);
        DistributedCyclicBarrier rounds = DistributedCyclicBarrier.at(client, "/rounds", 1);
        check(rounds::arrive, rounds::await);
        DistributedDoubleBarrier both = DistributedDoubleBarrier.at(client, "/both", 1);
        check(both.enter()::leaveAsync, () -> both.enter().leave());
    }

    @Test
    void values() throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, "/counter");
        check(() -> counter.addAsync(1), counter::incrementAndGet);
        AtomicValue<String> value = AtomicValue.at(client, "/value", Codec.TEXT, "");
        Probe readAndWrite = () -> value.set(value.get().value() + "more");
        check(value::getAsync, readAndWrite);
        check(() -> value.updateAsync(_ -> "new"), readAndWrite);
        IdGenerator ids = IdGenerator.blocksOf(1, client, "/ids");
        check(ids::nextAsync, ids::next);
    }

    @Test
    void configuration() throws Exception {
        ConfigTree tree = ConfigTree.at(client, "/config");
        Probe publish = () -> {
            tree.publish(Map.of("key", new byte[1]));
            tree.update("text", Codec.TEXT, "", text -> text + "more");
        };
        check(tree::ready, publish);
        check(() -> tree.publishAsync(Map.of("key", new byte[2])), publish);
        check(() -> tree.updateAsync("text", Codec.TEXT, "", _ -> "new"), publish);
        check(tree.publish(Map.of("undone", new byte[1]))::undoAsync, publish);
        check(tree::refusalsAsync, tree::refusals);
        ConfigCache cache = ConfigCache.bounded(client, "/config", 1000);
        check(cache::ready, () -> cache.get("key", Codec.BYTES));
        tree.publish(Map.of("first", new byte[1], "second", new byte[1]));
        await().until(() -> cache.keys().contains("second"));
        check(() -> cache.getAsync("first"), () -> cache.get("second", Codec.BYTES));
    }

    private void check(Supplier<CompletableFuture<?>> call, Probe probe) {
        gate = new CompletableFuture<>();
        CompletableFuture<?> future = call.get();
        CompletableFuture<Void> stage = stage(future, probe);
        gate.complete(null);

        assertThat(stage).succeedsWithin(LONG);
    }

    private CompletableFuture<Void> stage(CompletableFuture<?> future, Probe probe) {
        return future.thenRun(() -> {
            gate.complete(null); // a future that was already complete runs its stage in the test's thread
            try {
                probe.call();
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        });
    }
}
