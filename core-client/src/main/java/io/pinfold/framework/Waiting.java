package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import io.pinfold.ConnectionLostException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Blocks for the events of recipes. Stateless. */
public final class Waiting {
    private Waiting() {}

    /**
     * Waits for an event of other processes, without a limit.
     *
     * @param event the event; cancelled if the thread is interrupted
     * @param <T> the type of its result
     * @return its result; if it arrives together with an interrupt, the thread's flag is set again
     * @throws io.pinfold.PinfoldException if the event failed
     * @throws InterruptedException if the thread is interrupted; the event had no result then
     */
    public static <T> T forever(CompletableFuture<T> event) throws InterruptedException {
        try {
            return Blocking.get(event);
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } catch (InterruptedException e) {
            return resultDespite(e, event);
        }
    }

    /**
     * Waits for an event of other processes, with a timeout.
     *
     * @param event the event; cancelled if the timeout passes or the thread is interrupted
     * @param timeout the timeout
     * @param <T> the type of its result
     * @return its result, or empty after the timeout; like {@link #forever} if it arrives together with either
     * @throws io.pinfold.PinfoldException if the event failed
     * @throws InterruptedException if the thread is interrupted; the event had no result then
     */
    public static <T> Optional<T> atMost(CompletableFuture<T> event, Duration timeout) throws InterruptedException {
        return hasCome(event, timeout) ? Optional.of(event.join()) : Optional.empty();
    }

    /**
     * Waits for an event of other processes, with a timeout that follows the rule of {@link PendingAcquire}: with a
     * timeout of zero the server is asked once, and its answer counts. A new client counts as connected unless it has
     * found the servers unreachable, because a slow ensemble needs several seconds to open a session.
     *
     * @param client its operation timeout limits the wait for the server's answer
     * @param path the path for messages
     * @param timeout the timeout for the event
     * @param begin starts the wait; runs its argument as soon as the server has answered that the event has not
     *     happened yet. The future is cancelled if the timeout passes or the thread is interrupted
     * @param <T> the type of the event's result
     * @return its result, or empty after the timeout; like {@link #forever} if it arrives together with either
     * @throws ConnectionLostException if no server answered
     * @throws io.pinfold.PinfoldException if the event failed
     * @throws InterruptedException if the thread is interrupted; the event had no result then
     */
    public static <T> Optional<T> atMost(
            RecipeClient client, String path, Duration timeout, Function<Runnable, CompletableFuture<T>> begin)
            throws InterruptedException {
        return atMost(waitFor(client, path, timeout, begin), Duration.ZERO);
    }

    /**
     * Waits for an event without a result, with a timeout.
     *
     * @param event the event; cancelled if the timeout passes or the thread is interrupted
     * @param timeout the timeout
     * @return whether the event happened in time
     * @throws io.pinfold.PinfoldException if the event failed
     * @throws InterruptedException if the thread is interrupted
     */
    public static boolean inTime(CompletableFuture<Void> event, Duration timeout) throws InterruptedException {
        return hasCome(event, timeout);
    }

    /**
     * Waits for an event without a result, with a timeout that follows the rule of {@link PendingAcquire}.
     *
     * @param client as for {@link #atMost(RecipeClient, String, Duration, Function)}
     * @param path like there
     * @param timeout like there
     * @param begin like there
     * @return whether the event happened in time
     * @throws ConnectionLostException if no server answered
     * @throws io.pinfold.PinfoldException if the event failed
     * @throws InterruptedException if the thread is interrupted
     */
    public static boolean inTime(
            RecipeClient client, String path, Duration timeout, Function<Runnable, CompletableFuture<Void>> begin)
            throws InterruptedException {
        return hasCome(waitFor(client, path, timeout, begin), Duration.ZERO);
    }

