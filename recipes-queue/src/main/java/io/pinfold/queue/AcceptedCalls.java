package io.pinfold.queue;

import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.internal.shutdown.Phase;
import io.pinfold.internal.shutdown.Shutdown;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Makes a closing client wait for the asynchronous puts of one producer, or for the other asynchronous changes of one queue. They share a registration, because there may be
 * 100,000 of them. Thread-safe.
 */
final class AcceptedCalls {
    /** The calls that have overlapped since there last was none. It takes no further call once all have ended. */
    private record Burst(ActiveWork.Entry requests, AtomicInteger unfinished) {
        boolean join() {
            return unfinished.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
        }
    }

    private final QueueContext context;
    private final Shutdown shutdown;
    private final AtomicReference<@Nullable Burst> latest = new AtomicReference<>();

    AcceptedCalls(QueueContext context) {
        this.context = context;
        this.shutdown = LeaseRunner.shutdown(context.runtime());
    }

    /** Registers a call of the calling thread, until this future completes. */
    void add(CompletableFuture<?> done) {
        if (isClientWaiting()
                && !shutdown.admitsLockedWork()
                && shutdown.work().current().isEmpty()) {
            return; // A thread that never stops calling must not keep the client open.
        }
        Burst burst = join();
        var _ = done.whenComplete((result, failure) -> {
            if (burst.unfinished().decrementAndGet() == 0) {
                context.step(burst.requests()::remove); // A closed producer deletes its znode in the current step.
            }
        });
    }

    private Burst join() {
        while (true) {
            Burst current = latest.get();
            if (current != null && current.join()) {
                return current;
            }
            Burst next = new Burst(
                    shutdown.work().addBackgroundRequests(context.layout().root()), new AtomicInteger(1));
            if (latest.compareAndSet(current, next)) {
                return next;
            }
            next.requests().remove();
        }
    }

    /** A closing client does not wait for room, because its process may soon be killed while its session is open. */
    void queueIsFull() {
        Burst burst = isClientWaiting() ? latest.getAndSet(null) : null;
        if (burst != null) {
            burst.requests().remove();
        }
    }

    private boolean isClientWaiting() {
        return shutdown.phase() == Phase.ENDING_TERMS;
    }
}
