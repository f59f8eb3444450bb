package io.pinfold.framework;

import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.PinfoldException;
import io.pinfold.ServerException;
import io.pinfold.TransactionFailedException;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles the exceptions of failed calls, for recipes. Stateless. */
public final class Failures {
    private Failures() {}

    /**
     * {@return the exception of a failed call, without the wrappers that futures add; any other exception is
     * attached to a new {@link PinfoldException} as a suppressed exception}
     *
     * @param failure the exception with which a future completed
     */
    public static PinfoldException causeOf(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : innermost(failure);
        if (cause instanceof PinfoldException known) {
            return known;
        }
        PinfoldException unexpected = new ServerException(
                ErrorCode.SYSTEM_ERROR,
                null,
                "The call failed inside the client"
                        + (cause == null ? "" : " with " + cause.getClass().getName()));
        if (cause != null) {
            unexpected.addSuppressed(cause); // the cause of an exception cannot be changed later
        }
        return unexpected;
    }

    /**
     * {@return the exception without the wrappers that futures add}
     *
     * @param failure the exception with which a future completed, or that it threw
     */
    public static Throwable innermost(Throwable failure) {
        return Futures.unwrap(failure);
    }

    /**
     * Throws the exception of a future as if the call had thrown it itself. It may be a checked exception of users'
     * code, which no method declares.
     *
     * @param failure the exception with which a future completed, or that it threw
     * @return never; {@code throw Failures.rethrown(e)} shows the compiler that the method ends here
     */
    public static RuntimeException rethrown(Throwable failure) {
        return Failures.<RuntimeException>thrown(innermost(failure));
    }

    @SuppressWarnings("unchecked") // the cast is erased, so the exception is thrown as it is
    private static <E extends Throwable> RuntimeException thrown(Throwable failure) throws E {
        throw (E) failure;
    }

    /**
     * {@return whether the same call may succeed later} After a {@link LeaseLostException}, it needs a new lease. The
     * result is also true for an {@link io.pinfold.OutcomeUnknownException}, after which a repeated write may be applied
     * twice.
     *
     * @param cause the exception of the call
     */
    public static boolean mayPass(PinfoldException cause) {
        return FailureKind.of(cause).isOutage()
                || cause instanceof LeaseLostException
                || cause instanceof TransactionFailedException && cause.code() == ErrorCode.NO_ROOM;
    }

    /**
     * {@return a future with the same result, or with this value if the server refuses the call with this code}
     *
     * @param call the call
     * @param code the expected refusal, such as {@link ErrorCode#NO_NODE}
     * @param value the result for it
     * @param <T> the type of the result
     */
    public static <T> CompletableFuture<T> ifRefused(CompletableFuture<T> call, ErrorCode code, T value) {
        return onRefusal(call, code, () -> CompletableFuture.completedFuture(value));
    }

    /**
     * {@return a future with the same result, or with that of another call if the server refuses the first one with this
     * code}
     *
     * @param call the first call
     * @param code the expected refusal
     * @param next makes the other call
     * @param <T> the type of the result
     */
    public static <T> CompletableFuture<T> onRefusal(
            CompletableFuture<T> call, ErrorCode code, Supplier<CompletableFuture<T>> next) {
        return call.exceptionallyCompose(
                failure -> innermost(failure) instanceof PinfoldException refusal && refusal.code() == code
                        ? next.get()
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * {@return a future with the same result that fails with the original exception, including exceptions of users'
     * code}
     *
     * @param future the future, with dependent stages
     * @param <T> the type of the result
     */
    public static <T> CompletableFuture<T> unwrapped(CompletableFuture<T> future) {
        CompletableFuture<T> plain = new CompletableFuture<>();
        future.whenComplete((result, failure) -> Futures.complete(plain, result, failure));
        return plain;
    }
}
