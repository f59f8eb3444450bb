package io.pinfold.spring;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.Stat;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.testing.junit.PinfoldTest;
import io.pinfold.testing.kit.TestEnsemble;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.Lifecycle;

@PinfoldTest
@Timeout(180)
class LeadersTest {
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    /** Not shared with other tests, whose isolated clients keep their places until their sessions expire. */
    private final RecipePaths paths = new RecipePaths("/app-" + UUID.randomUUID());

    /** A failure of long ago says neither that the bean works nor that nobody does its work. */
    @Test
    void beanThatCouldNotBeStartedIsUnknownOnceAnotherInstanceLeads(TestEnsemble ensemble) {
        Leaders broken = leaders(ensemble.client("broken"), new BrokenBean());
        await().atMost(Duration.ofMinutes(1)).until(() -> verdict(broken).result() == Verdict.Result.BAD);
        StartableBean importer = new StartableBean();
        Leaders sound = leaders(ensemble.client("sound"), importer);
        await().atMost(Duration.ofMinutes(1)).until(importer::isRunning);

        now.set(Instant.EPOCH.plus(Duration.ofMinutes(2)));

        assertThat(verdict(broken).result()).isEqualTo(Verdict.Result.UNKNOWN);
        assertThat(verdict(broken).reason()).contains("importer could not be started");
        assertThat(verdict(sound).isGood()).isTrue();
        now.set(Instant.EPOCH.minus(Duration.ofHours(2)));
        assertThat(verdict(broken).result()).as("after the clock was set back").isEqualTo(Verdict.Result.UNKNOWN);
        broken.stop();
        sound.stop();
    }

    /** It may have finished, or failed. */
    @Test
    @Tag("slow")
    void beanThatStopsByItselfIsUnknown(TestEnsemble ensemble) {
        StartableBean importer = new StartableBean();
        Leaders leaders = leaders(ensemble.client("leader"), importer);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> importer.isRunning() && verdict(leaders).isGood());

        importer.stop();

        assertThat(verdict(leaders).result()).isEqualTo(Verdict.Result.UNKNOWN);
        assertThat(verdict(leaders).reason()).contains("importer stopped");
        leaders.stop();
        await().atMost(Duration.ofMinutes(1)).until(() -> verdict(leaders).isGood());
    }

    /** Otherwise, the application could not close its other beans before it is killed. */
    @Test
    @Tag("slow")
    void stopDoesNotWaitForServers(TestEnsemble ensemble) {
        PinfoldClient client = ensemble.client("isolated", settings -> settings.sessionTimeout(Duration.ofMinutes(1)));
        StartableBean importer = new StartableBean();
        Leaders leaders = leaders(client, importer);
        await().until(importer::isRunning);
        ensemble.faults().isolate(client);
        await().until(() -> client.sessionState() != SessionState.CONNECTED);

        assertThat(CompletableFuture.runAsync(leaders::stop, NEW_THREAD)).succeedsWithin(Duration.ofSeconds(15));

        assertThat(importer.isRunning()).isFalse();
        ensemble.faults().restore(client);
    }

    /** The work may be that of another instance, which cannot lead now. */
    @Test
    void leaderWithoutWorkIsUnknown(TestEnsemble ensemble) {
        Leaders leaders = new Leaders(ensemble.client("web"), new RecipePaths("/web"), now::get, Duration.ofMinutes(1));
        leaders.start();

        await().until(() -> leaders.leadership("importer").isPresent());

        assertThat(verdict(leaders).result()).isEqualTo(Verdict.Result.UNKNOWN);
        leaders.candidate("importer");
        assertThat(verdict(leaders).isGood()).isTrue();
        leaders.stop();
    }

    /** Scheduled methods are called until the application has stopped. Some of these rounds meet the moment that matters. */
    @Test
    @Tag("long")
    void callDuringTheStopDoesNotTakePartInTheElectionAgain(TestEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("stopping");
        ExecutorService caller = Executors.newSingleThreadExecutor();
        try {
            for (int round = 0; round < 5_000; round++) {
                Leaders leaders = new Leaders(client, new RecipePaths("/stopping"), now::get, Duration.ofMinutes(1));
                leaders.start();
                CountDownLatch began = new CountDownLatch(1);
                Future<?> calls = caller.submit(() -> {
                    while (leaders.isRunning()) {
                        leaders.candidate("leader");
                        began.countDown();
                    }
                });
                began.await();
                leaders.stop();
                calls.get();
            }
        } finally {
            caller.shutdownNow();
        }

        await().atMost(Duration.ofSeconds(30))
                .until(() -> client.exists("/stopping/elections/leader")
                        .map(Stat::numChildren)
                        .orElse(0)
                        .equals(0));
    }

    private Leaders leaders(PinfoldClient client, Lifecycle bean) {
        Leaders leaders = new Leaders(client, paths, now::get, Duration.ofMinutes(1));
        leaders.candidate("leader").beans().add("importer", bean);
        leaders.start();
        return leaders;
    }

    private static Verdict verdict(Leaders leaders) {
        Checklist checks = new Checklist("leader");
        leaders.answer(checks, "leader");
        return checks.verdict();
    }

    private static final class BrokenBean extends StartableBean {
        @Override
        public void start() {
            throw new IllegalStateException("the port is in use");
        }
    }
}
