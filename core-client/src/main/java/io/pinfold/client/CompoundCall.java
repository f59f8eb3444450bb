package io.pinfold.client;

import io.pinfold.CreateMode;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PendingCall.Decoder;
import io.pinfold.client.session.Call.Loss;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A change that may need several requests, all in one session and before one deadline. If it creates a znode with a unique name, the
 * client can find out after a lost reply whether it took place.
 *
 * <p>For that the client sends {@code sync}, because the new connection may lead to a server that lags behind, then looks for the name.
 * Once the session has moved, no server executes requests of the old connection. So if the znode is missing, the change did not take place
 * and no longer can.
 *
 * <p>Confined to the client's loop; completes on its callback executor.
 *
 * @param <T> the result for the caller
 */
abstract class CompoundCall<T> {
    final AsyncCalls calls;
    final ClientCore core;
    final CompletableFuture<T> done;
    private final long startNanos;

    private long deadlineNanos;
    private RetryPolicy retry;
    private int sessionNumber;
    private int setbacks;
    /** Why the last request of a lookup got no answer, if it got none. */
    private @Nullable Loss lookupLoss;

    CompoundCall(AsyncCalls calls) {
        this.calls = calls;
        this.core = calls.core();
        this.done = new CallbackFuture<>(calls.completions());
        this.startNanos = core.environment().nanoTime();
        this.deadlineNanos = startNanos + core.operationTimeoutNanos();
        this.retry = core.settings().retry();
    }

    /** {@return the request that makes the change, from {@link #change}} */
    abstract PendingCall<?> attempt();

    /** Submits the first attempt; any thread. */
    final CompletableFuture<T> start() {
        PendingCall<?> first = attempt();
        if (first.fits(done)) {
            core.submit(() -> {
                if (core.isCurrent(calls.owner())) {
                    sessionNumber = core.session().sessionNumber();
                    sendAttempt(first);
                } else {
                    fail(CallFailures.endedBefore(first.path()));
                }
            });
        }
        return done;
    }

    /** Sends the result of {@link #attempt}. */
    void sendAttempt(PendingCall<?> attempt) {
        send(attempt);
    }

    /** Receives the end of an attempt: a result, or a failure with the reason why there was no answer, if there was none. */
    interface Attempted<R> {
        void accept(@Nullable R result, @Nullable PinfoldException failure, @Nullable Loss loss);
    }

    /** {@return an attempt that is not sent yet} */
    final <R> PendingCall<R> change(String path, Request request, Decoder<R> decoder, Attempted<R> then) {
        PendingCall<R> call = request(path, request, decoder);
        call.whenComplete((result, failure) -> {
            setbacks += call.setbacks();
            then.accept(result, failure == null ? null : BlockingCalls.failure(failure), call.loss());
        });
        return call;
    }

    /** {@return a request that is not sent yet, and that completes on the loop} */
    final <R> PendingCall<R> request(String path, Request request, Decoder<R> decoder) {
        return new PendingCall<>(core, CallbackExecutor.DIRECT, path, request, decoder)
                .retrying(retry)
                .until(deadlineNanos);
    }

    final void send(PendingCall<?> request) {
        request.boundTo(sessionNumber).enter();
    }

    final boolean isInItsSession() {
        return sessionNumber == core.session().sessionNumber();
    }

    /** {@return the kind of znode for missing parents} */
    final CreateMode parentMode() {
        boolean isOld = core.capabilities()
                .lacks(OpCode.CREATE_CONTAINER, core.environment().nanoTime());
        return isOld ? CreateMode.PERSISTENT : CreateMode.CONTAINER;
    }

    /** From now on requests are repeated without a deadline, because no caller waits for them. */
    final void continueInBackground() {
        deadlineNanos = Long.MAX_VALUE;
        retry = GuaranteedDelete.RETRY;
    }

    /** Deletes a znode that no caller needs or knows. */
    final void discard(String path) {
        new GuaranteedDelete(calls.direct(null), path).start();
    }

    void fail(PinfoldException failure) {
        failure.note(core.failures().history(setbacks, startNanos));
        calls.completions().execute(() -> done.completeExceptionally(failure));
    }

    // ---- after a lost reply --------------------------------------------------------------------------------------

    /**
     * Looks for the znode that an attempt may have created.
     *
     * @param path its unique path; without the counter if it is sequential
     * @param then gets the znode, a failure, or neither if there is no such znode
     */
    final void lookUp(String path, CreateMode mode, Attempted<Created> then) {
        sync(path)
                .thenCompose(synced -> mode.isSequential() ? findByPrefix(path, mode) : find(path, mode))
                .whenComplete((found, failure) -> then.accept(
                        found, failure == null ? null : BlockingCalls.failure(failure.getCause()), lookupLoss));
    }

    /** Reads must wait for the sync: after a lost connection each call is repeated on its own, and may overtake it. */
    final CompletableFuture<String> sync(String path) {
        return read(request(ZnodePath.ROOT, new Request.Sync(calls.chroot().toServer(path)), body -> path));
    }

    private CompletableFuture<@Nullable Created> findByPrefix(String prefix, CreateMode mode) {
        String parent = ZnodePath.parent(prefix);
        String name = ZnodePath.name(prefix);
        Request list = new Request.GetChildren(calls.chroot().toServer(parent), false);
        return read(request(parent, list, ReplyFieldCodec::readStrings).ifMissing(List.of()))
                .thenCompose(names -> names.stream()
                        .filter(child -> child.startsWith(name))
                        .findAny()
                        .map(own -> find(ZnodePath.child(parent, own), mode))
                        .orElse(CompletableFuture.completedFuture(null)));
    }

    /** An ephemeral znode of another session will vanish soon, whatever its name. */
    final CompletableFuture<@Nullable Created> find(String path, CreateMode mode) {
        Request exists = new Request.Exists(calls.chroot().toServer(path), false);
        return read(request(path, exists, AsyncCalls::readExisting).ifMissing(Optional.empty()))
                .thenApply(found -> found.filter(stat -> !mode.isEphemeral()
                                || stat.ephemeralOwner() == core.session().sessionId())
                        .map(stat -> new Created(path, stat))
                        .orElse(null));
    }

    private <R> CompletableFuture<R> read(PendingCall<R> read) {
        CompletableFuture<R> answered = read.whenComplete((result, failure) -> lookupLoss = read.loss());
        send(read.repeatable());
        return answered;
    }
}
