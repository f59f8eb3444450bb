package io.pinfold.stack;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.ClientClosedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.election.ElectionState;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.election.LeadershipListener;
import io.pinfold.election.TermEnd;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.WorkQueue;
import io.pinfold.stack.FlushAtShutdownTest.OwnClient;
import io.pinfold.stack.FlushAtShutdownTest.StartersClient;
import io.pinfold.stack.FlushAtShutdownTest.Totals;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** What a bean that is older than the client can still do while Spring destroys it. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class ClientClosesLastTest {
    private static final String SHORT_TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase=100ms";
    private static final String WARNING = "client-closes-early";

    private final List<Object> outcomes = new CopyOnWriteArrayList<>();
    private Callable<?> lastTask = () -> "destroyed";

    /** Awaits its last task in another thread, as an executor does. */
    private final class Workers implements DisposableBean {
        @Override
        public void destroy() throws InterruptedException {
            FutureTask<?> task = new FutureTask<>(lastTask);
            new Thread(task, "last-task").start();
            try {
                outcomes.add(task.get());
            } catch (ExecutionException e) {
                outcomes.add(e.getCause());
            }
        }
    }

    private ApplicationContextRunner application() {
        return Stack.checked().withBean(Workers.class, Workers::new);
    }

    @ParameterizedTest
    @ValueSource(classes = {StartersClient.class, OwnClient.class})
    void awaitedTaskGetsItsLock(Class<?> setup) {
        application().withUserConfiguration(Totals.class, setup).run(context -> {
            PinfoldClient client = context.getBean(PinfoldClient.class);
            lastTask = () -> DistributedLock.at(client, "/last").callWithLock(Lease::isHeld);

            context.close();

            assertThat(outcomes).containsExactly(true);
            assertThat(client.session().state()).isEqualTo(SessionState.CLOSED);
        });
    }

    @Test
    void destroyMethodRunsAnAtMostOnceJobAndTakesItems() {
        AtomicReference<PinfoldClient> client = new AtomicReference<>();
        DisposableBean report = () -> {
            PinfoldClient closing = requireNonNull(client.get());
            outcomes.add(runsAtMostOnce(closing, "/report"));
            try (WorkQueue<String> queue = WorkQueue.at(closing, "/drained", Codec.TEXT)) {
                queue.put("last item");
                outcomes.add(queue.take().item());
            }
        };

        Stack.checked()
                .withBean(DisposableBean.class, () -> report)
                .run(context -> client.set(context.getBean(PinfoldClient.class)));

        assertThat(outcomes).containsExactly(true, "last item");
    }

    /** The beans of the job may be destroyed under it, and nobody would repeat the run. */
    @Test
    void otherThreadLeavesAnAtMostOnceJobToAnotherInstance(PinfoldClient other) throws InterruptedException {
        application().run(context -> {
            PinfoldClient client = context.getBean(PinfoldClient.class);
            lastTask = () -> runsAtMostOnce(client, "/left");
        });

        assertThat(outcomes).singleElement().isInstanceOf(ClientClosedException.class);
        assertThat(runsAtMostOnce(other, "/left")).isTrue();
    }

    private static boolean runsAtMostOnce(PinfoldClient client, String path) throws InterruptedException {
        return JobGuard.builder(client, path)
                .period(Duration.ofDays(1))
                .atMostOnce()
                .build()
                .runIfDue(run -> {});
    }

    @Test
    void termEndsBeforeAnOlderBeanIsDestroyed() {
        application().run(context -> {
            LeaderElection election = LeaderElection.at(context.getBean(PinfoldClient.class), "/leader");
            var _ = election.start(new LeadershipListener() {
                @Override
                public void elected(Leadership leadership) {
                    outcomes.add("elected");
                }

                @Override
                public void revoked(TermEnd end) {
                    outcomes.add("revoked");
                }
            });
            await().until(() -> !outcomes.isEmpty());
        });

        assertThat(outcomes).containsExactly("elected", "revoked", "destroyed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void awaitedRunOfAnElectionFailsWhileTheClientStaysOpen(boolean isStandby, PinfoldClient other, CapturedOutput log)
            throws InterruptedException {
        String path = "/" + UUID.randomUUID();
        try (LeaderElection rival = LeaderElection.at(other, path)) {
            if (isStandby) {
                rival.campaign();
            }
            application().run(context -> {
                PinfoldClient client = context.getBean(PinfoldClient.class);
                LeaderElection election = LeaderElection.at(client, path);
                CountDownLatch begun = new CountDownLatch(isStandby ? 0 : 1);
                FutureTask<Boolean> run = new FutureTask<>(() -> {
                    election.run(_ -> leadUntilInterrupted(begun));
                    return true;
                });
                new Thread(run).start();
                begun.await();
                await().until(() -> election.state() != ElectionState.IDLE);
                lastTask = () -> {
                    assertThatThrownBy(run::get).hasCauseInstanceOf(ClientClosedException.class);
                    return DistributedLock.at(client, "/flush").callWithLock(_ -> "flushed");
                };
            });
        }

        assertThat(outcomes).isEqualTo(isStandby ? List.of("flushed") : List.of("stopped", "flushed"));
        assertThat(log.getAll()).doesNotContain(WARNING);
    }

    private void leadUntilInterrupted(CountDownLatch begun) throws InterruptedException {
        try {
            begun.countDown();
            new CountDownLatch(1).await();
        } finally {
            outcomes.add("stopped");
        }
    }

    @Test
    void backgroundRunsFailAndSoDoesALaterRunAfterAPause(CapturedOutput log) {
        application().run(context -> {
            PinfoldClient client = context.getBean(PinfoldClient.class);
            List<CompletableFuture<Void>> runs = List.of(
                    LeaderElection.at(client, "/started").start(),
                    LeaderElection.at(client, "/async").runAsync(Leadership::ended));
            lastTask = () -> {
                runs.forEach(run -> assertThatThrownBy(run::get).hasCauseInstanceOf(ClientClosedException.class));
                long begun = System.nanoTime();
                assertThatThrownBy(() -> LeaderElection.at(client, "/late").run(_ -> outcomes.add("led")))
                        .isInstanceOf(ClientClosedException.class);
                assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(500));
                return client.sessionState();
            };
        });

        assertThat(outcomes).containsExactly(SessionState.CONNECTED);
        assertThat(log.getAll()).doesNotContain(WARNING);
    }

    /** The work lasts for several timeouts, and the waiting thread is blocked all that time. */
    @Test
    void runningWorkKeepsTheClientBesideACallThatWaitsForEver(PinfoldClient other, CapturedOutput log)
            throws InterruptedException {
        try (var _ = DistributedLock.at(other, "/kept").acquire()) {
            application()
                    .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=1s")
                    .run(context -> {
                        PinfoldClient client = context.getBean(PinfoldClient.class);
                        lastTask = () -> DistributedLock.at(client, "/work").callWithLock(_ -> {
                            new Thread(new FutureTask<>(DistributedLock.at(client, "/kept")::acquire)).start();
                            await().during(Duration.ofSeconds(3)).until(() -> true);
                            return log.getAll().contains(WARNING) ? "closing" : "open";
                        });
                    });
        }

        assertThat(outcomes).containsExactly("open");
    }

    @Test
    void callThatWaitsForEverClosesTheClientEarly(PinfoldClient other, CapturedOutput log) throws InterruptedException {
        Lease taken = DistributedLock.at(other, "/taken").acquire();
        try (taken) {
            application().withPropertyValues(SHORT_TIMEOUT).run(context -> {
                lastTask = DistributedLock.at(context.getBean(PinfoldClient.class), "/taken")::acquire;
            });
        }

        assertThat(outcomes).singleElement().isInstanceOf(ClientClosedException.class);
        assertThat(log.getAll()).containsOnlyOnce(WARNING).contains("last-task");
    }

    @Test
    void beanThatIsMerelySlowKeepsTheClient(CapturedOutput log) {
        application().withPropertyValues(SHORT_TIMEOUT).run(context -> {
            PinfoldClient client = context.getBean(PinfoldClient.class);
            lastTask = () -> {
                await().during(Duration.ofSeconds(1)).until(() -> client.sessionState() != SessionState.CLOSED);
                return "open";
            };
        });

        assertThat(outcomes).containsExactly("open");
        assertThat(log.getAll()).doesNotContain(WARNING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/tenant", "client without a destroy method"})
    void sharedClientKeepsItsTerm(String bean, PinfoldClient shared) throws InterruptedException {
        boolean isView = bean.startsWith("/");
        try (LeaderElection election = LeaderElection.at(shared, "/shared")) {
            var _ = election.start();
            await().until(election::hasLeadership);

            application()
                    .withBean(
                            PinfoldClient.class,
                            () -> isView ? shared.namespace(bean) : shared,
                            definition -> definition.setDestroyMethodName(isView ? "close" : ""))
                    .run(context -> assertThat(context).hasNotFailed());

            assertThat(DistributedLock.at(shared, "/later").callWithLock(Lease::isHeld))
                    .isTrue();
            assertThat(election.hasLeadership()).isTrue();
        }
    }
}
