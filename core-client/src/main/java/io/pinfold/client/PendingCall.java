package io.pinfold.client;

import io.pinfold.BadArgumentsException;
import io.pinfold.ErrorCode;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.FlightRecorderObserver.CallEvent;
import io.pinfold.client.session.Call;
import io.pinfold.client.session.WatchRequest;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and the future of its answer; the same object passes through the session and back to the caller.
 *
 * <p>Handles lost connections: a repeatable call returns to the session after the retry policy's delay; any other call
 * fails with the exception that states what is known of its effect. Created by any thread, then confined to the
 * client's loop; completed on the executor of its {@link AsyncCalls}.
 */
final class PendingCall<T> extends CallbackFuture<T> implements Call, Runnable {
    /** Decodes the result from the body of a reply. */
    @FunctionalInterface
    interface Decoder<T> {
        @Nullable
        T decode(JuteReader body) throws MalformedFrameException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(PendingCall.class);

    private final ClientCore core;
    private final CallbackExecutor callbacks;
    private final String path;
    private final byte[] frame;
    private final Decoder<T> decoder;
    private final long startNanos;
    private final String kind;
    private final OpCode op;
    private final @Nullable CallEvent flight = FlightRecorderObserver.beginCall();
    private long deadlineNanos;
    private RetryPolicy retry;
    private boolean repeatable;
    private @Nullable ErrorCode answeringCode;
    private @Nullable T answer;
    private @Nullable WatchRequest watch;
    private int boundTo = -1;
    private @Nullable LiveSession owner;
    private int attempts;
    private boolean underWay;
    private boolean settled;
    private @Nullable Loss loss;
    private @Nullable T result;
    private @Nullable PinfoldException failure;
    /** The exception of the user's retry policy. */
    private @Nullable Throwable policyFailure;

    /** Also read by the waiting thread, which must know whether an interrupted call may have had an effect. */
    private volatile boolean wasSent;

    PendingCall(ClientCore core, CallbackExecutor callbacks, String path, Request request, Decoder<T> decoder) {
        super(callbacks);
        this.core = core;
        this.callbacks = callbacks;
        this.path = path;
        this.decoder = decoder;
        this.kind = request.getClass().getSimpleName();
        this.op = request.opCode();
        this.retry = core.settings().retry();
        this.startNanos = core.environment().nanoTime();
        this.deadlineNanos = startNanos + core.operationTimeoutNanos();
        JuteWriter out = new JuteWriter(128);
        RequestCodec.writeFrame(out, 0, request);
        this.frame = out.toByteArray();
    }

    // ---- how it is made, before it is submitted ------------------------------------------------------------------

    /** Marks a call that changes nothing, or whose repetition has no further effect. */
    PendingCall<T> repeatable() {
        repeatable = true;
        return this;
    }

    /** Treats a missing znode as a result, not an error. */
    PendingCall<T> ifMissing(T value) {
        return ifRefused(ErrorCode.NO_NODE, value);
    }

    /** Treats this error code as a result, not an error. */
    PendingCall<T> ifRefused(ErrorCode code, T value) {
        answeringCode = code;
        answer = value;
        return this;
    }

    PendingCall<T> watching(@Nullable WatchRequest request) {
        watch = request;
        return this;
    }

    /** Sets a deadline instead of the client's operation timeout. */
    PendingCall<T> until(long nanos) {
        deadlineNanos = nanos;
        return this;
    }

    PendingCall<T> retrying(RetryPolicy policy) {
        retry = policy;
        return this;
    }

    /** Binds the call to this session: it runs there or fails. */
    PendingCall<T> boundTo(int sessionNumber) {
        boundTo = sessionNumber;
        return this;
    }

    /** Binds the call to this session, if one is given. */
    PendingCall<T> ownedBy(@Nullable LiveSession session) {
        owner = session;
        return this;
    }

    /** Submits the call to the loop; any thread. */
    PendingCall<T> start() {
        if (fits(this)) {
            core.submit(this::enter);
        }
        return this;
    }

    /** {@return whether the request is short enough for the servers; if not, fails the future} */
    boolean fits(CompletableFuture<?> future) {
        int longest = core.settings().maxRequestBytes();
        int length = frame.length - FrameLimits.LENGTH_BYTES;
        if (length > longest) {
            future.completeExceptionally(new BadArgumentsException(
                    path,
                    "The request on " + path + " takes " + length + " bytes, but servers accept at most " + longest
                            + " bytes. Compress or split the data, or store it elsewhere"));
        }
        return length <= longest;
    }

    /** Hands the call to the session; on the loop. */
    void enter() {
        if (belongsToAnotherSession()) {
            lost(Loss.SESSION, Progress.NOT_SENT);
        } else if (core.capabilities().lacks(op, core.environment().nanoTime())) {
            fail(ServerCapabilities.refusal(op, path));
        } else {
            core.session().submit(this);
        }
    }

    /** Hands the call to the session later; on the loop. */
    void enterAt(long nanos) {
        if (belongsToAnotherSession()) {
            lost(Loss.SESSION, Progress.NOT_SENT);
        } else {
            core.session().submitAt(this, nanos);
        }
    }

    private boolean belongsToAnotherSession() {
        return boundTo >= 0 && boundTo != core.session().sessionNumber() || !core.isCurrent(owner);
    }

