package io.pinfold.groups;

import static java.util.Objects.requireNonNull;

import io.pinfold.ZnodePath;
import io.pinfold.client.Blocking;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier that a fixed number of processes pass together, in repeated rounds.
 *
 * <pre>{@code
 * DistributedCyclicBarrier rounds = DistributedCyclicBarrier.at(client, "/rounds/train", 5);
 * while (training) {
 *     step();
 *     rounds.await();
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> A round is complete when the required number of processes waits at the same time. One
 * transaction lets exactly these processes pass, with the same round number; any others wait for the next round. If a
 * process leaves before that (its session ends or it gives up), and another one saw it waiting, the round is broken for
 * all waiting processes ({@link BrokenRoundException}), and the next one begins. Rounds never mix.
 * Arrivals have no names, so a process that crashes while it waits counts until its session expires, and a second time
 * if it restarts and arrives again before that.
 *
 * <p><b>Lost connections.</b> Processes wait through outages while their session lives, and then learn how the round
 * ended. For a process whose session expired the round is broken, whatever its result for the others.
 *
 * <p><b>Layout.</b> A persistent znode contains the number of the round and the result of the last one. Each waiting
 * process has an ephemeral child. Apache Curator has no such recipe.
 *
 * <p><b>Cost.</b> A wait costs about nine requests, and up to three more for every ten seconds that it lasts.
 *
 * <p>Immutable and thread-safe. It needs no closing.
 */
public final class DistributedCyclicBarrier {
    private final RecipeClient client;
    private final String path;
    private final int parties;

    private DistributedCyclicBarrier(RecipeClient client, String path, int parties) {
        this.client = requireNonNull(client, () -> "The client for " + path + " is null");
        this.path = ZnodePath.check(path);
        this.parties = parties;
    }

    /**
     * {@return the barrier at a path}
     *
     * @param client the client to use
     * @param path the znode of the barrier; missing parents are created as containers
     * @param parties the number of processes that pass together; must be the same in all processes
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     * @throws IllegalArgumentException if the number of processes is less than 1
     */
    public static DistributedCyclicBarrier at(RecipeClient client, String path, int parties) {
        if (parties < 1) {
            throw new IllegalArgumentException("The number of processes must be at least 1, not " + parties);
        }
        return new DistributedCyclicBarrier(client, path, parties);
    }

    /** {@return the path of the barrier's znode} */
    public String path() {
        return path;
    }

    /** {@return the number of processes that pass together} */
    public int parties() {
        return parties;
    }

    /**
     * Waits until all processes have arrived, without a limit.
     *
     * @return the arrival, with the number of the round
     * @throws BrokenRoundException if a waiting process left, or this process's session ended
     * @throws IllegalStateException if the znode at the path belongs to another recipe
     * @throws io.pinfold.PinfoldException if the client lacks permission for the path or is closed, or the server is full
     * @throws InterruptedException if the thread is interrupted; this breaks the round for the others
     */
    public Arrival await() throws InterruptedException {
        Blocking.failIfInterrupted();
        return Waiting.forever(arrive());
    }

    /**
     * Waits until all processes have arrived, with a timeout that includes outages.
     *
     * @param timeout how long to wait; zero asks the server once, and this process only counts if it is the last one
     * @return the arrival, or empty if processes were missing in time; this breaks the round for the others. If the
     *     last process arrives at the same moment, the others may have passed
     * @throws BrokenRoundException if a waiting process left, or this process's session ended
     * @throws IllegalStateException if the znode at the path belongs to another recipe
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws io.pinfold.PinfoldException if the client lacks permission for the path or is closed, or the server is full
     * @throws InterruptedException if the thread is interrupted; this breaks the round for the others
     */
    public Optional<Arrival> await(Duration timeout) throws InterruptedException {
        Blocking.failIfInterrupted();
        return Waiting.atMost(client, path, timeout, others -> {
            boolean onlyAsLast = timeout.isZero() || timeout.isNegative();
            return new CyclicBarrierAttempt(client, path, parties, onlyAsLast, others).begin();
        });
    }

    /**
     * {@return a future of the arrival, which completes on the client's callback executor and fails like {@link
     * #await()}} Cancelling it ends the wait and breaks the round for the others.
     */
    public CompletableFuture<Arrival> arrive() {
        return new CyclicBarrierAttempt(client, path, parties, false, () -> {}).begin();
    }

    @Override
    public String toString() {
        return "DistributedCyclicBarrier[" + path + ", " + parties + ']';
    }
}
