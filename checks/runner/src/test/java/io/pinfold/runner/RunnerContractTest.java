package io.pinfold.runner;

import static io.pinfold.runner.RunnerUser.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The contract in {@code docs/lifecycle.md} for code under a lease. A subclass provides its users in the static methods
 * that the tests name.
 */
public abstract class RunnerContractTest extends RunnerFixture {
    protected abstract List<? extends RunnerUser> allUsers();

    protected static Stream<Arguments> combine(Stream<? extends RunnerUser> users, Loss... losses) {
        return users.flatMap(user -> Arrays.stream(losses).map(loss -> Arguments.of(user, loss)));
    }

    @ParameterizedTest
    @MethodSource("starters")
    protected void workUnderAValidLeaseIsDoneAndStaysDone(RunnerUser user) throws Exception {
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

    @ParameterizedTest
    @MethodSource("checkedStarters")
    protected void codeDoesNotStartIfTheLeaseIsLostBefore(RunnerUser user) throws Exception {
        pausesAtEachGrant = true;

        Run run = new Run(user, () -> {});

        assertThat(leaseEnded).succeedsWithin(LIMIT);
        staysTrue(() -> !run.began.isDone());
        assertNotRecorded(run);
    }

    @ParameterizedTest
    @MethodSource("finalLosses")
    protected void blockedCodeIsInterruptedAtTheLossIfTheRecipeSaysSo(RunnerUser user, Loss loss) throws Exception {
        Run run = new Run(user, mayReturn::await);
        assertThat(run.began).succeedsWithin(LIMIT);

        lose(loss, run);

        if (!user.interrupts()) {
            staysTrue(() -> !run.returned.isDone());
            mayReturn.countDown();
        }
        assertThat(run.returned).succeedsWithin(LIMIT);
        assertLossIsReported(run, user);
    }

    @ParameterizedTest
    @MethodSource("losses")
    protected void codeThatIgnoresTheLossIsNotRecordedAsDone(RunnerUser user, Loss loss) throws Exception {
        Run run = new Run(user, this::ignoreInterrupts);
        assertThat(run.began).succeedsWithin(LIMIT);

        lose(loss, run);
        mayReturn.countDown();

        assertThat(run.returned).succeedsWithin(LIMIT);
        assertLossIsReported(run, user);
    }

    /** No timer has fired yet, and the code blocks the callbacks that would report the loss. */
    @ParameterizedTest
    @MethodSource("startersThatSayHeld")
    protected void nothingSaysHeldAfterAPause(RunnerUser user) throws Exception {
        Run run = begin(user, this::ignoreInterrupts);
        assertThat(run.saysHeld.getAsBoolean()).isTrue();

        process.pause();

        assertThat(run.saysHeld.getAsBoolean()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("users")
    protected void codeThatHangsIsLoggedOnceIfItsRecipeWaitsForIt(RunnerUser user) throws Exception {
        Run run = begin(user, this::ignoreInterrupts);
        List<String> expected = user.warningsOfAHang().stream().sorted().toList();
        Supplier<List<String>> logged = () -> Stream.of(RunnerUser.CALLBACK_BLOCKED, RunnerUser.LEADER_WORKS_ON)
                .flatMap(name -> log.events(name, run.root).stream().map(event -> name))
                .toList();

        await().atMost(LIMIT).until(() -> {
            process.passAnHour();
            return run.began.isDone() && logged.get().containsAll(expected);
        });
        process.passAnHour();
        process.passAnHour();

        assertThat(logged.get()).isEqualTo(expected);
    }

    @ParameterizedTest
    @MethodSource("startersWithAStop")
    protected void startThatReturnsGetsOneStop(RunnerUser user) throws Exception {
        Run run = begin(user, () -> {});
        assertThat(run.returned).succeedsWithin(LIMIT);

        run.closeRecipe();
        client.close();

        assertThat(run.stops).hasValue(1);
    }

    @ParameterizedTest
    @MethodSource("startersWithAStop")
    protected void startThatThrowsIsStoppedOnlyIfTheRecipeSaysSo(RunnerUser user) throws Exception {
        Run run = begin(user, () -> {
            throw new IOException("The query has timed out");
        });
        assertThat(run.returned).succeedsWithin(LIMIT);

        run.closeRecipe();
        client.close();

        assertThat(run.stops.get() > 0).isEqualTo(user.stop() == RunnerUser.Stop.ALSO_AFTER_AN_EXCEPTION);
    }

    /** The lease's znode still exists, so the servers would accept the record. */
    @ParameterizedTest
    @MethodSource("starters")
    protected void lossAfterTheLastStepOfTheCodeIsNoticed(RunnerUser user) throws Exception {
        Run run = new Run(user, process::pause);

        assertThat(run.returned).succeedsWithin(LIMIT);
        assertLossIsReported(run, user);
    }

    @ParameterizedTest
    @MethodSource("starters")
    protected void checkedExceptionIsAFailureAndLeavesNothingToWaitFor(RunnerUser user) throws Exception {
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
    @MethodSource("users")
    protected void closingTheRecipeAndThenTheClientWaitsForTheCode(RunnerUser user) throws Exception {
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
    @MethodSource("users")
    protected void closingOnlyTheClientWaitsForTheCodeEvenIfInterrupted(RunnerUser user) throws Exception {
        AtomicBoolean clientWorked = new AtomicBoolean();
        Run run = begin(user, () -> {
            ignoreInterrupts();
            clientWorked.set(client.async().exists("/", null).join().isPresent());
        });

        assertWaits(run, inThread(() -> {
            Thread.currentThread().interrupt();
            client.close();
            assertThat(Thread.interrupted()).isTrue();
        }));
        assertThat(clientWorked).isTrue();
    }

    @ParameterizedTest
    @MethodSource("starters")
    protected void codeThatClosesItsOwnRecipeAndClientDoesNotWaitForItself(RunnerUser user) throws Exception {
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
    @MethodSource("users")
    protected void codeRunsWithTheClassLoaderOfTheApplication(RunnerUser user) throws Exception {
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

    /** All at once, because it takes the whole timeout. */
    @Test
    protected void closingGivesUpOnCodeThatNeverReturnsAfterTellingIt() throws Exception {
        List<AtomicBoolean> toBeInterrupted = new ArrayList<>();
        for (RunnerUser user : allUsers()) {
            AtomicBoolean interruptedInTime = new AtomicBoolean();
            Run _ = begin(user, () -> {
                try {
                    mayReturn.await();
                } catch (InterruptedException e) {
                    interruptedInTime.set(leases.stream().allMatch(this::exists));
                    ignoreInterrupts();
                }
            });
            if (user.interrupts()) {
                toBeInterrupted.add(interruptedInTime);
            }
        }

        leases.removeAll(endedLeases); // the writer that has become a reader

        assertThat(inThread(client::close)).succeedsWithin(LIMIT);

        assertThat(runs).noneMatch(run -> run.returned.isDone());
        assertThat(toBeInterrupted).allMatch(AtomicBoolean::get);
        await().atMost(LIMIT).until(() -> leases.stream().noneMatch(this::exists));
        assertThat(hasWork()).as("work that a second close would wait for").isFalse();
    }

    /** It would lose its lease as soon as the earlier work has finished. */
    @ParameterizedTest
    @MethodSource("lateStarters")
    protected void noWorkStartsWhileTheClientCloses(RunnerUser user) throws Exception {
        DistributedLock nested = DistributedLock.at(client, "/nested");
        Run earlier = begin(RecipeUser.JOB, () -> {
            mayReturn.await();
            nested.withLock(lease -> {});
            JobGuard.builder(client, "/nested-job")
                    .period(RunnerUser.FOREVER)
                    .build()
                    .runIfDue(run -> {});
            nested.withLockAsync(CompletableFuture::completedFuture).get();
        });
        CompletableFuture<?> closing = inThread(client::close);
        await().atMost(LIMIT).until(() -> LeaseRunner.shutdown(client.runtime()).phase() != Phase.OPEN);

        Run late = new Run(user, () -> {});

        if (late.result != null) {
            await().atMost(LIMIT).until(late.result::isDone);
        }
        staysTrue(() -> !late.began.isDone());
        mayReturn.countDown();
        assertThat(closing).succeedsWithin(LIMIT);
        assertThat(earlier.result).succeedsWithin(LIMIT);
    }
}
