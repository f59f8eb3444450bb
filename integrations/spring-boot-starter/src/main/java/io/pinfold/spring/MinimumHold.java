package io.pinfold.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.LogOnce;
import io.pinfold.internal.OwnWrites;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The end of ShedLock's {@code lockAtLeastFor}, in a persistent znode, so that it outlives the session. Only the holder
 * of the task's lock uses it. As with ShedLock's own providers, the instances' clocks must agree. Thread-safe.
 */
final class MinimumHold {
    private static final Logger LOG = LoggerFactory.getLogger(MinimumHold.class);
    /** The difference between the instances' clocks that needs no warning. */
    private static final Duration USUAL_SKEW = Duration.ofMinutes(1);

    private final ClientRuntime runtime;
    private final AsyncClient async;
    private final String path;
    private final Lease lease;
    private volatile boolean recorded;

    MinimumHold(RecipeClient client, String path, Lease lease) {
        this.runtime = client.runtime();
        this.async = client.async(Runnable::run);
        this.path = path;
        this.lease = lease;
    }

    /** {@return whether the time of the previous run is over; the time of this run is then recorded} Blocks. */
    boolean tryBegin(LockConfiguration configuration) {
        Instant until = Waiting.forChange(
                () -> Failures.ifRefused(
                        async.get(path, null).thenApply(MinimumHold::parse), ErrorCode.NO_NODE, Instant.MIN),
                path);
        if (ClockProvider.now().isBefore(until)) {
            warnIfFarAhead(until, configuration);
            return false;
        }
        Waiting.forChange(() -> OwnWrites.reported(record(configuration)), path);
        return true;
    }

    /** The time still applies, because it may come from a longer or an extended lockAtLeastFor. */
    private void warnIfFarAhead(Instant until, LockConfiguration configuration) {
        if (until.isAfter(configuration.getLockAtLeastUntil().plus(USUAL_SKEW))
                && LogOnce.shouldLog(runtime, "lock-at-least-far-ahead", path)) {
            LOG.warn(
                    "lock-at-least-far-ahead path={} until={} reason=the task is skipped for longer than its"
                            + " lockAtLeastFor. If this instance's clock is behind, set it. If a clock was ahead at the"
                            + " last run, delete this znode",
                    path,
                    until);
        }
    }

    /** Records the time of an extended lock. Does not block. */
    void change(LockConfiguration configuration) {
        var _ = record(configuration).exceptionally(failure -> {
            LOG.warn(
                    "lock-at-least-not-recorded path={} reason={}",
                    path,
                    Failures.innermost(failure).toString());
            return false;
        });
    }

    private CompletableFuture<Boolean> record(LockConfiguration configuration) {
        if (!recorded && configuration.getLockAtLeastFor().isZero()) {
            return CompletableFuture.completedFuture(true);
        }
        recorded = true;
        List<Op> write = List.of(
                lease.checkOp(),
                Op.set(path, configuration.getLockAtLeastUntil().toString().getBytes(UTF_8)));
        return Failures.onRefusal(
                        async.multi(write), ErrorCode.NO_NODE, () -> create().thenCompose(exists -> async.multi(write)))
                .thenApply(results -> true)
                // Otherwise the time might be stored for a task that never runs. Writing it twice is harmless.
                .exceptionallyCompose(
                        failure -> Failures.innermost(failure) instanceof OutcomeUnknownException && !lease.isOver()
                                ? record(configuration)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Boolean> create() {
        return Failures.ifRefused(
                async.create(path, null, CreateOptions.PERSISTENT.withParents()).thenApply(created -> true),
                ErrorCode.NODE_EXISTS,
                true);
    }

    private static Instant parse(Node node) {
        byte[] data = node.data();
        try {
            return data == null || data.length == 0 ? Instant.MIN : Instant.parse(new String(data, UTF_8));
        } catch (DateTimeParseException e) {
            throw new IllegalStateException(
                    "The znode " + node.path() + " does not contain a timestamp. Does another program use it?", e);
        }
    }
}
