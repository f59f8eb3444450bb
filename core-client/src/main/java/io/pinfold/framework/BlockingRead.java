package io.pinfold.framework;

import io.pinfold.OperationTimeoutException;
import io.pinfold.client.Blocking;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Waits for the reads of a recipe. Stateless. */
public final class BlockingRead {
    private BlockingRead() {}

    /**
     * Reads and waits for the reply, at most for the client's operation timeout.
     *
     * @param read makes the read
     * @param path the znode, for messages
     * @param <T> the type of the reply
     * @return the reply
     * @throws io.pinfold.PinfoldException if the read failed
     * @throws OperationTimeoutException also if the thread is interrupted; its flag is set again
     */
    public static <T> T await(Supplier<CompletableFuture<T>> read, String path) {
        return Waiting.forAnswer(
                Blocking.begin(path, read),
                () -> new OperationTimeoutException(path, "Interrupted while reading " + path));
    }
}
