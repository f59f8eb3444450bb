package io.pinfold.groups;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Timed waits that only observe, and that callers therefore repeat in a loop. They follow the rule of {@link Waiting},
 * except that they time out instead of failing while the session is suspended. Stateless.
 */
final class RepeatableWait {
    private interface Wait<R> {
        R run() throws InterruptedException;
    }

    private RepeatableWait() {}

    static boolean inTime(
            RecipeClient client, String path, Duration timeout, Function<Runnable, CompletableFuture<Void>> begin)
            throws InterruptedException {
        return run(client, () -> Waiting.inTime(client, path, timeout, begin), false);
    }

    static <T> Optional<T> atMost(
            RecipeClient client, String path, Duration timeout, Function<Runnable, CompletableFuture<T>> begin)
            throws InterruptedException {
        return run(client, () -> Waiting.atMost(client, path, timeout, begin), Optional.empty());
    }

    private static <R> R run(RecipeClient client, Wait<R> wait, R timedOut) throws InterruptedException {
        if (client.session().state() == SessionState.READ_ONLY) {
            return wait.run(); // such a session is suspended now and then, while it looks for a member with a quorum
        }
        long begunNanos = client.runtime().nanoTime();
        long firstSession = client.session().id();
        try {
            return wait.run();
        } catch (ConnectionLostException e) {
            Session session = client.session();
            SessionState state = session.state();
            Duration waited = Duration.ofNanos(client.runtime().nanoTime() - begunNanos);
            boolean hasJustResumed = state == SessionState.CONNECTED
                    && session.id() == firstSession
                    && session.stateAge().compareTo(waited) < 0;
            // A client that has never had a session is also SUSPENDED, but its address may be wrong.
            if (hasJustResumed || (state == SessionState.SUSPENDED && session.id() != 0)) {
                return timedOut;
            }
            throw e;
        }
    }
}
