package io.pinfold.groups;

import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Blocking;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.SyncedRead;
import io.pinfold.internal.lease.AcceptedCalls;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A latch that opens when a number of named steps are done, and stays open.
 *
 * <pre>{@code
 * DistributedLatch parts = DistributedLatch.open(client, "/latches/import", 12);
 * parts.countDown("part-7");
 * parts.await(Duration.ofHours(1));
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each name counts once, however often and by whichever process it is counted, so a restarted
 * worker may repeat its steps. Steps remain counted if their process dies. The latch opens when the required number of
 * names was counted, and never closes again. Use another path for another round.
 *
 * <p><b>Lost connections.</b> Processes wait through outages and expired sessions. Counting is repeated after a lost
 * reply, which is safe because of the name.
 *
 * <p><b>Layout.</b> A persistent znode contains the required number as decimal text, and has a persistent child for
 * each counted name. Apache Curator has no such recipe.
 *
 * <p><b>Cost.</b> A wait costs about nine requests, and up to three more for every ten seconds that it lasts.
 *
 * <p>Immutable and thread-safe. It needs no closing.
 */
public final class DistributedLatch {
    private final RecipeClient client;
    private final String path;
    private final int count;

    private DistributedLatch(RecipeClient client, String path, int count) {
        this.client = client;
        this.path = path;
        this.count = count;
    }

    /**
     * Creates a latch, or returns the existing one. Waits for the server, at most twice the client's operation timeout.
     *
     * @param client the client to use
     * @param path the znode of the latch; missing parents are created as containers
     * @param count the required number of names
     * @return the latch
     * @throws IllegalArgumentException if the count is negative
     * @throws IllegalStateException if the znode at the path belongs to another recipe, or to a latch with another
     *     count
     * @throws io.pinfold.PinfoldException if the change fails
     */
    public static DistributedLatch open(RecipeClient client, String path, int count) {
        return Waiting.forChange(() -> openAsync(client, path, count), path);
    }

    /**
     * Creates a latch, or returns the existing one, without blocking.
     *
     * @param client the client to use
     * @param path the znode of the latch
     * @param count the required number of names
     * @return a future that completes like {@link #open}, on the client's callback executor
     * @throws IllegalArgumentException if the count is negative
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static CompletableFuture<DistributedLatch> openAsync(RecipeClient client, String path, int count) {
        ZnodePath.check(path);
        if (count < 0) {
            throw new IllegalArgumentException("The count of a latch must not be negative: " + count);
        }
        AsyncClient async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        String wanted = Integer.toString(count);
        CompletableFuture<String> stored = RetryingCalls.create(
                        async, path, wanted.getBytes(StandardCharsets.US_ASCII), CreateOptions.PERSISTENT.withParents())
                .thenCompose(made -> made ? CompletableFuture.completedFuture(wanted) : read(async, path));
        return Failures.unwrapped(stored.thenApply(text -> {
            if (!text.equals(wanted)) {
                throw new IllegalStateException(path + " is not a latch for " + count + " names: its data is \"" + text
                        + "\". All processes must open it with the same count");
            }
            return new DistributedLatch(client, path, count);
        }));
    }

    private static CompletableFuture<String> read(AsyncClient async, String path) {
        return SyncedRead.get(async, path)
                .thenApply(node -> node.data() == null ? "" : new String(node.data(), StandardCharsets.UTF_8));
    }

    /** {@return the path of the latch's znode} */
    public String path() {
        return path;
    }

    /** {@return the required number of names} */
    public int count() {
        return count;
    }

    /**
     * Counts a name. Waits for the server, at most for the client's operation timeout.
     *
     * @param name the name of the finished step, which must be the name of a znode
     * @return whether the name was counted for the first time; may be false after a lost reply, although this call
     *     counted it
     * @throws io.pinfold.NoNodeException if somebody deleted the latch
     * @throws io.pinfold.PinfoldException if the change fails
     */
    public boolean countDown(String name) {
        return Waiting.forChange(() -> beginCountDown(name), path);
    }

    /**
     * Counts a name without blocking.
     *
     * @param name the name of the finished step
     * @return a future that completes like {@link #countDown(String)}, on the client's callback executor
     */
    public CompletableFuture<Boolean> countDownAsync(String name) {
        return AcceptedCalls.beforeClosing(client.runtime(), path, beginCountDown(name));
    }

    private CompletableFuture<Boolean> beginCountDown(String name) {
        AsyncClient async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        String child = ChildPath.of(path, name);
        return Failures.unwrapped(RetryingCalls.create(async, child, new byte[0], CreateOptions.PERSISTENT));
    }

    /**
     * {@return the counted names, sorted} Takes two round trips.
     *
     * @throws io.pinfold.PinfoldException if the read fails
     */
    public Set<String> counted() {
        AsyncClient async = client.async(new SerialExecutor(client.runtime().callbackExecutor()));
        return BlockingRead.await(
                () -> SyncedRead.children(async, path).thenApply(children -> new TreeSet<>(children.names())), path);
    }

    /**
     * Waits until the latch opens, without a limit.
     *
     * @throws io.pinfold.NoNodeException if somebody deleted the latch
     * @throws io.pinfold.ClientClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted
     */
    public void await() throws InterruptedException {
        Blocking.failIfInterrupted();
        Waiting.forever(whenOpen());
    }

    /**
     * Waits until the latch opens, with a timeout that includes outages.
     *
     * @param timeout how long to wait; zero asks the server once
     * @return whether it opened in time
     * @throws io.pinfold.ConnectionLostException if no server answered, unless the session is only suspended
     * @throws io.pinfold.NoNodeException if somebody deleted the latch
     * @throws io.pinfold.ClientClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted
     */
    public boolean await(Duration timeout) throws InterruptedException {
        Blocking.failIfInterrupted();
        return RepeatableWait.inTime(client, path, timeout, this::whenOpen);
    }

    /**
     * {@return a future that completes on the client's callback executor when the latch opens; cancelling it ends the
     * wait}
     */
    public CompletableFuture<Void> whenOpen() {
        return whenOpen(() -> {});
    }

    private CompletableFuture<Void> whenOpen(Runnable ifClosed) {
        return new LatchWait(client, path, count, ifClosed).begin();
    }

    @Override
    public String toString() {
        return "DistributedLatch[" + path + ", " + count + ']';
    }
}
