package io.pinfold.client;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.NodeExistsException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.session.Call.Loss;
import io.pinfold.internal.core.CallInternals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that runs exactly once, even if its reply is lost. Its last operation creates an ephemeral marker with a unique name, so
 * the marker exists if and only if the transaction committed. After a lost connection the client looks for the marker, and sends the
 * transaction again if it is missing. Finally the client deletes the marker in the background.
 *
 * <p>Confined to the client's loop; completes on its callback executor.
 */
final class ExactlyOnceTransaction extends CompoundCall<Optional<List<OpResult>>> {
    /** The server may delete an empty container each time after it was created. */
    private static final int MAX_DIRECTORY_ROUNDS = 20;

    private final Transaction transaction;
    private final String marker;
    /** The number of the caller's operations, which is the index of the marker's. */
    private final int size;

    private final List<Op> ops;
    /** See {@link CallInternals}. */
    private final Map<String, Stat> expected;

    private int directoryRounds;
    /** The transaction was sent, and the client has not looked for the marker since. */
    private boolean mayHaveHappened;

    /** For validated operations. */
    ExactlyOnceTransaction(AsyncCalls calls, List<Op> ops, String directory, Map<String, Stat> expected) {
        super(calls);
        this.ops = List.copyOf(ops);
        this.expected = expected;
        this.marker = ZnodePath.child(directory, "_m_" + core.runtime().newGuid());
        List<Op> marked = new ArrayList<>(ops);
        this.size = marked.size();
        marked.add(Op.create(marker, new byte[0], CreateMode.EPHEMERAL));
        this.transaction = new Transaction(calls, marked);
    }

    @Override
    PendingCall<List<OpResult>> attempt() {
        return change(transaction.path(), transaction.request(), transaction::results, this::attempted);
    }

    @Override
    void sendAttempt(PendingCall<?> attempt) {
        if (expected.isEmpty()) {
            send(attempt);
            return;
        }
        sync(marker).thenCompose(synced -> firstReplaced()).whenComplete((replaced, failure) -> {
            if (failure != null) {
                fail(BlockingCalls.failure(failure.getCause()));
            } else if (replaced == size) {
                send(attempt);
            } else {
                List<ErrorCode> codes = new ArrayList<>(Collections.nCopies(size, ErrorCode.OK));
                codes.set(replaced, ErrorCode.BAD_VERSION);
                String path = ops.get(replaced).path();
                fail(new TransactionFailedException(
                        replaced,
                        codes,
                        path,
                        "The transaction changed nothing, because " + path + " was deleted after it had been read"));
            }
        });
    }

    /** {@return the index of the first operation whose znode is not the expected one; {@code size} if there is none} */
    private CompletableFuture<Integer> firstReplaced() {
        CompletableFuture<Integer> first = CompletableFuture.completedFuture(size);
        for (int i = 0; i < size; i++) {
            int index = i;
            Stat stat = expected.get(ops.get(i).path());
            if (stat != null) {
                first = first.thenCombine(
                        find(ops.get(i).path(), CreateMode.PERSISTENT),
                        (earlier, found) -> found != null && CallInternals.isSameZnode(stat, found.stat())
                                ? earlier
                                : Math.min(earlier, index));
            }
        }
        return first;
    }

    private void attempted(@Nullable List<OpResult> results, @Nullable PinfoldException failure, @Nullable Loss loss) {
        mayHaveHappened = failure instanceof OutcomeUnknownException;
        if (failure == null) {
            succeed(Optional.of(results.subList(0, size)));
        } else if (mayHaveHappened && loss == Loss.CONNECTION) {
            lookUp(marker, CreateMode.EPHEMERAL, this::lookedUp);
        } else if (!(failure instanceof TransactionFailedException refused)) {
            fail(failure);
        } else if (refused.failedOp() == size) {
            markerRefused(refused);
        } else {
            fail(new TransactionFailedException(
                    refused.failedOp(),
                    refused.codes().subList(0, size),
                    refused.path().orElse(null),
                    String.valueOf(refused.getMessage())));
        }
    }

    /** All operations before the marker would have succeeded. */
    private void markerRefused(TransactionFailedException refused) {
        if (refused.code() != ErrorCode.NO_NODE || directoryRounds++ >= MAX_DIRECTORY_ROUNDS) {
            fail(PinfoldException.of(refused.code(), marker));
            return;
        }
        calls.direct(calls.owner())
                .create(
                        ZnodePath.parent(marker),
                        new byte[0],
                        CreateOptions.of(parentMode()).withParents())
                .whenComplete((created, failure) -> {
                    // If the outcome is unknown, the next attempt shows it.
                    if (failure == null
                            || failure instanceof NodeExistsException
                            || failure instanceof OutcomeUnknownException) {
                        sendAttempt(attempt());
                    } else {
                        fail(BlockingCalls.failure(failure));
                    }
                });
    }

    private void lookedUp(@Nullable Created found, @Nullable PinfoldException failure, @Nullable Loss loss) {
        if (failure != null) {
            fail(new OutcomeUnknownException(
                    transaction.path(),
                    "The transaction on " + transaction.path()
                            + " was sent, its answer was lost, and its outcome is unknown: " + failure.getMessage()));
        } else if (found != null) {
            succeed(Optional.empty());
        } else {
            mayHaveHappened = false;
            sendAttempt(attempt());
        }
    }

    private void succeed(Optional<List<OpResult>> results) {
        forgetMarker();
        calls.completions().execute(() -> done.complete(results));
    }

    @Override
    void fail(PinfoldException failure) {
        if (mayHaveHappened) {
            forgetMarker();
        }
        super.fail(failure);
    }

    /** An ended session has deleted the marker already. */
    private void forgetMarker() {
        if (isInItsSession()) {
            discard(marker);
        }
    }
}
