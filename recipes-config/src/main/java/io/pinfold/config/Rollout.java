package io.pinfold.config;

import io.pinfold.BadVersionException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Node;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.SyncedRead;
import io.pinfold.internal.lease.ApplicationCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Gives some members a new value of a key before the others: first a small percentage, then more, then all.
 *
 * <pre>{@code
 * Rollout<Integer> rollout = config.rollout("cart/limit", Codec.INT_TEXT);
 * rollout.stage(80, 10);  // for ten of a hundred members
 * rollout.stage(80, 50);  // for half of them, those ten included
 * rollout.finish();       // for all members
 * }</pre>
 *
 * <p>A member is a {@link ConfigTree} {@linkplain ConfigTree.Builder#member with a name}. The name and the key
 * determine from which percentage on it gets the new value. Trees without a name get it at the end. Only {@linkplain
 * ConfigTree#value values} take rollouts into account: a snapshot shows the key unchanged, and the staged value as a
 * key below it. A tree with {@linkplain ConfigTree.Builder#maxDepth fewer levels}, or that ignores such keys, does not
 * see staged values.
 *
 * <p>Each of the three methods makes one change on the server, so a lost connection never leaves an intermediate state.
 * If the change fails, they throw a {@link io.pinfold.PinfoldException}.
 *
 * <p>Thread-safe. It needs no closing.
 *
 * @param <T> the type of the value
 */
public final class Rollout<T> {
    private final ConfigWrites writes;
    private final String path;
    private final String staged;
    private final Codec<T> codec;

    Rollout(ConfigWrites writes, KeyPaths keys, String key, Codec<T> codec) {
        this.writes = writes;
        this.path = keys.path(key);
        this.staged = keys.path(StagedValue.keyOf(key));
        this.codec = new ApplicationCodec<>(codec);
    }

    /**
     * Gives some members a new value, which replaces an earlier staged one. Waits for the server.
     *
     * @param value the value
     * @param percent the percentage of members
     * @throws NoNodeException if the key does not exist
     * @throws IllegalArgumentException if the percentage is not between 0 and 100
     * @throws OutcomeUnknownException if it is unknown whether the value was staged
     */
    public void stage(T value, int percent) {
        if (percent < 0 || percent > 100) {
            throw new IllegalArgumentException("The percentage must be between 0 and 100, not " + percent);
        }
        byte[] bytes = new StagedValue(percent, codec.encode(value)).encode();
        String missing = "The key " + path + " does not exist. Publish it first";
        Waiting.forChange(() -> Failures.unwrapped(saying(put(writes.async(), bytes), missing)), path);
    }

    /**
     * Makes the staged value the value of the key, for all members, in one transaction. Waits for the server.
     *
     * @throws NoNodeException if no value is staged, for example because the rollout was finished already
     * @throws BadVersionException if another client changed the key or the staged value at the same time; nothing is
     *     changed
     * @throws OutcomeUnknownException if it is unknown whether the rollout was finished; before you repeat the call,
     *     check whether another value has been staged since
     */
    public void finish() {
        Waiting.forChange(this::finishAsync, path);
    }

    private CompletableFuture<Void> finishAsync() {
        AsyncClient async = writes.async();
        return Failures.unwrapped(saying(SyncedRead.get(async, staged), nothing())
                .thenCompose(node -> async.exists(path, null).thenCompose(key -> finish(node, key))));
    }

    /**
     * Withdraws the staged value, if there is one, whichever client staged it. All members get the value of the key
     * again. Waits for the server.
     *
     * @throws OutcomeUnknownException if it is unknown whether the value was withdrawn; before you repeat the call,
     *     check whether another value has been staged since
     */
    public void withdraw() {
        Waiting.forChange(
                () -> Failures.unwrapped(writes.once(writes.async(), List.of(Op.delete(staged, -1)))
                        .exceptionallyCompose(failure -> isRefused(failure, ErrorCode.NO_NODE)
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : CompletableFuture.failedFuture(failure))),
                path);
    }

    @Override
    public String toString() {
        return "Rollout[" + path + ']';
    }

    private String nothing() {
        return "No value is staged for " + path;
    }

    /** {@return a future with the same result, but another message for a missing znode} */
    private <R> CompletableFuture<R> saying(CompletableFuture<R> done, String ifMissing) {
        return done.exceptionallyCompose(failure -> {
            PinfoldException cause = Failures.causeOf(failure);
            return CompletableFuture.failedFuture(
                    cause.code() == ErrorCode.NO_NODE ? new NoNodeException(path, ifMissing) : cause);
        });
    }

    private CompletableFuture<Optional<List<OpResult>>> put(AsyncClient async, byte[] data) {
        return writes.once(async, List.of(Op.set(staged, data, -1)))
                .exceptionallyCompose(missing -> isRefused(missing, ErrorCode.NO_NODE)
                        ? writes.newKeys(async, List.of(staged))
                                .thenCompose(key -> writes.once(async, List.of(key.creation(staged, data))))
                        : CompletableFuture.failedFuture(missing))
                .exceptionallyCompose(failure -> isRefused(failure, ErrorCode.NODE_EXISTS)
                        ? put(async, data)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isRefused(Throwable failure, ErrorCode code) {
        return Failures.innermost(failure) instanceof TransactionFailedException refused && refused.code() == code;
    }

    /** A value that was staged after a withdrawal has the same version as the withdrawn one, but is another znode. */
    private CompletableFuture<Void> finish(Node found, Optional<Stat> key) {
        byte[] bytes = found.data();
        byte[] data = StagedValue.decode(bytes == null ? new byte[0] : bytes)
                .orElseThrow(() -> new NoNodeException(staged, nothing()))
                .data();
        int version = key.map(Stat::version).orElse(-1);
        List<Op> ops = List.of(Op.set(path, data, version), Op.delete(staged, found.version()));
        return writes.once(writes.async(), ops, Map.of(staged, found.stat()))
                .<Void>thenApply(done -> null)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(refusal(Failures.causeOf(failure))));
    }

    private PinfoldException refusal(PinfoldException cause) {
        if (cause instanceof TransactionFailedException refused
                && (refused.code() == ErrorCode.BAD_VERSION || refused.code() == ErrorCode.NO_NODE)) {
            return new BadVersionException(
                    staged, path + " or its staged value was changed concurrently. Nothing was changed");
        }
        return cause;
    }
}
