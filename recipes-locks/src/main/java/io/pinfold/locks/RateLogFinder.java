package io.pinfold.locks;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.framework.Failures;
import io.pinfold.internal.Futures;
import io.pinfold.locks.format.RateLog;
import io.pinfold.locks.format.RatePaths;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds or creates the znode with the log of a rate limiter's name, in the layout of {@link RatePaths}. Stateless. */
final class RateLogFinder {
    /** A bucket is a container, so it leaves with its last name. */
    private static final CreateOptions BUCKET =
            CreateOptions.of(CreateMode.CONTAINER).withParents();

    private final AsyncClient async;
    private final ClientRuntime runtime;
    private final RateSweeper sweeper;

    RateLogFinder(AsyncClient async, ClientRuntime runtime, RateSweeper sweeper) {
        this.async = async;
        this.runtime = runtime;
        this.sweeper = sweeper;
    }

    /** {@return the path of the log} It fails if another client creates or deletes the name at the same time. */
    CompletableFuture<String> findOrCreate(RateName name) {
        var found = async.children(name.path()).thenCompose(logs -> onlyLog(name, logs));
        return Failures.onRefusal(found, ErrorCode.NO_NODE, () -> create(name));
    }

    private CompletableFuture<String> create(RateName name) {
        sweeper.sweepIfDue(name); // first, because only a sweep makes room at the data limit
        String log = ZnodePath.child(name.path(), runtime.newGuid());
        List<Op> creation = List.of(Op.create(name.path(), null), Op.create(log, RateLog.empty()));
        return Failures.onRefusal(
                        async.multi(creation),
                        ErrorCode.NO_NODE,
                        () -> createBucket(name).thenCompose(_ -> async.multi(creation)))
                .thenApply(_ -> log);
    }

    private CompletableFuture<Boolean> createBucket(RateName name) {
        var created = async.create(ZnodePath.parent(name.path()), null, BUCKET).thenApply(_ -> true);
        return Failures.ifRefused(created, ErrorCode.NODE_EXISTS, false);
    }

    /**
     * An operator's recursive deletion leaves a name without a log for a moment. A restore can put a second log beside
     * the one in use, which is the older znode.
     */
    private CompletableFuture<String> onlyLog(RateName name, Children logs) {
        if (logs.stat().dataLength() > 0) {
            throw new IllegalStateException("The znode " + name.path() + " is not the name of a rate limiter: it has"
                    + " data. Delete it, or give the limiter a path of its own");
        }
        List<String> paths = logs.names().stream()
                .map(log -> ZnodePath.child(name.path(), log))
                .toList();
        if (paths.size() == 1) {
            return completedFuture(paths.getFirst());
        }
        var surplus = paths.isEmpty()
                ? completedFuture(name.path())
                : Futures.map(paths, async::get).thenApply(nodes -> newest(name, nodes));
        return surplus.thenCompose(async::delete).thenCompose(_ -> findOrCreate(name));
    }

    private static String newest(RateName name, List<Node> logs) {
        for (Node log : logs) { // nothing is deleted if one of them is not a log
            var _ = RateLog.read(log.path(), log.data(), log.stat().mtime(), name.period());
        }
        return Collections.max(logs, Comparator.comparingLong(log -> log.stat().czxid()))
                .path();
    }
}
