package io.pinfold.client;

import static io.pinfold.wire.QuotaText.amount;

import io.pinfold.ErrorCode;
import io.pinfold.PinfoldException;
import io.pinfold.QuotaExceededException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyBodyCodec;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds to a refusal by a quota which quota it is, its limit and its use. The protocol has only an error code, so this reads the znodes of
 * the quotas. Confined to the client's loop.
 *
 * <p>Calls complete in the order of their replies. So a refusal waits for the lookup only if no other call is under way; otherwise it
 * gets what was found a moment ago, and the log gets the result of the lookup.
 */
final class QuotaLookup {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaLookup.class);
    private static final String QUOTAS = "/zookeeper/quota";
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** For so long, a result is used for other refusals, and is not logged again. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The length of a frame, its xid and its type. */
    private static final int HEADER_BYTES = 3 * Integer.BYTES;

    private record Found(String subtree, String text, long nanos) {}

    private final ClientCore core;
    private @Nullable Found last;
    private int lookups;

    QuotaLookup(ClientCore core) {
        this.core = core;
    }

    /**
     * Passes a failure on: at once, unless it is a refusal by a quota.
     *
     * @param frame the request
     * @param deadlineNanos when the call has to be complete
     */
    void explain(
            PinfoldException failure, OpCode op, byte[] frame, long deadlineNanos, Consumer<PinfoldException> then) {
        String path = refusedPath(failure, op, frame);
        if (path == null) {
            then.accept(failure);
            return;
        }
        long now = core.environment().nanoTime();
        if (core.session().isIdle() && deadlineNanos - now > PATIENCE_NANOS) {
            lookUp(path, found -> then.accept(with(failure, found)));
            return;
        }
        Found recent = recent(path);
        then.accept(with(failure, recent));
        if (recent == null && lookups == 0) {
            lookUp(path, found -> {});
        }
    }

    /** {@return the path on the server of the change that a quota refused; null for any other failure} */
    private static @Nullable String refusedPath(PinfoldException failure, OpCode op, byte[] frame) {
        if (failure.code() != ErrorCode.QUOTA_EXCEEDED) {
            return null;
        }
        int index = failure instanceof TransactionFailedException failed ? failed.failedOp() : -1;
        try {
            Request request = RequestCodec.read(op, new JuteReader(frame, HEADER_BYTES, frame.length));
            Request change = request instanceof Request.Multi multi && index >= 0
                    ? multi.ops().get(index)
                    : request;
            return change instanceof Request.Create || change instanceof Request.SetData ? change.path() : null;
        } catch (MalformedFrameException e) {
            throw new IllegalStateException("The client cannot read its own request", e);
        }
    }

    private @Nullable Found recent(String path) {
        Found found = last;
        return found != null
                        && core.environment().nanoTime() - found.nanos < VALID_NANOS
                        && (path + "/").startsWith(found.subtree + "/")
                ? found
                : null;
    }

    /** Sends all reads at once, so that no later call is answered before them. */
    private void lookUp(String path, Consumer<@Nullable Found> then) {
        List<CompletableFuture<@Nullable Found>> nearestFirst = new ArrayList<>();
        for (String at = path; at.length() > 1; at = ZnodePath.parent(at)) {
            String subtree = at;
            nearestFirst.add(read(QUOTAS + at + "/zookeeper_limits")
                    .thenCombine(
                            read(QUOTAS + at + "/zookeeper_stats"), (limits, use) -> describe(subtree, limits, use)));
        }
        lookups++;
        var unused = CompletableFuture.allOf(nearestFirst.toArray(new CompletableFuture<?>[0]))
                .whenComplete((done, problem) -> {
                    lookups--;
                    Found found = null;
                    for (int i = 0; problem == null && found == null && i < nearestFirst.size(); i++) {
                        found = nearestFirst.get(i).join();
                    }
                    if (found != null && recent(path) == null) {
                        LOG.warn("quota-exceeded path={} reason={}", path, found.text);
                    }
                    last = found;
                    then.accept(found);
                });
    }

    private CompletableFuture<byte[]> read(String znode) {
        PendingCall.Decoder<byte[]> decoder =
                body -> ReplyBodyCodec.readData(body, (data, stat) -> data == null ? new byte[0] : data);
        PendingCall<byte[]> call = new PendingCall<>(
                        core, CallbackExecutor.DIRECT, znode, new Request.GetData(znode, false), decoder)
                .ifMissing(new byte[0])
                .until(core.environment().nanoTime() + PATIENCE_NANOS);
        call.enter();
        return call;
    }

    private @Nullable Found describe(String subtree, byte[] limits, byte[] use) {
        List<String> parts = new ArrayList<>();
        long mostZnodes = amount(limits, "countHardLimit");
        long mostBytes = amount(limits, "byteHardLimit");
        if (mostZnodes >= 0) {
            parts.add(mostZnodes + " znodes, of which " + amount(use, "count") + " are used");
        }
        if (mostBytes >= 0) {
            parts.add(mostBytes + " bytes, of which " + amount(use, "bytes") + " are used");
        }
        return parts.isEmpty() || use.length == 0
                ? null
                : new Found(
                        subtree,
                        "the quota of " + subtree + " allows " + String.join(", and ", parts),
                        core.environment().nanoTime());
    }

    private static PinfoldException with(PinfoldException failure, @Nullable Found found) {
        String message = failure.getMessage()
                + (found == null
                        ? "; listquota shows its limits and its use"
                        : ": " + found.text + ". Delete what is not needed, or raise the limit with setquota");
        String path = failure.path().orElse(null);
        return failure instanceof TransactionFailedException failed
                ? new TransactionFailedException(failed.failedOp(), failed.codes(), path, message)
                : new QuotaExceededException(path, message);
    }
}
