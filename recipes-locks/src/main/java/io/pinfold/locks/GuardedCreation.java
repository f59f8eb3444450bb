package io.pinfold.locks;

import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.NoAuthException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Children;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.SyncedRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Creates several ephemeral znodes of one directory in one transaction, while a lease is held. All names begin with the
 * same GUID, so a listing after a {@code sync} shows the outcome after a lost reply. Immutable.
 */
final class GuardedCreation {
    private static final int GUARD = 0;

    /** The created znodes. */
    record Made(List<String> paths, long czxid, long owner) {}

    private final AsyncClient async;
    private final ClientRuntime runtime;
    private final Session session;
    private final Lease guard;
    private final String directory;
    private final String guidPrefix;
    private final List<Op> ops;

    /**
     * Creates the object.
     *
     * @param client the client whose session owns the znodes
     * @param async the calls of this client
     * @param guard the lease that must be held
     * @param directory the directory of the znodes
     * @param guidPrefix the unique prefix of their names
     * @param creations the operations that create the znodes and perhaps the directory, and further conditions
     */
    GuardedCreation(
            RecipeClient client,
            AsyncClient async,
            Lease guard,
            String directory,
            String guidPrefix,
            List<Op> creations) {
        this.async = async;
        this.runtime = client.runtime();
        this.session = client.session();
        this.guard = guard;
        this.directory = directory;
        this.guidPrefix = guidPrefix;
        this.ops = new ArrayList<>();
        ops.add(guard.checkOp());
        ops.addAll(creations);
    }

    /**
     * {@return a future of the znodes; fails with {@link LeaseLostException} if the lease is not held, otherwise like a
     * transaction without effect}
     */
    CompletableFuture<Made> start() {
        return async.multi(ops)
                .handle((results, failure) -> failure == null ? made(results) : failed(Failures.causeOf(failure)))
                .thenCompose(Function.identity());
    }

    private CompletableFuture<Made> made(List<OpResult> results) {
        List<String> paths = new ArrayList<>();
        Stat stat = null;
        for (OpResult result : results) {
            if (result instanceof OpResult.Created created && !created.path().equals(directory)) {
                paths.add(created.path());
                stat = created.stat();
            }
        }
        return stat == null // from a server before 3.7.2
                ? Attempts.repeat(runtime, this::mustFindOut, () -> identify(paths))
                : CompletableFuture.completedFuture(new Made(paths, stat.czxid(), stat.ephemeralOwner()));
    }

    private CompletableFuture<Made> failed(PinfoldException cause) {
        if (cause instanceof OutcomeUnknownException) {
            return resolveOutcome();
        }
        boolean guardIsGone = cause instanceof TransactionFailedException refused && refused.failedOp() == GUARD;
        return CompletableFuture.failedFuture(guardIsGone ? guardLost() : cause);
    }

    private LeaseLostException guardLost() {
        return new LeaseLostException(guard.path(), "The lease " + guard.path() + " no longer exists");
    }

    private CompletableFuture<Made> resolveOutcome() {
        return Attempts.repeat(runtime, this::mustFindOut, this::findOrCreate);
    }

    private CompletableFuture<Made> findOrCreate() {
        return SyncedRead.of(async, directory, this::names).thenCompose(names -> {
            List<String> found = names.stream()
                    .filter(name -> name.startsWith(guidPrefix))
                    .map(name -> ZnodePath.child(directory, name))
                    .toList();
            return found.isEmpty() ? start() : identify(found);
        });
    }

    /** The server may have deleted the directory, if it is an empty container. */
    private CompletableFuture<List<String>> names() {
        return Failures.ifRefused(
                async.children(directory, null).thenApply(Children::names), ErrorCode.NO_NODE, List.of());
    }

    /**
     * If the znodes may have been created, they must be found, or at least deleted, while their session may be alive.
     */
    private boolean mustFindOut(Throwable failure) {
        PinfoldException cause = Failures.causeOf(failure);
        SessionState state = session.state();
        boolean sessionIsOver = state == SessionState.EXPIRED || state == SessionState.CLOSED;
        boolean isHidden = cause instanceof NoAuthException; // a read was refused; the transaction has other exceptions
        return !sessionIsOver && (isHidden || FailureKind.of(cause).isOutage());
    }

    private CompletableFuture<Made> identify(List<String> paths) {
        return async.exists(paths.get(0), null)
                .thenCompose((Optional<Stat> stat) -> stat.isEmpty()
                        ? CompletableFuture.failedFuture(guardLost())
                        : CompletableFuture.completedFuture(
                                new Made(paths, stat.get().czxid(), stat.get().ephemeralOwner())));
    }
}
