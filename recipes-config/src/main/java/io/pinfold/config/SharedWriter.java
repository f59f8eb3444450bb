package io.pinfold.config;

import io.pinfold.ClientClosedException;
import io.pinfold.client.RecipeClient;
import io.pinfold.internal.core.WeakValues;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.RecipeLifetime;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The access of one object to the writer of its value. All objects of a client that have the same value share one
 * writer, and so one marker on the server, however many they are and whether or not they are closed. Thread-safe.
 */
final class SharedWriter {
    /** The writers of a client. A writer lives as long as an object uses it. */
    private record Writers(WeakValues<Key, ValueWriter> byKey) {}

    /** Objects with different initial values cannot share a writer, which creates the znode. */
    private record Key(String path, ByteBuffer initial) {}

    private final ValueWriter writer;
    private final String path;
    /** Whether this object has changed the value, so that the writer counts it among its users. */
    private final AtomicBoolean writes = new AtomicBoolean();

    private final RecipeLifetime lifetime;

    SharedWriter(RecipeClient client, ValueZnode znode) {
        this.writer = client.runtime()
                .shared(Writers.class, () -> new Writers(new WeakValues<>()))
                .byKey()
                .get(new Key(znode.path(), ByteBuffer.wrap(znode.initial())), () -> new ValueWriter(client, znode));
        this.path = znode.path();
        this.lifetime = LeaseRunner.newLifetime(client.runtime());
    }

    /**
     * {@return a future of the change's result; completes on the client's callback executor}
     *
     * @param mayTakeLong whether the step calls a function of the user
     */
    <R> CompletableFuture<R> change(PendingUpdate.Step<R> step, boolean mayTakeLong) {
        return isClosed()
                ? CompletableFuture.failedFuture(refusal())
                : forWriting().change(step, mayTakeLong);
    }

    private ValueWriter forWriting() {
        if (writes.compareAndSet(false, true)) {
            writer.open();
        }
        return writer;
    }

    boolean isClosed() {
        return !lifetime.calls().isGranted();
    }

    /** {@return the exception for calls of a closed object} */
    ClientClosedException refusal() {
        return new ClientClosedException(path, "This object for " + path + " is closed");
    }

    /** Throws an exception if the caller would wait for itself. */
    void requireOutsideFunction() {
        writer.requireOutsideFunction();
    }

    boolean hasPendingChanges() {
        return writer.hasPendingChanges();
    }

    /** Accepts no more changes. Without other users, the writer deletes its marker after the changes under way. */
    void close() {
        lifetime.close(() -> {
            if (writes.get()) {
                writer.close();
            }
        });
    }
}
