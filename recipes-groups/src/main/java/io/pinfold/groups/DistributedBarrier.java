package io.pinfold.groups;

import static java.util.Objects.requireNonNull;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Failures;
import io.pinfold.framework.IdempotentWrite;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.TreeSnapshot;
import io.pinfold.framework.Waiting;
import io.pinfold.framework.WatchedTree;
import io.pinfold.internal.OwnWrites;
import io.pinfold.internal.lease.AcceptedCalls;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier that blocks processes while it is lowered, and lets all of them pass when it is raised.
 *
 * <pre>{@code
 * DistributedBarrier gate = DistributedBarrier.at(client, "/gates/migration");
 * gate.lower();
 * ...
 * gate.raise();
 * }</pre>
 *
 * <p><b>Guarantee.</b> Waiting processes pass when the barrier is raised, not earlier. A barrier that any process
 * lowered before the wait began blocks it. If the barrier is raised and lowered again at once, waiting processes may
 * pass or not. It stays lowered if the process that lowered it dies. Any process may lower and raise it, also
 * repeatedly.
 *
 * <p><b>Lost connections.</b> Processes wait through outages and expired sessions. After a lost
 * reply, a change is repeated only if it did not take effect, because another process may have changed the barrier since.
 * No process passes while its server has no quorum.
 *
 * <p><b>Layout.</b> The same as for Apache Curator's {@code DistributedBarrier}: the barrier is lowered while the znode
 * exists. After a lost reply, a container {@code _pinfold-marks} beside it shows whether it was lowered. If the client may
 * not create znodes in it, a lost reply makes {@link #lower()} throw {@link io.pinfold.OutcomeUnknownException}.
 *
 * <p>Immutable and thread-safe. It needs no closing.
 */
public final class DistributedBarrier {
    private final RecipeClient client;
    private final String path;

    private DistributedBarrier(RecipeClient client, String path) {
        this.client = requireNonNull(client, () -> "The client for " + path + " is null");
        this.path = ZnodePath.check(path);
    }

    /**
     * {@return the barrier at a path}
     *
     * @param client the client to use
     * @param path the znode of the barrier; missing parents are created as containers
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static DistributedBarrier at(RecipeClient client, String path) {
        return new DistributedBarrier(client, path);
    }

    /** {@return the path of the barrier's znode} */
    public String path() {
        return path;
    }

    /**
     * Lowers the barrier. Waits for the server, at most for the client's operation timeout.
     *
     * @return whether the barrier was raised before
     * @throws io.pinfold.PinfoldException if the change fails
     */
    public boolean lower() {
        return Waiting.forChange(this::beginLowering, path);
    }

    /** {@return a future that completes like {@link #lower()}, on the client's callback executor} */
    public CompletableFuture<Boolean> lowerAsync() {
        return AcceptedCalls.beforeClosing(client.runtime(), path, beginLowering());
    }

    private CompletableFuture<Boolean> beginLowering() {
        byte[] who = client.runtime().processName().getBytes(StandardCharsets.UTF_8);
        return Failures.unwrapped(OwnWrites.reported(lower(async(), who)));
    }

    /** Creates the znode exactly once: repeated after a lost reply, it could stop processes for which it was raised since. */
    private CompletableFuture<Boolean> lower(AsyncClient async, byte[] who) {
        String parent = ZnodePath.parent(path);
        List<Op> ops = List.of(Op.create(path, who));
        CompletableFuture<Boolean> lowered = IdempotentWrite.once(async, ops, ZnodePath.child(parent, "_pinfold-marks"))
                .thenApply(done -> true);
        CompletableFuture<Boolean> withParent = Failures.onRefusal(
                lowered,
                ErrorCode.NO_NODE,
                () -> RetryingCalls.create(
                                async,
                                parent,
                                new byte[0],
                                CreateOptions.of(CreateMode.CONTAINER).withParents())
                        .thenCompose(made -> lower(async, who)));
        return Failures.ifRefused(withParent, ErrorCode.NODE_EXISTS, false);
    }

    /**
     * Raises the barrier, so that all waiting processes pass. Waits for the server, at most for the client's operation
     * timeout.
     *
     * @return whether the barrier was lowered before
     * @throws io.pinfold.PinfoldException if the change fails
     */
    public boolean raise() {
        return Waiting.forChange(this::beginRaising, path);
    }

    /** {@return a future that completes like {@link #raise()}, on the client's callback executor} */
    public CompletableFuture<Boolean> raiseAsync() {
        return AcceptedCalls.beforeClosing(client.runtime(), path, beginRaising());
    }

    private CompletableFuture<Boolean> beginRaising() {
        return Failures.unwrapped(IdempotentWrite.delete(async(), path));
    }

    /**
     * Waits until the barrier is raised, without a limit. Returns at once if it is raised already.
     *
     * @throws io.pinfold.ClientClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted
     */
    public void awaitRaised() throws InterruptedException {
        Blocking.failIfInterrupted();
        Waiting.forever(whenRaised());
    }

    /**
     * Waits until the barrier is raised, with a timeout that includes outages.
     *
     * @param timeout how long to wait; zero asks the server once
     * @return whether it was raised in time
     * @throws io.pinfold.ConnectionLostException if no server answered, unless the session is only suspended
     * @throws io.pinfold.ClientClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean awaitRaised(Duration timeout) throws InterruptedException {
        Blocking.failIfInterrupted();
        return RepeatableWait.inTime(client, path, timeout, this::whenRaised);
    }

    /**
     * {@return a future that completes on the client's callback executor when the barrier is raised; cancelling it ends
     * the wait}
     */
    public CompletableFuture<Void> whenRaised() {
        return whenRaised(() -> {});
    }

    private CompletableFuture<Void> whenRaised(Runnable ifLowered) {
        WatchedTree tree =
                WatchedTree.builder(client, path).maxDepth(0).withoutData().build();
        CompletableFuture<TreeSnapshot> gone = tree.when(snapshot -> {
            if (snapshot.size() > 0) {
                ifLowered.run();
            }
            // A server without a quorum may have missed that the barrier was lowered.
            return snapshot.size() == 0 && tree.freshness().live();
        });
        CompletableFuture<Void> raised = Failures.unwrapped(gone.thenApply(snapshot -> null));
        raised.whenComplete((done, failure) -> tree.close());
        return raised;
    }

    private AsyncClient async() {
        return client.async(new SerialExecutor(client.runtime().callbackExecutor()));
    }

    @Override
    public String toString() {
        return "DistributedBarrier[" + path + ']';
    }
}
