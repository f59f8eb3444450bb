package io.pinfold.locks;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.LeaseLost;
import io.pinfold.framework.LeaseState;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of the semaphore, on both servers. */
@OnServers
class SemaphoreTest extends RecipeScene {
    private DistributedSemaphore here;
    private DistributedSemaphore there;

    @BeforeEach
    void open() {
        here = DistributedSemaphore.builder(client, path).permits(3).build();
        there = DistributedSemaphore.builder(other, path).permits(3).build();
    }

    @Test
    void semaphoreGrantsNoMoreThanItsSize() throws Exception {
        Permits first = here.acquire();
        Permits second = there.acquire(2);

        assertEquals(Optional.empty(), here.tryAcquire());
        assertEquals(Optional.empty(), there.tryAcquire(Duration.ofMillis(50)));
        assertEquals(2, second.count());
        assertEquals(LeaseState.HELD, second.state());
        first.closeAsync().get();

        assertEquals(Optional.empty(), here.permits(2).tryAcquire(), "only one permit is free");
        assertTrue(there.tryAcquire().orElseThrow().fencingToken() > second.fencingToken());
    }

    @Test
    void persistentZnodesNamedLikePermitsAreNotCounted() throws Exception {
        here.acquire().close();
        for (int i = 0; i < 3; i++) { // as after copying the tree by hand
            other.create(path + "/leases/_c_43ed1e84-7d59-861d-8271-00e50b6125b1-lease-000000010" + i, null);
        }

        Permits three = here.permits(3).tryAcquire().orElseThrow();

        assertEquals(Optional.empty(), there.tryAcquire());
        three.close();
    }

    @Test
    void waiterLearnsThatAPermitWasReplacedByAPersistentZnode() throws Exception {
        here.acquire(3);
        assertEquals(Optional.empty(), there.tryAcquire()); // this client knows now that the permits are held
        CompletableFuture<Permits> waiter = there.acquireAsync();

        network.isolate(); // the holder does not notice
        for (String permit : other.children(path + "/leases")) { // as when an operator puts back a copy
            String znode = path + "/leases/" + permit;
            other.multi(List.of(Op.delete(znode), Op.create(znode, null)));
        }

        waiter.get(20, TimeUnit.SECONDS).close();
    }

    @Test
    void semaphoreMayBeTheRootOfANamespace() throws Exception {
        PinfoldClient inside = connect("127.0.0.1:" + port + path + "/name/space");
        DistributedSemaphore top =
                DistributedSemaphore.builder(inside, "/").permits(1).build();

        Permits held = top.acquire();

        assertEquals(Optional.empty(), top.tryAcquire());
        assertEquals(1, top.inspect().permits().size());
        held.close();
        top.acquire().close();
    }

    @Test
    @Tag("slow")
    void tryAcquireWaitsThroughAShortOutage() throws Exception {
        here.tryAcquire().orElseThrow().close();
        network.isolate();
        CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(network::restore);

        here.tryAcquire().orElseThrow().close();
    }

    @Test
    void semaphoreHasCuratorsLayout() throws Exception {
        Permits two = here.acquire(2);

        List<String> names = other.children(path + "/leases");
        assertEquals(2, names.size());
        names.forEach(name -> assertTrue(name.matches("_c_[0-9a-f-]{36}-lease-[0-9]{10}"), name));
        assertEquals(two.fencingToken(), other.get(two.path()).stat().czxid());
        awaitChildren(path + "/locks", 0);
        two.close();
        awaitChildren(path + "/leases", 0);
    }

    @Test
    @Tag("slow")
    void callerWithManyPermitsIsNotOvertaken() throws Exception {
        Permits two = here.acquire(2);
        awaitChildren(path + "/locks", 0); // the caller leaves the queue only after the grant
        CompletableFuture<Permits> many = there.permits(3).acquireAsync();
        awaitChildren(path + "/locks", 1);
        CompletableFuture<Permits> few = here.acquireAsync();
        awaitChildren(path + "/locks", 2);

        assertFalse(few.isDone());
        assertEquals(Optional.empty(), there.tryAcquire(), "one is free, but promised");
        two.close();

        Permits three = get(many);
        assertFalse(few.isDone());
        three.close();
        get(few).close();
        awaitChildren(path + "/leases", 0);
        awaitChildren(path + "/locks", 0);
    }

