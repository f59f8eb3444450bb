package io.pinfold.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.RefusalText;
import io.pinfold.internal.SyncedRead;
import io.pinfold.internal.lease.AcceptedCalls;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Changes of znodes that must be made once and in order, by whichever process comes first; for example when a new
 * version of a program needs new data.
 *
 * <pre>{@code
 * List<String> made = Migrations.at(client, "/config/shop-migrations")
 *         .step("1-currency", List.of(Op.create("/config/shop/currency", euro)))
 *         .step("2-no-tax", List.of(Op.delete("/config/shop/tax")))
 *         .run();
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each step is one transaction, which also creates a znode with the name and a hash of the step.
 * So a step takes effect completely or not at all, and only once, even if several processes run it and replies are
 * lost. A step runs after all earlier ones. A program with fewer steps than those already made is an older version, and
 * changes nothing.
 *
 * <p><b>Access control.</b> A znode that a step creates with the default ACL copies the ACL of its nearest existing
 * ancestor, like a new root of a {@link ConfigTree}, whose Javadoc has the exceptions. So do the missing parents of the
 * markers. The hash of a step does not cover the copy.
 *
 * <p>Not thread-safe while steps are being added.
 */
public final class Migrations {
    private final RecipeClient client;
    private final String path;
    private final Map<String, List<Op>> steps = new LinkedHashMap<>();

    private Migrations(RecipeClient client, String path) {
        this.client = requireNonNull(client, () -> "The client for " + path + " is null");
        this.path = ZnodePath.check(path);
    }

    /**
     * {@return migrations without steps}
     *
     * @param client the client to use
     * @param path the znode above the markers of the steps; created with its parents if it is missing
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static Migrations at(RecipeClient client, String path) {
        return new Migrations(client, path);
    }

    /**
     * Adds a step at the end.
     *
     * @param name the name of the step, which must be unique and the name of a znode
     * @param changes the changes, which are made in one transaction; must never be edited after any process has run the
     *     step
     * @return these migrations
     * @throws IllegalArgumentException if another step has this name
     * @throws io.pinfold.BadArgumentsException if the name cannot be that of a znode
     */
    public Migrations step(String name, List<Op> changes) {
        requireNonNull(changes, "changes");
        ZnodePath.check(ZnodePath.child(path, name));
        if (name.indexOf('/') >= 0 || steps.putIfAbsent(name, List.copyOf(changes)) != null) {
            throw new IllegalArgumentException(
                    "The name of a step must be unique and must not contain a slash: " + name);
        }
        return this;
    }

    /**
     * Runs the steps that have not been made yet, in order. Waits for the server.
     *
     * @return the names of the steps that this call made
     * @throws IllegalStateException if the changes of a step differ from those that were made, or a missing step comes
     *     before one that was made; this step and later ones change nothing
     * @throws TransactionFailedException if the server refuses a step; the message names it, and {@link
     *     TransactionFailedException#failedOp()} is the index of the failed change within the step. Earlier steps
     *     remain in effect
     * @throws io.pinfold.NoAuthException if the client cannot read all of an ACL that a step must copy; the message names
     *     the step, and earlier steps remain in effect
     * @throws OutcomeUnknownException if the reply to a step was lost and its outcome cannot be determined; running
     *     again is safe
     * @throws PinfoldException if the change fails
     */
    public List<String> run() {
        return Waiting.forChange(this::begin, path);
    }

    /** {@return a future that completes like {@link #run}, on the client's callback executor} */
    public CompletableFuture<List<String>> runAsync() {
        return AcceptedCalls.beforeClosing(client.runtime(), path, begin());
    }

    private CompletableFuture<List<String>> begin() {
        Map<String, List<Op>> all = new LinkedHashMap<>(steps);
        AsyncClient async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        List<String> made = new ArrayList<>();
        CompletableFuture<Void> ready = prepare(async)
                .thenCompose(there -> requireOrder(async, all.keySet()))
                .thenCompose(finished -> makeInOrder(async, all, finished, made));
        return Failures.unwrapped(ready.thenApply(done -> List.copyOf(made)));
    }

    @Override
    public String toString() {
        return "Migrations[" + path + ", " + steps.keySet() + ']';
    }

    private CompletableFuture<Void> prepare(AsyncClient async) {
        // Steps can create znodes below the missing parents, so those must not be open below a protected znode.
        CompletableFuture<Void> made = Failures.onRefusal(
                createDirectory(async, CreateOptions.PERSISTENT),
                ErrorCode.NO_NODE,
                () -> new InheritedAcls(client, async, "Cannot create " + path + ", so no step has run")
                        .belowNearest(ZnodePath.parent(path))
                        .thenCompose(acl -> createDirectory(
                                async, CreateOptions.PERSISTENT.withAcl(acl).withParents())));
        return Failures.ifRefused(made, ErrorCode.NODE_EXISTS, null);
    }

    private CompletableFuture<Void> createDirectory(AsyncClient async, CreateOptions options) {
        return IdempotentWrite.repeat(() -> async.create(path, new byte[0], options))
                .thenApply(_ -> null);
    }

    /** Reads the markers of all finished steps at once, and adds the name of each step that this call makes to {@code made}. */
    private CompletableFuture<Void> makeInOrder(
            AsyncClient async, Map<String, List<Op>> all, Set<String> finished, List<String> made) {
        CompletableFuture<Void> ready = CompletableFuture.completedFuture(null);
        for (Map.Entry<String, List<Op>> step : all.entrySet()) {
            String name = step.getKey();
            if (finished.contains(name)) {
                CompletableFuture<Node> marker = async.get(ZnodePath.child(path, name), null);
                ready = ready.thenCompose(before -> marker)
                        .thenAccept(node -> requireSame(name, Fingerprint.of(step.getValue()), node));
            } else {
                ready = ready.thenCompose(before -> make(async, name, step.getValue()))
                        .thenAccept(byUs -> {
                            if (byUs) {
                                made.add(name);
                            }
                        });
            }
        }
        return ready;
    }

    /** {@return the finished steps} Steps are made in order, so the first ones exist, unless the program's order has changed. */
    private CompletableFuture<Set<String>> requireOrder(AsyncClient async, Set<String> names) {
        return SyncedRead.children(async, path).thenApply(made -> {
            Set<String> later = new TreeSet<>(names);
            later.retainAll(new HashSet<>(made.names()));
            String missing = null;
            for (String name : names) {
                if (later.contains(name) && missing != null) {
                    throw new IllegalStateException("The step " + missing + " is missing, and comes before " + name
                            + ", which was already applied at " + path + ". Add new steps at the end");
                }
                missing = later.contains(name) ? null : missing == null ? name : missing;
            }
            return later;
        });
    }

    /** {@return whether this call made the step} */
    private CompletableFuture<Boolean> make(AsyncClient async, String name, List<Op> changes) {
        String marker = ZnodePath.child(path, name);
        String print = Fingerprint.of(changes);
        String mine = print + '\n' + client.runtime().newGuid();
        String consequence = "The step " + name + " has not run, and earlier steps remain in effect";
        CompletableFuture<Boolean> sending = new InheritedAcls(client, async, consequence)
                .applyTo(changes)
                .thenCompose(withAcls -> {
                    List<Op> ops = new ArrayList<>(withAcls);
                    ops.addFirst(Op.create(marker, mine.getBytes(UTF_8)));
                    return send(async, name, ops);
                });
        return sending.thenCompose(sent -> {
            if (sent) {
                return CompletableFuture.completedFuture(true);
            }
            return SyncedRead.get(async, marker)
                    .thenApply(node -> requireSame(name, print, node).equals(mine));
        });
    }

    /** {@return the text of a step's marker, which must begin with the fingerprint of its changes} */
    private String requireSame(String name, String print, Node marker) {
        String found = marker.data() == null ? "" : new String(marker.data(), UTF_8);
        if (!found.startsWith(print)) {
            throw new IllegalStateException("The changes of the step " + name
                    + " differ from those that were applied, according to " + ZnodePath.child(path, name)
                    + ". Put new changes into a new step");
        }
        return found;
    }

    /**
     * {@return whether the transaction took effect; if not, the step existed before, or this call made it and lost the
     * reply}
     */
    private static CompletableFuture<Boolean> send(AsyncClient async, String name, List<Op> ops) {
        return IdempotentWrite.repeat(() -> async.multi(ops))
                .thenApply(done -> true)
                .exceptionallyCompose(failure -> {
                    PinfoldException cause = Failures.causeOf(failure);
                    return isMade(cause)
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(named(name, cause));
                });
    }

    /** The first operation creates the marker, so indexes of changes begin with the second one. */
    private static PinfoldException named(String name, PinfoldException cause) {
        if (cause instanceof TransactionFailedException refused && refused.failedOp() > 0) {
            List<ErrorCode> codes = refused.codes().subList(1, refused.codes().size());
            String path = refused.path().orElse(null);
            String message = "The step " + name + " changed nothing: its change " + (refused.failedOp() - 1) + " of "
                    + path + " " + RefusalText.of(refused.code());
            return new TransactionFailedException(refused.failedOp() - 1, codes, path, message);
        }
        return cause;
    }

    private static boolean isMade(PinfoldException cause) {
        return cause instanceof TransactionFailedException refused
                && refused.failedOp() == 0
                && refused.code() == ErrorCode.NODE_EXISTS;
    }
}
