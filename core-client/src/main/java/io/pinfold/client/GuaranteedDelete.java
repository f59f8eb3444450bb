package io.pinfold.client;

import io.pinfold.NoNodeException;
import io.pinfold.PinfoldException;
import io.pinfold.client.session.Call.Loss;
import io.pinfold.wire.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a znode whose name is never used again, and repeats this until the znode is deleted or the session that was
 * current at the start ends. Confined to the client's loop; completes on its callback executor.
 */
final class GuaranteedDelete {
    private static final Logger LOG = LoggerFactory.getLogger(GuaranteedDelete.class);
    /** The policy for cleaning up; the user's policy is for calls that the user waits for. */
    static final RetryPolicy RETRY = RetryPolicy.exponential(Duration.ofMillis(10), Duration.ofSeconds(1));

    static final long REFUSED_PAUSE_NANOS = 1_000_000_000;

    private final AsyncCalls calls;
    private final ClientCore core;
    private final String path;
    private final CompletableFuture<Void> done;

    private int sessionNumber;
    private boolean refusalLogged;

    GuaranteedDelete(AsyncCalls calls, String path) {
        this.calls = calls;
        this.core = calls.core();
        this.path = path;
        this.done = new CallbackFuture<>(calls.completions());
    }

    /** Submits the deletion; any thread. */
    CompletableFuture<Void> start() {
        core.submit(() -> {
            sessionNumber = core.session().sessionNumber();
            attempt().enter();
        });
        return done;
    }

    private PendingCall<Boolean> attempt() {
        PendingCall<Boolean> delete = calls.direct(calls.owner())
                .call(path, new Request.Delete(calls.chroot().toServer(path), -1), body -> true)
                .repeatable() // the name is unique, so a second deletion does no harm
                .retrying(RETRY)
                .until(Long.MAX_VALUE)
                .boundTo(sessionNumber);
        delete.whenComplete((deleted, failure) -> attempted(delete, failure));
        return delete;
    }

    private void attempted(PendingCall<Boolean> delete, @Nullable Throwable failure) {
        Loss loss = delete.loss();
        if (failure == null || failure instanceof NoNodeException || loss != null && loss != Loss.CONNECTION) {
            calls.completions().execute(() -> done.complete(null));
            return;
        }
        if (!refusalLogged && failure instanceof PinfoldException refusal) {
            refusalLogged = true;
            core.runtime()
                    .throttle("deletion-delayed")
                    .log((suppressed, _) -> LOG.warn(
                            "deletion-delayed path={} suppressed={} reason={}",
                            path,
                            suppressed,
                            refusal.getMessage()));
        }
        attempt().enterAt(core.environment().nanoTime() + REFUSED_PAUSE_NANOS);
    }
}
