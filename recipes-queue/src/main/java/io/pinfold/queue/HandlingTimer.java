package io.pinfold.queue;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.NodeLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The handling timeout of one {@link Claim}. Confined to the queue's executor. */
final class HandlingTimer {
    private record Countdown(long startNanos, long lengthNanos, ClientRuntime.Cancellable task) {}

    private final QueueContext context;
    private final NodeLease lease;
    private final Runnable onTimeout;
    /** It is null if the claim has no timeout, or if that has expired or was stopped. */
    private @Nullable Countdown running;

    HandlingTimer(QueueContext context, NodeLease lease, Runnable onTimeout) {
        this.context = context;
        this.lease = lease;
        this.onTimeout = onTimeout;
    }

    /** Replaces the timeout with one that begins now. */
    void start(Duration timeout) {
        stop();
        lease.limit(timeout);
        running = new Countdown(context.now(), Blocking.toNanos(timeout), context.later(timeout, this::expire));
    }

    void stop() {
        if (running != null) {
            running.task().cancel();
            running = null;
        }
    }

    /**
     * Does not count the time of one of the queue's own requests against the handler. The wait is limited to one further
     * timeout, so that a silent server cannot switch the timeout off.
     *
     * @param request completes on the queue's executor
     * @return a future of its result, which completes when the time counts again
     */
    <T> CompletableFuture<T> pauseDuring(CompletableFuture<T> request) {
        Countdown before = running;
        if (before == null || request.isDone()) {
            return request;
        }
        long elapsed = context.now() - before.startNanos();
        Duration remaining = Duration.ofNanos(Math.max(0, before.lengthNanos() - elapsed));
        start(remaining.plusNanos(before.lengthNanos()));
        Countdown pause = running;
        return request.whenComplete((result, failure) -> {
            if (running != null && running.equals(pause)) {
                start(remaining);
            }
        });
    }

    private void expire() {
        stop();
        onTimeout.run();
    }
}
