package io.pinfold.election;

import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Subscription;
import io.pinfold.client.UserCode;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.mistakes.MistakeLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Checks repeatedly whether a candidate is healthy. The user's check runs on its own executor, so one that hangs delays
 * only the next check. An exception means not healthy, and so does a check that takes longer than the interval and the
 * client's operation timeout.
 *
 * <p>Confined to {@code checks}, except for the report of a check that hangs; closing is thread-safe.
 */
final class HealthMonitor implements Subscription {
    private static final MistakeLog LOG = new MistakeLog(HealthMonitor.class);

    private final ClientRuntime runtime;
    private final ElectionSettings settings;
    private final Consumer<Boolean> listener;
    private final SerialExecutor checks;
    /** Whether the last check threw an exception, which is logged once. */
    private boolean failed;

    private volatile boolean closed;
    private volatile ClientRuntime.Cancellable timer = () -> {};

    private HealthMonitor(ClientRuntime runtime, ElectionSettings settings, Consumer<Boolean> listener) {
        this.runtime = runtime;
        this.settings = settings;
        this.listener = listener;
        this.checks = new SerialExecutor(runtime.callbackExecutor());
    }

    /** {@return a subscription that calls the listener with the result of each check, beginning at once} */
    static Subscription watch(ClientRuntime runtime, ElectionSettings settings, Consumer<Boolean> listener) {
        HealthMonitor health = new HealthMonitor(runtime, settings, listener);
        health.checks.execute(health::runCheck);
        return health;
    }

    private void runCheck() {
        if (closed) {
            return;
        }
        AtomicBoolean answered = new AtomicBoolean();
        ClientRuntime.Cancellable late = runtime.schedule(patience(), () -> {
            if (!closed && !answered.get()) {
                LOG.warn(
                        "election-health-check-hangs path={} reason=it counts as unhealthy after {}",
                        settings.path(),
                        patience());
                listener.accept(false);
            }
        });
        boolean healthy = isHealthy();
        answered.set(true);
        late.cancel();
        listener.accept(healthy);
        if (!closed) {
            timer = runtime.schedule(settings.healthInterval(), () -> checks.execute(this::runCheck));
        }
    }

    /** {@return how long a check may take} A busy process may take a while, so short intervals do not count. */
    private Duration patience() {
        Duration timeout = runtime.operationTimeout();
        return settings.healthInterval().compareTo(timeout) > 0 ? settings.healthInterval() : timeout;
    }

    private boolean isHealthy() {
        CompletableFuture<Boolean> answer = UserCode.call(settings.health()::getAsBoolean);
        boolean failedBefore = failed;
        failed = answer.isCompletedExceptionally();
        if (failed && !failedBefore) {
            answer.exceptionally(failure -> {
                LOG.warn("election-health-check-failed path={}", settings.path(), failure);
                return false;
            });
        }
        return !failed && answer.join();
    }

    @Override
    public void close() {
        closed = true;
        timer.cancel();
    }
}
