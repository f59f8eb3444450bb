package io.pinfold.spring;

import static io.pinfold.spring.RunnerUser.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.spring.RunnerUser.Code;
import io.pinfold.spring.RunnerUser.Started;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract in {@code docs/concepts.md}, for every user of the runner. It is here because this module sees them all. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class RunnerContractTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(10);
    /** How long a test watches that something does not happen. */
    private static final Duration A_WHILE = Duration.ofMillis(150);

    private final PausableEnvironment process = new PausableEnvironment();
    private final CountDownLatch mayReturn = new CountDownLatch(1);
    private final CompletableFuture<Void> leaseEnded = new CompletableFuture<>();
    private final List<String> leases = new CopyOnWriteArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private volatile boolean pausesAtEachGrant;
    private PinfoldClient client;
    private PinfoldClient operator;

    /** One user of the runner. Its code runs once; repetitions wait for the end of the test. */
    private final class Run extends Started {
        final CompletableFuture<Void> began = new CompletableFuture<>();
        final CompletableFuture<Void> returned = new CompletableFuture<>();

        Run(RunnerUser user, Code code) throws Exception {
            this(user, client, code);
        }

        Run(RunnerUser user, PinfoldClient view, Code code) throws Exception {
            runs.add(this);
            Code once = () -> {
                if (!began.complete(null)) {
                    throw new IOException("The test allows one run only");
                }
                try {
                    code.run();
                } finally {
                    returned.complete(null);
                }
            };
            user.start(view, operator, "/" + UUID.randomUUID(), once, this);
        }

        void closeRecipe() throws Exception {
            closer.get().run();
        }
    }

    @BeforeEach
    void connect(PinfoldClient other) {
        operator = other;
        client = PinfoldClient.builder(EnsembleExtension.current().orElseThrow().connectString())
                .observer(new ClientObserver() {
                    @Override
                    public void leaseBegan(String path, long fencingToken) {
                        leases.add(path);
                        if (pausesAtEachGrant) {
                            process.pause();
                        }
                    }

                    @Override
                    public void leaseEnded(Hold hold) {
                        leaseEnded.complete(null);
                    }
                })
                .build(process);
        client.awaitConnected(LIMIT);
    }

    @AfterEach
    void close() {
        mayReturn.countDown();
        runs.stream().filter(run -> run.context != null).forEach(run -> run.context.close());
        client.close();
    }

    static Stream<RunnerUser> starters() {
        return Arrays.stream(RunnerUser.values()).filter(user -> !user.runsAtTheEnd());
    }

    @ParameterizedTest
    @MethodSource("starters")
    void workUnderAValidLeaseIsDoneAndStaysDone(RunnerUser user) throws Exception {
        Run run = new Run(user, () -> {});

        assertThat(run.returned).succeedsWithin(LIMIT);
        if (run.result != null) {
            assertThat(run.result).succeedsWithin(LIMIT);
        }
        if (run.recorded != null) {
            await().atMost(LIMIT).until(run.recorded::getAsBoolean);
            loseLeases();
            assertThat(run.recorded.getAsBoolean()).isTrue();
        }
    }

    /** {@code Lock.lock()} cannot refuse to let its caller continue; its {@code unlock()} reports the loss. */
    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_NONE, names = "STOP_.*|SPRING_LOCK_REGISTRY")
    void codeDoesNotStartIfTheLeaseIsLostBefore(RunnerUser user) throws Exception {
        pausesAtEachGrant = true;

        Run run = new Run(user, () -> {});

        assertThat(leaseEnded).succeedsWithin(LIMIT);
        staysTrue(() -> !run.began.isDone());
        assertNotRecorded(run);
    }

    @ParameterizedTest
    @MethodSource("starters")
    void blockedCodeIsInterruptedAtTheLossIfTheRecipeSaysSo(RunnerUser user) throws Exception {
        Run run = new Run(user, mayReturn::await);
        assertThat(run.began).succeedsWithin(LIMIT);

        loseLeases();

        if (!user.interrupts) {
            staysTrue(() -> !run.returned.isDone());
            mayReturn.countDown();
        }
        assertThat(run.returned).succeedsWithin(LIMIT);
        assertLossIsReported(run, user);
    }

    @ParameterizedTest
    @MethodSource("starters")
    void codeThatIgnoresTheLossIsNotRecordedAsDone(RunnerUser user) throws Exception {
        Run run = new Run(user, this::ignoreInterrupts);
        assertThat(run.began).succeedsWithin(LIMIT);

        loseLeases();
        mayReturn.countDown();

        assertThat(run.returned).succeedsWithin(LIMIT);
        assertLossIsReported(run, user);
    }

    /** The lease's znode still exists, so the servers would accept the record. */
    @ParameterizedTest
    @MethodSource("starters")
    void lossAfterTheLastStepOfTheCodeIsNoticed(RunnerUser user) throws Exception {
        Run run = new Run(user, process::pause);

        assertThat(run.returned).succeedsWithin(LIMIT);
        assertLossIsReported(run, user);
    }

    @ParameterizedTest
    @MethodSource("starters")
    void checkedExceptionIsAFailureAndLeavesNothingToWaitFor(RunnerUser user) throws Exception {
        IOException failure = new IOException("The disk is full");
        Run run = new Run(user, () -> {
            throw failure;
        });

        assertThat(run.returned).succeedsWithin(LIMIT);
        if (run.result != null) {
            assertThat(run.result)
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .havingRootCause()
                    .isSameAs(failure);
            await().atMost(LIMIT).until(() -> leases.stream().noneMatch(this::exists));
        }
        run.closeRecipe();
        await().atMost(LIMIT).until(() -> !hasWork());
        assertNotRecorded(run);
    }

    @ParameterizedTest
    @EnumSource
    void closingTheRecipeAndThenTheClientWaitsForTheCode(RunnerUser user) throws Exception {
        Run run = begin(user, () -> {
            ignoreInterrupts();
            Thread.interrupted();
            client.exists("/"); // the client still works
        });
        CompletableFuture<?> closing = inThread(() -> {
            run.closeRecipe();
            client.close();
        });

        assertWaits(run, closing);
        if (run.result != null) {
            assertThat(run.result).succeedsWithin(LIMIT);
        }
        if (run.recorded != null) {
            assertThat(run.recorded.getAsBoolean()).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void closingOnlyTheClientWaitsForTheCodeEvenIfInterrupted(RunnerUser user) throws Exception {
        Run run = begin(user, this::ignoreInterrupts);

        assertWaits(run, inThread(() -> {
            Thread.currentThread().interrupt();
            client.close();
            assertThat(Thread.interrupted()).isTrue();
        }));
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_ALL, names = ".*SPRING_.*")
    void stoppingASpringContextWaitsForTheCode(RunnerUser user) throws Exception {
        Run run = begin(user, this::ignoreInterrupts);

        assertWaits(run, inThread(run.context::stop));
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_ALL, names = ".*SPRING_.*")
    void closingASpringContextWaitsForTheCode(RunnerUser user) throws Exception {
        Run run = begin(user, this::ignoreInterrupts);

        assertWaits(run, inThread(run.context::close));
    }

    @ParameterizedTest
    @MethodSource("starters")
    void codeThatClosesItsOwnRecipeAndClientDoesNotWaitForItself(RunnerUser user) throws Exception {
        CompletableFuture<Run> self = new CompletableFuture<>();
        CompletableFuture<Duration> took = new CompletableFuture<>();
        self.complete(new Run(user, () -> {
            Run run = self.get();
            took.complete(timeOf(() -> {
                run.closeRecipe();
                client.close();
            }));
        }));

        assertThat(took.get()).isLessThan(SHORTEST_TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource
    void codeRunsWithTheClassLoaderOfTheApplication(RunnerUser user) throws Exception {
        ClassLoader application = new ClassLoader(getClass().getClassLoader()) {};
        CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(application);
        Run run;
        try {
            run = begin(user, () -> seen.complete(Thread.currentThread().getContextClassLoader()));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
        run.closeRecipe();

        assertThat(seen).succeedsWithin(LIMIT).isSameAs(application);
    }

    /** The job stops halfway, and its lease has recovered when it returns. */
    @Test
    void lossThatWasNotFinalIsNotForgotten() {
        JobGuard job = JobGuard.builder(client, "/doubted")
                .period(Duration.ofDays(365_000))
                .build();

        assertThatThrownBy(() -> job.runIfDue(run -> {
                    do {
                        process.setClockForward();
                    } while (!run.lease().isOver());
                    await().atMost(LIMIT).until(() -> run.lease().isHeld() || leaseEnded.isDone());
                }))
                .isInstanceOf(LeaseLostException.class);

        assertThat(job.inspect().lastSlot()).isEmpty();
    }

    @Test
    void closingWaitsForCodeInANamespace() throws Exception {
        Run run = new Run(RunnerUser.WITH_LOCK, client.namespace("/"), this::ignoreInterrupts);

        assertWaits(run, inThread(() -> {
            run.began.get();
            client.close();
        }));
    }

    /** All at once, because it takes the whole timeout. */
    @Test
    void closingGivesUpOnCodeThatNeverReturnsAfterTellingIt() throws Exception {
        List<AtomicBoolean> toBeInterrupted = new ArrayList<>();
        for (RunnerUser user : RunnerUser.values()) {
            AtomicBoolean interruptedInTime = new AtomicBoolean();
            Run unused = begin(user, () -> {
                try {
                    mayReturn.await();
                } catch (InterruptedException e) {
                    interruptedInTime.set(leases.stream().allMatch(this::exists));
                    ignoreInterrupts();
                }
            });
            if (user.interrupts) {
                toBeInterrupted.add(interruptedInTime);
            }
        }

        assertThat(inThread(client::close)).succeedsWithin(LIMIT);

        assertThat(runs).noneMatch(run -> run.returned.isDone());
        assertThat(toBeInterrupted).allMatch(AtomicBoolean::get);
        await().atMost(LIMIT).until(() -> leases.stream().noneMatch(this::exists));
        assertThat(hasWork()).as("work that a second close would wait for").isFalse();
    }

    /** It would lose its lease as soon as the earlier work has finished. */
    @ParameterizedTest
    @EnumSource(names = {"WITH_LOCK", "WITH_LOCK_ASYNC", "JOB", "HANDLER", "SPRING_SHEDLOCK", "SPRING_LOCK_REGISTRY"})
    void noWorkStartsWhileTheClientCloses(RunnerUser user) throws Exception {
        DistributedLock nested = DistributedLock.at(client, "/nested");
        Run earlier = begin(RunnerUser.JOB, () -> {
            mayReturn.await();
            nested.withLock(lease -> {});
            nested.withLockAsync(CompletableFuture::completedFuture).get();
        });
        CompletableFuture<?> closing = inThread(client::close);
        await().atMost(LIMIT).until(LeaseRunner.activeWork(client.runtime())::isClientClosing);

        Run late = new Run(user, () -> {});

        if (late.result != null) {
            await().atMost(LIMIT).until(late.result::isDone);
        }
        staysTrue(() -> !late.began.isDone());
        mayReturn.countDown();
        assertThat(closing).succeedsWithin(LIMIT);
        assertThat(earlier.result).succeedsWithin(LIMIT);
    }

    /** As when an executor is shut down while the work cleans up after the loss. */
    @Test
    void interruptOfTheApplicationSurvivesTheLoss() throws Exception {
        CompletableFuture<Thread> worker = new CompletableFuture<>();
        CompletableFuture<?> checked = inThread(() -> {
            assertThatThrownBy(() -> DistributedLock.at(client, "/interrupted").withLock(lease -> {
                        worker.complete(Thread.currentThread());
                        assertThatThrownBy(mayReturn::await).isInstanceOf(InterruptedException.class);
                        assertThat(inThread(worker.get()::interrupt).join()).isNull();
                        client.exists("/"); // fails, because the thread is interrupted
                    }))
                    .isInstanceOf(LeaseLostException.class);
            assertThat(Thread.interrupted()).isTrue();
        });
        assertThat(worker).succeedsWithin(LIMIT);

        loseLeases();

        assertThat(checked).succeedsWithin(LIMIT);
    }

    @Test
    void jobThatRecordedItselfIsCompleteDespiteALaterLoss() throws Exception {
        JobGuard job = JobGuard.builder(client, "/early")
                .period(Duration.ofDays(365_000))
                .build();

        assertThat(job.runIfDue(run -> {
                    run.complete();
                    process.pause();
                }))
                .isTrue();
    }

    @Test
    void lastStageOfALeaderTaskMayCloseTheClient() throws Exception {
        LeaderElection election = LeaderElection.at(client, "/last-stage");
        CompletableFuture<Void> leads = new CompletableFuture<>();
        CompletableFuture<Duration> took = new CompletableFuture<>();
        var unused = election.runAsync(leadership -> {
            CompletableFuture<Void> stage = leadership.ended().thenRun(() -> took.complete(timeOf(client::close)));
            leads.complete(null);
            return stage;
        });
        leads.get();

        election.close();

        assertThat(took.get()).isLessThan(SHORTEST_TIMEOUT);
    }

    @Test
    void leaderWithoutCodeIsNotWaitedFor() {
        LeaderElection election = LeaderElection.at(client, "/no-code");
        var unused = election.start();

        await().atMost(LIMIT).until(() -> election.hasLeadership() && !hasWork());
    }

    private static Duration timeOf(Code code) {
        long startNanos = System.nanoTime();
        code.runUnchecked();
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private boolean hasWork() {
        return LeaseRunner.activeWork(client.runtime()).has(work -> true);
    }

    /** {@return a run whose code has begun, or will begin when its recipe stops} */
    private Run begin(RunnerUser user, Code code) throws Exception {
        Run run = new Run(user, code);
        assertThat(user.runsAtTheEnd() ? run.holds : run.began).succeedsWithin(LIMIT);
        return run;
    }

    private void assertWaits(Run run, CompletableFuture<?> closing) {
        assertThat(run.began).succeedsWithin(LIMIT);
        String lease = leases.get(leases.size() - 1);
        staysTrue(() -> !closing.isDone() && exists(lease));

        mayReturn.countDown();

        assertThat(closing).succeedsWithin(LIMIT);
        assertThat(run.returned).isDone();
        await().atMost(LIMIT).until(() -> !exists(lease));
    }

    private void assertLossIsReported(Run run, RunnerUser user) {
        if (run.result != null) {
            assertThat(run.result)
                    .as("the result of %s", user)
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(LeaseLostException.class);
        }
        assertNotRecorded(run);
    }

    private static void assertNotRecorded(Run run) {
        if (run.recorded != null) {
            staysTrue(() -> !run.recorded.getAsBoolean());
        }
    }

    private static void staysTrue(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20))
                .during(A_WHILE)
                .atMost(LIMIT)
                .failFast(() -> !condition.call())
                .until(condition);
    }

    private void loseLeases() {
        process.pause();
        process.fireTimers();
        assertThat(leaseEnded).succeedsWithin(LIMIT);
    }

    /** Blocks as many database drivers do. */
    private void ignoreInterrupts() {
        boolean interrupted = false;
        while (mayReturn.getCount() > 0) {
            try {
                mayReturn.await();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean exists(String lease) {
        return operator.exists(lease).isPresent();
    }
}
