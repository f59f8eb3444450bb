package io.pinfold.client;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.NodeExistsException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.session.Call.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    private int directoryRounds;
    /** The transaction was sent, and the client has not looked for the marker since. */
    private boolean mayHaveHappened;

    /** For validated operations. */
    ExactlyOnceTransaction(AsyncCalls calls, List<Op> ops, String directory) {
        super(calls);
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
                        send(attempt());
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
                            + " was sent, its answer was lost, and it could not be settled: " + failure.getMessage()));
        } else if (found != null) {
            succeed(Optional.empty());
        } else {
            mayHaveHappened = false;
            send(attempt());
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
