package io.pinfold.internal;

import io.pinfold.NoAuthException;
import io.pinfold.NoChildrenForEphemeralsException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.Stat;
import io.pinfold.client.AsyncClient;
import io.pinfold.internal.core.CallInternals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Transactions that depend on znodes that the caller has read. */
public final class ConditionalWrite {
    private ConditionalWrite() {}

    /**
     * Runs a transaction like {@link CallInternals#multiOnce}. If the client cannot create the marker, it sends
     * the transaction a single time without one, and a lost reply leads to {@link io.pinfold.OutcomeUnknownException}.
     *
     * @param async makes the calls
     * @param ops the operations
     * @param markers the directory for the marker
     * @param expected the metadata that the caller has read, by the path of an operation
     * @return the results; empty if they were lost with the reply
     */
    public static CompletableFuture<Optional<List<OpResult>>> once(
            AsyncClient async, List<Op> ops, String markers, Map<String, Stat> expected) {
        CompletableFuture<Optional<List<OpResult>>> marked = Internals.of(async).multiOnce(ops, markers, expected);
        return marked.exceptionallyCompose(failure -> {
            // A refusal of the transaction itself is a TransactionFailedException.
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause instanceof NoAuthException || cause instanceof NoChildrenForEphemeralsException
                    ? async.multi(ops).thenApply(Optional::of)
                    : CompletableFuture.failedFuture(failure);
        });
    }
}
