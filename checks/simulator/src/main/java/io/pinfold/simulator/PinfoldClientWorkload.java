package io.pinfold.simulator;

import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.PinfoldException;
import io.pinfold.WatchMode;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.RetryPolicy;
import io.pinfold.testing.sim.SimClientEnvironment;
import io.pinfold.testing.sim.SimContext;
import io.pinfold.testing.sim.oracle.SimEvent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A program that uses the Pinfold client: calls of every kind with retries, including guarded creations, which must
 * take effect exactly once despite all faults. Confined to the simulation thread.
 */
public final class PinfoldClientWorkload {
    private static final long MILLI = 1_000_000;
    private static final String GUARDED = "guarded";

    private final SimContext context;
    private final String name;
    private final SimClientEnvironment environment;
    private final PinfoldClient client;
    private final AsyncClient calls;
    private final ArrayDeque<String> made = new ArrayDeque<>();
    private int left;
    private int underWay;
    private int tokens;
    private int events;

    /**
     * Starts the program, which begins to connect.
     *
     * @param context the simulation
     * @param name the program's name
     * @param requests the number of calls in its lifetime
     */
    public PinfoldClientWorkload(SimContext context, String name, int requests) {
        this.context = context;
        this.name = name;
        this.left = requests;
        this.environment = new SimClientEnvironment(context, name);
        this.client = client(
                context, name, environment, Duration.ofMillis(1000 + 500L * context.below(name + ".timeout", 5)));
        this.calls = client.async();
    }

    /**
     * {@return a Pinfold client in a simulation}
     *
     * @param context the simulation
     * @param name the client's name
     * @param environment the process of the client
     * @param sessionTimeout the requested session timeout
     */
    public static PinfoldClient client(
            SimContext context, String name, SimClientEnvironment environment, Duration sessionTimeout) {
        // Scattered delays let the calls that were lost with one connection return in another order, with other work in
        // between.
        RetryPolicy retry = context.below(name + ".retry", 3) == 0
                ? attempt -> Optional.of(Duration.ofMillis((long) (200 * attempt.random())))
                : RetryPolicy.exponential(Duration.ofMillis(5), Duration.ofMillis(200));
        return PinfoldClient.builder(SimClientEnvironment.connectString(context))
                .name(name)
                .sessionTimeout(sessionTimeout)
                .operationTimeout(Duration.ofSeconds(5))
                .retry(retry)
                .build(environment);
    }

    /** {@return the process} */
    public SimClientEnvironment simClientEnvironment() {
        return environment;
    }

    /** {@return the number of pending calls} */
    public int underWay() {
        return underWay;
    }

    /** {@return the number of received events} */
    public int events() {
        return events;
    }

    /** Starts to make calls. */
    public void start() {
        environment.execute(() -> {
            calls.watch("/a", WatchMode.PERSISTENT_RECURSIVE, event -> events++);
            next();
        });
    }

    /** Makes no further calls. */
    public void calm() {
        left = 0;
    }

    private void next() {
        if (left <= 0 || environment.isDead()) {
            return;
        }
        left--;
        underWay++;
        call().whenComplete((result, failure) -> {
            underWay--;
            environment.schedule(context.below(name + ".think", 20) * MILLI, this::next);
        });
    }

    private CompletableFuture<?> call() {
        String path = "/" + "abcd".charAt(context.below(name + ".path", 4));
        return switch (context.below(name + ".call", 8)) {
            case 0, 1 -> guardedCreate(path + "/n-");
            case 2 -> made.isEmpty() ? calls.sync(path) : calls.delete(made.remove(), -1);
            case 3 -> calls.set(path, token("set"), -1);
            case 4 -> calls.get(path, event -> events++);
            case 5 -> calls.children(path, event -> events++);
            case 6 -> calls.exists(path, null);
            default -> calls.create(path, token("top"), CreateOptions.PERSISTENT);
        };
    }

    private CompletableFuture<?> guardedCreate(String path) {
        byte[] data = token(GUARDED);
        String token = new String(data, StandardCharsets.UTF_8);
        CreateMode mode = context.below(name + ".mode", 2) == 0
                ? CreateMode.EPHEMERAL_SEQUENTIAL
                : CreateMode.PERSISTENT_SEQUENTIAL;
        return calls.create(path, data, CreateOptions.of(mode).withGuard()).whenComplete((created, failure) -> {
            if (failure == null) {
                made.add(created.path());
                context.report(new SimEvent.CreationReported(context.nowNanos(), token, true));
            } else if (failure instanceof NoNodeException) {
                context.report(new SimEvent.CreationReported(context.nowNanos(), token, false));
            } else if (!(failure instanceof PinfoldException)) {
                throw new IllegalStateException(name + " failed with an unexpected exception", failure);
            }
        });
    }

    private byte[] token(String what) {
        return (what + ':' + name + '#' + tokens++).getBytes(StandardCharsets.UTF_8);
    }
}
