package io.pinfold.spring;

import io.pinfold.client.RecipeClient;
import io.pinfold.internal.lease.LeaseRunner;
import java.time.Duration;
import org.springframework.context.SmartLifecycle;

/**
 * Waits for jobs, tasks and handlers when the context stops: after the schedulers, which start new ones, and before the
 * beans that they use are destroyed. Thread-safe.
 */
final class WorkAwaiter implements SmartLifecycle {
    private final LeaseRunner runner;
    private final Duration timeout;
    private volatile boolean running;

    WorkAwaiter(RecipeClient client, Duration timeout) {
        this.runner = new LeaseRunner(client.runtime());
        this.timeout = timeout;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        runner.awaitFinishingWork(timeout);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE + 1; // ContextStartGuard has to start first
    }
}