    @Test
    void threeCallersThatWantTwoOfThreePermitsTakeTurns() throws Exception {
        List<CompletableFuture<Optional<Permits>>> attempts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            DistributedSemaphore semaphore = i % 2 == 0 ? here : there;
            attempts.add(semaphore.permits(2).tryAcquireAsync(Duration.ofSeconds(15)));
        }
        for (CompletableFuture<Optional<Permits>> attempt : attempts) {
            attempt.thenAccept(permits -> permits.ifPresent(Permits::close));
        }

        for (CompletableFuture<Optional<Permits>> attempt : attempts) {
            assertTrue(get(attempt).isPresent());
        }
    }

    @Test
    void attemptEndsAfterItsTimeoutAndLeavesNoZnode() throws Exception {
        Permits all = there.acquire(3);
        long start = System.nanoTime();

        assertEquals(Optional.empty(), here.tryAcquire(Duration.ofMillis(200)));

        assertAtLeast(200, System.nanoTime() - start);
        awaitChildren(path + "/locks", 0);
        CompletableFuture<Permits> cancelled = here.acquireAsync();
        awaitChildren(path + "/locks", 1);
        cancelled.cancel(true);
        awaitChildren(path + "/locks", 0);
        all.close();
        awaitChildren(path + "/leases", 0);
    }

    @Test
    void interruptLeavesNoZnode() throws Exception {
        Permits all = there.acquire(3);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                here.acquire();
            } catch (InterruptedException e) {
                thrown.complete(e);
            }
        });
        thread.start();
        awaitChildren(path + "/locks", 1);

        thread.interrupt();

        assertInstanceOf(InterruptedException.class, get(thrown));
        awaitChildren(path + "/locks", 0);
        assertTrue(all.isHeld());
    }

    @Test
    void concurrentCallersGetFreePermitsWithoutWaiting() throws Exception {
        here.acquire().closeAsync().get(); // both are connected, so their turns take only a few requests
        there.acquire().closeAsync().get();
        List<CompletableFuture<Boolean>> all = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            DistributedSemaphore semaphore = i % 2 == 0 ? here : there;
            all.add(CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return semaphore.tryAcquire().isPresent();
                        } catch (InterruptedException e) {
                            throw new AssertionError(e);
                        }
                    },
                    NEW_THREAD));
        }

        for (CompletableFuture<Boolean> each : all) {
            assertTrue(get(each));
        }
    }

    @Test
    void attemptWithALostReplyGetsTheRequestedNumber() throws Exception {
        here.acquire().closeAsync().get();
        awaitChildren(path + "/leases", 0);
        CompletableFuture<Void> happened = network.loseReply(MULTI, 1);

        Permits two = here.acquire(2);

        get(happened);
        assertEquals(2, two.count());
        awaitChildren(path + "/leases", 2);
        awaitChildren(path + "/locks", 0);
        two.close();
        awaitChildren(path + "/leases", 0);
    }

    @Test
    void attemptSucceedsAfterALostRequest() throws Exception {
        here.acquire().closeAsync().get();
        CompletableFuture<Void> happened = network.loseRequest(MULTI, 1);

        Permits two = here.acquire(2);

        get(happened);
        assertTrue(two.isHeld());
        awaitChildren(path + "/leases", 2);
    }

    @Test
    void cancelledAttemptWithALostReplyLeavesNoZnode() throws Exception {
        here.acquire().closeAsync().get();
        CompletableFuture<Void> happened = network.loseReply(MULTI, 1);

        CompletableFuture<Permits> attempt = here.permits(3).acquireAsync();
        get(happened);
        attempt.cancel(true);

        awaitChildren(path + "/locks", 0);
        awaitChildren(path + "/leases", 0);
    }

    @Test
    @Tag("slow")
    void waiterWithAnExpiredSessionQueuesAgain() throws Exception {
        Permits all = there.acquire(3);
        CompletableFuture<Permits> head = mortals().acquireAsync();
        awaitChildren(path + "/locks", 1);

        network.isolate();
        awaitChildren(path + "/locks", 0);
        network.restore();
        awaitChildren(path + "/locks", 1);
        all.close();

        assertTrue(get(head).isHeld());
    }

    @Test
    @Tag("slow")
    void permitsAreLostBeforeTheNextClientGetsThem() throws Exception {
        Permits all = mortals().acquire(3);
        CompletableFuture<LeaseState> seen = there.acquireAsync().thenApply(permit -> all.state());
        awaitChildren(path + "/locks", 1);

        network.isolate();

        assertEquals(LeaseState.LOST, get(seen));
        assertEquals(all.path(), get(all.lost()).path());
    }

    @Test
    void permitsSurviveALostConnection() throws Exception {
        Permits two = here.acquire(2);

        network.cut();

        await().atMost(Duration.ofMinutes(1))
                .pollInterval(POLL)
                .until(() -> here.inspect().permits().size() == 2);
        await().atMost(Duration.ofMinutes(1)).pollInterval(POLL).until(() -> two.state() == LeaseState.HELD);
    }

    @Test
    void deletedPermitEndsAllThatWereAcquiredWithIt() throws Exception {
        Permits two = here.acquire(2);
        LockPlace second = there.inspect().permits().get(1);

        assertTrue(get(there.forceRelease(second)));

        assertEquals(LeaseLost.Reason.NODE_DELETED, get(two.lost()).reason());
        awaitChildren(path + "/leases", 0);
    }

    @Test
    void processWithAnotherSizeIsRefused() throws Exception {
        here.acquire();
        DistributedSemaphore wrong =
                DistributedSemaphore.builder(other, path).permits(5).build();

        SizeMismatchException e = assertThrows(SizeMismatchException.class, wrong::acquire);

        assertEquals(3, e.stored());
        assertEquals(5, e.declared());
        assertTrue(
                e.getMessage().contains(path + " has 3 permits, but this process is configured with 5"),
                e.getMessage());
        assertThrows(SizeMismatchException.class, wrong::tryAcquire);
        assertInstanceOf(
                SizeMismatchException.class,
                assertThrows(ExecutionException.class, () -> get(wrong.acquireAsync()))
                        .getCause());
        awaitChildren(path + "/locks", 0);
        assertTrue(DistributedSemaphore.at(other, path).tryAcquire().isPresent(), "goes by what is stored");
    }

    @Test
    void requestBeyondTheSizeIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> here.acquire(4));
        assertThrows(IllegalArgumentException.class, () -> here.permits(0));
        assertThrows(
                IllegalStateException.class,
                () -> DistributedSemaphore.at(client, path + "-new").acquire());
        assertThrows(
                NoNodeException.class,
                () -> DistributedSemaphore.at(client, path + "-new").inspect());
    }

    @Test
    void znodeOfAnotherProgramIsRefused() {
        other.create("/foreign-" + kind, new byte[] {'{', '}'});
        DistributedSemaphore foreign = DistributedSemaphore.builder(client, "/foreign-" + kind)
                .permits(3)
                .build();

        IllegalStateException e = assertThrows(IllegalStateException.class, foreign::acquire);

        assertTrue(e.getMessage().contains("not the size of a semaphore"), e.getMessage());
        assertThrows(IllegalStateException.class, () -> foreign.resize(4));
        assertEquals(2, other.get("/foreign-" + kind).data().length);
    }

    @Test
    void semaphoreResizedToZeroPausesItsWaiters() throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(client, path).permits(1).build();
        Permits held = semaphore.acquire();
        CompletableFuture<Permits> waiting = semaphore.acquireAsync();
        awaitChildren(path + "/locks", 1);

        semaphore.resize(0);
        held.close();
        CompletableFuture<Permits> late = semaphore.acquireAsync();
        awaitChildren(path + "/locks", 2);
        assertEquals(Optional.empty(), semaphore.tryAcquire());
        assertFalse(waiting.isDone() || late.isDone());
        semaphore.resize(2);

        get(waiting).close();
        get(late).close();
    }

    @Test
    void largerSizeWakesWaitersAndSmallerSizeTakesEffectLater() throws Exception {
        Permits all = here.acquire(3);
        CompletableFuture<Permits> waiting = there.acquireAsync();
        awaitChildren(path + "/locks", 1);

        here.resize(4);

        Permits fourth = get(waiting);
        here.resize(2);
        assertEquals(-2, there.inspect().free());
        assertTrue(all.isHeld() && fourth.isHeld());
        all.closeAsync().get();
        assertTrue(here.tryAcquire().isPresent(), "the first size agrees after a change");
        assertEquals(Optional.empty(), there.tryAcquire());
        assertTrue(DistributedSemaphore.builder(other, path)
                .permits(2)
                .build()
                .tryAcquire()
                .isEmpty());
        assertEquals(
                Optional.empty(),
                DistributedSemaphore.builder(other, path).permits(4).build().tryAcquire());
    }

    @Test
    void inspectShowsHoldersAndWaiters() throws Exception {
        DistributedSemaphore alice = DistributedSemaphore.builder(client, path)
                .owner("alice")
                .permits(3)
                .build();
        alice.acquire(2);
        awaitChildren(path + "/locks", 0);
        CompletableFuture<Permits> bob = DistributedSemaphore.builder(other, path)
                .owner("bob")
                .build()
                .permits(2)
                .acquireAsync();
        awaitChildren(path + "/locks", 1);

        SemaphoreView view = there.inspect();

        assertEquals(3, view.size());
        assertEquals(1, view.free());
        assertEquals(
                List.of("alice", "alice"),
                view.permits().stream().map(LockPlace::owner).toList());
        assertEquals(
                List.of("bob"), view.waiters().stream().map(LockPlace::owner).toList());
        assertTrue(get(there.forceRelease(view.waiters().get(0))));
        awaitChildren(path + "/locks", 1);
        assertFalse(bob.isDone());
    }

    @Test
    void clientObserverLearnsOfGrantsAndTimeouts() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        PinfoldClient watched = open(PinfoldClient.builder("127.0.0.1:" + port)
                .observer(new ClientObserver() {
                    @Override
                    public void waited(Waiting waiting) {
                        if (waiting.directory().equals(path)) { // and not the internal queue
                            told.add(waiting.granted() ? "granted" : "gave up");
                        }
                    }
                })
                .build());
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(watched, path).permits(3).build();

        Permits all = semaphore.acquire(3);
        // The thread that ends a wait wakes the caller before it notifies the observer.
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertEquals(List.of("granted"), told));
        assertEquals(Optional.empty(), semaphore.tryAcquire(Duration.ofMillis(20)));
        all.close();

        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertEquals(List.of("granted", "gave up"), told));
    }

    @Test
    @Tag("slow")
    void missingServerIsReportedAfterTheTimeout() {
        PinfoldClient lonely = connectToNobody();
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(lonely, path).permits(3).build();

        assertThrows(ConnectionLostException.class, () -> semaphore.tryAcquire(Duration.ofMillis(300)));
    }

    @Test
    void closedClientEndsWaitsAndPermits() throws Exception {
        PinfoldClient brief = connect("127.0.0.1:" + port);
        DistributedSemaphore semaphore =
                DistributedSemaphore.builder(brief, path).permits(3).build();
        Permits two = semaphore.acquire(2);
        CompletableFuture<Permits> waiting = semaphore.permits(2).acquireAsync();
        awaitChildren(path + "/locks", 1);

        brief.close();

        assertInstanceOf(
                ClientClosedException.class,
                assertThrows(ExecutionException.class, () -> get(waiting)).getCause());
        assertEquals(LeaseState.LOST, two.state());
        assertThrows(ClientClosedException.class, semaphore::acquire);
        awaitChildren(path + "/leases", 0);
    }

    private DistributedSemaphore mortals() {
        return DistributedSemaphore.builder(mortal(MOMENT), path).permits(3).build();
    }
}
