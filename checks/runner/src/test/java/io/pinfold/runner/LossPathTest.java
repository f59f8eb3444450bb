package io.pinfold.runner;

import static io.pinfold.runner.RunnerUser.FOREVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.groups.Partitioner;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.EnsembleExtension;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A holder learns of its loss although no callback thread is free, and the threads that end leases never run the application's code. */
class LossPathTest extends RunnerFixture {
    private final String root = "/" + UUID.randomUUID();
    private final CallbackGate callbacks = process.callbacks();
    private final Set<Thread> threadsOfTheApplication = ConcurrentHashMap.newKeySet();

    @AfterEach
    void openGate() {
        callbacks.open();
    }

    @ParameterizedTest
    @EnumSource
    void holderLearnsThatItsTimeIsOverWhileNoCallbackRuns(Holder holder) {
        Holder.Events events = holdAndCloseGate(holder);

        loseLeases();

        assertTold(holder, events);
    }

    /** A queue tells its own deletions from those of others in its steps, which are callbacks. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "KEYED_HANDLER")
    void holderLearnsOfTheDeletionOfItsZnodeWhileNoCallbackRuns(Holder holder) {
        Holder.Events events = holdAndCloseGate(holder);

        deleteLeases();

        assertTold(holder, events);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCK", "LEADER_BODY", "REVOKED"})
    void executorOfTheApplicationDelaysItsListenersButNoInterrupt(Holder holder) {
        String servers = EnsembleExtension.current().orElseThrow().connectString();
        try (var threads = Executors.newCachedThreadPool(task -> new Thread(task, "own"))) {
            CallbackGate own = new CallbackGate(threads);
            try (PinfoldClient busy =
                    PinfoldClient.builder(servers).callbacks(own).build()) {
                Holder.Events events = holder.start(busy, root);
                assertThat(events.holds).succeedsWithin(LIMIT);
                closeWhenWatching(own, busy);

                operator.delete(root + "/" + operator.children(root).getFirst());

                if (holder.isInterrupted()) {
                    assertThat(events.told).succeedsWithin(LIMIT);
                } else {
                    staysTrue(() -> !events.told.isDone());
                }
                own.open();
                assertThat(events.told.join().getName().equals("own")).isEqualTo(!holder.isInterrupted());
            }
        }
    }

    @Test
    void stagesOfOtherLossesThatHangDelayNeitherAnInterruptNorAListener() throws Exception {
        CountDownLatch hanging = new CountDownLatch(20);
        for (int i = 0; i < 20; i++) {
            var _ = DistributedLock.at(client, root + "/" + i).acquire().lost().thenRun(() -> {
                hanging.countDown();
                ignoreInterrupts();
            });
        }
        deleteLeases();
        hanging.await();
        Holder.Events interrupted = holdAndCloseGate(Holder.LOCK);
        Holder.Events listening = Holder.STAGE_OF_LOST.start(client, root + "-listening");
        assertThat(listening.holds).succeedsWithin(LIMIT);

        loseLeases();

        assertTold(Holder.LOCK, interrupted);
        assertTold(Holder.STAGE_OF_LOST, listening);
    }

    @Test
    void maxHoldEndsWhileNoCallbackRuns() throws Exception {
        callbacks.close();

        Lease lease = DistributedLock.builder(client, root)
                .maxHold(Duration.ofMillis(50))
                .build()
                .acquire();

        assertThat(lease.lost().thenRun(() -> {})).succeedsWithin(LIMIT);
    }

    @Test
    void handlingTimeIsChangedAndEndsWhileNoCallbackRuns() throws Exception {
        WorkQueue<String> queue = WorkQueue.builder(client, root, Codec.TEXT)
                .handlingTimeout(Duration.ofDays(1))
                .build();
        queue.put("item");
        Delivery<String> delivery = queue.take();
        callbacks.close();

        delivery.extend(Duration.ofMillis(1));

        assertThat(delivery.lost().thenRun(() -> {})).succeedsWithin(LIMIT);
    }

    /** The partitioner's listeners run one at a time, so its first notice has to overtake the backlog with the others. */
    @Test
    void allPartitionsAreRevokedWhileNoCallbackRuns() throws Exception {
        int count = 150;
        CountDownLatch assigned = new CountDownLatch(count);
        CountDownLatch revoked = new CountDownLatch(count);
        var _ = Partitioner.builder(client, root)
                .resources(IntStream.range(0, count).mapToObj(i -> "shard-" + i).toList())
                .settleFor(Duration.ZERO)
                .onAssigned(shard -> assigned.countDown())
                .onRevoking(shard -> revoked.countDown())
                .join("member");
        assigned.await();
        closeWhenWatching(callbacks, client);

        loseLeases();

        await().until(() -> revoked.getCount() == 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"SESSION", "ZNODE"})
    void leaseThreadsRunNoCodeOfTheApplication(Loss loss) throws Exception {
        List<CompletableFuture<?>> stages = new ArrayList<>();
        for (CompletableFuture<?> future : futuresThatALossCompletes()) {
            stages.add(future.handle((_, _) -> noteThread(true)));
        }
        callbacks.outrunLeaseThreads();

        if (loss == Loss.SESSION) {
            loseLeases();
        } else {
            deleteLeasesLongBeforeTheirSteps();
        }

        assertThat(stages).allSatisfy(stage -> assertThat(stage).succeedsWithin(LIMIT));
        assertThat(threadsOfTheApplication).isNotEmpty().noneMatch(CallbackGate::isLeaseThread);
    }

