package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import io.pinfold.ConnectionLostException;
import io.pinfold.PinfoldException;
import io.pinfold.client.Blocking;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.internal.GrantFuture;
import io.pinfold.internal.Internals;
import io.pinfold.mistakes.MistakeLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The wait of one caller for its turn, and its result; used by all recipes that grant something. It ends once: by the
 * grant, a refusal, a failure, the timeout, a cancellation or an interrupt. A grant that comes too late is released.
 *
 * <p>The timeout limits the wait for the caller's turn, not the wait for the server: with a timeout of zero the server
 * is asked once, and its answer counts. That takes at most the client's operation timeout. Without a connection the
 * wait ends earlier: after the caller's timeout, or after a second if that is longer, so that the client can connect
 * first.
 *
 * <p>Thread-safe: {@code outcome} completes once; the first thread wins.
 *
 * @param <T> the type of the grant
 */
public final class PendingAcquire<T> {
    private static final MistakeLog LOG = new MistakeLog(PendingAcquire.class);

    /** How long a client without a connection may take to connect, even if the caller's timeout is shorter. */
    private static final Duration TIME_TO_CONNECT = Duration.ofSeconds(1);

    private final RecipeClient client;
    private final ClientRuntime runtime;
    private final String path;
    private final Consumer<? super T> release;
    private final Runnable withdrawal;
    private final long begunNanos;
    /** Whether a new client counts as connected while it opens its first session. */
    private final boolean awaitsFirstSession;

    private final CompletableFuture<Optional<T>> outcome = new CompletableFuture<>();
    /** Written by the recipe. */
    private volatile boolean isAnswered;
    /** Written by the recipe. */
    private volatile boolean isWithheld;
    /** Why a server refuses the attempt at present. Written by the recipe. */
    private volatile @Nullable PinfoldException refusal;
    /** Completes when the server has answered that other contenders come first. */
    private final CompletableFuture<Void> queued = new CompletableFuture<>();

    /**
     * Starts the wait.
     *
     * @param client provides clock, timers and the operation timeout
     * @param path the path for messages
     * @param release releases a grant when the caller no longer waits
     * @param withdrawal ends the recipe's attempt when the caller no longer waits, and leaves nothing on the server.
     *     Runs in any thread, at most once, and must not block
     */
    public PendingAcquire(RecipeClient client, String path, Consumer<? super T> release, Runnable withdrawal) {
        this(client, path, release, withdrawal, false);
    }

    PendingAcquire(
            RecipeClient client,
            String path,
            Consumer<? super T> release,
            Runnable withdrawal,
            boolean awaitsFirstSession) {
        this.awaitsFirstSession = awaitsFirstSession;
        this.client = client;
        this.runtime = client.runtime();
        this.path = path;
        this.release = release;
        this.withdrawal = withdrawal;
        this.begunNanos = runtime.nanoTime();
    }

    /**
     * Reports to the client's observer how long the caller waited, once the wait is over.
     *
     * @return this
     */
    public PendingAcquire<T> observed() {
        outcome.whenComplete((granted, failure) -> {
            Duration took = Duration.ofNanos(runtime.nanoTime() - begunNanos);
            boolean isGranted = granted != null && granted.isPresent();
            runtime.observer().waited(new ClientObserver.Waiting(path, took, isGranted));
        });
        return this;
    }

    // For the recipe.

    /**
     * Ends the wait with a grant.
     *
     * @param value the granted object; released at once if the caller no longer waits
     * @return whether the caller got it
     */
    public boolean grant(T value) {
        boolean isAccepted = outcome.complete(Optional.of(value));
        if (!isAccepted) {
            release.accept(value);
        }
        return isAccepted;
    }

    /** Ends the wait with an empty result: the place is not available. */
    public void refuse() {
        outcome.complete(Optional.empty());
    }

    /**
     * Ends the wait with a failure.
     *
     * @param cause the exception for the caller
     */
    public void fail(Throwable cause) {
        outcome.completeExceptionally(cause);
    }

    /**
     * Reports that a server has answered, but not yet whether other contenders come first: the wait no longer fails for
     * lack of a server.
     */
    public void answered() {
        isAnswered = true;
    }

    /**
     * Reports that a server refuses the attempt at present, for example because its disk is full. The attempt goes on,
     * and the caller gets this exception if its time ends before.
     *
     * @param cause the refusal
     */
    public void delayed(PinfoldException cause) {
        refusal = cause;
    }

