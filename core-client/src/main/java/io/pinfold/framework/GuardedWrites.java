package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Changes that take effect only while a lease is held. Each is a transaction that starts with {@link Lease#checkOp()}. It
 * costs as much as the change alone, and no pause of this process can separate the check from the change.
 *
 * <p>All methods fail with {@link LeaseLostException}, without any change, when the lease is lost or closed; if the
 * client knows that already, it sends no request. A lost connection causes an
 * {@link io.pinfold.OutcomeUnknownException}, as for every transaction. A holder that reads first sees all changes of
 * earlier holders.
 *
 * <p>Immutable; thread-safe.
 */
public final class GuardedWrites {
    private final RecipeClient client;
    private final Lease lease;
    /** Completes the futures in order, so that a burst of slow stages occupies only one callback thread. */
    private final SerialExecutor stages;

    private GuardedWrites(RecipeClient client, Lease lease) {
        this.client = client;
        this.lease = lease;
        this.stages = new SerialExecutor(client.runtime().callbackExecutor());
    }

    /**
     * {@return writes that take effect only while a lease is held}
     *
     * @param client the client that holds the lease
     * @param lease any lease: a lock, a leadership, permits, a claim
     */
    public static GuardedWrites under(RecipeClient client, Lease lease) {
        requireNonNull(client, "client");
        requireNonNull(lease, "lease");
        return new GuardedWrites(client, lease);
    }

    /**
     * Creates a znode with the client's default access control list. Blocks until a server has answered.
     *
     * @param path the znode, without the counter for sequential modes
     * @param data its data
     * @param mode the kind of znode, not one with TTL
     * @return the path of the created znode
     * @throws LeaseLostException if the lease is not held
     * @throws io.pinfold.NodeExistsException if there is such a znode
     * @throws io.pinfold.NoNodeException if there is no parent
     */
    public String create(String path, byte[] data, CreateMode mode) {
        return ((OpResult.Created) one(Op.create(path, data, mode), path)).path();
    }

    /**
     * Sets the data of a znode. Blocks until a server has answered.
     *
     * @param path the znode
     * @param data its data
     * @param version the expected version, or −1 for any
     * @return the metadata after the change
     * @throws LeaseLostException if the lease is not held
     * @throws io.pinfold.NoNodeException if there is no such znode
     * @throws io.pinfold.BadVersionException if it has another version
     */
    public Stat set(String path, byte[] data, int version) {
        return ((OpResult.DataSet) one(Op.set(path, data, version), path)).stat();
    }

    /**
     * Deletes a znode without children. Blocks until a server has answered.
     *
     * @param path the znode
     * @param version the expected version, or −1 for any
     * @throws LeaseLostException if the lease is not held
     * @throws io.pinfold.NoNodeException if there is no such znode
     * @throws io.pinfold.BadVersionException if it has another version
     */
    public void delete(String path, int version) {
        one(Op.delete(path, version), path);
    }

    /**
     * Runs operations as one transaction. Blocks until a server has answered.
     *
     * @param ops the operations, in order; all of them take effect, or none
     * @return one result for each operation
     * @throws LeaseLostException if the lease is not held
     * @throws TransactionFailedException if an operation was refused; its index counts from 0, without the check
     */
    public List<OpResult> multi(Op... ops) {
        requireNonNull(ops, "ops");
        return Waiting.forChange(() -> sendAlone(List.of(ops)), ops.length == 0 ? lease.path() : ops[0].path());
    }

    /**
     * Runs operations as one transaction, without blocking.
     *
     * @param ops the operations, in order; all of them take effect, or none
     * @return one result for each operation, on the client's callback executor; fails as {@link #multi} does
     */
    public CompletableFuture<List<OpResult>> multiAsync(List<Op> ops) {
        return send(ops, stages);
    }

    /** A blocking call has an executor of its own, because its caller may be one of the stages. */
    private CompletableFuture<List<OpResult>> sendAlone(List<Op> ops) {
        return send(ops, new SerialExecutor(client.runtime().callbackExecutor()));
    }

    private CompletableFuture<List<OpResult>> send(List<Op> ops, SerialExecutor completions) {
        LeaseState state = lease.state();
        if (state == LeaseState.LOST || state == LeaseState.RELEASED) {
            return CompletableFuture.failedFuture(lost("is " + state));
        }
        List<Op> guarded = new ArrayList<>(ops.size() + 1);
        guarded.add(lease.checkOp());
        guarded.addAll(ops);
        CompletableFuture<List<OpResult>> answer = new CompletableFuture<>();
        AsyncClient async = client.async(completions);
        async.multi(guarded).whenComplete((results, failure) -> {
            if (results != null) {
                answer.complete(results.subList(1, results.size()));
            } else {
                answer.completeExceptionally(translated(Failures.causeOf(failure)));
            }
        });
        return answer;
    }

    /** {@return the exception for the caller, without the check's result unless the check failed} */
    private PinfoldException translated(PinfoldException cause) {
        if (!(cause instanceof TransactionFailedException failed)) {
            return cause;
        }
        if (failed.failedOp() == 0) {
            return failed.code() == ErrorCode.NO_NODE ? lost("is no longer held") : cause;
        }
        List<ErrorCode> codes = failed.codes();
        return new TransactionFailedException(
                failed.failedOp() - 1,
                codes.subList(1, codes.size()),
                failed.path().orElse(null),
                String.valueOf(failed.getMessage()));
    }

    private LeaseLostException lost(String how) {
        return new LeaseLostException(lease.path(), "The lease " + lease.path() + ' ' + how + "; nothing was changed");
    }

    private OpResult one(Op op, String path) {
        try {
            return Waiting.forChange(() -> sendAlone(List.of(op)), path).get(0);
        } catch (TransactionFailedException e) {
            throw PinfoldException.of(e.code(), path);
        }
    }
}
