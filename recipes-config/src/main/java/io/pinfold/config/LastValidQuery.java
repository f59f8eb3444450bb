package io.pinfold.config;

import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** One question to the other processes for the last valid data of a key, whose answer readers can await. Thread-safe. */
final class LastValidQuery {
    private final RecipeClient client;
    private final String reason;
    private final CompletableFuture<Optional<ConfigEntry>> answer;
    private final long begunNanos;

    LastValidQuery(RecipeClient client, String reason, CompletableFuture<Optional<ConfigEntry>> answer) {
        this.client = client;
        this.reason = reason;
        this.answer = answer;
        this.begunNanos = client.runtime().nanoTime();
    }

    /** {@return why the current data of the key were refused} */
    String reason() {
        return reason;
    }

    /** {@return the data; empty if no process has them, the answer is overdue, or the thread is interrupted} */
    Optional<ConfigEntry> await() {
        try {
            return Blocking.get(answer, Blocking.toNanos(timeLeft()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException _) {
            return Optional.empty(); // the reader throws, and its value asks again after an outage
        }
    }

    /** An outage counts from its beginning, because an application may create a value, and so a query, for each request. */
    private Duration timeLeft() {
        Duration timeout = client.runtime().operationTimeout();
        Duration left = timeout.minusNanos(client.runtime().nanoTime() - begunNanos);
        Session session = client.session();
        Duration leftOfOutage = session.state() == SessionState.CONNECTED ? left : timeout.minus(session.silence());
        return leftOfOutage.compareTo(left) < 0 ? leftOfOutage : left;
    }
}
