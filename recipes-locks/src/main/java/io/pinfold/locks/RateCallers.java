package io.pinfold.locks;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.PendingAcquire;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The waiting callers of a {@link RateLane}, in order of arrival. Confined to the lane's executor, except for {@link
 * #hasAnyOf} and {@link #hasOnly}.
 *
 * <p>This class ends the timed waits, before a write is sent for them. Under overload, the first caller is always close
 * to its deadline, so its own timer would often fire during the write, and its permits would be lost.
 */
final class RateCallers {
    /** The timeout and the deadline of a caller that has none. */
    static final long FOREVER = Long.MAX_VALUE;

    /** One call. Its times are milliseconds of the client's monotonic clock. */
    static final class Caller {
        private final PendingAcquire<RateDecision> result;
        private final int permits;
        private final RateLimit.Source source;
        private final long deadline;
        /** When its {@link PendingAcquire} gives up, even if an answer is under way. */
        private final long cutoff;

        Caller(
                RecipeClient client,
                RateName name,
                int permits,
                RateLimit.Source source,
                long timeoutMillis,
                Consumer<Caller> withdrawal) {
            ClientRuntime runtime = client.runtime();
            long now = NANOSECONDS.toMillis(runtime.nanoTime());
            long operationTimeout = NANOSECONDS.toMillis(Blocking.toNanos(runtime.operationTimeout()));
            this.permits = permits;
            this.source = source;
            this.deadline = timeoutMillis == FOREVER ? FOREVER : now + timeoutMillis;
            this.cutoff = Math.max(deadline, now + operationTimeout);
            this.result = new PendingAcquire<>(client, name.limiter(), _ -> {}, () -> withdrawal.accept(this));
        }

        PendingAcquire<RateDecision> result() {
            return result;
        }

        int permits() {
            return permits;
        }
    }

    /**
     * The callers for which one write asks.
     *
     * @param permits the sum of their permits
     * @param passedOver the callers that were waiting behind them
     */
    record Batch(List<Caller> callers, int permits, List<Caller> passedOver) {}

    private final SequencedSet<Caller> waiting = new LinkedHashSet<>();
    /** The number of waiting callers with each source of the limit, if it is not zero. */
    private final Map<RateLimit.Source, Integer> countsBySource = new ConcurrentHashMap<>();

    private final IntFunction<RateDecision> refusal;

    /** Creates an empty queue, with the function that gives the refusal for a number of permits. */
    RateCallers(IntFunction<RateDecision> refusal) {
        this.refusal = refusal;
    }

    void add(Caller caller) {
        waiting.add(caller);
        countsBySource.merge(caller.source, 1, Integer::sum);
    }

    /** {@return whether the caller was in this queue} */
    boolean remove(Caller caller) {
        boolean wasWaiting = waiting.remove(caller);
        if (wasWaiting) {
            countsBySource.computeIfPresent(caller.source, (_, count) -> count == 1 ? null : count - 1);
        }
        return wasWaiting;
    }

    boolean hasAnyOf(RateLimit.Source source) {
        return countsBySource.containsKey(source);
    }

    /** {@return whether no caller has another source of its limit} */
    boolean hasOnly(RateLimit.Source source) {
        return countsBySource.size() == (hasAnyOf(source) ? 1 : 0);
    }

    /** {@return the callers with this source of their limit, which have left the queue} */
    List<Caller> removeAllOf(RateLimit.Source source) {
        List<Caller> removed =
                waiting.stream().filter(caller -> caller.source.equals(source)).toList();
        removed.forEach(this::remove);
        return removed;
    }

    /** {@return the sources of the callers' limits, in order} */
    List<RateLimit.Source> sources() {
        return waiting.stream().map(caller -> caller.source).distinct().toList();
    }

    boolean contains(Caller caller) {
        return waiting.contains(caller);
    }

    /** {@return the first caller that still waits} */
    @Nullable
    Caller first() {
        while (!waiting.isEmpty() && waiting.getFirst().result.isDone()) {
            remove(waiting.getFirst());
        }
        return waiting.isEmpty() ? null : waiting.getFirst();
    }

    List<Caller> all() {
        return List.copyOf(waiting);
    }

    /** {@return the first callers whose permits are free together} */
    Batch nextBatch(int limit, IntPredicate areFree) {
        List<Caller> all = new ArrayList<>(waiting);
        all.removeIf(caller -> caller.result.isDone() && remove(caller));
        int count = 0;
        int permits = 0;
        for (Caller caller : all) {
            if (caller.permits > limit - permits || !areFree.test(permits + caller.permits)) {
                break;
            }
            permits += caller.permits;
            count++;
        }
        return new Batch(all.subList(0, count), permits, all.subList(count, all.size()));
    }

    /**
     * Tells a caller that it must wait, and refuses it if it cannot.
     *
     * @param writeAt the earliest time of the write for it
     * @param answerAt the time by which that write should be answered
     * @return whether it stays
     */
    boolean delay(Caller caller, long writeAt, long answerAt) {
        if (caller.deadline == FOREVER) {
            caller.result.queued();
        } else if (writeAt <= caller.deadline && answerAt <= caller.cutoff) {
            caller.result.answered(); // queued() would let its own timer end the wait
        } else {
            refuse(caller);
            return false;
        }
        return true;
    }

    void grant(Batch batch, int remaining) {
        RateDecision decision = RateDecision.granted(remaining);
        batch.callers().forEach(caller -> end(caller, decision));
    }

    void refuse(Caller caller) {
        end(caller, refusal.apply(caller.permits));
    }

    private void end(Caller caller, RateDecision decision) {
        remove(caller);
        caller.result.grant(decision);
    }
}
