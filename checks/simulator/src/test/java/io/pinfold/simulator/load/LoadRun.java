package io.pinfold.simulator.load;

import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.internal.Timers;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The clients of one {@link Load} on a simulated ensemble, with their requests and waits. Confined to the simulation. */
final class LoadRun {
    static final long SEED = Long.getLong("pinfold.seed", 1);

    private final SimulatedEnsemble ensemble;
    private final Progress progress;
    private final List<Throwable> failures = new ArrayList<>();
    private long requests;

    LoadRun(SimulatedEnsemble ensemble) {
        this.ensemble = ensemble;
        this.progress = new Progress(ensemble::elapsed);
    }

    SimulatedEnsemble ensemble() {
        return ensemble;
    }

    Progress progress() {
        return progress;
    }

    /** {@return the number of requests of all clients so far, without heartbeats} */
    long requests() {
        return requests;
    }

    /** {@return the client of a participant; they are numbered from 0} */
    PinfoldClient client(int participant) {
        ClientObserver counter = new ClientObserver() {
            @Override
            public void called(Call call) {
                requests++;
            }
        };
        return ensemble.client(name(participant), builder -> builder.observer(counter));
    }

    /** {@return a future that completes after some time, in the process of a participant} */
    CompletableFuture<Void> delay(int participant, Duration time) {
        return Timers.delay(client(participant).runtime(), time);
    }

    /** Lets a participant wait for something and use it, again and again. */
    <T> void repeat(int participant, Supplier<CompletableFuture<T>> await, Function<T, CompletableFuture<?>> use) {
        repeat(() -> {
            progress.waiting(name(participant));
            return await.get().thenCompose(result -> {
                progress.served(name(participant));
                return use.apply(result);
            });
        });
    }

    /** Starts a step again whenever it has completed. If it fails, the run fails. */
    void repeat(Supplier<CompletableFuture<?>> step) {
        var _ = step.get().thenRun(() -> repeat(step)).exceptionally(failure -> {
            failures.add(failure);
            return null;
        });
    }

    /** Runs the simulation for some time. */
    void advance(Duration time) throws InterruptedException {
        ensemble.advance(time);
        if (!failures.isEmpty()) {
            throw new AssertionError("A participant failed", failures.get(0));
        }
    }

    private static String name(int participant) {
        return "participant-" + participant;
    }
}
