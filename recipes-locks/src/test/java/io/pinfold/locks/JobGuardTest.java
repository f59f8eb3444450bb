package io.pinfold.locks;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.ClientClosedException;
import io.pinfold.LeaseLostException;
import io.pinfold.PinfoldException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.UserCode;
import io.pinfold.framework.StalledWork;
import io.pinfold.testing.scene.OnServers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of the job guard, on both servers; the test provides the clock. */
@OnServers
class JobGuardTest extends RecipeScene {
    private final AtomicInteger hour = new AtomicInteger(10);
    private JobGuard here;
    private JobGuard there;

    @BeforeEach
    void open() {
        here = hourly(client).build();
        there = hourly(other).build();
    }

    @Test
    void jobRunsOnceInEachSlot() throws Exception {
        List<Long> slots = new ArrayList<>();

        assertTrue(here.runIfDue(run -> slots.add(run.slot())));
        assertFalse(here.runIfDue(run -> slots.add(run.slot())));
        assertFalse(there.runIfDue(run -> slots.add(run.slot())));
        hour.incrementAndGet();
        assertTrue(there.runIfDue(run -> slots.add(run.slot())));

        assertEquals(List.of(10L, 11L), slots);
    }

    @Test
    void periodThatBeginsInAGapOfTheClockIsRecordedAsEarlierReleasesExpect() throws Exception {
        Instant endOfGap = Instant.parse("2026-03-29T01:00:00Z");
        JobGuard nightly = hourly(client)
                .period(Period.ofDays(1), ZonedDateTime.parse("2026-03-28T02:30+01:00[Europe/Berlin]"))
                .clock(InstantSource.fixed(endOfGap))
                .build();

        assertTrue(nightly.runIfDue(run -> assertEquals(endOfGap, run.slotBegin())));

        JobRecord record = JobRecord.read(client.get(nightly.path())).orElseThrow();
        assertEquals(1, record.slot());
        assertEquals(Optional.of(Instant.parse("2026-03-29T01:30:00Z")), record.begin());
        assertFalse(nightly.runIfDue(run -> {}));
    }

    @Test
    void slotThatAnotherProcessCompletesJustBeforeTheLockIsNotRunAgain() throws Exception {
        JobRun first = there.tryBegin().orElseThrow();
        CompletableFuture<Void> foundDue = new CompletableFuture<>();
        CompletableFuture<Void> completed = new CompletableFuture<>();
        InstantSource clock = () -> { // asked between the first read of the record and the attempt to lock
            foundDue.complete(null);
            completed.join();
            return Instant.EPOCH.plus(Duration.ofHours(10));
        };
        JobGuard late = hourly(client).clock(clock).build();
        CompletableFuture<Optional<JobRun>> second =
                CompletableFuture.supplyAsync(late::tryBeginAsync, NEW_THREAD).thenCompose(attempt -> attempt);
        try {
            get(foundDue);
            first.complete();
            get(first.closeAsync());
        } finally {
            completed.complete(null);
        }

        assertEquals(Optional.empty(), get(second));
    }

    @Test
    void finishedJobIsRecordedWhenThePermissionIsBack() throws Exception {
        List<Acl> withoutWriting = List.of(new Acl(Acl.ALL & ~Acl.WRITE, "world", "anyone"));
        CompletableFuture<Boolean> ran = UserCode.callOn(
                ForkJoinPool.commonPool(), () -> here.runIfDue(run -> other.setAcl(here.path(), withoutWriting)));
        await().until(() -> ran.isDone() || !StalledWork.of(client).isEmpty());
        other.setAcl(here.path(), Acl.OPEN);

        assertTrue(get(ran));
        assertFalse(there.runIfDue(run -> {}));
        assertEquals(List.of(), StalledWork.of(client));
    }

    @Test
    @Tag("slow")
    void jobDoesNotStartWithALostLease() throws Exception {
        AtomicInteger leases = new AtomicInteger();
        PinfoldClient unlucky = open(PinfoldClient.builder(network.connectString())
                .sessionTimeout(Duration.ofSeconds(4))
                .leaseMargin(Duration.ofSeconds(2))
                .observer(new ClientObserver() {
                    @Override
                    public void leaseBegan(String lease, long fencingToken) {
                        if (leases.incrementAndGet() == 1) {
                            network.isolate();
                        }
                    }

                    @Override
                    public void leaseEnded(Hold hold) {
                        network.restore();
                    }
                })
                .build());

        assertTrue(
                hourly(unlucky).build().runIfDue(run -> assertFalse(run.lease().isOver())));
    }