    /**
     * Reports that the recipe withholds the grant, because its client is closing. From now on, the caller's timeout ends
     * the wait only after {@link #queued}.
     */
    public void withheld() {
        isWithheld = true;
    }

    /**
     * Reports that the server has answered that other contenders come first: from now on the caller's timeout may end
     * the wait.
     */
    public void queued() {
        queued.complete(null);
    }

    /**
     * Runs an action when the server has answered that other contenders come first, for recipes that combine several
     * attempts.
     *
     * @param action must be fast and must not be users' code
     */
    public void onQueued(Runnable action) {
        queued.thenRun(action);
    }

    /** {@return whether a server has answered} */
    public boolean isAnswered() {
        return isAnswered;
    }

    /** {@return whether the wait has ended} */
    public boolean isDone() {
        return outcome.isDone();
    }

    /**
     * {@return the result at the moment when it is decided, for recipes that combine several attempts} It completes
     * between the recipe's own steps, so dependent stages must be fast and must not run users' code. Cancelling it has
     * no effect. The recipe must release a grant that no caller needs any more.
     */
    public CompletableFuture<Optional<T>> result() {
        return outcome.copy();
    }

    // For the caller.

    /**
     * Waits for the outcome.
     *
     * @return the grant, or empty
     * @throws io.pinfold.PinfoldException if the attempt failed
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn, and a grant that arrives at
     *     the same moment is released
     */
    public Optional<T> await() throws InterruptedException {
        try {
            Blocking.failIfInterrupted();
            awaitFirstAnswerOrWarn();
            return Blocking.get(outcome);
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } catch (InterruptedException e) {
            abandon();
            throw e;
        }
    }

    /**
     * Waits for the outcome, with a timeout for the caller's turn.
     *
     * @param timeout how long to wait for the caller's turn; zero asks the server once
     * @return the grant, or empty if the place was not available in time
     * @throws ConnectionLostException if no server answered
     * @throws io.pinfold.PinfoldException if the attempt failed
     * @throws InterruptedException like {@link #await()}
     */
    public Optional<T> await(Duration timeout) throws InterruptedException {
        try {
            Blocking.failIfInterrupted();
            // This thread keeps the time, because it may be the one that the client's timers need.
            for (long nanos = Blocking.toNanos(timeout); !isDoneWithin(nanos); nanos = endUnlessAnswerIsUnderWay()) {
                queued.thenRun(this::giveUp);
            }
            return Blocking.get(outcome);
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } catch (InterruptedException e) {
            abandon();
            throw e;
        }
    }

    private boolean isDoneWithin(long nanos) throws ExecutionException, InterruptedException {
        try {
            Blocking.get(outcome, nanos);
            return true;
        } catch (TimeoutException e) {
            return false; // the caller decides whether the wait goes on
        }
    }

    /**
     * Asks the server once: waits for its answer, also through a short outage, but not for the caller's turn.
     *
     * @return the grant, or empty if other contenders come first
     * @throws ConnectionLostException if no server answered within the client's operation timeout
     * @throws io.pinfold.PinfoldException if the attempt failed
     * @throws InterruptedException like {@link #await()}
     */
    public Optional<T> awaitAnswer() throws InterruptedException {
        queued.thenRun(this::giveUp);
        Duration limit = runtime.operationTimeout();
        endAfter(limit, () -> failWithoutServer(limit));
        return await();
    }

    /**
     * Limits the wait for the caller's turn, like {@link #await(Duration)}.
     *
     * @param timeout how long to wait for the caller's turn; zero asks the server once
     * @return this
     */
    public PendingAcquire<T> within(Duration timeout) {
        if (Blocking.toNanos(timeout) == 0) {
            expire();
        } else {
            endAfter(timeout, this::expire);
        }
        return this;
    }

