package io.pinfold.locks;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.LeaseLostException;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseLost;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of the lock when connections, sessions, replies or callbacks fail, on both servers. */
@OnServers
@Tag("slow")
class LockFaultTest extends RecipeScene {
    @Test
    void futureFailsIfItsLockWasLostWhileAllThreadsWereBusy() throws Exception {
        AtomicBoolean isBusy = new AtomicBoolean();
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        PinfoldClient busy = open(PinfoldClient.builder("127.0.0.1:" + port)
                .callbacks(task -> {
                    if (isBusy.get()) {
                        waiting.add(task);
                    } else {
                        ForkJoinPool.commonPool().execute(task);
                    }
                })
                .observer(new ClientObserver() {
                    @Override
                    public void leaseEnded(Hold hold) {
                        ended.complete(null);
                    }
                })
                .build());
        busy.awaitConnected(Duration.ofSeconds(60));
        isBusy.set(true);
        CompletableFuture<Lease> lock = DistributedLock.at(busy, path).acquireAsync();
        eventually(() -> other.exists(path).isPresent() && !other.children(path).isEmpty());

        other.delete(path + '/' + other.children(path).get(0));
        ended.get(60, TimeUnit.SECONDS);
        isBusy.set(false);
        waiting.forEach(Runnable::run);

        assertInstanceOf(
                LeaseLostException.class,
                assertThrows(ExecutionException.class, () -> lock.get(60, TimeUnit.SECONDS))
                        .getCause());
    }

    @Test
    void lostReplyThatMayNotBeReadForAMomentBlocksNoLock() throws Exception {
        other.create(path, null, CreateOptions.PERSISTENT.withParents());

        acquireWithoutPermission(DistributedLock.at(client, path), CREATE2, path);

        assertTrue(DistributedLock.at(other, path)
                .tryAcquire(Duration.ofSeconds(10))
                .isPresent());
    }

    @Test
    void lostReplyThatMayNotBeReadForAMomentCostsNoPermit() throws Exception {
        DistributedSemaphore permits =
                DistributedSemaphore.builder(other, path).permits(2).build();
        permits.acquire();

        acquireWithoutPermission(DistributedSemaphore.at(client, path), MULTI, path + "/leases");

        assertTrue(permits.tryAcquire(Duration.ofSeconds(10)).isPresent());
    }

    /** Acquires a lease, and releases it. The directory may not be read for a second after the reply was lost. */
    private void acquireWithoutPermission(Acquirable<? extends Lease> lock, int request, String directory)
            throws Exception {
        CompletableFuture<Void> lost = network.loseReply(request, 1).thenRun(network::isolate);
        CompletableFuture<? extends Lease> acquired = lock.acquireAsync();
        get(lost);
        other.setAcl(directory, List.of(new Acl(Acl.ALL & ~Acl.READ, "world", "anyone")), -1);
        network.restore();
        acquired.handle((lease, refusal) -> refusal)
                .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                .join();
        other.setAcl(directory, Acl.OPEN, -1);
        acquired.handle((lease, refusal) -> {
                    if (lease != null) {
                        lease.close();
                    }
                    return lease;
                })
                .get(60, TimeUnit.SECONDS);
    }

    @Test
    void missingServerIsReportedAfterTheTimeout() {
        PinfoldClient lonely = connectToNobody();
        long start = System.nanoTime();

        assertThrows(
                ConnectionLostException.class,
                () -> DistributedLock.at(lonely, path).tryAcquire(Duration.ofMillis(300)));

        assertAtLeast(300, System.nanoTime() - start);
    }

