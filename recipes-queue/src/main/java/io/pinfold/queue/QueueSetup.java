package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.client.CreateOptions;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.internal.Attempts;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and repairs the directories of a queue, and asks for the leader's time. Confined to the queue's executor. */
final class QueueSetup {
    /** Applications may have configured this logger by its name. */
    private static final Logger LOG = LoggerFactory.getLogger(QueueContext.class);

    private final QueueContext context;
    private final Layout layout;

    /** Whether this object has created all directories, and no put has succeeded since. */
    private boolean isUnused;

    QueueSetup(QueueContext context) {
        this.context = context;
        this.layout = context.layout();
    }

    /**
     * {@return a future that completes when the queue's directories exist} Restores directories that somebody deleted.
     */
    CompletableFuture<Void> layOut() {
        List<Op> all = parts().map(this::creation).toList();
        CompletableFuture<Void> made = inTurn(layout.roots(), this::createRoot)
                .thenCompose(
                        done -> IdempotentWrite.repeat(() -> context.reserve().grow(all)))
                .thenRun(() -> isUnused = true);
        return Failures.onRefusal(made, ErrorCode.NODE_EXISTS, this::restore);
    }

    private Stream<String> parts() {
        return Stream.of(layout.directories(), layout.reserve(), layout.firstBucket())
                .flatMap(List::stream);
    }

    /** An item was put, so the directories stay. */
    void used() {
        isUnused = false;
    }

    /** Deletes the directories that this object has just created. The server refuses that if another client uses them. */
    void undoIfUnused() {
        if (isUnused) {
            isUnused = false;
            List<Op> deletions = parts().sorted(Comparator.reverseOrder())
                    .map(path -> Op.delete(path, 0))
                    .toList();
            var _ = Attempts.repeat(context.runtime(), () -> context.async().multi(deletions));
        }
    }

    private CompletableFuture<Void> restore() {
        // A new first bucket beside existing ones would put new items before earlier ones.
        return inTurn(layout.directories(), this::restore)
                .thenCompose(done -> new Buckets(context).numbers())
                .thenCompose(buckets -> inTurn(buckets.isEmpty() ? layout.firstBucket() : List.of(), this::restore));
    }

    private CompletableFuture<Void> restore(String path) {
        CompletableFuture<Void> restored =
                create(path).thenAccept(created -> LOG.warn("queue-part-restored path={} reason=it was missing", path));
        return Failures.onRefusal(restored, ErrorCode.NODE_EXISTS, () -> CompletableFuture.completedFuture(null));
    }

    /** A new queue must not take the headroom of others. After any other failure, plain creations find the reason. */
    private CompletableFuture<Void> createRoot(String path) {
        return context.reserve()
                .grow(List.of(creation(path)), path)
                .<Void>thenApply(created -> null)
                .exceptionallyCompose(
                        failure -> switch (Failures.causeOf(failure).code()) {
                            case NODE_EXISTS -> CompletableFuture.completedFuture(null);
                            case QUOTA_EXCEEDED ->
                                CompletableFuture.failedFuture(PinfoldException.of(ErrorCode.QUOTA_EXCEEDED, path));
                            default -> createWithParents(path);
                        });
    }

    /**
     * Missing parents are not created as containers, because Apache ZooKeeper would delete them with their data as soon
     * as they are empty.
     */
    private CompletableFuture<Void> createWithParents(String path) {
        CompletableFuture<Void> created = Failures.onRefusal(
                create(path),
                ErrorCode.NO_NODE,
                () -> createWithParents(ZnodePath.parent(path)).thenCompose(done -> create(path)));
        return Failures.onRefusal(created, ErrorCode.NODE_EXISTS, () -> CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> create(String path) {
        boolean isTop = ZnodePath.parent(path).equals(ZnodePath.ROOT); // the root znode of a namespace may be missing
        CreateOptions options = CreateOptions.PERSISTENT.withAcl(context.acl());
        return IdempotentWrite.repeat(() ->
                        context.async().create(path, QueueContext.NOTHING, isTop ? options.withParents() : options))
                .thenApply(created -> null);
    }

    private static <A> CompletableFuture<Void> inTurn(List<A> all, Function<A, CompletableFuture<Void>> step) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (A one : all) {
            done = done.thenCompose(before -> step.apply(one));
        }
        return done;
    }

    /** {@return a future that completes when the clock knows the leader's time} */
    CompletableFuture<Void> askTime() {
        return Failures.onRefusal(readTime(), ErrorCode.NO_NODE, () -> layOut().thenCompose(done -> readTime()));
    }

    private CompletableFuture<Void> readTime() {
        long sent = context.now();
        return IdempotentWrite.repeat(() -> context.async().set(layout.clock(), QueueContext.NOTHING, -1))
                .thenAccept(stat -> context.clock().learn(sent, context.now(), stat.mtime()));
    }

    private Op creation(String path) {
        return context.create(path, QueueContext.NOTHING, CreateMode.PERSISTENT);
    }
}