    /** A server deletes an empty container with the record in it. */
    @Test
    void recordIsPersistentAfterALostRequest() throws Exception {
        other.create(path + "-beside", null, CreateOptions.PERSISTENT.withParents());
        CompletableFuture<Void> lost = network.loseRequest(CREATE2, 1);

        try (JobRun run = here.tryBegin().orElseThrow()) {
            assertTrue(lost.isDone());
            assertNull(other.get(path).data(), run + " made a container, whose data are empty, for its own parent");
        }
    }

    @Test
    void failingClockEndsTheAttemptAndReleasesTheJob() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        InstantSource clock = () -> {
            if (asked.incrementAndGet() == 2) { // the first read comes before the lock
                throw new IllegalStateException("no time");
            }
            return Instant.EPOCH.plus(Duration.ofHours(10));
        };
        JobGuard failing = hourly(client).clock(clock).build();

        ExecutionException thrown = assertThrows(ExecutionException.class, () -> get(failing.tryBeginAsync()));
        assertEquals("no time", thrown.getCause().getMessage());
        awaitChildren(path + "/running", 0);
        assertTrue(there.runIfDue(run -> {}));
    }

    @Test
    void runExcludesOtherProcesses() throws Exception {
        JobRun run = here.tryBegin().orElseThrow();

        assertEquals(Optional.empty(), there.tryBegin());
        assertEquals(Optional.empty(), get(there.tryBeginAsync()));
        assertEquals(Instant.EPOCH.plus(Duration.ofHours(10)), run.slotBegin());
        run.complete();
        assertEquals(Optional.empty(), there.tryBegin());
        get(run.closeAsync());
        hour.incrementAndGet();

        JobRun next = there.tryBegin().orElseThrow();
        assertTrue(next.fencingToken() > run.fencingToken());
        next.close();
        next.close();
        awaitChildren(path + "/running", 0);
    }

    @Test
    void oneOfManyConcurrentAttemptsRunsTheJob() throws Exception {
        List<CompletableFuture<Optional<JobRun>>> attempts = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            attempts.add((i % 2 == 0 ? here : there).tryBeginAsync());
        }
        int begun = 0;
        for (CompletableFuture<Optional<JobRun>> attempt : attempts) {
            Optional<JobRun> run = get(attempt);
            begun += run.isPresent() ? 1 : 0;
            run.ifPresent(JobRun::complete);
            run.ifPresent(JobRun::close);
        }

        assertEquals(1, begun);
    }

    @Test
    void failedRunLeavesTheSlotDue() throws Exception {
        assertThrows(
                IOException.class,
                () -> here.runIfDue(run -> {
                    throw new IOException("no paper");
                }));
        awaitChildren(path + "/running", 0);

        assertTrue(there.runIfDue(run -> assertEquals(10, run.slot())));
    }

    @Test
    @Tag("slow")
    void runWithAnExpiredSessionCannotCompleteTheSlot() throws Exception {
        JobRun run = hourly(mortal(MOMENT)).build().tryBegin().orElseThrow();

        network.isolate();
        get(run.lease().lost());
        awaitChildren(path + "/running", 0);
        JobRun again = there.tryBegin().orElseThrow();
        network.restore();

        assertEquals(run.slot(), again.slot());
        assertThrows(PinfoldException.class, run::complete);
        assertEquals(OptionalLong.empty(), there.inspect().lastSlot());
        again.complete();
        assertEquals(again.fencingToken(), there.inspect().lastFencingToken());
    }

    @Test
    void runWithADeletedZnodeCannotCompleteTheSlot() throws Exception {
        JobRun run = here.tryBegin().orElseThrow();
        other.delete(run.lease().path());
        get(run.lease().lost());

        assertThrows(LeaseLostException.class, run::complete);

        assertTrue(there.tryBegin().isPresent());
    }

    @Test
    void atMostOnceJobIsNotRepeated() throws Exception {
        JobGuard once = hourly(client).atMostOnce().build();

        assertThrows(
                IOException.class,
                () -> once.runIfDue(run -> {
                    throw new IOException("no paper");
                }));
        awaitChildren(path + "/running", 0);

        assertFalse(there.runIfDue(run -> {}));
        assertEquals(OptionalLong.of(10), there.inspect().lastSlot());
    }

    @Test
    void refusedRecordOfAnAtMostOnceJobReleasesItsLock() throws Exception {
        List<Acl> withoutWriting = List.of(new Acl(Acl.ALL & ~Acl.WRITE, "world", "anyone"));
        other.create(path, null, CreateOptions.PERSISTENT.withParents().withAcl(withoutWriting));
        JobGuard once = hourly(client).atMostOnce().build();

        assertThrows(PinfoldException.class, once::tryBegin);
        client.setAcl(path, Acl.OPEN); // the same session, so it follows the release of the lock

        assertTrue(once.runIfDue(run -> {}), "the refused attempt still holds the lock");
    }

    @Test
    void slotIsRecordedOnceDespiteALostReply() throws Exception {
        JobRun run = here.tryBegin().orElseThrow();
        CompletableFuture<Void> happened = network.loseReply(MULTI, 1);

        run.complete();

        get(happened);
        assertEquals(OptionalLong.of(10), there.inspect().lastSlot());
        JobRun next = nextHour(here);
        CompletableFuture<Void> lost = network.loseRequest(MULTI, 1);
        next.complete();
        get(lost);
        assertEquals(OptionalLong.of(11), there.inspect().lastSlot());
    }

    @Test
    void missedSlotsAreRunOneByOne() throws Exception {
        JobGuard catching = hourly(client).catchUp(2).build();
        assertTrue(catching.runIfDue(run -> {}));
        hour.set(20);
        List<Long> slots = new ArrayList<>();

        while (catching.runIfDue(run -> slots.add(run.slot()))) {
            assertTrue(slots.size() <= 3);
        }

        assertEquals(List.of(18L, 19L, 20L), slots);
    }

    @Test
    void noProcessRunsTheJobBeforeTheMinimumTimeHasPassed() throws Exception {
        JobGuard slow = hourly(client).holdAtLeast(Duration.ofMillis(400)).build();
        long start = System.nanoTime();
        JobRun run = slow.tryBegin().orElseThrow();
        run.complete();
        hour.incrementAndGet();

        CompletableFuture<Void> over = run.closeAsync();
        eventually(() -> there.tryBegin().isPresent());

        assertAtLeast(400, System.nanoTime() - start);
        get(over);
    }

    @Test
    void runEndsWithItsClientAlthoughTheMinimumTimeHasNotPassed() throws Exception {
        PinfoldClient brief = connect(network.connectString());
        JobRun run = hourly(brief)
                .holdAtLeast(Duration.ofHours(1))
                .build()
                .tryBegin()
                .orElseThrow();
        CompletableFuture<Void> over = run.closeAsync();

        brief.close();

        get(over);
    }

    @Test
    void jobThatLeavesTheInterruptFlagSetIsRecorded() throws Exception {
        assertTrue(there.runIfDue(run -> Thread.currentThread().interrupt()));

        assertTrue(Thread.interrupted(), "the flag is kept");
        assertFalse(there.runIfDue(run -> {}));
    }

    @Test
    void inspectShowsTheLastSlotAndTheCurrentRun() throws Exception {
        assertEquals(new JobView(OptionalLong.empty(), "", 0, Optional.empty(), Optional.empty()), there.inspect());
        JobGuard alice = hourly(client).owner("alice").build();
        alice.runIfDue(run -> {});
        JobRun run = nextHour(alice);

        JobView view = there.inspect();

        assertEquals(OptionalLong.of(10), view.lastSlot());
        assertEquals("alice", view.lastOwner());
        assertEquals("alice", view.running().orElseThrow().owner());
        assertEquals(run.fencingToken(), view.running().orElseThrow().fencingToken());
    }

    @Test
    void invalidUseIsReported() throws Exception {
        assertThrows(
                IllegalStateException.class,
                () -> JobGuard.builder(client, path).build());
        other.create(path + "-foreign", new byte[] {'?'}, CreateOptions.PERSISTENT.withParents());
        JobGuard foreign = JobGuard.builder(client, path + "-foreign")
                .period(Duration.ofHours(1))
                .build();
        assertThrows(IllegalStateException.class, foreign::tryBegin);
        assertThrows(IllegalStateException.class, foreign::inspect);
        PinfoldClient closed = connect("127.0.0.1:" + port);
        closed.close();
        JobGuard dead = hourly(closed).build();
        assertThrows(ClientClosedException.class, dead::tryBegin);
        assertInstanceOf(
                ClientClosedException.class,
                assertThrows(ExecutionException.class, () -> get(dead.tryBeginAsync()))
                        .getCause());
    }

    @Test
    void jobWithAnotherPeriodRunsOnceInEachOfItsNewSlots() throws Exception {
        assertTrue(here.runIfDue(run -> {}));
        JobGuard daily = JobGuard.builder(client, path)
                .period(Duration.ofDays(1))
                .clock(() -> Instant.EPOCH.plus(Duration.ofHours(hour.get())))
                .build();
        int runs = 0;
        for (int i = 0; i < 10; i++) {
            hour.addAndGet(12);
            runs += daily.runIfDue(run -> {}) ? 1 : 0;
        }

        assertEquals(5, runs);
    }

    @Test
    void jobOfAClockThatWasOnceAYearAheadRunsAgainAfterwards() throws Exception {
        Instant real = Instant.now();
        AtomicReference<Instant> now = new AtomicReference<>(real.plus(Duration.ofDays(365)));
        JobGuard guard = JobGuard.builder(client, path)
                .period(Duration.ofHours(1))
                .clock(now::get)
                .build();
        assertTrue(guard.runIfDue(run -> {}));

        now.set(real);

        assertTrue(guard.runIfDue(run -> {}));
        assertFalse(guard.runIfDue(run -> {}));
    }

    /** Only the leader's time tells this case from clocks that were corrected. See also {@code JobClockTest}. */
    @Test
    void processWhoseClockIsBehindAsksTheLeaderAndRunsNothing() throws Exception {
        JobGuard.Builder job = JobGuard.builder(client, path).period(Duration.ofHours(1));
        assertTrue(job.build().runIfDue(run -> {}));
        JobOptions options = new JobOptions(
                path,
                new JobSchedule(new JobSlots.Fixed(Duration.ofHours(1), Duration.ZERO), 0),
                InstantSource.system(),
                false,
                Duration.ZERO,
                "test",
                Acl.OPEN);

        Instant leader = get(new JobRecording(client, options).leaderTime()).orElseThrow();

        assertTrue(leader.toEpochMilli() >= client.get(path).stat().mtime());
        assertFalse(job.clock(() -> leader.minus(Duration.ofDays(1))).build().runIfDue(run -> {}));
    }

    @Test
    void slotIsStillDueIfTheCallerGaveUpWhileItWasRecorded() throws Exception {
        giveUpWhileRecording(hourly(client).atMostOnce());

        assertTrue(there.runIfDue(run -> assertEquals(10, run.slot())));
    }

    @Test
    void unclaimedRunBlocksNoOtherProcess() throws Exception {
        giveUpWhileRecording(hourly(client).atMostOnce().holdAtLeast(Duration.ofHours(1)));

        assertTrue(there.runIfDue(run -> {}));
    }

    @Test
    void slotOfAnUnclaimedRunIsDueAgainAfterALostConnection() throws Exception {
        CompletableFuture<Void> lost = network.loseRequest(MULTI, 3); // the first two record the slot

        giveUpWhileRecording(hourly(client).atMostOnce());

        assertTrue(lost.isDone());
        assertTrue(there.runIfDue(run -> {}));
    }

    private void giveUpWhileRecording(JobGuard.Builder builder) throws Exception {
        CompletableFuture<Void> happened = network.loseReply(MULTI, 1);
        CompletableFuture<Optional<JobRun>> attempt = builder.build().tryBeginAsync();
        get(happened); // the slot is recorded, but the client does not know it yet

        attempt.cancel(true);
        awaitChildren(path + "/running", 0);
    }

    private JobRun nextHour(JobGuard guard) throws InterruptedException {
        awaitChildren(path + "/running", guard.inspect().running().isPresent() ? 1 : 0);
        guard.inspect().running().ifPresent(running -> other.delete(running.path()));
        hour.incrementAndGet();
        return guard.tryBegin().orElseThrow();
    }

    private JobGuard.Builder hourly(PinfoldClient owner) {
        return JobGuard.builder(owner, path)
                .period(Duration.ofHours(1))
                .clock(() -> Instant.EPOCH.plus(Duration.ofHours(hour.get())));
    }
}