    @Test
    void outageDoesNotDelayTheTimeout() throws Exception {
        DistributedLock.at(other, path).acquire();
        client.exists(path); // connected, so that its znode exists long before the timeout
        CompletableFuture<Long> taken = CompletableFuture.supplyAsync(
                () -> {
                    long start = System.nanoTime();
                    try {
                        assertEquals(
                                Optional.empty(),
                                DistributedLock.at(client, path).tryAcquire(Duration.ofMillis(1200)));
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                    return System.nanoTime() - start;
                },
                NEW_THREAD);
        awaitChildren(path, 2);
        client.exists(path); // so earlier replies have arrived

        network.isolate();

        assertAtLeast(1200, get(taken));
        network.restore();
        awaitChildren(path, 1);
    }

    /** See also {@code HeldLeaseTest}, {@code LiveSessionTest}. */
    @Test
    void leaseIsLostBeforeTheNextClientGetsTheLock() throws Exception {
        Lease lease = DistributedLock.at(mortal(Duration.ofSeconds(1)), path).acquire();
        CompletableFuture<Long> lostAt = lease.lost().thenApply(lost -> System.nanoTime());
        CompletableFuture<Lease> next = DistributedLock.at(other, path).acquireAsync();
        CompletableFuture<LeaseState> seen = next.thenApply(granted -> lease.state());
        CompletableFuture<Long> grantedAt = next.thenApply(granted -> System.nanoTime());
        awaitChildren(path, 2);

        network.isolate();

        await().atMost(Duration.ofMinutes(1)).pollInterval(POLL).until(() -> lease.state() != LeaseState.HELD);
        assertEquals(LeaseState.LOST, get(seen));
        assertTrue(get(lostAt) < get(grantedAt));
        assertEquals(Duration.ZERO, lease.remaining());
        assertTrue(next.get().fencingToken() > lease.fencingToken());
    }

    @Test
    void leaseIsLostBySilenceBeforeTheNextClientGetsTheLock() throws Exception {
        Lease lease = DistributedLock.at(mortal(MOMENT), path).acquire();
        CompletableFuture<LeaseState> seen =
                DistributedLock.at(other, path).acquireAsync().thenApply(granted -> lease.state());
        awaitChildren(path, 2);

        network.stall();

        assertEquals(LeaseState.LOST, get(seen));
        get(lease.lost());
    }

    @Test
    void leaseSurvivesALostConnection() throws Exception {
        Lease lease = DistributedLock.at(client, path).acquire();

        network.isolate();
        await().atMost(Duration.ofMinutes(1)).pollInterval(POLL).until(() -> lease.state() == LeaseState.UNCERTAIN);
        lease.ensureHeld();
        network.restore();

        await().atMost(Duration.ofMinutes(1)).pollInterval(POLL).until(() -> lease.state() == LeaseState.HELD);
        assertFalse(lease.lost().isDone());
        assertTrue(lease.remaining().compareTo(SESSION) <= 0);
    }

    @Test
    void leaseIsLostWhenItsZnodeIsDeleted() throws Exception {
        Lease lease = DistributedLock.at(client, path).acquire();

        other.delete(lease.path());

        LeaseLost lost = get(lease.lost());
        assertEquals(new LeaseLost(lease.path(), lease.fencingToken(), LeaseLost.Reason.NODE_DELETED), lost);
        assertEquals(LeaseState.LOST, lease.state());
        assertThrows(LeaseLostException.class, lease::ensureHeld);
    }

    @Test
    void waiterWithADeletedZnodeQueuesAgain() throws Exception {
        DistributedLock watching = DistributedLock.at(other, path);
        Lease lease = watching.acquire();
        CompletableFuture<Lease> attempt = DistributedLock.at(client, path).acquireAsync();
        awaitChildren(path, 2);
        String first = watching.inspect().waiters().get(0).path();

        other.delete(first);
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(POLL)
                .until(() -> watching.inspect().waiters().size() == 1);
        lease.close();

        assertNotEquals(first, get(attempt).path());
    }

    @Test
    void waiterWithAnExpiredSessionQueuesAgain() throws Exception {
        Lease lease = DistributedLock.at(other, path).acquire();
        CompletableFuture<Lease> attempt =
                DistributedLock.at(mortal(MOMENT), path).acquireAsync();
        awaitChildren(path, 2);

        network.isolate();
        awaitChildren(path, 1);
        network.restore();
        awaitChildren(path, 2);
        lease.close();

        assertTrue(get(attempt).isHeld());
    }

    @Test
    void attemptWithALostReplyHasOneZnode() throws Exception {
        CompletableFuture<Void> happened =
                network.loseReply(CREATE2, 2); // the first one is refused, because the parent is missing

        Lease lease = DistributedLock.at(client, path).acquire();

        get(happened);
        awaitChildren(path, 1);
        assertTrue(lease.isHeld());
        lease.close();
        awaitChildren(path, 0);
    }

    @Test
    void attemptWithALostRequestHasOneZnode() throws Exception {
        CompletableFuture<Void> happened = network.loseRequest(CREATE2, 1);

        Lease lease = DistributedLock.at(client, path).acquire();

        get(happened);
        awaitChildren(path, 1);
        lease.close();
        awaitChildren(path, 0);
    }

    @Test
    void attemptSucceedsAfterALostListing() throws Exception {
        get(DistributedLock.at(client, path).acquire().closeAsync());
        CompletableFuture<Void> happened = network.loseReply(GET_CHILDREN2, 1);

        Lease lease = DistributedLock.at(client, path).acquire();

        get(happened);
        awaitChildren(path, 1);
        lease.close();
        awaitChildren(path, 0);
    }

    @Test
    void cancelledAttemptWithALostReplyLeavesNoZnode() throws Exception {
        get(DistributedLock.at(client, path).acquire().closeAsync());
        CompletableFuture<Void> happened = network.loseReply(CREATE2, 1);

        CompletableFuture<Lease> attempt = DistributedLock.at(client, path).acquireAsync();
        get(happened);
        attempt.cancel(false);

        awaitChildren(path, 0);
    }

    @Test
    void leaseClosedDuringAnOutageIsReleasedAfterIt() throws Exception {
        Lease lease = DistributedLock.at(client, path).acquire();
        network.isolate();

        CompletableFuture<Void> gone = lease.closeAsync();
        assertEquals(LeaseState.RELEASED, lease.state());
        network.restore();

        get(gone);
        awaitChildren(path, 0);
    }

    /**
     * See also {@code CallbackFutureTest}, {@code CallbackThreadsTest}, {@code ElectionEndsTest},
     * {@code UserCodeInClientTest}.
     */
    @Test
    void slowCallbackDelaysNoOtherLock() throws Exception {
        CountDownLatch slow = new CountDownLatch(1);
        CountDownLatch running = new CountDownLatch(2);
        String noise = "/slow-" + path.hashCode();
        client.create(noise, new byte[0]);
        client.get(noise, event -> block(running, slow));
        other.set(noise, new byte[] {1});
        Lease lease = DistributedLock.at(client, path).acquire();
        CompletableFuture<Lease> second = DistributedLock.at(client, path).acquireAsync();
        // A thread that waits for a future may run its dependent stages, so this thread must not wait for the second
        // one itself.
        second.thenRun(() -> block(running, slow));
        CompletableFuture<Lease> granted = new CompletableFuture<>();
        second.thenAccept(granted::complete);
        lease.close();
        get(granted);
        assertTrue(running.await(60, TimeUnit.SECONDS));

        CompletableFuture<Lease> third = DistributedLock.at(client, path).acquireAsync();
        awaitChildren(path, 2);
        granted.get().close();
        get(third);

        assertEquals(1, slow.getCount(), "the slow ones still run");
        slow.countDown();
    }

    @Test
    void closedClientEndsWaitsAndLeases() throws Exception {
        PinfoldClient brief = connect("127.0.0.1:" + port);
        Lease lease = DistributedLock.at(brief, path).acquire();
        CompletableFuture<Lease> waiting = DistributedLock.at(brief, path).acquireAsync();
        awaitChildren(path, 2);

        brief.close();

        assertEquals(LeaseState.LOST, lease.state());
        assertEquals(LeaseLost.Reason.CLIENT_CLOSED, get(lease.lost()).reason());
        ExecutionException failure = assertThrows(ExecutionException.class, () -> get(waiting));
        assertInstanceOf(ClientClosedException.class, failure.getCause());
        assertThrows(
                ClientClosedException.class,
                () -> DistributedLock.at(brief, path).acquire());
        awaitChildren(path, 0);
    }

    private static void block(CountDownLatch running, CountDownLatch until) {
        running.countDown();
        try {
            until.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
