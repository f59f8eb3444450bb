package io.pinfold.framework;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.AsyncClient;
import io.pinfold.internal.ConditionalWrite;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.SyncedRead;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes changes so that repeating them after a lost reply does no harm. Stateless. */
public final class IdempotentWrite {
    private static final int ATTEMPTS = 10;

    private IdempotentWrite() {}

    /**
     * Makes a change, and repeats it while the outcome is unknown.
     *
     * @param write makes the change with a call of a client
     * @param <T> the type of the call's result
     * @return completes like the last attempt; fails with an {@link OutcomeUnknownException} if an earlier attempt may
     *     have made the change and no later one got an answer
     */
    public static <T> CompletableFuture<T> repeat(Supplier<CompletableFuture<T>> write) {
        return repeat(write, ATTEMPTS, null);
    }

    private static <T> CompletableFuture<T> repeat(
            Supplier<CompletableFuture<T>> write, int attempts, @Nullable OutcomeUnknownException earlier) {
        return write.get().exceptionallyCompose(failure -> {
            if (!(Failures.innermost(failure) instanceof PinfoldException cause)) {
                return CompletableFuture.failedFuture(failure); // the caller's own exception
            }
            if (cause instanceof OutcomeUnknownException unknown && attempts > 1) {
                return repeat(write, attempts - 1, unknown);
            }
            return CompletableFuture.failedFuture(outcome(earlier, cause));
        });
    }

    /**
     * Deletes a znode. If a reply is lost and another process creates the znode again, that one stays, unless this client may not read it.
     *
     * @param async makes the calls
     * @param path the znode
     * @return whether the znode existed before; fails like {@link #repeat(Supplier)}
     */
    public static CompletableFuture<Boolean> delete(AsyncClient async, String path) {
        AtomicLong meantCzxid = new AtomicLong();
        Supplier<CompletableFuture<Boolean>> delete =
                () -> async.delete(path, -1).thenApply(gone -> true);
        CompletableFuture<Boolean> deleted = repeat(() -> {
            CompletableFuture<Boolean> ifMeant = SyncedRead.exists(async, path).thenCompose(found -> {
                found.ifPresent(stat -> meantCzxid.compareAndSet(0, stat.czxid()));
                return found.isPresent() && found.get().czxid() == meantCzxid.get()
                        ? delete.get()
                        : CompletableFuture.completedFuture(meantCzxid.get() != 0);
            });
            return Failures.onRefusal(ifMeant, ErrorCode.NO_AUTH, delete); // needs only a permission for the parent
        });
        return Failures.ifRefused(deleted, ErrorCode.NO_NODE, false);
    }

    /**
     * Runs a transaction like {@link AsyncClient#multiOnce}, or without a marker if this client cannot create one. Then a lost reply leads to an {@link OutcomeUnknownException}.
     *
     * <p>The client cannot create a marker if it lacks the permission, or if the directory is below an ephemeral znode.
     *
     * @param async makes the calls
     * @param ops the operations
     * @param markers the directory for the marker
     * @return the results; empty if they were lost with the reply
     */
    public static CompletableFuture<Optional<List<OpResult>>> once(AsyncClient async, List<Op> ops, String markers) {
        return ConditionalWrite.once(async, ops, markers, Map.of());
    }

    /**
     * {@return the exception for the caller of a repeated change: the server's answer, or the unknown outcome}
     *
     * @param earlier the exception of an earlier attempt that may have made the change, if any
     * @param last the exception of the last attempt
     */
    public static PinfoldException outcome(@Nullable OutcomeUnknownException earlier, PinfoldException last) {
        boolean isUnanswered = Failures.mayPass(last) || FailureKind.of(last) == FailureKind.FINAL;
        return earlier != null && isUnanswered ? earlier : last;
    }
}
