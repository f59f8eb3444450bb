package io.pinfold.config;

import io.pinfold.BadVersionException;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.NodeExistsException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.UserCode;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.ConditionalWrite;
import io.pinfold.internal.Futures;
import io.pinfold.internal.OwnWrites;
import io.pinfold.internal.SyncedRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys of a configuration exactly once, even if replies are lost: a marker znode beside the configuration shows
 * whether a transaction took effect. Immutable.
 */
record ConfigWrites(RecipeClient client, KeyPaths keys) {
    /**
     * The name of the directory for markers. It is beside the root, because programs would take it for a key below it.
     */
    static final String MARKS = "_pinfold-marks";

    private static final int LONGEST_PAUSE = 16;

    <T> CompletableFuture<Versioned<T>> set(String key, Codec<T> codec, T value, int version) {
        AsyncClient async = async();
        String path = keys.path(key);
        return UserCode.<byte[]>call(() -> codec.encode(value))
                .thenCompose(data -> once(async, List.of(Op.set(path, data, version)))
                        .thenCompose(results -> results.isPresent()
                                ? CompletableFuture.completedFuture(
                                        ((OpResult.DataSet) results.get().get(0))
                                                .stat()
                                                .version())
                                : version >= 0
                                        ? CompletableFuture.completedFuture(Stat.nextVersion(version))
                                        : versionOf(async, path, data)))
                .thenApply(now -> new Versioned<>(value, now))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Failures.innermost(failure) instanceof TransactionFailedException refused
                                ? refusal(path, refused.code(), version)
                                : failure));
    }

    /** {@return the version of data that were just written; fails if it can no longer be determined} */
    private static CompletableFuture<Integer> versionOf(AsyncClient async, String path, byte[] written) {
        return async.get(path, null).handle((node, failure) -> {
            if (node == null || !Arrays.equals(node.data(), written)) {
                throw new OutcomeUnknownException(
                        path,
                        path + " was set, but the reply was lost, and "
                                + (node == null ? "its version cannot be read" : "it has been changed since")
                                + ". Read it before you change it again");
            }
            return node.version();
        });
    }

    private static PinfoldException refusal(String path, ErrorCode code, int version) {
        return switch (code) {
            case BAD_VERSION ->
                new BadVersionException(
                        path,
                        path + " has been changed since version " + version + ". Read it again before you set it");
            case NO_NODE ->
                new NoNodeException(
                        path, "Cannot set " + path + ", because it does not exist. Use update() to create it");
            default -> PinfoldException.of(code, path);
        };
    }

    <T> CompletableFuture<Versioned<T>> update(String key, Codec<T> codec, T initial, UnaryOperator<T> change) {
        String path = keys.path(key);
        return new Attempt<>(List.of(path), found -> {
                    Optional<Node> before = found.getOrDefault(path, Optional.empty());
                    T next = change.apply(
                            before.map(Node::data).map(codec::decode).orElse(initial));
                    return new Decision<>(
                            new TreeMap<>(Map.of(path, codec.encode(next))),
                            back -> new Versioned<>(next, back.get(0).version()));
                })
                .begin();
    }

    CompletableFuture<Publication> publish(Map<String, byte[]> values) {
        SortedMap<String, byte[]> byPath = new TreeMap<>();
        values.forEach((key, data) -> byPath.put(keys.path(key), data));
        TreeSet<String> published = new TreeSet<>(values.keySet());
        if (published.isEmpty()) {
            return CompletableFuture.completedFuture(new Publication(this, published, List.of()));
        }
        return new Attempt<>(
                        List.copyOf(byPath.keySet()),
                        found -> new Decision<>(byPath, back -> new Publication(this, published, back)))
                .begin();
    }

    /**
     * {@return whether a path is the directory for markers, which is visible in a configuration with a root further up}
     */
    static boolean isMark(String path) {
        return path.endsWith('/' + MARKS);
    }

    String marks() {
        return ZnodePath.child(ZnodePath.parent(root()), MARKS); // the root is its own parent
    }

    String root() {
        return keys.root();
    }

    /**
     * Restores the previous state of a key.
     *
     * @param op the change, which expects the version that the key had after the publication
     * @param life the expected znode, as far as it is known; a znode that was created again may have the same version
     * @param data the published data, which stand in for an unknown {@code life}; otherwise null
     */
    record Undo(Op op, @Nullable Stat life, byte @Nullable [] data) {
        /** {@return the version that the publication gave the key} */
        int version() {
            return op instanceof Op.SetData set ? set.version() : 0;
        }

        /** {@return the metadata of the key, or empty if it is no longer the published znode} */
        CompletableFuture<Optional<Stat>> published(AsyncClient async) {
            if (life != null) {
                return CompletableFuture.completedFuture(Optional.of(life));
            }
            return find(async, op.path())
                    .thenApply(now ->
                            now.filter(node -> Arrays.equals(data, node.data())).map(Node::stat));
        }
    }

    private static CompletableFuture<Optional<Node>> find(AsyncClient async, String path) {
        return Failures.ifRefused(async.get(path, null).thenApply(Optional::of), ErrorCode.NO_NODE, Optional.empty());
    }

    /** Undoes a publication; {@code back} expects that the keys have not been changed since. */
    CompletableFuture<Void> undo(List<Undo> back) {
        if (back.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        AsyncClient async = async();
        Map<String, Stat> expected = new ConcurrentHashMap<>();
        Function<Undo, CompletableFuture<Void>> identify = undo -> undo.published(async)
                .thenAccept(stat -> expected.put(
                        undo.op().path(),
                        stat.orElseThrow(() -> changedSince(undo.op().path()))));
        return SyncedRead.of(async, root(), () -> Futures.map(back, identify))
                .thenCompose(
                        identified -> once(async, back.stream().map(Undo::op).toList(), expected))
                .<Void>thenApply(done -> null)
                .exceptionallyCompose(failure -> {
                    PinfoldException cause = Failures.causeOf(failure);
                    boolean changed = isOvertaken(cause)
                            || cause instanceof TransactionFailedException refused
                                    && refused.code() == ErrorCode.NOT_EMPTY;
                    return CompletableFuture.failedFuture(
                            changed ? changedSince(cause.path().orElse(root())) : cause);
                });
    }

    private static BadVersionException changedSince(String path) {
        return new BadVersionException(
                path, "Cannot undo the publication: " + path + " has been changed since. Nothing was changed");
    }

    /** {@return the results of a transaction that takes effect at most once; empty if the results were lost} */
    CompletableFuture<Optional<List<OpResult>>> once(AsyncClient async, List<Op> ops) {
        return once(async, ops, Map.of());
    }

    /** The same for a transaction that must fail if one of the expected znodes has been replaced. */
    CompletableFuture<Optional<List<OpResult>>> once(AsyncClient async, List<Op> ops, Map<String, Stat> expected) {
        return OwnWrites.reported(ConditionalWrite.once(async, ops, marks(), expected));
    }

    CompletableFuture<NewKeys> newKeys(AsyncClient async, List<String> paths) {
        return NewKeys.prepare(client, async, root(), paths);
    }

    /**
     * The changes to write.
     *
     * @param values the data by path
     * @param result computes the caller's result from the changes that would undo these
     */
    private record Decision<R>(SortedMap<String, byte[]> values, Function<List<Undo>, R> result) {}

    /**
     * A change that depends on the current data, and is computed again after concurrent changes. Confined to its
     * executor.
     */
    private final class Attempt<R> {
        private final List<String> paths;
        private final Set<String> ancestors;
        private final Function<Map<String, Optional<Node>>, Decision<R>> decide;
        private final AsyncClient async = async();
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final long begunNanos = client.runtime().nanoTime();
        private final Conflicts conflicts = new Conflicts(client);
        private int retries;

        Attempt(List<String> paths, Function<Map<String, Optional<Node>>, Decision<R>> decide) {
            this.paths = paths;
            this.ancestors = keys.ancestorsOf(paths);
            this.decide = decide;
        }

        CompletableFuture<R> begin() {
            SortedMap<String, CompletableFuture<Optional<Node>>> looks = new TreeMap<>();
            SyncedRead.of(async, root(), () -> read(looks)).whenComplete((looked, failure) -> {
                if (failure != null) {
                    again(Failures.causeOf(failure));
                    return;
                }
                SortedMap<String, Optional<Node>> found = new TreeMap<>();
                looks.forEach((path, look) -> found.put(path, look.join()));
                if (found.getOrDefault(ZnodePath.ROOT, Optional.empty()).isEmpty()) {
                    createNamespace();
                } else {
                    decide(found);
                }
            });
            return result;
        }

        /** Reads the keys and their ancestors. */
        private CompletableFuture<Void> read(Map<String, CompletableFuture<Optional<Node>>> looks) {
            paths.forEach(path -> looks.put(path, find(async, path)));
            ancestors.forEach(path -> looks.computeIfAbsent(path, this::findWithoutData));
            return CompletableFuture.allOf(looks.values().toArray(new CompletableFuture<?>[0]));
        }

        /**
         * The root znode of the client's namespace may be missing, and a transaction within the namespace cannot create
         * it.
         */
        private void createNamespace() {
            async.create(ZnodePath.ROOT, new byte[0], CreateOptions.PERSISTENT.withParents())
                    .whenComplete((created, failure) -> {
                        if (failure == null) {
                            begin();
                        } else {
                            again(Failures.causeOf(failure));
                        }
                    });
        }

        /** Only a refusal by the server leads to another attempt; exceptions of the user's function end this one. */
        private void decide(SortedMap<String, Optional<Node>> found) {
            UserCode.call(() -> decide.apply(found)).whenComplete((decision, refusal) -> {
                if (decision == null) {
                    result.completeExceptionally(refusal);
                } else {
                    prepare(found, decision);
                }
            });
        }

        private void prepare(SortedMap<String, Optional<Node>> found, Decision<R> decision) {
            List<String> missing = found.entrySet().stream()
                    .filter(znode -> znode.getValue().isEmpty())
                    .map(Map.Entry::getKey)
                    .toList();
            newKeys(async, missing).whenComplete((newKeys, failure) -> {
                if (newKeys == null) {
                    again(Failures.causeOf(failure));
                } else {
                    write(found, decision, newKeys);
                }
            });
        }

        private void write(SortedMap<String, Optional<Node>> found, Decision<R> decision, NewKeys newKeys) {
            List<Op> ops = new ArrayList<>();
            Map<String, Stat> expected = new HashMap<>();
            found.forEach((path, before) -> {
                byte[] data = decision.values().get(path);
                if (before.isEmpty()) {
                    ops.add(newKeys.creation(path, data == null ? new byte[0] : data));
                } else if (data != null) {
                    ops.add(Op.set(path, data, before.get().version()));
                    expected.put(path, before.get().stat());
                }
            });
            ConditionalWrite.once(async, ops, marksFor(found, newKeys), expected)
                    .whenComplete((results, failure) -> {
                        if (failure == null) {
                            result.complete(decision.result().apply(wayBack(found, decision, ops, results)));
                        } else {
                            again(Failures.causeOf(failure));
                        }
                    });
        }

        /**
         * {@return the directory for the transaction's marker} The client creates that directory outside the transaction, and
         * its missing parents with the default ACL. So it must not be below a znode that the transaction protects.
         */
        private String marksFor(SortedMap<String, Optional<Node>> found, NewKeys newKeys) {
            return found.entrySet().stream()
                    .filter(znode -> znode.getValue().isEmpty())
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .filter(top -> top.length() < root().length() && newKeys.protects(top))
                    .map(top -> ZnodePath.child(ZnodePath.parent(top), MARKS))
                    .orElse(marks());
        }

        private List<Undo> wayBack(
                SortedMap<String, Optional<Node>> found,
                Decision<R> decision,
                List<Op> ops,
                Optional<List<OpResult>> results) {
            List<Undo> back = new ArrayList<>();
            for (int i = 0; i < ops.size(); i++) {
                String path = ops.get(i).path();
                Optional<Node> before = found.getOrDefault(path, Optional.empty());
                if (before.isPresent()) {
                    Node old = before.get();
                    int version = results.isPresent() && results.get().get(i) instanceof OpResult.DataSet set
                            ? set.stat().version()
                            : Stat.nextVersion(old.version());
                    back.add(0, new Undo(new Op.SetData(path, old.data(), version), old.stat(), null));
                } else if (decision.values().containsKey(path)) {
                    Stat created = results.isPresent() && results.get().get(i) instanceof OpResult.Created made
                            ? made.stat()
                            : null;
                    byte[] data = created == null && ops.get(i) instanceof Op.Create create ? create.data() : null;
                    back.add(0, new Undo(Op.delete(path, 0), created, data == null ? null : data.clone()));
                }
            }
            return back;
        }

        private void again(PinfoldException cause) {
            boolean late = client.runtime().nanoTime() - begunNanos
                    >= Blocking.toNanos(client.runtime().operationTimeout());
            if (isOvertaken(cause) && conflicts.add()) {
                Duration pause = Conflicts.PAUSE.multipliedBy(Math.min(conflicts.count(), LONGEST_PAUSE) - 1L);
                client.runtime().schedule(pause, this::begin);
            } else if (isOvertaken(cause)) {
                result.completeExceptionally(conflicts.timeout(cause.path().orElse(root())));
            } else if (!late && !(cause instanceof OutcomeUnknownException) && Failures.mayPass(cause)) {
                client.runtime().schedule(Attempts.outageDelay(retries++), this::begin);
            } else {
                result.completeExceptionally(OwnWrites.reported(cause));
            }
        }

        private CompletableFuture<Optional<Node>> findWithoutData(String path) {
            return async.exists(path, null).thenApply(found -> found.map(stat -> new Node(path, null, stat)));
        }
    }

    private static boolean isOvertaken(PinfoldException cause) {
        return cause instanceof NodeExistsException
                || cause instanceof NoNodeException // a parent was deleted before its ACL was read
                || cause instanceof TransactionFailedException refused
                        && (refused.code() == ErrorCode.NODE_EXISTS
                                || refused.code() == ErrorCode.NO_NODE
                                || refused.code() == ErrorCode.BAD_VERSION);
    }

    AsyncClient async() {
        return client.async(new SerialExecutor(client.runtime().callbackExecutor()));
    }
}