    /** The steps then find the futures of the releases complete, and no notice takes their work. */
    private void deleteLeasesLongBeforeTheirSteps() {
        process.leaseSteps().close();
        process.notices().close();
        deleteLeases();
        settle(callbacks, client);
        settle(callbacks, client);
        process.leaseSteps().open();
        await().until(process.leaseSteps()::isIdle);
        process.notices().open();
    }

    private List<CompletableFuture<?>> futuresThatALossCompletes() throws Exception {
        CompletableFuture<Boolean> termEnded = new CompletableFuture<>();
        Leadership leadership = LeaderElection.builder(client, root + "/leader")
                .onTermEnd(_ -> termEnded.complete(noteThread(true)))
                .build()
                .campaign();
        DistributedLock shared = DistributedLock.builder(client, root + "/local")
                .localHandOff(4)
                .maxHold(FOREVER)
                .build();
        Lease turn = shared.acquire();
        Codec<String> codec = Codec.of(
                text -> noteThread(text.getBytes(StandardCharsets.UTF_8)),
                bytes -> noteThread(new String(bytes, StandardCharsets.UTF_8)));
        WorkQueue<String> queue = WorkQueue.at(client, root + "/queue", codec);
        queue.put("item");
        Delivery<String> delivery = queue.take();
        return List.of(
                termEnded,
                leadership.ended(),
                leadership.lost(),
                turn.lost().thenRun(turn::close),
                shared.acquireAsync(),
                LockSet.of(client, root + "/a", root + "/b").acquire().lost(),
                DistributedSemaphore.builder(client, root + "/permits")
                        .permits(3)
                        .build()
                        .permits(2)
                        .acquire()
                        .lost(),
                JobGuard.builder(client, root + "/job")
                        .period(FOREVER)
                        .holdAtLeast(FOREVER)
                        .build()
                        .tryBegin()
                        .orElseThrow()
                        .closeAsync(),
                delivery.lost().thenRun(delivery::close),
                queue.takeAsync().thenAccept(Delivery::close));
    }

    private <T> T noteThread(T result) {
        threadsOfTheApplication.add(Thread.currentThread());
        return result;
    }

    private Holder.Events holdAndCloseGate(Holder holder) {
        Holder.Events events = holder.start(client, root + "-holder");
        assertThat(events.holds).succeedsWithin(LIMIT);
        closeWhenWatching(callbacks, client);
        return events;
    }

    private static void closeWhenWatching(CallbackGate gate, PinfoldClient holder) {
        settle(gate, holder);
        gate.close();
    }

    /** The reply to a later request shows that the server has answered those of the recipes, such as the watches of their leases. */
    private static void settle(CallbackGate gate, PinfoldClient holder) {
        await().until(gate::isIdle);
        holder.sync("/");
        await().until(gate::isIdle);
    }

    private void deleteLeases() {
        for (String lease : List.copyOf(leases)) {
            var _ = operator.async().deleteGuaranteed(lease).join();
        }
    }

    private static void assertTold(Holder holder, Holder.Events events) {
        assertThat(events.told).succeedsWithin(LIMIT);
        if (holder.isInterrupted()) {
            assertThat(events.knewLoss).as("lost() was done at the interrupt").isTrue();
        } else {
            assertThat(events.told.join().getName()).startsWith("pinfold-client-notice");
        }
    }
}