    /** {@return the event, completed or not, when a {@link PendingAcquire} for it has ended} */
    private static <T> CompletableFuture<T> waitFor(
            RecipeClient client, String path, Duration timeout, Function<Runnable, CompletableFuture<T>> begin)
            throws InterruptedException {
        requireNonNull(timeout, "timeout"); // before anything is sent
        PendingAcquire<Boolean> wait = new PendingAcquire<>(client, path, nothing -> {}, () -> {}, true);
        CompletableFuture<T> event = begin.apply(wait::queued);
        event.whenComplete((result, failure) -> wait.grant(true));
        long begunNanos = client.runtime().nanoTime();
        try {
            wait.await(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the caller first looks for a result that arrived with it
        } catch (ConnectionLostException e) {
            if (!hasCome(event, Duration.ZERO)) {
                long millis = Duration.ofNanos(client.runtime().nanoTime() - begunNanos)
                        .toMillis();
                throw new ConnectionLostException(
                        path,
                        "Cannot tell whether to wait for " + path + ": no server answered within " + millis + " ms");
            }
        }
        return event;
    }

    private static boolean isDoneWithin(CompletableFuture<?> event, long nanos) {
        try {
            Blocking.get(event, nanos);
            return true;
        } catch (TimeoutException e) {
            return false; // the question was whether it is done
        } catch (ExecutionException | CancellationException e) {
            return true; // the caller learns of the failure from the result
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private static boolean hasCome(CompletableFuture<?> event, Duration timeout) throws InterruptedException {
        try {
            Blocking.get(event, Blocking.toNanos(timeout));
            return true;
        } catch (TimeoutException e) {
            return cameAfterAll(event);
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } catch (InterruptedException e) {
            resultDespite(e, event);
            return true;
        }
    }

    /** A result that arrives with the interrupt must reach the caller, because nothing else would release it. */
    private static <T> T resultDespite(InterruptedException interrupt, CompletableFuture<T> event)
            throws InterruptedException {
        if (!cameAfterAll(event)) {
            throw interrupt;
        }
        Thread.currentThread().interrupt();
        return event.join();
    }

    private static boolean cameAfterAll(CompletableFuture<?> event) {
        event.cancel(false);
        return !event.isCompletedExceptionally();
    }

    /**
     * Makes a change and waits for the answer, at most for the client's operation timeout.
     *
     * @param change makes the change
     * @param path the znode, for messages
     * @param <T> the type of the answer
     * @return the answer
     * @throws io.pinfold.PinfoldException if the change failed
     * @throws io.pinfold.OperationTimeoutException if the thread was interrupted before; nothing is sent then
     * @throws OutcomeUnknownException also if the thread is interrupted while it waits; its flag is set again
     */
    public static <T> T forChange(Supplier<CompletableFuture<T>> change, String path) {
        return forSentChange(Blocking.begin(path, change), path);
    }

    /**
     * Like {@link #forChange(Supplier, String)}, for a change that is repeated through outages.
     *
     * @param change makes the change; its future is cancelled if the timeout passes or the thread is interrupted
     * @param path the znode, for the message
     * @param timeout the maximum time to wait
     * @param <T> the type of the answer
     * @return the answer
     * @throws OutcomeUnknownException also after the timeout
     */
    public static <T> T forChange(Supplier<CompletableFuture<T>> change, String path, Duration timeout) {
        long timeoutNanos = Blocking.toNanos(timeout); // before anything is sent
        CompletableFuture<T> answer = Blocking.begin(path, change);
        String when = isDoneWithin(answer, timeoutNanos) ? "an interrupt" : timeout.toMillis() + " ms";
        if (answer.cancel(false)) {
            throw new OutcomeUnknownException(
                    path,
                    "Stopped waiting for the change of " + path + " after " + when + ": it may or may not take effect");
        }
        return forSentChange(answer, path);
    }

    private static <T> T forSentChange(CompletableFuture<T> change, String path) {
        return forAnswer(change, () -> new OutcomeUnknownException(path, "Interrupted while changing " + path));
    }

    /** Waits for the answer to a call; an interrupt sets the thread's flag again and ends the wait with this exception. */
    static <T> T forAnswer(CompletableFuture<T> call, Supplier<PinfoldException> ifInterrupted) {
        try {
            return Blocking.get(call);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ifInterrupted.get();
        } catch (ExecutionException | CancellationException e) {
            throw Failures.rethrown(e);
        }
    }
}
