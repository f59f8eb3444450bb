package com.example.shop;

import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Runs reactive work under a lock, without blocking an event loop. */
@Singleton
public class ReactiveLocks {
    private final Vertx vertx;

    ReactiveLocks(Vertx vertx) {
        this.vertx = vertx;
    }

    /**
     * Acquires the lock for each subscription, and holds it until the Uni of the work has ended. The work and the later
     * stages run in the subscriber's Vert.x context, which has its request scope.
     */
    public <T> Uni<T> withLock(DistributedLock lock, Function<Lease, Uni<T>> work) {
        return Uni.createFrom().deferred(() -> {
            Context context = vertx.getOrCreateContext();
            Executor inContext = task -> context.runOnContext(ignored -> task.run());
            CompletableFuture<T> result = lock.withLockAsync(lease -> CompletableFuture.completedFuture(lease)
                    .thenComposeAsync(held -> work.apply(held).subscribeAsCompletionStage(), inContext));
            return Uni.createFrom().completionStage(result).emitOn(inContext);
        });
    }
}
