package com.example;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Lets one caller pass, and then no other until an interval has elapsed. */
public final class Cooldown {
    private final AsyncClient async;
    private final ClientRuntime runtime;
    private final String path;

    public Cooldown(RecipeClient client, String path) {
        this.runtime = client.runtime();
        this.async = client.async(new SerialExecutor(runtime.callbackExecutor()));
        this.path = path;
    }

    /** Returns false if the interval of the last caller that passed is not over. */
    public boolean tryPass(Duration interval) {
        return Waiting.forChange(() -> attempt(interval), path);
    }

    private CompletableFuture<Boolean> attempt(Duration interval) {
        CompletableFuture<Boolean> passed = read().thenCompose(node -> {
            long now = runtime.wallMillis();
            long blockedUntil = Codec.LONG.decode(Objects.requireNonNull(node.data()));
            if (now < blockedUntil) {
                return CompletableFuture.completedFuture(false);
            }
            Op set = Op.set(path, Codec.LONG.encode(now + interval.toMillis()), node.version());
            return IdempotentWrite.once(async, List.of(set), path + "-markers").thenApply(results -> true);
        });
        return Failures.onRefusal(passed, ErrorCode.BAD_VERSION, () -> attempt(interval));
    }

    private CompletableFuture<Node> read() {
        return Failures.onRefusal(async.get(path), ErrorCode.NO_NODE, this::createAndRead);
    }

    private CompletableFuture<Node> createAndRead() {
        CreateOptions options = CreateOptions.PERSISTENT.withParents();
        var created = IdempotentWrite.repeat(() -> async.create(path, Codec.LONG.encode(0L), options));
        return Failures.onRefusal(created.thenCompose(done -> read()), ErrorCode.NODE_EXISTS, this::read);
    }
}