    /**
     * {@return a future of the result; completes on the client's callback executor} Cancelling or completing it
     * withdraws the attempt. A grant is released if all dependent stages have timed out or were cancelled.
     *
     * @param map converts the result
     * @param <R> the type of the converted result
     */
    public <R> CompletableFuture<R> toFuture(Function<Optional<T>, R> map) {
        requireNonNull(map, "map");
        GrantFuture<R> future = new GrantFuture<>(result -> abandon());
        // A serial executor runs tasks even after the user has shut down the callback executor, so the result is never
        // lost. It is created late because there may be thousands of waiting callers.
        outcome.whenComplete((granted, failure) -> new SerialExecutor(runtime.callbackExecutor()).execute(() -> {
            if (failure != null) {
                future.completeExceptionally(Failures.innermost(failure));
            } else if (future.isDone() || !answer(future, granted, map)) {
                // After a cancellation the map is not called, because its actions would continue.
                granted.ifPresent(release);
            }
        }));
        future.onDone(this::withdraw);
        return future;
    }

    /** Ends the wait if it has not ended yet, and withdraws the attempt. Does not block. */
    public void withdraw() {
        if (outcome.cancel(false)) {
            withdrawal.run();
        }
    }

    /** Withdraws the attempt, and releases a grant that the caller did not take. Does not block. */
    public void abandon() {
        withdraw();
        outcome.thenAccept(granted -> granted.ifPresent(release));
    }

    /**
     * Ends the wait after its timeout: at once if other contenders come first, otherwise when the server has answered.
     */
    public void expire() {
        queued.thenRun(this::giveUp);
        awaitServer();
    }

    private void awaitServer() {
        long nanos = endUnlessAnswerIsUnderWay();
        if (!outcome.isDone()) {
            endAfter(Duration.ofNanos(nanos), this::awaitServer);
        }
    }

    /** Decides on a wait whose timeout has passed. {@return the nanoseconds until the next decision, if it goes on} */
    private long endUnlessAnswerIsUnderWay() {
        if (outcome.isDone()) {
            return 0;
        }
        if (isWithheld) {
            return TIME_TO_CONNECT.toNanos();
        }
        Duration limit = runtime.operationTimeout();
        if (!hasConnection() && limit.compareTo(TIME_TO_CONNECT) > 0) {
            limit = TIME_TO_CONNECT;
        }
        Duration waited = Duration.ofNanos(runtime.nanoTime() - begunNanos);
        if (waited.compareTo(limit) < 0) {
            // The connection may be lost in the meantime.
            return Math.min(Blocking.toNanos(limit.minus(waited)), TIME_TO_CONNECT.toNanos());
        }
        if (isAnswered && refusal == null) {
            giveUp();
        } else {
            failWithoutServer(waited);
        }
        return 0;
    }

    private boolean hasConnection() {
        Session session = client.session();
        SessionState state = session.state();
        return state == SessionState.CONNECTED
                || state == SessionState.READ_ONLY
                || (awaitsFirstSession && Internals.of(session).isOpening());
    }

    /** A thread that waits without a timeout hangs while all servers are down; this log line explains it. */
    private void awaitFirstAnswerOrWarn() throws ExecutionException, InterruptedException {
        long timeoutNanos = Blocking.toNanos(runtime.operationTimeout());
        try {
            Blocking.get(CompletableFuture.anyOf(outcome, queued), timeoutNanos);
        } catch (TimeoutException e) {
            PinfoldException why = refusal;
            Internals.of(runtime)
                    .throttle("acquire-unanswered")
                    .log((suppressed, _) -> LOG.warn(
                            "acquire-unanswered path={} waited-ms={} suppressed={} reason={}; still trying",
                            path,
                            Duration.ofNanos(timeoutNanos).toMillis(),
                            suppressed,
                            why == null ? "no server has answered yet" : why.getMessage()));
        }
    }

    private void giveUp() {
        if (outcome.complete(Optional.empty())) {
            withdrawal.run();
        }
    }

    private void failWithoutServer(Duration waited) {
        PinfoldException why = refusal;
        if (why == null) {
            why = new ConnectionLostException(
                    path,
                    "Cannot tell whether " + path + " is available: no server answered within " + waited.toMillis()
                            + " ms");
        }
        if (outcome.completeExceptionally(why)) {
            withdrawal.run();
        }
    }

    private void endAfter(Duration delay, Runnable end) {
        ClientRuntime.Cancellable timer = runtime.schedule(delay, end);
        outcome.whenComplete((granted, failure) -> timer.cancel());
    }

    private static <T, R> boolean answer(
            CompletableFuture<R> future, Optional<T> granted, Function<Optional<T>, R> map) {
        try {
            return future.complete(map.apply(granted));
        } catch (RuntimeException refusal) {
            future.completeExceptionally(refusal);
            return false;
        }
    }
}
