package com.example;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Contention;
import io.pinfold.framework.Failures;
import io.pinfold.framework.GuardedWrites;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.Lease;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A position in a feed, which only its current owner can change. */
public final class Checkpoint implements AutoCloseable {
    private final AsyncClient async;
    private final GuardedWrites writes;
    private final Lease lease;
    private final String znode;

    private Checkpoint(RecipeClient client, Lease lease, String path) {
        this.async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        this.writes = GuardedWrites.under(client, lease);
        this.lease = lease;
        this.znode = path + "/position";
    }

    /** Returns the checkpoint, or an empty result if another process owns it until the timeout. */
    public static Optional<Checkpoint> tryClaim(RecipeClient client, String path, Duration timeout)
            throws InterruptedException {
        PlaceTerms terms = PlaceTerms.exclusive(path + "/owners", new PlaceNames("owner-"));
        return Contention.enter(client, terms).await(timeout).map(lease -> new Checkpoint(client, lease, path));
    }

    /** Returns the position that any owner saved last, or 0. */
    public int position() {
        Optional<byte[]> data = BlockingRead.await(this::read, znode);
        return data.map(Codec.INT_TEXT::decode).orElse(0);
    }

    private CompletableFuture<Optional<byte[]>> read() {
        var data = async.get(znode, null).thenApply(node -> Optional.ofNullable(node.data()));
        return Failures.ifRefused(data, ErrorCode.NO_NODE, Optional.empty());
    }

    /** Saves a position, or throws LeaseLostException if this process is no longer the owner. */
    public void save(int position) {
        byte[] data = Codec.INT_TEXT.encode(position);
        Waiting.forChange(() -> IdempotentWrite.repeat(() -> write(data)), znode);
    }

    private CompletableFuture<List<OpResult>> write(byte[] data) {
        return Failures.onRefusal(
                writes.multiAsync(List.of(Op.set(znode, data))),
                ErrorCode.NO_NODE,
                () -> writes.multiAsync(List.of(Op.create(znode, data))));
    }

    /** Lets the next process become the owner. */
    @Override
    public void close() {
        lease.close();
    }
}
