package io.pinfold.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.UserCode;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.election.LeadershipListener;
import io.pinfold.election.TermEnd;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.groups.Partitioner;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.LockSet;
import io.pinfold.queue.WorkQueue;
import io.pinfold.queue.WorkQueueBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.support.locks.LockRegistry;

/** Every way to let Pinfold run code under a lease, for {@link RunnerContractTest}. */
enum RunnerUser {
    WITH_LOCK(true),
    TRY_WITH_LOCK(true),
    WITH_LOCK_ASYNC(true),
    READ_LOCK(true),
    WRITE_LOCK(true),
    SEMAPHORE(true),
    LOCK_SET(true),
    JOB(false),
    INTERRUPTIBLE_JOB(true),
    HANDLER(false),
    INTERRUPTIBLE_HANDLER(true),
    LEADER_BODY(true),
    LEADER_TASK(false),
    ELECTED(false),
    ASSIGNED(false),
    INTERRUPTIBLE_ASSIGNED(true),
    SPRING_ONCE_PER(true),
    SPRING_LEADER_METHOD(true),
    SPRING_LEADER_BEAN(true),
    SPRING_SHEDLOCK(true),
    SPRING_LOCK_REGISTRY(false),
    // These run their code when the recipe is closed or the lease is lost.
    STOP_REVOKED(false),
    STOP_REVOKING(false),
    STOP_SPRING_LEADER_BEAN(false);

    /** The application's code. */
    @FunctionalInterface
    interface Code {
        void run() throws Exception;

        default void runUnchecked() {
            try {
                run();
            } catch (Exception e) {
                throw Failures.rethrown(e);
            }
        }
    }

    /** What a test needs of a recipe that was started. */
    static class Started {
        /** Closes the recipe, or stops the Spring context. */
        final CompletableFuture<Code> closer = new CompletableFuture<>();
        /** Completes when code that runs at the end is sure to be called. */
        final CompletableFuture<Void> holds = new CompletableFuture<>();
        /** The result for the caller; null if there is no caller. */
        CompletableFuture<?> result;
        /** Whether the servers have the work as done; null if nothing is recorded. */
        BooleanSupplier recorded;

        AnnotationConfigApplicationContext context;
    }

    private static final Duration FOREVER = Duration.ofDays(365_000);

    final boolean interrupts;

    RunnerUser(boolean interrupts) {
        this.interrupts = interrupts;
    }

    boolean runsAtTheEnd() {
        return name().startsWith("STOP_");
    }

    boolean isSpring() {
        return name().contains("SPRING_");
    }

    /** Starts the recipe below a root, and fills in {@code started}. Does not wait for the code. */
    void start(PinfoldClient client, PinfoldClient operator, String root, Code code, Started started) throws Exception {
        switch (this) {
            case WITH_LOCK ->
                inThread(started, () -> DistributedLock.at(client, root).withLock(lease -> code.run()));
            case TRY_WITH_LOCK ->
                inThread(started, () -> DistributedLock.at(client, root).tryWithLock(FOREVER, lease -> code.run()));
            case WITH_LOCK_ASYNC ->
                started.result = DistributedLock.at(client, root).withLockAsync(lease -> {
                    code.run();
                    return completedFuture(true);
                });
            case READ_LOCK ->
                inThread(
                        started,
                        () -> DistributedReadWriteLock.at(client, root).read().withLock(lease -> code.run()));
            case WRITE_LOCK ->
                inThread(
                        started,
                        () -> DistributedReadWriteLock.at(client, root).write().withLock(lease -> code.run()));
            case SEMAPHORE ->
                inThread(
                        started,
                        () -> DistributedSemaphore.builder(client, root)
                                .permits(1)
                                .build()
                                .withLock(permit -> code.run()));
            case LOCK_SET ->
                inThread(
                        started,
                        () -> LockSet.of(client, root + "/a", root + "/b").withLock(leases -> code.run()));
            case JOB, INTERRUPTIBLE_JOB -> {
                JobGuard.Builder job = JobGuard.builder(client, root).period(FOREVER);
                started.recorded = () -> hasRun(operator, root);
                inThread(
                        started,
                        () -> (interrupts ? job.interruptOnLoss() : job).build().runIfDue(run -> code.run()));
            }
            case HANDLER, INTERRUPTIBLE_HANDLER -> {
                WorkQueue<String> outside = WorkQueue.at(operator, root, Codec.TEXT);
                outside.put("item");
                outside.close();
                started.recorded = () -> outside.inspect().size() == 0;
                WorkQueueBuilder<String> queue = WorkQueue.builder(client, root, Codec.TEXT);
                started.closer.complete(
                        (interrupts ? queue.interruptOnLoss() : queue).build().consume(1, item -> code.run())::close);
            }
            case LEADER_BODY, LEADER_TASK, ELECTED, STOP_REVOKED ->
                elect(LeaderElection.at(client, root), code, started);
            case ASSIGNED, INTERRUPTIBLE_ASSIGNED, STOP_REVOKING -> {
                Partitioner.Builder member = Partitioner.builder(client, root)
                        .resources(List.of("shard"))
                        .settleFor(Duration.ZERO);
                if (runsAtTheEnd()) {
                    member.onAssigned(shard -> started.holds.complete(null)).onRevoking(shard -> code.run());
                } else {
                    member.onAssigned(shard -> code.run());
                }
                started.closer.complete((interrupts ? member.interruptOnLoss() : member).join("member")::close);
            }
            default -> startSpring(client, operator, root, code, started);
        }
        started.closer.complete(() -> {});
    }

