package io.pinfold.spring;

import static io.pinfold.runner.RunnerUser.inThread;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.runner.RunnerUser;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.support.locks.LockRegistry;

/** Every way in which the starter runs code under a lease. */
enum SpringUser implements RunnerUser {
    SPRING_ONCE_PER(true),
    SPRING_AT_MOST_ONCE(false),
    SPRING_LEADER_METHOD(true),
    SPRING_LEADER_BEAN(true),
    SPRING_SHEDLOCK(true),
    SPRING_LOCK_REGISTRY(false),
    STOP_SPRING_LEADER_BEAN(false);

    private final boolean interrupts;

    SpringUser(boolean interrupts) {
        this.interrupts = interrupts;
    }

    @Override
    public boolean interrupts() {
        return interrupts;
    }

    @Override
    public Stop stop() {
        return this == SPRING_LEADER_BEAN ? Stop.ALSO_AFTER_AN_EXCEPTION : Stop.NONE;
    }

    @Override
    public Set<String> warningsOfAHang() {
        return switch (this) {
            case SPRING_LEADER_METHOD, SPRING_LEADER_BEAN, STOP_SPRING_LEADER_BEAN -> Set.of(LEADER_WORKS_ON);
            default -> Set.of();
        };
    }

    @Override
    public void start(PinfoldClient client, PinfoldClient operator, String root, Code code, Started started) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        started.application = context::close;
        started.closer.complete(context::stop);
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", Map.of("pinfold.servers", "unused", "pinfold.root", root)));
        context.registerBean(PinfoldClient.class, () -> client);
        switch (this) {
            case SPRING_ONCE_PER, SPRING_AT_MOST_ONCE -> context.registerBean(Job.class, Job::new);
            case SPRING_LEADER_METHOD -> context.registerBean(LeaderMethod.class, LeaderMethod::new);
            case SPRING_LEADER_BEAN ->
                context.registerBean(LeaderBean.class, () -> new LeaderBean(code, started.stops::incrementAndGet));
            case STOP_SPRING_LEADER_BEAN ->
                context.registerBean(LeaderBean.class, () -> new LeaderBean(() -> started.holds.complete(null), code));
            default -> {}
        }
        context.register(PinfoldAutoConfiguration.class);
        context.refresh();
        if (name().contains("LEADER")) {
            Leaders leaders = context.getBean(Leaders.class);
            started.saysHeld = () -> leaders.leadership("leader").isPresent();
        }
        switch (this) {
            case SPRING_ONCE_PER -> {
                started.recorded = () -> RunnerUser.hasRun(operator, root + "/jobs/job");
                inThread(started, () -> context.getBean(Job.class).run(inRun(started, code)));
            }
            case SPRING_AT_MOST_ONCE ->
                inThread(started, () -> context.getBean(Job.class).runAtMostOnce(inRun(started, code)));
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

    private static Code inRun(Started started, Code code) {
        return () -> {
            started.saysHeld = OncePerRun.current().orElseThrow().lease()::isHeld;
            code.run();
        };
    }

    static class Job {
        @OncePer(value = "PT8760000H", name = "job")
        void run(Code code) throws Exception {
            code.run();
        }

        @OncePer(value = "PT8760000H", name = "payroll", atMostOnce = true)
        void runAtMostOnce(Code code) throws Exception {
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
            var _ = inThread(wasRunning ? onStop : () -> {}).whenComplete((stopped, failure) -> callback.run());
        }

        @Override
        public boolean isAutoStartup() {
            return false;
        }
    }
}
