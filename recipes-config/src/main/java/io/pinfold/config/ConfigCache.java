package io.pinfold.config;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pinfold.NoNodeException;
import io.pinfold.PinfoldException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Subscription;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Freshness;
import io.pinfold.framework.NodeChange;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.TreeSnapshot;
import io.pinfold.framework.WatchedTree;
import io.pinfold.internal.InitialLoad;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A configuration that is too large for a {@link ConfigTree}. It keeps all keys in memory, but only the data that were
 * used recently and fit.
 *
 * <pre>{@code
 * ConfigCache texts = ConfigCache.bounded(client, "/texts", 16 << 20);
 * Optional<String> greeting = texts.get("de/greeting", Codec.TEXT);
 * }</pre>
 *
 * <p><b>Guarantee.</b> Once a change was reported, the cache no longer returns the old data. It answers requests for
 * missing keys from memory. Unlike in a {@link ConfigTree}, the values of several keys may belong to different moments.
 *
 * <p><b>Lost connections.</b> The cache returns what it has in memory, see {@link #freshness()}. Other keys must be
 * read, which fails if no server answers within the client's operation timeout.
 *
 * <p><b>Cost.</b> Each key takes about 300 bytes. The cached data, with their keys, never take more than the limit;
 * Caffeine chooses the data to keep by frequency and recency of use.
 *
 * <p>Thread-safe.
 */
public final class ConfigCache implements AutoCloseable {
    private static final int OVERHEAD = 200;

    private final RecipeClient client;
    private final KeyPaths keys;
    private final WatchedTree tree;
    private final AsyncClient async;
    /** Completes the callers' futures, because a stage may wait for another key, and so for {@code async}. */
    private final SerialExecutor stages;

    private final AsyncCache<String, Look> cache;

    private ConfigCache(RecipeClient client, KeyPaths keys, long maxBytes) {
        this.client = client;
        this.keys = keys;
        this.async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        this.stages = new SerialExecutor(client.runtime().callbackExecutor());
        this.cache = Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                .<String, Look>weigher((path, look) -> look.weight())
                .executor(client.runtime().callbackExecutor())
                .buildAsync();
        this.tree = WatchedTree.builder(client, keys.root())
                .withoutData()
                .leaveOut(ConfigWrites::isMark)
                .build();
        tree.onChange(step -> step.changes().forEach(this::forget));
    }

    /** The data of a znode that is new to the tree are as new as the tree; otherwise the zxid shows the difference. */
    private void forget(NodeChange change) {
        if (!(change instanceof NodeChange.Added)) {
            cache.synchronous().invalidate(change.path());
        }
    }

    /**
     * {@return the configuration below a path, with a limit for the memory of its data}
     *
     * @param client the client to use
     * @param root the path above the keys; need not exist
     * @param maxBytes the limit for the cached data with their keys
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     * @throws IllegalArgumentException if the limit is negative
     */
    public static ConfigCache bounded(RecipeClient client, String root, long maxBytes) {
        if (maxBytes < 0) {
            throw new IllegalArgumentException("The limit of a cache must not be negative: " + maxBytes + " bytes");
        }
        return new ConfigCache(client, new KeyPaths(root), maxBytes);
    }

    /** {@return the path above the keys} */
    public String root() {
        return keys.root();
    }

    /**
     * {@return a future that completes on the client's callback executor when all keys are known, however long that
     * takes} It fails if the client or this object is closed, or the client lacks permission to read the root.
     */
    public CompletableFuture<Void> ready() {
        return Failures.unwrapped(tree.ready().thenApply(known -> null));
    }

    /**
     * Waits until the cache is {@linkplain #ready ready}, also in a simulated test.
     *
     * @param timeout the maximum time to wait
     * @throws io.pinfold.ConnectionLostException if the timeout passes first; loading continues in the background
     * @throws PinfoldException if {@link #ready()} fails
     * @throws InterruptedException if the thread is interrupted
     */
    public void awaitReady(Duration timeout) throws InterruptedException {
        InitialLoad.await(ready(), root(), timeout);
    }

    /** {@return all keys, sorted; empty until the cache is {@linkplain #ready ready}} Does not block. */
    public List<String> keys() {
        return tree.snapshot().nodes().stream()
                .map(node -> keys.key(node.path()))
                .toList();
    }

    /** {@return whether changes arrive as they happen} Does not block. */
    public Freshness freshness() {
        return tree.freshness();
    }

    /**
     * {@return the value of a key, or empty if the key does not exist} Waits for the server only if the value is not in
     * memory.
     *
     * @param key the key
     * @param codec encodes and decodes the value
     * @param <T> the type of the value
     * @throws io.pinfold.BadArgumentsException if the key is not valid
     * @throws io.pinfold.PinfoldException if the value had to be read, and the read failed
     * @throws RuntimeException if the codec cannot decode the data
     */
    public <T> Optional<T> get(String key, Codec<T> codec) {
        requireNonNull(codec, "codec");
        String path = keys.path(key);
        Codec<T> checked = BinaryNumberCodec.wrap(codec, client, path, BinaryNumberCodec.Use.SETTING);
        return BlockingRead.await(() -> read(key), path).map(entry -> checked.decode(entry.data()));
    }

    /**
     * {@return a future of a key with its data, or of empty if the key does not exist} It completes at once if the data
     * are in memory, otherwise on the client's callback executor. It waits until the cache is {@linkplain #ready
     * ready}.
     *
     * @param key the key
     * @throws io.pinfold.BadArgumentsException if the key is not valid
     */
    public CompletableFuture<Optional<ConfigEntry>> getAsync(String key) {
        CompletableFuture<Optional<ConfigEntry>> read = read(key);
        return read.isDone() ? read : Failures.unwrapped(read.whenCompleteAsync((_, _) -> {}, stages));
    }

    private CompletableFuture<Optional<ConfigEntry>> read(String key) {
        String path = keys.path(key);
        return tree.isKnown()
                ? readEntry(key, path)
                : Failures.unwrapped(tree.ready().thenCompose(known -> readEntry(key, path)));
    }

    /**
     * {@return the zxid of the transaction that wrote the data of a key, as far as the cache knows; empty for an
     * unknown key} {@link #getAsync} never returns older data. Does not block.
     *
     * @param key the key
     * @throws io.pinfold.BadArgumentsException if the key is not valid
     */
    public OptionalLong changedAt(String key) {
        return tree.snapshot()
                .get(keys.path(key))
                .map(node -> OptionalLong.of(node.stat().mzxid()))
                .orElseGet(OptionalLong::empty);
    }

    /**
     * Calls a listener with the keys whose data or existence changed; the first call has all keys. Calls are made in
     * order, one at a time, on the client's callback executor. Exceptions of the listener are logged.
     *
     * @param listener the listener
     * @return the subscription; closing it ends the calls
     */
    public Subscription onChange(Consumer<SortedSet<String>> listener) {
        requireNonNull(listener, "listener");
        AtomicBoolean isFirst = new AtomicBoolean(true);
        return tree.onChange(step -> {
            SortedSet<String> changed = new TreeSet<>();
            step.changes().stream().map(NodeChange::path).map(keys::key).forEach(changed::add);
            if (isFirst.getAndSet(false) || !changed.isEmpty()) {
                listener.accept(changed);
            }
        });
    }

    /** {@return the size of the cached data with their keys; never much above the limit} */
    public long weight() {
        cache.synchronous().cleanUp();
        return cache.synchronous()
                .policy()
                .eviction()
                .orElseThrow()
                .weightedSize()
                .orElse(0);
    }

    /** Stops watching and drops the data. Does not block. Closing it twice has no effect. */
    @Override
    public void close() {
        tree.close();
        cache.synchronous().invalidateAll();
    }

    @Override
    public String toString() {
        return "ConfigCache[" + root() + ", " + freshness() + ']';
    }

    private CompletableFuture<Optional<ConfigEntry>> readEntry(String key, String path) {
        TreeSnapshot known = tree.snapshot();
        Optional<Node> expected = known.get(path);
        if (expected.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Look> read =
                cache.get(path, (missing, _) -> async.get(missing, null).handle(Look::new));
        return Failures.unwrapped(read.thenCompose(look -> {
            Node node = look.node();
            if (node != null && node.stat().mzxid() >= expected.get().stat().mzxid()) {
                return CompletableFuture.completedFuture(Optional.of(ConfigEntry.of(key, node)));
            }
            cache.asMap().remove(path, read);
            return node == null ? look.without() : readEntry(key, path);
        }));
    }

    /** The result of a read. A failure is also a value, because Caffeine logs failed futures as errors. Immutable. */
    private record Look(@Nullable Node node, @Nullable Throwable failure) {
        int weight() {
            byte[] data = node == null ? null : node.data();
            return OVERHEAD + (node == null ? 0 : 2 * node.path().length()) + (data == null ? 0 : data.length);
        }

        /** {@return empty if the znode does not exist; otherwise the failure} */
        CompletableFuture<Optional<ConfigEntry>> without() {
            PinfoldException cause = Failures.causeOf(failure);
            return cause instanceof NoNodeException
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.failedFuture(cause);
        }
    }
}
