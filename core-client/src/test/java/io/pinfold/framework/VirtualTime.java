package io.pinfold.framework;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.ClientRuntime;
import io.pinfold.internal.core.LogThrottle;
import io.pinfold.internal.core.RuntimeInternals;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** A clock, timers and an executor that the test controls. Confined to one thread. */
final class VirtualTime implements ClientRuntime, RuntimeInternals {
    private final Map<Class<?>, Object> shared = new HashMap<>();
    ClientObserver observer = ClientObserver.NONE;

    private record Timer(long at, long number, Runnable task) {}

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::number));
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long now;
    private long numbers;
    private int guids;

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
        Timer timer = new Timer(now + Blocking.toNanos(delay), numbers++, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public Executor callbackExecutor() {
        return tasks::add;
    }

    @Override
    public Runnable scheduleOnLoop(Duration delay, Runnable task) {
        return schedule(delay, task)::cancel;
    }

    @Override
    public Executor leaseExecutor() {
        return tasks::add;
    }

    @Override
    public Executor noticeExecutor() {
        return tasks::add;
    }

    @Override
    public LogThrottle throttle(String event) {
        return new LogThrottle(this::nanoTime);
    }

    @Override
    public <T> T shared(Class<T> type, Supplier<T> maker) {
        return type.cast(shared.computeIfAbsent(type, key -> maker.get()));
    }

    @Override
    public ClientObserver observer() {
        return observer;
    }

    @Override
    public String newGuid() {
        return "guid" + ++guids;
    }

    @Override
    public String processName() {
        return "process";
    }

    int timers() {
        return timers.size();
    }

    /** {@return how many timers were ever set} */
    long timersSet() {
        return numbers;
    }

    /** Runs all tasks that are due. */
    void settle() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Advances the time from timer to timer. */
    void advance(Duration by) {
        settle();
        long until = now + by.toNanos();
        while (!timers.isEmpty() && timers.peek().at() <= until) {
            Timer timer = timers.remove();
            now = timer.at();
            tasks.add(timer.task());
            settle();
        }
        now = until;
    }
}
