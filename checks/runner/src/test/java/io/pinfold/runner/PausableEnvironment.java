package io.pinfold.runner;

import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.net.NettyEnvironment;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** A real client environment whose clock can skip ahead, as if the process had been paused. */
final class PausableEnvironment implements ClientEnvironment {
    private final ClientEnvironment real = new NettyEnvironment(null);
    private final CallbackGate callbacks = new CallbackGate(real.callbacks());
    private final CallbackGate leaseSteps = new CallbackGate(real.leaseSteps());
    private final CallbackGate notices = new CallbackGate(real.notices());
    private final AtomicLong skippedNanos = new AtomicLong();
    private final AtomicLong wallOffsetMillis = new AtomicLong();
    private final Map<Object, Runnable> timers = new ConcurrentHashMap<>();

    /** An hour passes. The leases are lost, but nothing has noticed that yet. */
    void pause() {
        skippedNanos.addAndGet(Duration.ofHours(1).toNanos());
    }

    /** Sets only the wall clock forward, so that the leases count as lost until a server confirms the session. */
    void setClockForward() {
        wallOffsetMillis.addAndGet(Duration.ofHours(1).toMillis());
    }

    /** Runs the timers that became due during the pause. */
    void fireTimers() {
        timers.keySet().forEach(key -> real.execute(() -> fire(key)));
    }

    /** Lets an hour pass, and waits until the client's loop has run its timers. */
    void passAnHour() {
        pause();
        CompletableFuture<Void> done = new CompletableFuture<>();
        real.execute(
                () -> { // on the loop, so that no timer is being replaced
                    List.copyOf(timers.keySet()).forEach(this::fire);
                    done.complete(null);
                });
        done.join();
    }

    private void fire(Object key) {
        Runnable task = timers.remove(key);
        if (task != null) {
            task.run();
        }
    }

    @Override
    public Cancellable schedule(long delayNanos, Runnable task) {
        Object key = new Object();
        timers.put(key, task);
        Cancellable timer = real.schedule(delayNanos, () -> fire(key));
        return () -> {
            timers.remove(key);
            timer.cancel();
        };
    }

    @Override
    public long nanoTime() {
        return real.nanoTime() + skippedNanos.get();
    }

    @Override
    public long wallMillis() {
        return real.wallMillis()
                + wallOffsetMillis.get()
                + Duration.ofNanos(skippedNanos.get()).toMillis();
    }

    @Override
    public void execute(Runnable task) {
        real.execute(task);
    }

    @Override
    public ServerConnection connect(String host, int port, ServerConnectionListener listener) {
        return real.connect(host, port, listener);
    }

    @Override
    public CallbackGate callbacks() {
        return callbacks;
    }

    @Override
    public Executor workers() {
        return real.workers();
    }

    @Override
    public CallbackGate leaseSteps() {
        return leaseSteps;
    }

    @Override
    public CallbackGate notices() {
        return notices;
    }

    @Override
    public long randomLong() {
        return real.randomLong();
    }

    @Override
    public String processName() {
        return real.processName();
    }

    @Override
    public void close() {
        real.close();
    }
}
