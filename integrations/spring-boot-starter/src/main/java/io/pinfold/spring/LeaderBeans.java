package io.pinfold.spring;

import io.pinfold.client.UserCode;
import io.pinfold.election.Leadership;
import io.pinfold.evidence.Checklist;
import io.pinfold.internal.lease.LeasedWork;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/** The beans of one election, which run on the leader only. Thread-safe. */
final class LeaderBeans {
    /**
     * An instance that cannot start its beans campaigns again within 5 s. If it has not led again for this long, another
     * instance does.
     */
    private static final Duration TURN = Duration.ofMinutes(1);

    private record Bean(String name, Lifecycle lifecycle) {}

    private record Failure(String reason, Instant time) {
        /** The clock may have been set back since. */
        boolean isRecent(Instant now) {
            return Duration.between(time, now).abs().compareTo(TURN) < 0;
        }
    }

    private final InstantSource clock;
    private final List<Bean> beans = new CopyOnWriteArrayList<>();
    /** What a bean does at present that may take long; empty if there is none. */
    private volatile String busy = "";

    private volatile @Nullable Failure failure;

    /** The beans that have been started, from then until they are to be stopped. */
    private volatile List<Bean> working = List.of();

    /** A method may have made this instance the leader while the application was still starting. */
    private final CompletableFuture<Void> startAllowed = new CompletableFuture<>();

    LeaderBeans(InstantSource clock) {
        this.clock = clock;
    }

    void add(String name, Lifecycle bean) {
        beans.add(new Bean(name, bean));
    }

    void allowStart() {
        startAllowed.complete(null);
    }

    /** {@return whether there are beans that run, or would run if this instance became the leader} */
    boolean hasWorkLeft() {
        List<Bean> started = working;
        return started.isEmpty()
                ? !beans.isEmpty()
                : started.stream().anyMatch(bean -> bean.lifecycle().isRunning());
    }

    /** Spring starts each {@link Lifecycle} on which a bean depends that it starts itself. */
    void refuseIfStarted() {
        for (Bean bean : beans) {
            if (bean.lifecycle().isRunning()) {
                throw new UnprotectedException(
                        "The bean " + bean.name()
                                + " has @LeaderOnly, but runs on every instance: it was started before"
                                + " the election, for a bean that depends on it.",
                        "Do not inject " + bean.name() + " into a SmartLifecycle that is started with the application,"
                                + " or inject it as an ObjectProvider.");
            }
        }
    }

    /** Only the election may start the beans. */
    void refuseStart() {
        if (!beans.isEmpty()) {
            throw new UnprotectedException(
                    "The bean " + beans.get(0).name()
                            + " has @LeaderOnly, but ConfigurableApplicationContext.start() would start it on every"
                            + " instance.",
                    "Do not call start(): Spring Boot has started the application already. After stop(), close the"
                            + " application and run it again.");
        }
    }

    /** Answers whether the leader's beans work as far as this instance is concerned. */
    void answer(Checklist checks, String check) {
        Failure last = failure;
        String now = busy;
        String idle = working.stream()
                .filter(bean -> !bean.lifecycle().isRunning())
                .map(bean -> "the bean " + bean.name())
                .collect(Collectors.joining(" and "));
        if (last != null && last.isRecent(clock.instant())) {
            checks.bad(check, last.reason());
        } else if (last != null) {
            checks.unknown(check, last.reason() + " at " + last.time() + ", and another instance has led since");
        } else if (!now.isEmpty()) {
            checks.unknown(check, now);
        } else if (!idle.isEmpty()) {
            checks.unknown(
                    check,
                    "this instance leads, but " + idle
                            + " stopped without being asked to: unless its work is finished, no instance is doing it");
        } else {
            checks.good(check);
        }
    }

    /**
     * Starts the beans in a thread of its own, and stops them when the leadership ends.
     *
     * @return completes when all have stopped; fails if one could not be started
     */
    CompletableFuture<Void> run(Leadership leadership, LeasedWork calls, String thread) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        if (startAllowed.isDone() && beans.isEmpty()) {
            return leadership.ended().thenApply(end -> null);
        }
        new Thread(() -> run(leadership, calls, stopped), thread).start();
        return stopped;
    }

    private void run(Leadership leadership, LeasedWork calls, CompletableFuture<Void> stopped) {
        CompletableFuture.anyOf(startAllowed, leadership.ended()).join();
        Deque<Bean> started = new ArrayDeque<>();
        Throwable thrown = start(calls, started);
        if (thrown == null) {
            leadership.ended().join();
        }
        working = List.of();
        calls.runCleanup(() -> started.forEach(this::stop));
        busy = "";
        if (thrown == null) {
            stopped.complete(null);
        } else {
            stopped.completeExceptionally(thrown);
        }
    }

    /** {@return what a bean threw; null if all were started, or the leadership is over} */
    private @Nullable Throwable start(LeasedWork calls, Deque<Bean> started) {
        for (Bean bean : beans) {
            busy = "the bean " + bean.name() + " is being started";
            CompletableFuture<Boolean> start = UserCode.call(() -> calls.tryRun(() -> {
                started.push(bean);
                bean.lifecycle().start();
            }));
            Throwable thrown = start.handle((ran, failed) -> failed).join();
            if (calls.isOver()) {
                return null; // a bean may have thrown something because it was interrupted
            }
            if (thrown != null) {
                failure = new Failure("the bean " + bean.name() + " could not be started: " + thrown, clock.instant());
                return thrown;
            }
        }
        failure = null;
        working = List.copyOf(beans);
        busy = "";
        return null;
    }

    private void stop(Bean bean) {
        busy = "the bean " + bean.name() + " is being stopped";
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        UserCode.run(() -> {
            try {
                if (bean.lifecycle() instanceof SmartLifecycle smart) {
                    smart.stop(() -> stopped.complete(null)); // may stop in the background
                } else {
                    bean.lifecycle().stop();
                    stopped.complete(null);
                }
            } catch (Throwable thrown) {
                stopped.complete(null);
                throw thrown;
            }
        });
        stopped.join();
    }
}
