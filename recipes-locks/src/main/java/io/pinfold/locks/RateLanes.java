package io.pinfold.locks;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.client.UserCode;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.ClosedClient;
import io.pinfold.internal.Internals;
import io.pinfold.internal.core.InlineBudget;
import io.pinfold.internal.core.RuntimeInternals;
import io.pinfold.locks.RateCallers.Caller;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain RateLane lanes} of a client's rate limiters, one for each name in use. A name has further lanes
 * while callers with different limits wait for it, because a write is decided by one limit.
 *
 * <p>Thread-safe: only the executor changes the lanes. Like the steps of a lock, its tasks run in the calling thread or
 * on the client's I/O thread, so they never block and never run the application's code.
 */
final class RateLanes {
    private final RecipeClient client;
    private final SerialExecutor executor;
    /** Runs the application's functions of the limits outside its calls, one at a time. */
    private final Executor rechecks;

    private final RateLane.Context context;
    private final Map<String, List<RateLane>> lanesByPath = new ConcurrentHashMap<>();

    private RateLanes(RecipeClient client, InlineBudget inline) {
        ClientRuntime runtime = client.runtime();
        this.client = client;
        this.executor = new SerialExecutor(inline);
        this.rechecks = new SerialExecutor(runtime.callbackExecutor());
        RuntimeInternals timers = Internals.of(runtime);
        AsyncClient async = client.async(executor);
        this.context = new RateLane.Context(
                runtime,
                executor,
                (delay, task) -> timers.scheduleOnLoop(delay, () -> executor.execute(task))::run,
                async,
                new RateLogFinder(async, runtime, new RateSweeper(client)),
                new SplittableRandom(runtime.newGuid().hashCode()), // repeatable in a simulation
                this::recheckLimits,
                this::remove);
        client.addSessionListener(this::endIfClosed, executor);
    }

    static RateLanes of(RecipeClient client) {
        InlineBudget inline = client.runtime().shared(InlineBudget.class, () -> new InlineBudget(Runnable::run));
        return client.runtime().shared(RateLanes.class, () -> new RateLanes(client, inline));
    }

    private void endIfClosed(Session session, SessionState state) {
        if (state == SessionState.CLOSED) {
            lanesByPath.values().stream()
                    .flatMap(List::stream)
                    .forEach(lane ->
                            lane.end(ClosedClient.failure(session, lane.name().limiter())));
        }
    }

    /**
     * {@return whether the client knows without a request that the permits cannot be free in time} A call with a new limit is
     * never hopeless, because it must bring that limit to the waiting callers.
     */
    boolean isHopeless(RateName name, int permits, RateLimit limit, long timeoutMillis) {
        List<RateLane> lanes = lanesOf(name);
        for (RateLane lane : lanes) {
            if (lane.limit() != limit.value() && lane.callers().hasAnyOf(limit.source())) {
                return false;
            }
        }
        RateLane lane = laneFor(limit, lanes);
        return permits > limit.value() || (lane != null && lane.isHopeless(permits, limit.value(), timeoutMillis));
    }

    /** {@return the refusal of a request, from what the client knows} */
    RateDecision refusal(RateName name, int permits, RateLimit limit) {
        RateLane lane = laneFor(limit, lanesOf(name));
        return lane == null
                ? RateDecision.refused(permits > limit.value() ? name.period() : 0)
                : lane.refusal(permits, limit.value());
    }

    /** {@return the wait of a new caller, to which its lane grants the decision, even if that is a refusal} */
    PendingAcquire<RateDecision> ask(RateName name, int permits, RateLimit limit, long timeoutMillis) {
        Caller caller = new Caller(
                client,
                name,
                permits,
                limit.source(),
                timeoutMillis,
                leaving -> executor.execute(() -> lanesOf(name).forEach(lane -> lane.withdraw(leaving))));
        executor.executeInline(() -> apply(name, limit).add(caller));
        return caller.result();
    }

    /** {@return the lane with this limit, or else one whose limit can be changed without affecting another limiter} */
    private static @Nullable RateLane laneFor(RateLimit limit, List<RateLane> lanes) {
        RateLane adaptable = null;
        for (RateLane lane : lanes) {
            if (lane.limit() == limit.value()) {
                return lane;
            }
            if (adaptable == null && lane.callers().hasOnly(limit.source())) {
                adaptable = lane;
            }
        }
        return adaptable;
    }

    /** {@return the lane for a limit, which now has all waiting callers with that limit's source} */
    private RateLane apply(RateName name, RateLimit limit) {
        List<RateLane> lanes = lanesByPath.computeIfAbsent(name.path(), _ -> new CopyOnWriteArrayList<>());
        RateLane target = laneFor(limit, lanes);
        if (target == null) {
            target = new RateLane(context, name);
            lanes.add(target);
        }
        target.setLimit(limit.value());
        for (RateLane lane : lanes) {
            if (!lane.equals(target)) {
                lane.handOver(limit.source(), target);
            }
        }
        return target;
    }

    /**
     * Applies raised limits to the waiting callers of a lane. A lower answer or an exception is left to the next call, because
     * the function may need its caller's thread, and that must not end the waits.
     */
    private void recheckLimits(RateLane lane) {
        int before = lane.limit();
        for (RateLimit.Source source : lane.callers().sources()) {
            var _ = UserCode.callOn(rechecks, () -> source.limitOf(lane.name().text()))
                    .thenAcceptAsync(
                            answer -> {
                                boolean isCurrent =
                                        lane.limit() == before && lane.callers().hasAnyOf(source);
                                if (answer > before
                                        && isCurrent
                                        && lanesOf(lane.name()).contains(lane)) {
                                    apply(lane.name(), new RateLimit(source, answer));
                                }
                            },
                            executor);
        }
    }

    private List<RateLane> lanesOf(RateName name) {
        return lanesByPath.getOrDefault(name.path(), List.of());
    }

    private void remove(RateLane lane) {
        lanesByPath.computeIfPresent(lane.name().path(), (_, all) -> all.remove(lane) && all.isEmpty() ? null : all);
    }
}
