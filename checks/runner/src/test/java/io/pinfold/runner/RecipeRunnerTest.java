package io.pinfold.runner;

import static io.pinfold.runner.RunnerUser.inThread;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.election.LeaderElection;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import java.time.Duration;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.Arguments;

/** The contract for the code that recipes run. */
@Tag("slow")
class RecipeRunnerTest extends RunnerContractTest {
    @Override
    protected List<RecipeUser> allUsers() {
        return users().toList();
    }

    static Stream<RecipeUser> users() {
        return Arrays.stream(RecipeUser.values());
    }

    static Stream<RecipeUser> starters() {
        return users().filter(user -> !user.runsAtTheEnd());
    }

    static Stream<RecipeUser> checkedStarters() {
        return starters();
    }

    static Stream<RecipeUser> startersThatSayHeld() {
        return starters();
    }

    static Stream<RecipeUser> startersWithAStop() {
        return starters().filter(user -> user.stop() != RunnerUser.Stop.NONE);
    }

    static Stream<RecipeUser> lateStarters() {
        return Stream.of(
                RecipeUser.WITH_LOCK,
                RecipeUser.WITH_LOCK_ASYNC,
                RecipeUser.JOB,
                RecipeUser.HANDLER,
                RecipeUser.LEADER_TASK);
    }

    static Stream<Arguments> finalLosses() {
        return Stream.concat(
                combine(starters(), Loss.SESSION, Loss.ZNODE),
                combine(Stream.of(RecipeUser.LOCK_SET), Loss.FIRST_ZNODE_OF_A_SET));
    }

    static Stream<Arguments> losses() {
        Stream<RecipeUser> withAnOutcome =
                EnumSet.range(RecipeUser.WITH_LOCK, RecipeUser.INTERRUPTIBLE_HANDLER).stream();
        return Stream.concat(finalLosses(), combine(withAnOutcome, Loss.NOT_FINAL));
    }

    @Test
    void closingWaitsForCodeInANamespace() throws Exception {
        Run run = new Run(RecipeUser.WITH_LOCK, client.namespace("/"), this::ignoreInterrupts);

        assertWaits(run, inThread(() -> {
            run.began.get();
            client.close();
        }));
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

    /** Nobody would repeat the run, so an interrupt would leave it half done. */
    @Test
    void jobThatRunsAtMostOnceIsNotInterrupted() {
        JobGuard job = JobGuard.builder(client, "/payroll")
                .period(RunnerUser.FOREVER)
                .atMostOnce()
                .build();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

        var _ = inThread(() -> job.runIfDue(run -> {
            process.pause();
            process.fireTimers();
            run.lease().lost().join();
            interrupted.complete(Thread.interrupted());
        }));

        assertThat(interrupted).succeedsWithin(LIMIT).isEqualTo(false);
    }

    @Test
    void logOfAnInterruptedHandlerNamesTheOptionThatDeclinesTheInterrupt() throws Exception {
        Run run = begin(RecipeUser.KEYED_HANDLER, mayReturn::await);

        loseLeases();

        await().untilAsserted(() -> assertThat(log.events("queue-handler-failed", run.root))
                .anyMatch(event -> event.getFormattedMessage().contains("interruptOnLoss(false)")));
    }

    @Test
    void jobBeforeItsFirstPeriodIsLoggedOnce() throws Exception {
        JobGuard.Builder job = JobGuard.builder(client, "/next-century")
                .period(Period.ofDays(1), ZonedDateTime.parse("2200-01-01T00:00Z"));

        assertThat(job.build().runIfDue(run -> {})).isFalse();
        assertThat(job.build().runIfDue(run -> {})).isFalse();

        assertThat(log.events("job-not-yet-due", "path=/next-century first=2200-01-01T00:00:00Z"))
                .hasSize(1);
    }

    /** The client remembers each job that it has logged, in one place for all its namespaces. */
    @Test
    void onlyAThousandJobsBeforeTheirFirstPeriodAreLogged() throws Exception {
        for (int tenant = 0; tenant < 1_010; tenant++) {
            JobGuard job = JobGuard.builder(client.namespace("/region-" + tenant % 2), "/tenant-" + tenant)
                    .period(Period.ofDays(1), ZonedDateTime.parse("2200-01-01T00:00Z"))
                    .build();
            assertThat(job.runIfDue(run -> {})).isFalse();
        }

        assertThat(log.events("job-not-yet-due", "path=/tenant-").size()).isEqualTo(1_000);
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
        var _ = election.runAsync(leadership -> {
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
        var _ = election.start();

        await().atMost(LIMIT).until(() -> election.hasLeadership() && !hasWork());
    }
}
