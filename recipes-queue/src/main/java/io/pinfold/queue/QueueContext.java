package io.pinfold.queue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.WatchMode;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import io.pinfold.client.Watcher;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.queue.source.SourceEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common objects of a queue's parts: the client, the serial executor, the layout, and the leader's time. The clock
 * and the reserve are confined to the executor; the rest is immutable.
 */
final class QueueContext implements SourceEnvironment {
    static final byte[] NOTHING = {};
    private static final Logger LOG = LoggerFactory.getLogger(QueueContext.class);

    private final RecipeClient client;
    private final SerialExecutor executor;
    private final AsyncClient async;
    private final Layout layout;
    private final List<Acl> acl;
    private final OwnMarkers markers;
    private final QuotaReserve reserve = new QuotaReserve(this);
    private final ServerClock clock = new ServerClock();

    QueueContext(RecipeClient client, Layout layout, List<Acl> acl) {
        this.client = client;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.async = client.async(executor);
        this.layout = layout;
        this.markers = new OwnMarkers(client);
        this.acl = acl;
    }

    RecipeClient client() {
        return client;
    }

    ClientRuntime runtime() {
        return client.runtime();
    }

    /** {@return calls whose results and events arrive on the executor} */
    AsyncClient async() {
        return async;
    }

    /** {@return the same calls, which only take effect in this session} */
    AsyncClient in(Session session) {
        return client.bound(session, executor);
    }

    @Override
    public Layout layout() {
        return layout;
    }

    /** {@return whether the client is trying to connect} */
    boolean isOffline() {
        SessionState state = client.session().state();
        return state != SessionState.CONNECTED && state != SessionState.READ_ONLY && state != SessionState.CLOSED;
    }

    OwnMarkers markers() {
        return markers;
    }

    QuotaReserve reserve() {
        return reserve;
    }

    ServerClock clock() {
        return clock;
    }

    @Override
    public long now() {
        return runtime().nanoTime();
    }

    /** {@return a random number below a limit, which a simulation can reproduce} */
    @Override
    public int random(int limit) {
        return limit == 1 ? 0 : Math.floorMod(runtime().newGuid().hashCode(), limit);
    }

    /** Runs a task on the executor, in the calling thread if it is idle. */
    void step(Runnable task) {
        executor.executeInline(task);
    }

    /** Runs a task on the executor after a delay. */
    @Override
    public ClientRuntime.Cancellable later(Duration delay, Runnable task) {
        return runtime().schedule(delay, () -> executor.executeInline(task));
    }

    /** Runs a task that may call users' code, so not on the executor. */
    void tell(Runnable task) {
        new SerialExecutor(runtime().callbackExecutor()).execute(task);
    }

    Op create(String path, byte[] data, CreateMode mode) {
        return new Op.Create(path, data, acl, mode, -1);
    }

    /**
     * {@return a future that completes when the queue's directories exist} Restores directories that somebody deleted.
     */
    CompletableFuture<Void> layOut() {
        List<Op> all = Stream.of(layout.directories(), layout.reserve(), layout.firstBucket())
                .flatMap(List::stream)
                .map(path -> create(path, NOTHING, CreateMode.PERSISTENT))
                .toList();
        CompletableFuture<Void> made = inTurn(layout.roots(), this::createRoot)
                .thenCompose(done -> IdempotentWrite.repeat(() -> reserve.grow(all)))
                .thenApply(created -> null);
        return Failures.onRefusal(made, ErrorCode.NODE_EXISTS, this::restore);
    }

    private CompletableFuture<Void> restore() {
        // A new first bucket beside existing ones would put new items before earlier ones.
        return inTurn(layout.directories(), this::restore)
                .thenCompose(done -> new Buckets(this).numbers())
                .thenCompose(buckets -> inTurn(buckets.isEmpty() ? layout.firstBucket() : List.of(), this::restore));
    }

    private CompletableFuture<Void> restore(String path) {
        CompletableFuture<Void> restored =
                create(path).thenAccept(created -> LOG.warn("queue-part-restored path={} reason=it was missing", path));
        return Failures.ifRefused(restored, ErrorCode.NODE_EXISTS, null);
    }

    /** A new queue must not take the headroom of others. After any other failure, plain creations find the reason. */
    private CompletableFuture<Void> createRoot(String path) {
        return reserve.grow(List.of(create(path, NOTHING, CreateMode.PERSISTENT)), path)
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
        return Failures.ifRefused(created, ErrorCode.NODE_EXISTS, null);
    }

    private CompletableFuture<Void> create(String path) {
        boolean isTop = ZnodePath.parent(path).equals(ZnodePath.ROOT); // the root znode of a namespace may be missing
        CreateOptions options = CreateOptions.PERSISTENT.withAcl(acl);
        return IdempotentWrite.repeat(() -> async.create(path, NOTHING, isTop ? options.withParents() : options))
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
        long sent = now();
        return IdempotentWrite.repeat(() -> async.set(layout.clock(), NOTHING, -1))
                .thenAccept(stat -> clock.learn(sent, now(), stat.mtime()));
    }

    @Override
    public Session session() {
        return client.session();
    }

    @Override
    public CompletableFuture<Subscription> watch(String path, Watcher watcher) {
        return async.watch(path, WatchMode.PERSISTENT_RECURSIVE, watcher);
    }

    @Override
    public CompletableFuture<Integer> childVersion(String path) {
        return async.exists(path, null)
                .thenApply(stat -> stat.map(Stat::cversion).orElse(0));
    }

    @Override
    public CompletableFuture<List<String>> children(String path) {
        return Failures.ifRefused(
                async().children(path, null).thenApply(Children::names), ErrorCode.NO_NODE, List.of());
    }
}