    // ---- what the caller wants to know ---------------------------------------------------------------------------

    /** {@return whether it may have had an effect, for a call that was cancelled; any thread} */
    boolean mayHaveHappened() {
        return wasSent && !repeatable;
    }

    String path() {
        return path;
    }

    /** {@return why there was no answer, if there was none} */
    @Nullable
    Loss loss() {
        return loss;
    }

    /** {@return the number of failed attempts; on the loop} */
    int setbacks() {
        // The policy is not asked about the last failure of a call that may not be repeated.
        return attempts + (failure instanceof OutcomeUnknownException && loss == Loss.CONNECTION ? 1 : 0);
    }

    // ---- on its way ----------------------------------------------------------------------------------------------

    @Override
    public boolean isWrite() {
        return op.isWrite();
    }

    @Override
    public byte[] frame() {
        return frame;
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public @Nullable WatchRequest watch() {
        return watch;
    }

    @Override
    public boolean isSettled() {
        return settled || isDone();
    }

    @Override
    public void beforeSending() {
        // A session of a read-only server ends with its connection, and the waiting calls stay for the next one.
        if (owner != null && owner.known() == SessionState.EXPIRED && !isSettled()) {
            lost(Loss.SESSION, Progress.NOT_SENT);
            return;
        }
        wasSent = true; // set before isSettled is read: a caller that cancels sees either this or an unsent call
        underWay = true;
    }

    @Override
    public boolean isUnderWay() {
        return underWay;
    }

    @Override
    public boolean tryAgain() {
        return nextDelay().isPresent();
    }

    private Optional<Duration> nextDelay() {
        attempts++;
        Duration elapsed = Duration.ofNanos(core.environment().nanoTime() - startNanos);
        double random = (core.environment().randomLong() >>> 11) * 0x1.0p-53;
        RetryPolicy.Attempt attempt = new RetryPolicy.Attempt(attempts, elapsed, ErrorCode.CONNECTION_LOSS, random);
        return UserCode.call(() -> Objects.requireNonNull(retry.delay(attempt), "The retry policy returned null"))
                .exceptionally(thrown -> {
                    core.runtime()
                            .throttle("retry-policy-failed")
                            .log((suppressed, _) -> LOG.error(
                                    "retry-policy-failed path={} suppressed={} reason=the call is not retried",
                                    path,
                                    suppressed,
                                    thrown));
                    policyFailure = thrown;
                    return Optional.empty();
                })
                .join();
    }

    @Override
    public void replied(int err, JuteReader body) throws MalformedFrameException {
        underWay = false;
        if (err == 0) {
            try {
                succeed(decoder.decode(body));
            } catch (PinfoldException e) {
                refused(e);
            }
        } else if (answeringCode != null && err == answeringCode.number()) {
            succeed(answer);
        } else if (err == ErrorCode.UNIMPLEMENTED.number()) {
            core.capabilities().refused(op, core.environment().nanoTime());
            fail(ServerCapabilities.refusal(op, path));
        } else {
            refused(ServerErrorMapper.of(op, ErrorCode.ofNumber(err), path));
        }
    }

    private void refused(PinfoldException why) {
        settled = true;
        core.quotas().explain(why, op, frame, deadlineNanos, this::fail);
    }

    @Override
    public void replyTooLong(int length) {
        underWay = false;
        fail(core.failures().replyTooLong(path, length, repeatable));
    }

    @Override
    public void lost(Loss why, Progress progress) {
        underWay = false;
        // For an unsent call the policy was asked already, and has declined.
        Optional<Duration> delay =
                why == Loss.CONNECTION && progress == Progress.SENT && repeatable ? nextDelay() : Optional.empty();
        if (delay.isPresent()) {
            core.session().resubmit(this, core.environment().nanoTime() + Blocking.toNanos(delay.get()));
            return;
        }
        loss = why;
        fail(
                progress == Progress.SENT && !repeatable
                        ? core.failures().unknownOutcome(path, why, attempts, startNanos)
                        : core.failures().withoutEffect(path, why, attempts, startNanos));
    }

    private void succeed(@Nullable T value) {
        settled = true;
        result = value;
        report(null);
        callbacks.execute(this);
    }

    private void fail(PinfoldException why) {
        settled = true;
        failure = why;
        if (policyFailure != null) {
            why.addSuppressed(policyFailure);
        }
        why.note(core.failures().history(setbacks(), startNanos));
        report(why.code());
        callbacks.execute(this);
    }

    private void report(@Nullable ErrorCode failed) {
        if (flight != null) {
            flight.end();
            if (flight.shouldCommit()) {
                flight.kind = kind;
                flight.path = path;
                flight.retries = attempts;
                flight.failure = failed == null ? null : failed.name();
                flight.commit();
            }
        }
        if (core.observers().isObserved()) {
            Duration took = Duration.ofNanos(core.environment().nanoTime() - startNanos);
            core.observers().called(new ClientObserver.Call(kind, path, took, attempts, Optional.ofNullable(failed)));
        }
    }

    /** Completes the future; on the callback executor. */
    @Override
    public void run() {
        PinfoldException why = failure;
        if (why != null) {
            completeExceptionally(why);
        } else {
            complete(result);
        }
    }
}
