package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.LeaseLostException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.runner.RunnerUser.Code;
import io.pinfold.runner.RunnerUser.Started;
import io.pinfold.testing.junit.EnsembleExtension;
import io.pinfold.testing.junit.PinfoldTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client whose leases a test can end in several ways, and the code that runs under them. */
@PinfoldTest
@Timeout(180)
public abstract class RunnerFixture {
    static final Duration LIMIT = Duration.ofSeconds(60);
    static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(10);
    /** How long a test watches that something does not happen. */
    static final Duration A_WHILE = Duration.ofMillis(150);

    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    final PausableEnvironment process = new PausableEnvironment();
    final CountDownLatch mayReturn = new CountDownLatch(1);
    final CompletableFuture<Void> leaseEnded = new CompletableFuture<>();
    final List<String> leases = new CopyOnWriteArrayList<>();
    final List<String> endedLeases = new CopyOnWriteArrayList<>();
    final List<Run> runs = new ArrayList<>();
    volatile boolean pausesAtEachGrant;
    PinfoldClient client;
    PinfoldClient operator;

    /** The ways to lose a lease. */
    public enum Loss {
        SESSION,
        /** An operator deletes the znode of the lease; of a set, only that of the last lease. */
        ZNODE,
        FIRST_ZNODE_OF_A_SET,
        /** The code is told of a loss after a jump of the clock, and then a server confirms the session. */
        NOT_FINAL
    }

    /** One user of the runner. Its code runs once; repetitions wait for the end of the test. */
    protected final class Run extends Started {
        final String root = "/" + UUID.randomUUID();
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
            user.start(view, operator, root, once, this);
        }

        public void closeRecipe() throws Exception {
            closer.get().run();
        }
    }

    @BeforeEach
    protected void connect(PinfoldClient other) {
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
                        endedLeases.add(hold.path());
                        leaseEnded.complete(null);
                    }
                })
                .build(process);
        client.awaitConnected(LIMIT);
    }

    @AfterEach
    protected void close() {
        mayReturn.countDown();
        runs.forEach(run -> run.application.runUnchecked());
        client.close();
    }

    static Duration timeOf(Code code) {
        long startNanos = System.nanoTime();
        code.runUnchecked();
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    boolean hasWork() {
        return LeaseRunner.activeWork(client.runtime()).has(work -> true);
    }

    /** {@return a run whose code has begun, or will begin when its recipe stops} */
    protected Run begin(RunnerUser user, Code code) throws Exception {
        Run run = new Run(user, code);
        assertThat(user.runsAtTheEnd() ? run.holds : run.began).succeedsWithin(LIMIT);
        return run;
    }

    protected void assertWaits(Run run, CompletableFuture<?> closing) {
        assertThat(run.began).succeedsWithin(LIMIT);
        String lease = leases.get(leases.size() - 1);
        staysTrue(() -> !closing.isDone() && exists(lease));

        mayReturn.countDown();

        assertThat(closing).succeedsWithin(LIMIT);
        assertThat(run.returned).isDone();
        await().atMost(LIMIT).until(() -> !exists(lease));
    }

    void assertLossIsReported(Run run, RunnerUser user) {
        if (run.result != null) {
            assertThat(run.result)
                    .as("the result of %s", user)
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(LeaseLostException.class);
        }
        assertNotRecorded(run);
    }

    static void assertNotRecorded(Run run) {
        if (run.recorded != null) {
            staysTrue(() -> !run.recorded.getAsBoolean());
        }
    }

    static void staysTrue(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(20))
                .during(A_WHILE)
                .atMost(LIMIT)
                .failFast(() -> !condition.call())
                .until(condition);
    }

    void lose(Loss loss, Run run) {
        switch (loss) {
            case SESSION -> loseLeases();
            case ZNODE -> delete(leases.get(leases.size() - 1));
            case FIRST_ZNODE_OF_A_SET -> delete(leases.get(0));
            case NOT_FINAL -> {
                do {
                    process.setClockForward();
                } while (!run.lease.isOver());
                await().until(() -> run.lease.isHeld() || run.lease.lost().isDone());
            }
        }
    }

    private void delete(String lease) {
        operator.delete(lease);
        await().until(() -> endedLeases.contains(lease));
    }

    void loseLeases() {
        process.pause();
        process.fireTimers();
        assertThat(leaseEnded).succeedsWithin(LIMIT);
    }

    /** Blocks as many database drivers do. */
    protected void ignoreInterrupts() {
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

    boolean exists(String lease) {
        return operator.exists(lease).isPresent();
    }
}
