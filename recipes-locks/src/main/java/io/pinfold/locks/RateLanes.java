package io.pinfold.locks;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.ClosedClient;
import io.pinfold.internal.core.InlineBudget;
import io.pinfold.internal.core.LoopScheduler;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@linkplain RateLane lanes} of a client's rate limiters, one for each name in use.
 *
 * <p>Thread-safe: only the executor changes the lanes. Like the steps of a lock, its tasks run in the calling thread or
 * on the client's I/O thread, so they never block and never run the application's code.
 */
final class RateLanes {
    private final RecipeClient client;
    private final SerialExecutor executor;
    private final RateLane.Context context;
    private final Map<String, RateLane> lanesByPath = new ConcurrentHashMap<>();

    private RateLanes(RecipeClient client, InlineBudget inline) {
        ClientRuntime runtime = client.runtime();
        this.client = client;
        this.executor = new SerialExecutor(inline);
        LoopScheduler timers =
                runtime instanceof LoopScheduler loop ? loop : (delay, task) -> runtime.schedule(delay, task)::cancel;
        AsyncClient async = client.async(executor);
        this.context = new RateLane.Context(
                runtime,
                executor,
                (delay, task) -> timers.scheduleOnLoop(delay, () -> executor.execute(task))::run,
                async,
                new RateLogFinder(async, runtime, new RateSweeper(client)),
                new SplittableRandom(runtime.newGuid().hashCode()), // repeatable in a simulation
                name -> lanesByPath.remove(name.path()));
        client.addSessionListener(this::endIfClosed, executor);
    }

    static RateLanes of(RecipeClient client) {
        InlineBudget inline = client.runtime().shared(InlineBudget.class, () -> new InlineBudget(Runnable::run));
        return client.runtime().shared(RateLanes.class, () -> new RateLanes(client, inline));
    }

    private void endIfClosed(Session session, SessionState state) {
        if (state == SessionState.CLOSED) {
            lanesByPath
                    .values()
                    .forEach(lane ->
                            lane.end(ClosedClient.failure(session, lane.name().limiter())));
        }
    }

    /** {@return whether the client knows without a request that the permits cannot be free in time} */
    boolean isHopeless(RateName name, int permits, int limit, long timeoutMillis) {
        RateLane lane = lanesByPath.get(name.path());
        return lane == null ? permits > limit : lane.isHopeless(permits, limit, timeoutMillis);
    }

    /** {@return the refusal of a request, from what the client knows} */
    RateDecision refusal(RateName name, int permits, int limit) {
        RateLane lane = lanesByPath.get(name.path());
        return lane == null
                ? new RateDecision(false, Duration.ofMillis(permits > limit ? name.period() : 0))
                : lane.refusal(permits, limit);
    }

    /** {@return the wait of a new caller, to which its lane grants the decision, even if that is a refusal} */
    PendingAcquire<RateDecision> ask(RateName name, int permits, int limit, long timeoutMillis) {
        RateCallers.Caller caller = new RateCallers.Caller(
                client, name, permits, timeoutMillis, leaving -> executor.execute(() -> withdraw(name, leaving)));
        executor.executeInline(() -> lanesByPath
                .computeIfAbsent(name.path(), _ -> new RateLane(context, name))
                .add(caller, limit));
        return caller.result();
    }

    private void withdraw(RateName name, RateCallers.Caller caller) {
        RateLane lane = lanesByPath.get(name.path());
        if (lane != null) {
            lane.withdraw(caller);
        }
    }
}