    private void elect(LeaderElection election, Code code, Started started) {
        started.closer.complete(election::close);
        if (this == LEADER_BODY) {
            inThread(new Started(), () -> election.run(leadership -> code.run()));
        } else if (this == LEADER_TASK) {
            var unused = election.runAsync(leadership -> {
                code.runUnchecked();
                return completedFuture(null);
            });
        } else {
            var unused = election.start(new LeadershipListener() {
                @Override
                public void elected(Leadership leadership) {
                    started.holds.complete(null);
                    if (!runsAtTheEnd()) {
                        code.runUnchecked();
                    }
                }

                @Override
                public void revoked(TermEnd end) {
                    if (runsAtTheEnd()) {
                        code.runUnchecked();
                    }
                }
            });
        }
    }

    private void startSpring(PinfoldClient client, PinfoldClient operator, String root, Code code, Started started) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        started.context = context;
        started.closer.complete(context::stop);
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("pinfold.servers", "unused", "pinfold.root", root)));
        context.registerBean(PinfoldClient.class, () -> client);
        switch (this) {
            case SPRING_ONCE_PER -> context.registerBean(Job.class, Job::new);
            case SPRING_LEADER_METHOD -> context.registerBean(LeaderMethod.class, LeaderMethod::new);
            case SPRING_LEADER_BEAN -> context.registerBean(LeaderBean.class, () -> new LeaderBean(code, () -> {}));
            case STOP_SPRING_LEADER_BEAN ->
                context.registerBean(LeaderBean.class, () -> new LeaderBean(() -> started.holds.complete(null), code));
            default -> {}
        }
        context.register(PinfoldAutoConfiguration.class);
        context.refresh();
        switch (this) {
            case SPRING_ONCE_PER -> {
                started.recorded = () -> hasRun(operator, root + "/jobs/job");
                inThread(started, () -> context.getBean(Job.class).run(code));
            }
            case SPRING_LEADER_METHOD ->
                inThread(new Started(), () -> {
                    Leaders leaders = context.getBean(Leaders.class);
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> !leaders.isRunning()
                                    || leaders.leadership("leader").isPresent());
                    context.getBean(LeaderMethod.class).run(code);
                });
            case SPRING_SHEDLOCK ->
                inThread(
                        started,
                        () -> new DefaultLockingTaskExecutor(context.getBean(LockProvider.class))
                                .executeWithLock(
                                        (Runnable) code::runUnchecked,
                                        new LockConfiguration(
                                                Instant.now(), "task", Duration.ofHours(1), Duration.ZERO)));
            case SPRING_LOCK_REGISTRY ->
                inThread(started, () -> {
                    Lock lock = context.getBean(LockRegistry.class).obtain("lock");
                    lock.lock();
                    try {
                        code.run();
                    } finally {
                        lock.unlock();
                    }
                });
            default -> {}
        }
    }

    private static boolean hasRun(PinfoldClient operator, String path) {
        return JobGuard.builder(operator, path)
                .period(FOREVER)
                .build()
                .inspect()
                .lastSlot()
                .isPresent();
    }

    private static void inThread(Started started, Code call) {
        started.result = inThread(call);
    }

    /** {@return the outcome of a call in a new thread; an interrupt that is left over counts as a failure} */
    static CompletableFuture<Object> inThread(Code call) {
        Callable<Object> checked = Executors.callable(() -> {
            try {
                call.runUnchecked();
            } finally {
                requireNoInterrupt();
            }
        });
        return UserCode.callOn(task -> new Thread(task).start(), checked);
    }

    private static void requireNoInterrupt() {
        if (Thread.interrupted()) {
            throw new AssertionError("The interrupt outlived the code");
        }
    }

    static class Job {
        @OncePer(value = "PT8760000H", name = "job")
        void run(Code code) throws Exception {
            code.run();
        }
    }

    static class LeaderMethod {
        @LeaderOnly
        void run(Code code) throws Exception {
            code.run();
        }
    }

    /** Like Spring's message listeners, it stops in the background, and answers a second stop at once. */
    @LeaderOnly
    static class LeaderBean extends StartableBean implements SmartLifecycle {
        private final Code onStart;
        private final Code onStop;

        LeaderBean(Code onStart, Code onStop) {
            this.onStart = onStart;
            this.onStop = onStop;
        }

        @Override
        public void start() {
            super.start();
            onStart.runUnchecked();
        }

        @Override
        public void stop(Runnable callback) {
            boolean wasRunning = isRunning();
            stop();
            var unused = inThread(wasRunning ? onStop : () -> {}).whenComplete((stopped, failure) -> callback.run());
        }

        @Override
        public boolean isAutoStartup() {
            return false;
        }
    }
}
