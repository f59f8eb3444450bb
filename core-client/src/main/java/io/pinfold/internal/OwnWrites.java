package io.pinfold.internal;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.TransactionFailedException;
import java.util.concurrent.CompletableFuture;

/**
 * Reports the failed writes of a recipe's own znodes. The caller does not know whether the recipe has used a transaction,
 * so a full server must look the same in both cases. Stateless.
 */
public final class OwnWrites {
    private OwnWrites() {}

    /**
     * {@return the exception for the recipe's caller}
     *
     * @param cause the failure of a write that the recipe does not repeat
     */
    public static PinfoldException reported(PinfoldException cause) {
        if (!(cause instanceof TransactionFailedException) || FailureKind.of(cause) != FailureKind.NO_ROOM) {
            return cause;
        }
        String path = cause.path().orElse(null);
        PinfoldException full = cause.code() == ErrorCode.QUOTA_EXCEEDED
                ? new QuotaExceededException(path, String.valueOf(cause.getMessage())) // it describes the quota
                : PinfoldException.of(cause.code(), path);
        cause.history().ifPresent(full::note);
        return full;
    }

    /**
     * {@return a future with the same result, or with the exception for the recipe's caller}
     *
     * @param write a write that the recipe does not repeat if the server is full
     * @param <T> the type of the result
     */
    public static <T> CompletableFuture<T> reported(CompletableFuture<T> write) {
        return write.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                Futures.unwrap(failure) instanceof PinfoldException cause ? reported(cause) : failure));
    }
}
